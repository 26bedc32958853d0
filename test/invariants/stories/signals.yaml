- name: a run hears a pause before its next wave, and goes on after the resume
  fleet: n1 n2 d1 | a
  steps:
    - { do: [edit a, reconcile], meanwhile: { n1: pause a }, exit: 1, changed: n1, next: rollcall rollout resume a }
    - { do: [resume a, reconcile], exit: 0, changed: d1 n2 }
- name: a run hears a cancel before its next wave, and begins again after start
  fleet: n1 n2 d1 | a
  steps:
    - { do: [edit a, reconcile], meanwhile: { n1: cancel a }, exit: 1, changed: n1, next: rollcall rollout start a }
    - { do: [start a, reconcile], exit: 0, changed: d1 n2 }
- name: a pause that was said while the run began holds its first node
  fleet: n1 n2 d1 | a
  steps:
    - { do: [edit a, reconcile], meanwhile: { push 1: pause a }, exit: 1, changed: "", next: rollcall rollout resume a }
- name: an apply does not speak against a pause or a cancel
  fleet: n1 n2 d1 | a
  steps:
    - { do: [fill the disk of n1, edit a, apply, empty the disk of n1, pause a, apply], exit: 1, changed: "", commits: 0, says: [paused by o] }
    - { do: [resume a, cancel a, apply], exit: 1, changed: "", commits: 0, says: [canceled by o] }
- name: a run hears a resume during its last wave, and goes on with that unit
  fleet: n1 n2 | a b
  steps:
    - { do: [edit a, edit b, pause b, reconcile], meanwhile: { n2: resume b }, exit: 0, has: { a: new new, b: new new } }
- name: a word about one unit is heard by others before their wave, which goes on
  fleet: n1 n2 | a b c | safe
  new: true
  steps:
    - { do: apply c alone, exit: 0 }
    - { do: reconcile, meanwhile: { push 1: pause c }, changed: n1 n2, has: { a: new new, b: new new, c: new new } }
