# One state has one answer: of `reconcile`, `board`, `audit`, `check`, `rollout status`, the summary of a merge and the rollout's issue.
- name: all applied
  fleet: n1 n2 n3 | a
  new: true
  steps:
    - { do: board, answers: { exits: 0 0 0 0 0, says: applied } }
- name: a failed canary
  fleet: n1 n2 n3 | a
  steps:
    - { do: [bad a], answers: { exits: 1 1 0 1 1, agentExits: 1 1 1 1 1, says: failed, next: "merge a corrected release (the earlier one may need its data restored), or rollcall rollout retry a", agentNext: "rollcall rollout retry a (if the change is not at fault), or rollcall revert a (undoes the change in git)" } }
- name: a canary that the change cut off
  fleet: n1 n2 n3 | a
  steps:
    - do: [cutting a, reconcile]
      answers: { exits: 1 1 4 4 1, says: result unknown, next: "once it answers: rollcall reconcile (reads the result from the node), or if it stays cut off: rollcall rollout retry a (if the change is not at fault), or rollcall revert a (undoes the change in git)" }
- name: too many failures
  fleet: n1 n2 n3 | a | safe
  steps:
    - do: [fill the disk of n2 n3, edit a]
      answers: { exits: 1 1 0 1 1, says: failed, next: "rollcall rollout retry a (if the change is not at fault), or rollcall revert a (undoes the change in git)" }
- name: paused, with a failed canary or before the first run
  fleet: n1 n2 n3 | a
  steps:
    - { do: [edit a, pause a], answers: { exits: 1 1 0 1 1, says: paused, next: rollcall rollout resume a } }
    - { do: [resume a, bad a, reconcile, pause a], answers: { exits: 1 1 0 1 1, agentExits: 1 1 1 1 1, says: paused, next: rollcall rollout resume a } }
- name: canceled, and still so with the next version
  fleet: n1 n2 n3 | a
  steps:
    - { do: [bad a, reconcile, cancel a], answers: { exits: 1 1 0 1 1, agentExits: 1 1 1 1 1, says: canceled, next: rollcall rollout start a } }
    - { do: [edit a], answers: { exits: 1 1 0 1 1, says: canceled, next: rollcall rollout start a } }
- name: a missing secret
  fleet: n1 n2 n3 | a | secret
  steps:
    - { do: [edit a, lose or give the secret], answers: { exits: 1 1 0 1 0, says: waiting } }
- name: a silent node to which something is due, and one that is marked down
  fleet: n1 n2 n3 | a
  steps:
    - { do: [off or on n3, edit a], answers: { exits: 4 1 4 4 0, says: no answer, next: rollcall audit n3 } }
    - { do: [down or up n3], answers: { exits: 0 1 0 0 0, says: marked down } }
- name: drift
  fleet: n1 n2 n3 | a
  steps:
    - { do: [tamper a on n2, audit], answers: { exits: 0 1 1 1 0, says: changed on the node, next: rollcall apply n2 (overwrites the edit) } }
