# rollout-model/4.gate-proof, rollout-model/5.both-ok
- name: a new unit goes to a canary, one of another class, and the rest; then nothing is due, and nobody is asked
  fleet: n1 n2 n3 d1 d2 | a
  new: true
  steps:
    # One push when the run begins, one before each wave, and one at the end.
    - { do: reconcile, exit: 0, waves: n1 | d1 | d2 n2 n3, has: { a: new new new new new }, grades: { a: 5 transition }, commits: 4 }
    - { do: reconcile, exit: 0, asked: "", commits: 0, says: ["up to date: a"] }
# rollout-model/5.verify-first, rollout-model/5.already-true
- name: what is already so is adopted without a step
  fleet: n1 n2 d1 | a
  steps:
    - { do: [forget the record, reconcile], exit: 0, changed: "", grades: { a: 3 already-true } }
# rollout-model/4.gate-proof, rollout-model/5.apply-fails
- name: a canary that fails keeps the change from the others, and the fix begins there
  fleet: n1 n2 d1 | a
  steps:
    - { do: [bad a, reconcile], exit: 1, has: { a: new old old }, next: "merge a corrected release (the earlier one may need its data restored), or rollcall rollout retry a", agentNext: "rollcall rollout retry a (if the change is not at fault), or rollcall revert a (undoes the change in git)" }
    - { do: reconcile, exit: 1, asked: "" }
    - { do: [edit a, reconcile], exit: 0, waves: n1 | d1 | n2, has: { a: new new new } }
- name: a new unit that fails can be taken back, too
  fleet: n1 n2 d1 | a
  new: true
  steps:
    - { do: [bad a, reconcile], exit: 1, next: "rollcall rollout retry a (if the change is not at fault), or rollcall revert a (undoes the change in git)" }
# rollout-model/5.verify-fails
- name: a service that dies after its start passes no canary
  fleet: n1 n2 d1 | a
  steps:
    - { do: [dying a, reconcile], exit: 1, changed: n1, board: { a: "d1 other-digest, n1 failed, n2 other-digest" } }
- name: a canary whose service dies later stops the run before its next wave
  fleet: n1 n2 n3 d1 | a | served
  new: true
  steps:
    - do: [the service of n1 lives for 1 hours, reconcile]
      meanwhile: { d1: an hour passes on n1 }
      exit: 1
      outcomes: n1 converged, d1 converged, n1 rolled-back
      says: ["its log ends with: no config"]
- name: also when it dies in the last wave
  fleet: n1 n2 d1 | a | served
  new: true
  steps:
    - { do: [the service of n1 lives for 1 hours, reconcile], meanwhile: { n2: an hour passes on n1 }, exit: 1, board: { a: n1 failed } }
- name: canaries are read again once for each wave after the next one, and only where services may die
  fleet: n1 n2 n3 d1 d2 | a | served
  steps:
    - { do: [edit a, reconcile], exit: 0, looks: 3 1 1 2 1 }
- name: canaries without a service are read once
  fleet: n1 n2 n3 d1 d2 | a
  steps:
    - { do: [edit a, reconcile], exit: 0, looks: 1 1 1 1 1 }
- name: a service of another unit that reads a changed file restarts in the same visit, and must live
  fleet: n1 n2 | a | shared
  steps:
    - { do: [edit a, apply], exit: 0, says: ["restart  systemd_unit:app.service"], board: { a: applied, app: applied } }
    # The service dies with the restored file too.
    - { do: [the service of n1 lives for 0 hours, edit a, reconcile], exit: 1, outcomes: n1 failed-rollback }
- name: a canary that does not answer is replaced in the same run, and due in the next
  fleet: n1 n2 d1 | a
  steps:
    - { do: [off or on n1, edit a, reconcile], exit: 4, waves: n1 | n2 | d1, has: { a: old new new }, next: rollcall audit n1 }
    - { do: [off or on n1, reconcile], exit: 0, waves: n1 }
