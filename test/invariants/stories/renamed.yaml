- name: a renamed node is the same machine, and nothing is done there
  fleet: n1 n2 d1 | a
  steps:
    - { do: [rename n1 to web, board], exit: 0 }
    - { do: reconcile, exit: 0, asked: "", board: { a: applied } }
    - { do: [edit a, reconcile], exit: 0, board: { a: applied } }
- name: a canary that failed has failed under its new name too
  fleet: n1 n2 d1 | a | named
  steps:
    - { do: [bad a, reconcile, rename n1 to web, reconcile], exit: 1, changed: "", board: { a: "d1 other-digest, n2 other-digest, web failed" } }
- name: so has one that was cut off, also at a new address
  fleet: n1 n2 d1 | a
  steps:
    - { do: [cutting a, reconcile, rename n1 to web, readdress web, reconcile], exit: 1, changed: "" }
- name: what leaves a renamed node is known of before anybody has been there
  fleet: n1 n2 | a b | remove
  steps:
    - { do: [rename n1 to web, move a on web, board], exit: 1, board: { a: web leaving, b: applied } }
    - { do: reconcile, exit: 0, has: { a: none new, b: new new } }
- name: a signal takes a node's name of now
  fleet: n1 n2 d1 | a
  steps:
    - { do: [bad a, reconcile, rename n1 to web, retry a on web], board: { a: "d1 other-digest, n2 other-digest, web unfinished" } }
- name: a machine that was cut off and lost address and name keeps its change from the others
  fleet: n1 n2 n3 d1 | a
  steps:
    - { do: [cutting a, reconcile, readdress n1, swap n1 and n2, reconcile], exit: 1, changed: "" }
- name: what an audit found changed is known under the new name, and under the old one again
  fleet: n1 n2 | a
  steps:
    - { do: [tamper a on n1, audit, rename n1 to web, reconcile], board: { a: web proof-lost } }
    - { do: [rename web to n1, board], board: { a: n1 proof-lost } }
- name: an audit between two renames counts
  fleet: n1 n2 | a
  steps:
    - { do: [rename n1 to web, tamper a on web, audit, rename web to n1, board], board: { a: n1 proof-lost } }
- name: a rename that git takes back is the same machine too
  fleet: n1 n2 d1 | a
  steps:
    - { do: [bad a, reconcile, rename n1 to web, reconcile, take back the rename of n1 to web, reconcile], exit: 1, changed: "" }
    - { do: [revert a, reconcile], exit: 0, board: { a: applied } }
- name: a plan of that says of no node that it leaves
  fleet: n1 n2 | a
  steps:
    - { do: [rename n1 to web, reconcile, take back the rename of n1 to web, plan], decisions: "" }
