# Written by `npm run test:mutations`.
rollout-model/1.applied:
  detail: the four states are applied only by a marker of this digest and machine that nothing contradicts, whatever else is said
  outcome: caught
rollout-model/1.applied-only-counts:
  detail: the board claimed-and-declined ends with exit 1
  outcome: caught
rollout-model/1.board-apart:
  detail: the board counts applied and claimed nodes on separate lines
  outcome: caught
rollout-model/1.claimed-by-hand:
  detail: "'words.yaml' 'claimed'"
  outcome: caught
rollout-model/1.claimed-noop:
  detail: a parcel whose verify proves nothing runs once, and counts as claimed
  outcome: caught
rollout-model/1.claimed-prose:
  detail: a parcel in prose is for a person, and can only be claimed
  outcome: caught
rollout-model/1.four-states:
  detail: the four states are exclusive and exhaustive, and each says all that it must
  outcome: caught
rollout-model/1.not-for-me:
  detail: "'words.yaml' 'declined'"
  outcome: caught
rollout-model/1.pending-no-answer:
  detail: "'behind.yaml' 'never reported'"
  outcome: caught
rollout-model/1.pending-no-marker:
  detail: "'proof.yaml' 'never proved'"
  outcome: caught
rollout-model/1.status-computed:
  detail: "the board follows the record at once: a node without its marker is pending"
  outcome: caught
rollout-model/1.status-old-records:
  detail: a parcel has its status computed each time, and no file of it changes
  outcome: caught
rollout-model/2.apply-delivers:
  detail: steps are judged as the source asks
  outcome: caught
rollout-model/2.empty:
  detail: steps are judged as the source asks
  outcome: caught
rollout-model/2.fact-older-than-change:
  detail: "a parcel whose verify was green before anything ran shows nothing: it waits for an operator"
  outcome: caught
rollout-model/2.judged-before-running:
  detail: registers what proves nothing, with a loud warning that names step, verdict and what to write
  outcome: caught
rollout-model/2.non-ascii:
  detail: steps are judged as the source asks
  outcome: caught
rollout-model/2.noop-colon:
  detail: steps are judged as the source asks
  outcome: caught
rollout-model/2.noop-echo:
  detail: steps are judged as the source asks
  outcome: caught
rollout-model/2.noop-exit-0:
  detail: steps are judged as the source asks
  outcome: caught
rollout-model/2.noop-python:
  detail: steps are judged as the source asks
  outcome: caught
rollout-model/2.noop-true:
  detail: steps are judged as the source asks
  outcome: caught
rollout-model/2.prose:
  detail: steps are judged as the source asks
  outcome: caught
rollout-model/2.read-config-value:
  detail: steps are judged as the source asks
  outcome: caught
rollout-model/2.read-file-hash:
  detail: a verify that names a fact holds a file against its hash
  outcome: caught
rollout-model/2.read-user-service:
  detail: steps are judged as the source asks
  outcome: caught
rollout-model/2.unprovable-claimed-only:
  detail: a parcel whose verify proves nothing runs once, and counts as claimed
  outcome: caught
rollout-model/2.unprovable-registers:
  detail: registers what proves nothing, with a loud warning that names step, verdict and what to write
  outcome: caught
rollout-model/2.verify-reads:
  detail: steps are judged as the source asks
  outcome: caught
rollout-model/3.escape-loud:
  detail: prints an escape first, with gate, author and reason
  outcome: caught
rollout-model/3.no-other-escape:
  detail: "'files.yaml' 'a delivery that nothing brings'"
  outcome: caught
rollout-model/3.node-local-path:
  detail: "'systems.yaml' 'a path in one person\\'s home, for two…'"
  outcome: caught
rollout-model/3.node-local-path-escape:
  detail: "'systems.yaml' 'a path in one person\\'s home, for two…'"
  outcome: caught
rollout-model/3.portability-chmod:
  detail: "'systems.yaml' 'a Unix command for a Windows node'"
  outcome: caught
