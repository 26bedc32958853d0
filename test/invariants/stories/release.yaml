- name: a unit that its nodes do not have any more leaves them in waves, and its files stay where it says keep
  fleet: n1 n2 d1 | a | keep
  steps:
    - { do: [move a on n1, move a on n2, move a on d1, reconcile], exit: 0, waves: n1 | d1 | n2, changed: "", owned: "", has: { a: new new new } }
    - { do: reconcile, asked: "", commits: 0 }
- name: one whose declaration is deleted takes its files along by default
  fleet: n1 n2 d1 | a
  steps:
    - { do: [delete or restore a, reconcile], exit: 0, waves: n1 | d1 | n2, has: { a: none none none }, owned: "", says: ["no longer managed: a on d1 n1 n2"] }
    - { do: reconcile, asked: "", commits: 0 }
- name: its files go where it says remove
  fleet: n1 n2 d1 | a | remove
  steps:
    - { do: [move a on n1, move a on n2, move a on d1, reconcile], exit: 0, waves: n1 | d1 | n2, owned: "", has: { a: none none none } }
    - { do: reconcile, asked: "", commits: 0 }
- name: also when its declaration is deleted
  fleet: n1 n2 d1 | a | remove
  steps:
    - { do: [delete or restore a, reconcile], exit: 0, waves: n1 | d1 | n2, owned: "", has: { a: none none none } }
    - { do: reconcile, asked: "", commits: 0 }
- name: a unit that leaves before any node had it leaves no rollout open
  fleet: n1 n2 | a
  new: true
  steps:
    - { do: [off or on n1, off or on n2, reconcile, delete or restore a, reconcile], exit: 0, asked: "" }
    - { do: reconcile, asked: "", commits: 0 }
- name: a node that leaves the roster is forgotten
  fleet: n1 n2 | a
  steps:
    - { do: [leave or join n2, reconcile], exit: 0, asked: "", recorded: n1 }
- name: what is to be removed stays where its successor fails
  fleet: n1 n2 d1 | a b | remove
  steps:
    - { do: [delete or restore b, reconcile], exit: 0, has: { a: new new new, b: none none none } }
    - { do: [delete or restore b, bad b, delete or restore a, reconcile], exit: 1, has: { a: old old old, b: new none none }, says: [b must come first] }
    - { do: [edit b, reconcile], exit: 0, has: { a: none none none, b: new new new } }
- name: what moves to a node that is off stays where it is
  fleet: n1 n2 | a | remove
  steps:
    - { do: [move a on n2, reconcile], exit: 0, has: { a: new none } }
    - { do: [off or on n2, move a on n2, move a on n1, reconcile], exit: 1, has: { a: new none }, says: [a on n2 must come first] }
    - { do: [off or on n2, reconcile], exit: 0, has: { a: none new } }
- name: a folder stays as long as somebody holds the unit whose file is in it
  fleet: n1 n2 | a b | remove nested
  steps:
    - { do: [pause b, delete or restore b, delete or restore a, reconcile], exit: 1, has: { a: none none, b: old old } }
    - { do: reconcile, changed: "" }
    - { do: [resume b, reconcile, reconcile], exit: 0, owned: "" }
- name: a plan tells in which order units leave
  fleet: n1 n2 | a b | chain
  steps:
    - { do: [delete or restore b, delete or restore a, plan], exit: 0, says: [after b] }
- name: nobody waits for a node that declines what is to move there
  fleet: n1 n2 | a | remove
  steps:
    - { do: [move a on n2, reconcile, move a on n2, decline a on n2, move a on n1, reconcile], exit: 0, has: { a: none none } }
- name: a plan tells what a move takes away
  fleet: n1 n2 | a | remove
  steps:
    - { do: [move a on n2, reconcile, move a on n2, move a on n1, plan], exit: 0, says: ["removes file:/srv/a on 1", "a on n1: no longer declared", "file:/srv/a released, exists", "waves n2 → n1"] }
- name: where only a node fails that joined, nobody is told to take it from the others
  fleet: n1 n2 d1 | a | remove
  steps:
    - { do: [move a on n2, reconcile, picky a, reconcile], exit: 0, board: { a: applied } }
    - { do: [move a on n2, reconcile], exit: 1, board: { a: n2 failed }, next: rollcall rollout retry a }
