- name: a rotated secret goes out in waves
  fleet: n1 n2 d1 | a | secret
  steps:
    - { do: [rotate the secret, reconcile], exit: 0, waves: n1 | d1 | n2, changed: d1 n1 n2 }
    - { do: reconcile, changed: "", commits: 0 }
- name: without the secret what is applied stays so, and who lacks it waits
  fleet: n1 n2 d1 | a | secret
  steps:
    - { do: [move a on n2, lose or give the secret, reconcile], exit: 0, board: { a: applied } }
    - { do: [move a on n2, reconcile], exit: 1, changed: "", board: { a: n2 waits-for-secret }, says: ["env:TOKEN was not set in the last run"] }
    - { do: [lose or give the secret, reconcile], exit: 0, asked: d1 n1 n2, board: { a: applied } }
- name: what was changed by hand is seen without the secret too, and nobody calls it applied
  fleet: n1 n2 | a | secret
  steps:
    - { do: [lose or give the secret, tamper a on n1, audit], exit: 1, board: { a: n1 proof-lost } }
    - { do: apply n1, exit: 1, changed: "", says: ["waits for env:TOKEN"] }
    - { do: [lose or give the secret, apply n1], exit: 0, changed: n1, board: { a: applied } }
- name: a secret that a node says is not recorded
  fleet: n1 n2 | a | secret
  steps:
    - { do: [bad a, reconcile, board], says: ["*** was refused"] }