rollout-model/3.portability-escape:
  detail: "'systems.yaml' 'PowerShell for a Linux node'"
  outcome: caught
rollout-model/3.portability-os-mix:
  detail: "'systems.yaml' 'PowerShell for Windows nodes and one …'"
  outcome: caught
rollout-model/3.portability-powershell:
  detail: "'systems.yaml' 'PowerShell for a Linux node'"
  outcome: caught
rollout-model/3.promised-delivery:
  detail: "'files.yaml' 'a delivery that nothing brings'"
  outcome: caught
rollout-model/3.promised-delivery-escape:
  detail: "'files.yaml' 'a delivery that nothing brings'"
  outcome: caught
rollout-model/3.rollback-missing:
  detail: "'rollback.yaml' 'a risky parcel without a rollback'"
  outcome: caught
rollout-model/3.rollback-safe:
  detail: "'rollback.yaml' 'a risky parcel without a rollback'"
  outcome: caught
rollout-model/3.unknown-target:
  detail: "'targets.yaml' 'a node that is not there'"
  outcome: caught
rollout-model/3.unknown-target-alias:
  detail: "'targets.yaml' 'the same name as an alias'"
  outcome: caught
rollout-model/3.unresolvable-file:
  detail: "'files.yaml' 'a script that is not shipped'"
  outcome: caught
rollout-model/3.unresolvable-file-escape:
  detail: "'files.yaml' 'a script that is not shipped'"
  outcome: caught
rollout-model/4.canary-default:
  detail: the canary is of the majority class and OS; a node of another class follows, then the rest
  outcome: caught
rollout-model/4.canary-override:
  detail: the canary is one that the author names
  outcome: caught
rollout-model/4.canary-same-class:
  detail: the canary is of the majority class and OS; a node of another class follows, then the rest
  outcome: caught
rollout-model/4.claimed-no-gate:
  detail: "a claimed canary stops each wave until a person approves it: exit 0"
  outcome: caught
rollout-model/4.concurrent:
  detail: the canary has a second one of its kind beside it when changes are concurrent
  outcome: caught
rollout-model/4.gate-proof:
  detail: with notes rollout a canary that fails keeps the change from the others, and the fix begins there
  outcome: caught
rollout-model/4.rollback-before:
  detail: a parcel that fails stops at its canary, and its rollback is printed
  outcome: caught
rollout-model/4.safe-on-record:
  detail: with role waves a change that is not declared safe goes in waves
  outcome: caught
rollout-model/4.safe-one-wave:
  detail: with role waves what is safe goes to all in one wave
  outcome: caught
rollout-model/4.wave-canary:
  detail: the canary is of the majority class and OS; a node of another class follows, then the rest
  outcome: caught
rollout-model/4.wave-other-class:
  detail: the canary is of the majority class and OS; a node of another class follows, then the rest
  outcome: caught
rollout-model/4.wave-other-mandatory:
  detail: the second canary is missed loudly when it is the only target
  outcome: caught
rollout-model/4.wave-refused:
  detail: with notes apply a node whose wave has not come is refused, with who must come first
  outcome: caught
rollout-model/4.wave-rest:
  detail: the canary is of the majority class and OS; a node of another class follows, then the rest
  outcome: caught
rollout-model/5.already-true:
  detail: with notes rollout what is already so is adopted without a step
  outcome: caught
rollout-model/5.apply-fails:
  detail: with notes rollout a canary that fails keeps the change from the others, and the fix begins there
  outcome: caught
rollout-model/5.apply-fails-rollback:
  detail: a parcel that fails stops at its canary, and its rollback is printed
  outcome: caught
rollout-model/5.both-ok:
  detail: with notes rollout a new unit goes to a canary, one of another class, and the rest; then nothing is due, and nobody is asked
  outcome: caught
rollout-model/5.both-ok-claimed:
  detail: a parcel whose verify proves nothing runs once, and counts as claimed
  outcome: caught
