# fleet-state/2.lock-exclusive
- name: a second run is kept out by the lock
  fleet: n1 n2 | a
  steps:
    - { do: [edit a, reconcile], meanwhile: { n1: reconcile }, exit: 0, commits: 3, has: { a: new new } }
- name: a run that lost its lock stops before the next node, and says what it did; the other goes on from there
  fleet: n1 n2 | a
  steps:
    - do: [edit a, reconcile]
      meanwhile: { n1: [30 minutes pass, reconcile] }
      exit: 1
      changed: n1
      board: { a: applied }
      says: [lock-lost, "changed but not recorded: n1"]
- name: so does one from which the lock was taken
  fleet: n1 n2 | a
  steps:
    - { do: [edit a, reconcile], meanwhile: { n1: reconcile with the lock taken over }, exit: 1, changed: n1, says: [lock-lost] }
    - { do: reconcile, asked: "", commits: 0 }
- name: an apply ends where another run takes over
  fleet: n1 n2 | a
  steps:
    - { do: [edit a, apply], meanwhile: { n1: reconcile with the lock taken over }, exit: 1, changed: n1, says: [lock-lost] }
- name: a record that takes nothing ends the run before further nodes, and the next goes on
  fleet: n1 n2 d1 | a
  steps:
    - { do: [edit a, refuse push 1 and later, reconcile], exit: 1, changed: "", says: ["push-refused: protected"] }
    - { do: [refuse push 1 and later, apply], exit: 1, changed: "" }
    - { do: [refuse push 2 and later, reconcile], exit: 1, changed: n1, says: ["changed but not recorded: n1"] }
    - { do: [refuse push 3 and later, reconcile], exit: 1, changed: d1, board: { a: "d1 unfinished, n2 other-digest" } }
    - { do: [refuse push 3 and later, reconcile], exit: 1, changed: n2, says: ["changed but not recorded: n2"] }
    - { do: reconcile, exit: 0, changed: "" }
- name: a run ends recorded when its time is up, or when it is interrupted
  fleet: n1 n2 d1 | a
  steps:
    - { do: [edit a, reconcile within 1 minutes], meanwhile: { n1: 1 minutes pass }, exit: 1, changed: n1, says: [time limit reached] }
    - { do: reconcile, meanwhile: { d1: interrupt }, exit: 1, changed: d1, says: [interrupted] }
    - { do: reconcile, exit: 0, changed: n2 }
- name: the lock of a run that was killed is free
  fleet: n1 n2 d1 | a
  steps:
    - { do: [edit a, reconcile killed at the end of change 1 of n1, reconcile], exit: 0, changed: d1 n2, says: [ci has died] }
- name: of two runs that want different things the later one has the node
  fleet: n1 n2 | a
  steps:
    - do: [edit a, reconcile]
      meanwhile: { n1: [edit a, reconcile with the lock taken over] }
      outcomes: n1 fenced
      has: { a: new new }
- name: one machine under two names is changed under neither
  fleet: n1 n2 | a | safe
  new: true
  steps:
    - { do: [n2 is the machine of n1, reconcile], exit: 1, outcomes: "n1 duplicate-machine, n2 duplicate-machine", changed: "" }
- name: also in the middle of a wave
  fleet: n1 n2 n3 n4 | a | safe single
  steps:
    - { do: [edit a, reconcile], meanwhile: { n2: reconcile with the lock taken over }, exit: 1, changed: n1 n2 }
# fleet-state/2.one-content
- name: what is merged while a run is at work is for the next one
  fleet: n1 n2 | a b
  steps:
    - { do: [edit a, reconcile], meanwhile: { n1: edit b }, has: { a: new new, b: old old } }
    - { do: reconcile, exit: 0, has: { a: new new, b: new new } }
