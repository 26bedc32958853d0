# `due`: the waves of the next run, or why there are none.
# rollout-model/4.safe-one-wave, rollout-model/4.safe-on-record
- name: what is safe goes to all in one wave
  fleet: n1 n2 d1 | a | safe
  new: true
  steps:
    - { do: board, due: { a: d1 n1 n2 } }
# rollout-model/4.safe-on-record
- name: a change that is not declared safe goes in waves
  fleet: n1 n2 d1 | a
  steps:
    - { do: [edit a, board], due: { a: n1 | d1 | n2 } }
# rollout-model/4.claimed-no-gate
- name: who declines or claims is left out, and proves nothing for the others
  fleet: n1 n2 n3 n4 | a
  steps:
    - do: [decline a on n1, edit a, claim a on n2, plan]
      due: { a: n3 | n4 }
      says: [Skipped, 'a on n1: declined, "no" (o)', 'a on n2: claimed, "by hand" (o)']
# rollout-model/6.down, rollout-model/6.down-expires
- name: who is marked down is left out for a month
  fleet: n1 n2 n3 | a
  steps:
    - { do: [down or up n1, edit a], due: { a: n2 | n3 } }
    - { do: [a month passes], due: { a: n1 | n2 n3 } }
- name: a newer version ends what is under way, and begins at the canary
  fleet: n1 n2 d1 | a
  steps:
    - { do: [edit a, reconcile], meanwhile: { n1: interrupt }, due: { a: d1 | n2 } }
    - { do: [edit a, plan], due: { a: n1 | d1 | n2 }, says: [(not finished)] }
    - { do: [reconcile, revert a], due: { a: n1 | d1 | n2 } }
- name: a retry begins with another node, the fix with the one that was harmed
  fleet: n1 n2 n3 d1 | a
  steps:
    - { do: [bad a, reconcile], due: { a: stopped } }
    - { do: [retry a, board], due: { a: n2 | d1 | n1 n3 }, says: [waits for wave 2 of 3] }
    - { do: [edit a, plan], due: { a: n1 | d1 | n2 n3 }, says: ["n1: the last change did not succeed there"] }
- name: what a change that failed, or one that is due, would make of a node is nothing that somebody changed there
  fleet: n1 n2 d1 | a
  steps:
    - { do: [bad a, reconcile, audit, edit a, plan], decisions: "" }
    - { do: [audit, plan], decisions: "" }
    - { do: [reconcile, tamper a on n2, audit, edit a, plan], decisions: overwrites }
- name: a node that failed twice in a row is no canary until it has applied a change
  fleet: n1 n2 n3 d1 | a
  steps:
    - { do: [fill the disk of n1, edit a, reconcile, edit a], due: { a: n1 | d1 | n2 n3 } }
    - { do: [reconcile, edit a], due: { a: n2 | d1 | n1 n3 } }
    - { do: [empty the disk of n1, reconcile, edit a], due: { a: n1 | d1 | n2 n3 } }
- name: a node that fails after the proof holds nobody who joins, and nothing once it declines
  fleet: n1 n2 n3 n4 d1 | a
  steps:
    - { do: [leave or join n4, fill the disk of n2, edit a, reconcile, leave or join n4], due: { a: n4 }, board: { a: "n2 failed, n4 never-reported" } }
    - { do: [decline a on n2, reconcile], exit: 0, due: { a: nothing } }
- name: more failures than failure_threshold hold who joins, too
  fleet: n1 n2 n3 n4 n5 d1 | a
  steps:
    - { do: [leave or join n5, fill the disk of n3 n4, edit a, reconcile], says: ["2 nodes failed, more than failure_threshold"] }
    - { do: [leave or join n5], due: { a: stopped } }
- name: a node that a change may have cut off holds the others, marked down or not
  fleet: n1 n2 n3 d1 | a
  steps:
    - { do: [cutting a, reconcile], due: { a: stopped }, says: [n1 has not answered since the change started] }
    - { do: [down or up n1], due: { a: stopped } }
    - { do: [retry a], due: { a: n2 | d1 | n3 } }
- name: who joins needs no canary where others have it
  fleet: n1 n2 n3 n4 | a
  steps:
    - { do: [leave or join n3, leave or join n4, edit a, reconcile, leave or join n3, leave or join n4], due: { a: n3 n4 } }
    - { do: [leave or join n1, leave or join n2], due: { a: n3 | n4 } }
- name: who has it comes before those that it leaves, of which one is the canary
  fleet: n1 n2 d1 | a
  steps:
    - { do: [move a on n1, move a on n2, edit a], due: { a: d1 | n1 | n2 } }
    - { do: reconcile, waves: d1 | n1 | n2, due: { a: nothing }, board: { a: applied } }
- name: what was lost is healed with no canary, and on another machine without being told to
  fleet: n1 n2 d1 | a | heal
  steps:
    - { do: [tamper a on n1, tamper a on n2, audit], due: { a: n1 n2 } }
- name: a new machine is due by itself
  fleet: n1 n2 d1 | a
  steps:
    - { do: [reinstall n2, audit], due: { a: n2 } }
- name: a repair that failed keeps no other node's back, and says little against the version
  fleet: n1 n2 d1 | a
  steps:
    - { do: [edit a, reconcile, tamper a on n1, tamper a on n2, audit, fill the disk of n1, apply n1], exit: 1 }
    - { do: apply n2, exit: 0, has: { a: hand new new }, next: rollcall rollout retry a }
- name: a pause holds every later version, until the resume
  fleet: n1 n2 d1 | a
  steps:
    - { do: [pause a, edit a, edit a, reconcile], due: { a: stopped }, next: rollcall rollout resume a }
    - { do: [resume a, reconcile], exit: 0 }