- name: a silent site costs one wait, since the next candidates are asked side by side
  fleet: n0 n1 n2 n3 n4 n5 n6 | a
  steps:
    # Three at a time: n0 in its wave, then n1 to n3; n4 in its wave, then n5 and n6.
    - do: [off or on n0, off or on n1, off or on n2, off or on n3, off or on n4, edit a, reconcile]
      waves: n0 | n4 | n5 | n6
      has: { a: old old old old old new new }
- name: a fleet that is silent, down or declines has nothing applied
  fleet: n1 n2 | a
  steps:
    - { do: [edit a, off or on n1, off or on n2, reconcile], exit: 1, board: { a: "n1 unreachable, n2 unreachable" } }
    - { do: [down or up n1, down or up n2, reconcile], exit: 1, asked: "", board: { a: "n1 down, n2 down" } }
    - { do: [down or up n1, down or up n2, decline a on n1, decline a on n2, reconcile], exit: 0, asked: "", due: { a: no-node }, says: ["declined by every node: a"] }
- name: a node that declines or is down is not asked, and the others need nothing of it
  fleet: n1 n2 n3 | a
  steps:
    - { do: [edit a, decline a on n1, down or up n2, reconcile], exit: 0, asked: n3, board: { a: n2 down } }
    - { do: [decline a on n1, down or up n2, reconcile], exit: 0, asked: n1 n2, has: { a: new new new } }
- name: a change that fails on most of a wave does not reach the rest of it
  fleet: n1 n2 n3 n4 n5 n6 n7 n8 n9 d1 | a | single
  steps:
    - { do: [picky a, reconcile], exit: 1, changed: d1 n1 n2 n3, says: [failure_threshold] }
- name: a unit that requires another waits for it on the nodes that lack it
  fleet: n1 n2 d1 | a b | chain
  new: true
  steps:
    - { do: [fill the disk of n2, reconcile], exit: 1, has: { a: new none new, b: new none new }, says: [a must come first] }
- name: it does not wait for one whose change failed where it was applied before, nor on a node that is down
  fleet: n1 n2 d1 | a b | chain
  steps:
    - { do: [down or up n2, bad a, edit b, reconcile], exit: 1, has: { a: new old old, b: new old new }, due: { a: stopped, b: nothing } }
- name: what changed on a node is mended by a run only where the fleet says heal
  fleet: n1 n2 | a
  steps:
    - { do: [tamper a on n2, audit, reconcile], asked: "", has: { a: new hand }, next: rollcall apply n2 (overwrites the edit) }
# host-state/5.schedule-heals
- name: where it says heal
  fleet: n1 n2 | a | heal
  steps:
    - { do: [tamper a on n2, audit, reconcile], exit: 0, changed: n2, has: { a: new new } }
- name: two machines that swap their addresses get what their names ask for, and lose what was the other's
  fleet: n1 n2 | a b | named remove
  steps:
    - { do: [move b on n2, reconcile], has: { a: new new, b: new none } }
    - { do: [swap n1 and n2, reconcile], exit: 0, has: { a: new new, b: new none } }
    - do: [swap n1 and n2, off or on n2, reconcile, off or on n2, swap n1 and n2, reconcile]
      exit: 0
      has: { a: new new, b: new none }
- name: a wave changes a quarter of a class at a time where services restart
  fleet: n1 n2 n3 n4 n5 n6 n7 n8 n9 | a | served
  new: true
  steps:
    # A first start takes no capacity away.
    - { do: reconcile, exit: 0, atOnce: 3 }
    - { do: [edit a, reconcile], exit: 0, atOnce: 2 }
- name: a wave changes as many as the run may where none does
  fleet: n1 n2 n3 n4 n5 n6 n7 n8 n9 | a
  steps:
    - { do: [edit a, reconcile], exit: 0, atOnce: 3 }
- name: a wave changes as many as the unit allows
  fleet: n1 n2 n3 n4 n5 n6 n7 n8 n9 | a | single
  steps:
    - { do: [edit a, reconcile], exit: 0, atOnce: 1 }
