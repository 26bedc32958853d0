# rollout-model/7.audit-0
- name: an audit of a fleet that is as it was proved is green, and writes nothing to the record
  fleet: n1 n2 | a
  steps:
    - { do: audit, exit: 0, asked: n1 n2, changed: "", commits: 0 }
# rollout-model/7.audit-1
- name: what changed on a node is told apart from what is not rolled out yet
  fleet: n1 n2 | a
  steps:
    - { do: [edit a, audit], exit: 0, says: [not rolled out yet (2)], next: rollcall reconcile }
    - { do: [reconcile, tamper a on n2, audit], exit: 1, says: [changed on the node (1)], next: rollcall apply n2 (overwrites the edit) }
- name: a fleet of which nothing could be compared is not green
  fleet: n1 n2 | a
  steps:
    - { do: [off or on n1, audit], exit: 4, says: [not responding (1)], next: rollcall audit n1 }
    - { do: [off or on n2, audit], exit: 4, says: [no node answered] }
    - { do: [off or on n1, off or on n2, decline a on n1, decline a on n2, audit], exit: 4, says: [every unit is declined or claimed] }
# rollout-model/1.not-for-me
- name: what another machine lacks in a node's place was not changed there
  fleet: n1 n2 | a
  steps:
    - { do: [reinstall n1, audit], exit: 0, says: [not rolled out yet (1)], next: rollcall reconcile }
- name: what a node declines or claims is set aside by audit, check and a dry run alike
  fleet: n1 n2 n3 | a
  steps:
    - do: [tamper a on n1, tamper a on n2, decline a on n1, claim a on n2, audit]
      exit: 0
      says: ["set aside, not counted (2)", 'declined: "no" (o)', 'claimed: "by hand" (o)']
    - { do: check, exit: 0, says: ["set aside, not counted (2)"] }
    - { do: dry run, exit: 0, says: ["set aside, not counted (2)"], changed: "" }
    # A claim is of one version.
    - { do: [edit a, check], exit: 1, says: ["set aside, not counted (1)"] }
# rollout-model/6.down-asked-again
- name: a node that is marked down is no silent one, and is told when it is back
  fleet: n1 n2 | a
  steps:
    - { do: [off or on n2, down or up n2, audit], exit: 0, says: [marked down (1)], next: "" }
    - { do: [off or on n2, audit], exit: 0, next: rollcall node up n2 }
# rollout-model/6.down-expires
- name: the mark lapses after a month
  fleet: n1 n2 | a
  steps:
    - { do: [off or on n2, down or up n2, a month passes, audit], exit: 4, says: [not responding (1), n2 expired] }
- name: an audit that lacks a secret says what it did not compare
  fleet: n1 | a | secret
  steps:
    - { do: [lose or give the secret, audit], exit: 0, says: ["secrets not compared (missing in this run) (1)"] }