rollout-model/5.evidence:
  detail: a verify that names a fact keeps the first 400 characters of what it read as evidence
  outcome: caught
rollout-model/5.twice:
  detail: a parcel runs no apply where verify passes, even when it is named again
  outcome: caught
rollout-model/5.verify-fails:
  detail: with role rollout a service that dies after its start passes no canary
  outcome: caught
rollout-model/5.verify-fails-message:
  detail: a parcel runs its rollback by itself where it says so
  outcome: caught
rollout-model/5.verify-first:
  detail: a parcel runs no apply where verify passes, even when it is named again
  outcome: caught
rollout-model/6.decline:
  detail: node decline and claim write one line, in the place where people expect it, and what is read back is what was said
  outcome: caught
rollout-model/6.decline-clears:
  detail: the board is green when one declined and all others have it
  outcome: caught
rollout-model/6.decline-reason:
  detail: "'nodes.yaml' 'a decline without its reason, and a v…'"
  outcome: caught
rollout-model/6.down:
  detail: with notes waves who is marked down is left out for a month
  outcome: caught
rollout-model/6.down-asked-again:
  detail: with notes audit a node that is marked down is no silent one, and is told when it is back
  outcome: caught
rollout-model/6.down-dated:
  detail: "'nodes.yaml' 'a decline without its reason, and a v…'"
  outcome: caught
rollout-model/6.down-expires:
  detail: "'behind.yaml' 'down for longer than a verdict lasts'"
  outcome: caught
rollout-model/6.down-recheck:
  detail: refuses a shell command as a recheck
  outcome: caught
rollout-model/6.never-reported:
  detail: "'behind.yaml' 'never reported'"
  outcome: caught
rollout-model/7.apply-0-already:
  detail: a run of apply is 0 when the node has it then, and 0 without a step when it had it before
  outcome: caught
rollout-model/7.apply-0-applied:
  detail: a run of apply is 0 when the node has it then, and 0 without a step when it had it before
  outcome: caught
rollout-model/7.apply-0-claimed:
  detail: a parcel whose verify proves nothing runs once, and counts as claimed
  outcome: caught
rollout-model/7.apply-1-apply:
  detail: 'apply: 0, 1 failed or not converged, 2 refused (DESIGN §5) 1 for ["converged","failed"]'
  outcome: caught
rollout-model/7.apply-1-verify:
  detail: 'apply: 0, 1 failed or not converged, 2 refused (DESIGN §5) 1 for ["converged","failed"]'
  outcome: caught
rollout-model/7.apply-2-identity:
  detail: a run is refused by a machine that is not the one of the roster, and nothing runs
  outcome: caught
rollout-model/7.apply-2-payload:
  detail: a parcel whose payload is not the one that was registered runs nowhere
  outcome: caught
rollout-model/7.apply-2-signature:
  detail: a parcel runs nowhere without the signature that the fleet requires
  outcome: caught
rollout-model/7.apply-2-wave:
  detail: with notes apply a node whose wave has not come is refused, with who must come first
  outcome: caught
rollout-model/7.audit-0:
  detail: with notes audit an audit of a fleet that is as it was proved is green, and writes nothing to the record
  outcome: caught
rollout-model/7.audit-1:
  detail: with notes audit what changed on a node is told apart from what is not rolled out yet
  outcome: caught
rollout-model/7.board-0:
  detail: the board all-in ends with exit 0
  outcome: caught
rollout-model/7.board-1-claimed:
  detail: the board claimed-and-declined ends with exit 1
  outcome: caught
rollout-model/7.board-1-pending:
  detail: the board mid-rollout ends with exit 1
  outcome: caught
rollout-model/7.board-mid-rollout:
  detail: the board mid-rollout ends with exit 1
  outcome: caught
rollout-model/7.register-0:
  detail: "registers: targets and payload are frozen, signed, and the generation is raised"
  outcome: caught
rollout-model/7.register-2:
  detail: writes nothing when a gate blocks, and says all findings at once
  outcome: caught
