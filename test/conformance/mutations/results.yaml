# Written by `npm run test:mutations`.
faults/ansible-existing-attributes-are-reset:
  detail: "the import builds the same machine as Ansible, or reports a difference: existing paths without attributes"
  outcome: caught
faults/ansible-fact-ignores-run-once:
  detail: "the import builds the same machine as Ansible, or reports a difference: fact that is set once for all hosts"
  outcome: caught
faults/ansible-fact-keeps-boolean-words:
  detail: "the import builds the same machine as Ansible, or reports a difference: fact with a boolean word"
  outcome: caught
faults/ansible-flush-is-ignored:
  detail: "the import builds the same machine as Ansible, or reports a difference: flushed handler"
  outcome: caught
faults/ansible-guarded-handler-runs-untriggered:
  detail: "the import builds the same machine as Ansible, or reports a difference: guarded handler without a change"
  outcome: caught
faults/ansible-include-condition-is-tested-again:
  detail: "the import builds the same machine as Ansible, or reports a difference: include whose tasks change its condition"
  outcome: caught
faults/ansible-never-tag-sets-facts:
  detail: "the import builds the same machine as Ansible, or reports a difference: fact that is tagged never"
  outcome: caught
faults/ansible-password-lock-is-dropped:
  detail: "the import builds the same machine as Ansible, or reports a difference: locked password"
  outcome: caught
faults/ansible-read-only-task-never-notifies:
  detail: "the import builds the same machine as Ansible, or reports a difference: stat that notifies"
  outcome: caught
faults/ansible-retries-are-dropped:
  detail: "the import builds the same machine as Ansible, or reports a difference: command that succeeds at its second try"
  outcome: caught
faults/ansible-stat-guard-ignores-later-writes:
  detail: "the import builds the same machine as Ansible, or reports a difference: stat before the path is written"
  outcome: caught
faults/ansible-tag-ends-at-first-braces:
  detail: "the import builds the same machine as Ansible, or reports a difference: nested map before a variable"
  outcome: caught
faults/ansible-unchanged-task-notifies:
  detail: "the import builds the same machine as Ansible, or reports a difference: change that is declared as none"
  outcome: caught
faults/audit-ignores-deployed-version:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'drift during a wait'"
  outcome: caught
faults/backup-is-not-flushed:
  detail: on ext4 a parcel's rollback restores the real content after a cut during its apply
  outcome: caught
faults/broken-role-is-not-restored:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'a role that breaks another'"
  outcome: caught
faults/changed-archive-is-no-drift:
  detail: a directory that holds another archive is compared with the download
  outcome: caught
faults/changed-port-starts-first:
  detail: 'the plan of {"services":{"app":{"image":"app:${TAG:-1}","restart":"always","ports":["127.0.0.1:3002:8000"],"healthcheck":{"test":"check"}}}} says: app recreated with an interruption, because its published ports change; db, proxy untouched'
  outcome: caught
faults/companion-stays-after-failure:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'two roles that share a secret'"
  outcome: caught
faults/confirmation-is-not-flushed:
  detail: on ext4 a revoked key stays revoked after a cut directly after its confirmation
  outcome: caught
faults/copy-is-not-logged:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'manual edits'"
  outcome: caught
faults/copy-of-removed-role-is-not-reported:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'manual edits'"
  outcome: caught
faults/core-abandoned-move-loses-writes:
  detail: such a move that goes on to a third node is offered the later data
  outcome: caught
faults/core-advice-restores-twice:
  detail: the advice after an interrupted rollback of two stacks restores each once
  outcome: caught
faults/core-change-of-down-node-is-hidden:
  detail: in history 7, every plan comment is exact and hides nothing
  outcome: caught
faults/core-data-goes-back-too-far:
  detail: rollback --with-data never goes back to the snapshot of a release that a plain rollback has left
  outcome: caught
faults/core-data-is-edited-before-it-is-saved:
  detail: a 'line' in the data does not change together with a closed release
  outcome: caught
faults/core-database-is-downgraded:
  detail: without rollback_data, a failed release keeps its database's new image
  outcome: caught
faults/core-departed-node-breaks-jinja-rollback:
  detail: after a node has left the roster a rollback restores a Jinja role
  outcome: caught
faults/core-downgrade-is-advised:
  detail: no repair or advice downgrades a failed release that has run a job, after its correction was rolled back
  outcome: caught
faults/core-each-node-is-said-to-be-drained:
  detail: in history 1, every plan comment is exact and hides nothing
  outcome: caught
faults/core-emptied-snapshot-is-newest-backup:
  detail: --snapshot null selects c
  outcome: caught
faults/core-failed-fetch-replaces-data:
  detail: a swap changes nothing if the fetch fails halfway
  outcome: caught
faults/core-force-push-hides-second-attempt:
  detail: with a job, the law holds after a force-push that drops a second attempt
  outcome: caught
faults/core-half-a-rollback-is-canceled:
  detail: the restore of an interrupted rollback can be canceled only together with that rollback
  outcome: caught
faults/core-held-move-stops-old-node:
  detail: a move during a freeze is refused before the old node stops
  outcome: caught
faults/core-last-node-ends-hold:
  detail: the hold stays if the role leaves its last node, and comes back
  outcome: caught
faults/core-listed-snapshot-counts-as-readable:
  detail: replaced files stay if their snapshot is damaged
  outcome: caught
faults/core-lost-observed-state-starts-empty:
  detail: "with a mount with a file from git, before any audit one restore is enough without observed state (a run comes first: true)"
  outcome: caught
faults/core-migration-is-not-recorded:
  detail: with a command and directory, the law holds after two failures in a row
  outcome: caught
faults/core-missing-label-ends-hold:
  detail: a hold continues while no node has the label of a resource that was rolled back, although the rest is reverted
  outcome: caught
faults/core-move-back-takes-outdated-backup:
  detail: a move back before any other run gets the later data, and not the node's own backup
  outcome: caught
faults/core-move-without-backup-starts-empty:
  detail: a node without a backup keeps waiting after the old one has left the roster, until it is started empty
  outcome: caught
faults/core-moved-node-approves-release:
  detail: a node that changes its stage verifies nothing for production by going back in staging
  outcome: caught
faults/core-new-machine-expires-good-backups:
  detail: an earlier ID stays until the new one has been drilled, and has lasted for the retention
  outcome: caught
faults/core-release-begins-on-damaged-backup:
  detail: a release waits after a drill has found damage, its plan warns, and a drill that passes lets it go on
  outcome: caught
faults/core-renamed-role-forgets-its-writers:
  detail: "the plan warns of a return in a role that is renamed with it (has a record: true)"
  outcome: caught
faults/core-renamed-volume-starts-empty:
  detail: "a database whose volume is renamed has lost its storage: true"
  outcome: caught
faults/core-repair-ignores-unrecorded-image:
  detail: the node's record stops a downgrade that no marker knows of
  outcome: caught
faults/core-restore-deletes-replaced-files:
  detail: a swap keeps what it replaces, including a file that was written during the fetch
  outcome: caught
faults/core-restore-ignores-later-job:
  detail: a snapshot that a later job has converted needs the operator's word, and an earlier one does not
  outcome: caught
faults/core-restore-replaces-stayed-release:
  detail: restore --as-is keeps a failed release that has opened
  outcome: caught
faults/core-rollback-counts-as-verified-release:
  detail: rollback --with-data undoes a release that has opened, after version 3 has failed closed
  outcome: caught
faults/core-rollback-crosses-dropped-migration:
  detail: --to refuses to cross a step without rollback that a later release no longer declares
  outcome: caught
faults/core-rollback-deletes-file-of-other-role:
  detail: a file that another role had is not removed by a rollback, if that role left the nodes
  outcome: caught
faults/core-rollback-purges-added-data:
  detail: a rollback leaves data that the release added to its own purged directory
  outcome: caught
faults/core-rollback-restores-old-machine:
  detail: "a node that gets another machine never gets the variables of the earlier one; it left in between: true"
  outcome: caught
faults/core-slow-repository-is-cut-off:
  detail: a backup repository may take longer than a step or a visit to answer
  outcome: caught
faults/core-trial-hides-cancel:
  detail: a trial that is canceled before the first run of its merge is no release to return to
  outcome: caught
faults/core-trial-hides-waiting-nodes:
  detail: a merged trial leaves the other nodes waiting in a freeze, and is no release to return to once canceled
  outcome: caught
faults/core-trial-is-no-release:
  detail: a rollback does not undo the release before a merged trial that is not recorded yet
  outcome: caught
faults/core-trial-is-skipped-by-rollback:
  detail: a rollback does not undo the release before a merged trial that has failed on a node
  outcome: caught
faults/core-unchanged-node-is-said-to-be-drained:
  detail: in history 18, every plan comment is exact and hides nothing
  outcome: caught
faults/core-uncovered-storage-starts-empty:
  detail: a path that no backup covers waits until it is filled (moved from null)
  outcome: caught
faults/core-unmerged-migration-only-warns:
  detail: old code does not start after an unmerged migration, if a merge only adds another command
  outcome: caught
faults/core-unrelated-edit-ends-hold:
  detail: the hold stays if another line changes
  outcome: caught
faults/core-wiped-volume-is-backed-up:
  detail: a backup knows whether data is lost if its storage was created again
  outcome: caught
faults/crash-loop-gets-its-whole-time:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'a service that keeps crashing'"
  outcome: caught
faults/down-balancer-counts-as-restored:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'lost load balancers'"
  outcome: caught
faults/drain-of-main-is-used-everywhere:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'drains that wait'"
  outcome: caught
faults/dry-run-lists-waiting-change:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'dry runs during a wait'"
  outcome: caught
faults/earlier-age-value-is-printed:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'mistyped age secrets'"
  outcome: caught
faults/earlier-env-value-is-printed:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'mistyped env secrets'"
  outcome: caught
faults/edited-archive-is-no-drift:
  detail: a directory that holds the declared archive with an edited file is compared with the download
  outcome: caught
faults/emptied-key-is-not-regenerated:
  detail: on ext4 keys that packages generated just before a cut are generated again, and other empty files stay
  outcome: caught
faults/failed-drain-counts-as-undone:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'lost load balancers'"
  outcome: caught
faults/failed-put-back-stops-nothing:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'drains that fail'"
  outcome: caught
faults/freeze-holds-no-restart:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'freezes'"
  outcome: caught
faults/killed-run-forgets-the-baseline:
  detail: a change that runs `stop shop` is rolled back by the run after a killed one, also during a freeze
  outcome: caught
faults/killed-run-keeps-broken-change:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'health checks in interrupted runs'"
  outcome: caught
faults/lapsed-down-mark-counts:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'down marks that lapse'"
  outcome: caught
faults/manual-edit-is-not-saved:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'manual edits'"
  outcome: caught
faults/no-companion:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'two roles that share a secret'"
  outcome: caught
faults/one-restart-is-a-crash-loop:
  detail: "the resource type systemd_unit gives the expected finding and operations: (4) one restart is no loop"
  outcome: caught
faults/only-first-when-counts:
  detail: "a resource with when: [true, false] is kept only if every condition holds"
  outcome: caught
faults/rebuilt-node-gets-nothing:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'drift during a wait'"
  outcome: caught
faults/record-is-not-flushed:
  detail: on ext4 what commands, packages and checkouts wrote on either disk survives a cut directly after the result
  outcome: caught
faults/repair-applies-waiting-version:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'drift during a wait'"
  outcome: caught
faults/repair-is-not-planned:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'drift during a wait'"
  outcome: caught
faults/result-is-not-flushed:
  detail: on ext4 what commands, packages and checkouts wrote on either disk survives a cut directly after the result
  outcome: caught
faults/rollback-by-the-node-is-not-judged:
  detail: "a rollback that the node ran after its controller was killed is judged too (wrecked: true)"
  outcome: caught
faults/rollback-does-not-watch-services:
  detail: a rollback is a failed one if the restored service does not stay up
  outcome: caught
faults/rollback-health-is-not-judged:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'rollbacks that do not restore health'"
  outcome: caught
faults/rollback-is-deleted-after-confirmation:
  detail: a service that crashes after its health wait is rolled back on every changed node, with secrets and {}
  outcome: caught
faults/rollback-of-killed-run-stays:
  detail: the next run deletes the rollbacks that a killed run left after its successes
  outcome: caught
faults/rollback-saves-no-logs:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'a service that keeps crashing'"
  outcome: caught
faults/rollback-skips-nodes-after-the-canary:
  detail: a service that crashes after its health wait is rolled back on every changed node, with secrets and {}
  outcome: caught
faults/rolled-back-release-is-not-held:
  detail: after a rollback no run, repair, new machine or unrelated merge brings the release back
  outcome: caught
faults/shared-secret-waits:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'two roles that share a secret'"
  outcome: caught
faults/skipped-command-prevents-rollback:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'health checks in interrupted runs'"
  outcome: caught
faults/started-service-is-not-flushed:
  detail: on ext4 a change is not applied while a disk fails to flush, and the next run flushes it
  outcome: caught
faults/takeover-resets-modes:
  detail: a takeover keeps containers, modes and owners, and runs no job
  outcome: caught
faults/upgrade-path-forgets-skipped-migration:
  detail: no history of upgrades crosses a migration unapproved, revives what was rolled back, or splits the fleet
  outcome: caught
faults/upgrade-path-inherits-rejected-config:
  detail: no history of upgrades crosses a migration unapproved, revives what was rolled back, or splits the fleet
  outcome: caught
faults/upgrade-path-skips-migration:
  detail: no history of upgrades crosses a migration unapproved, revives what was rolled back, or splits the fleet
  outcome: caught
faults/upgrade-path-strands-node:
  detail: no history of upgrades crosses a migration unapproved, revives what was rolled back, or splits the fleet
  outcome: caught
faults/upgrade-path-takes-rejected-version:
  detail: no history of upgrades crosses a migration unapproved, revives what was rolled back, or splits the fleet
  outcome: caught
faults/waiting-node-is-not-repaired:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'drift during a wait'"
  outcome: caught
faults/waiting-role-hides-drained-node:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'drains that wait'"
  outcome: caught
faults/wrong-env-secret-stays:
  detail: "exhaustive search of operations on a simulated fleet no sequence breaks an invariant: 'mistyped env secrets'"
  outcome: caught
rollout-model/1.applied:
  detail: the status of a unit on a node is applied only with an uncontradicted marker for this digest and machine
  outcome: caught
rollout-model/1.applied-only-counts:
  detail: the board in the scenario claimed-and-declined exits 1
  outcome: caught
rollout-model/1.board-apart:
  detail: the board counts applied and claimed nodes on separate lines
  outcome: caught
rollout-model/1.claimed-by-hand:
  detail: "a unit's status on a node ('words.yaml') is the expected board cell: 'claimed'"
  outcome: caught
rollout-model/1.claimed-noop:
  detail: a parcel with a verify step that always passes runs only once, and is shown as claimed
  outcome: caught
rollout-model/1.claimed-prose:
  detail: a parcel whose apply is written in prose never runs, and can only be claimed
  outcome: caught
rollout-model/1.four-states:
  detail: the status of a unit on a node is always exactly one of applied, claimed, not-for-me and pending, with that state's fields
  outcome: caught
rollout-model/1.not-for-me:
  detail: "a unit's status on a node ('words.yaml') is the expected board cell: 'declined'"
  outcome: caught
rollout-model/1.pending-no-answer:
  detail: "a unit's status on a node ('behind.yaml') is the expected board cell: 'never reported'"
  outcome: caught
rollout-model/1.pending-no-marker:
  detail: "a unit's status on a node ('proof.yaml') is the expected board cell: 'never proved'"
  outcome: caught
rollout-model/1.status-computed:
  detail: the board shows a node as pending as soon as its marker is missing from the observed state
  outcome: caught
rollout-model/1.status-old-records:
  detail: a parcel has its status computed from markers on each read, and not stored in any file
  outcome: caught
rollout-model/2.apply-delivers:
  detail: judgeStep classifies read-only, mutating, empty, prose and no-op steps
  outcome: caught
rollout-model/2.empty:
  detail: judgeStep classifies read-only, mutating, empty, prose and no-op steps
  outcome: caught
rollout-model/2.fact-older-than-change:
  detail: a parcel whose verify already passes everywhere pauses until an operator accepts that
  outcome: caught
rollout-model/2.judged-before-running:
  detail: register accepts a parcel whose verify is a no-op, with a warning that it can never count as applied
  outcome: caught
rollout-model/2.non-ascii:
  detail: judgeStep classifies read-only, mutating, empty, prose and no-op steps
  outcome: caught
rollout-model/2.noop-colon:
  detail: judgeStep classifies read-only, mutating, empty, prose and no-op steps
  outcome: caught
rollout-model/2.noop-echo:
  detail: judgeStep classifies read-only, mutating, empty, prose and no-op steps
  outcome: caught
rollout-model/2.noop-exit-0:
  detail: judgeStep classifies read-only, mutating, empty, prose and no-op steps
  outcome: caught
rollout-model/2.noop-python:
  detail: judgeStep classifies read-only, mutating, empty, prose and no-op steps
  outcome: caught
rollout-model/2.noop-true:
  detail: judgeStep classifies read-only, mutating, empty, prose and no-op steps
  outcome: caught
rollout-model/2.prose:
  detail: judgeStep classifies read-only, mutating, empty, prose and no-op steps
  outcome: caught
rollout-model/2.read-config-value:
  detail: judgeStep classifies read-only, mutating, empty, prose and no-op steps
  outcome: caught
rollout-model/2.read-file-hash:
  detail: a parcel's declarative verify check_file compares a file with its expected hash
  outcome: caught
rollout-model/2.read-user-service:
  detail: judgeStep classifies read-only, mutating, empty, prose and no-op steps
  outcome: caught
rollout-model/2.unprovable-claimed-only:
  detail: a parcel with a verify step that always passes runs only once, and is shown as claimed
  outcome: caught
rollout-model/2.unprovable-registers:
  detail: register accepts a parcel whose verify is a no-op, with a warning that it can never count as applied
  outcome: caught
rollout-model/2.verify-reads:
  detail: judgeStep classifies read-only, mutating, empty, prose and no-op steps
  outcome: caught
rollout-model/3.escape-loud:
  detail: register prints an override first, with its check, author and reason, and stores it
  outcome: caught
rollout-model/3.no-other-escape:
  detail: "parcel registration checks ('files.yaml') block or pass the parcel as expected: 'a delivery that nothing brings'"
  outcome: caught
rollout-model/3.node-local-path:
  detail: "parcel registration checks ('systems.yaml') block or pass the parcel as expected: 'a path in one person\\'s home, for two…'"
  outcome: caught
rollout-model/3.node-local-path-escape:
  detail: "parcel registration checks ('systems.yaml') block or pass the parcel as expected: 'a path in one person\\'s home, for two…'"
  outcome: caught
rollout-model/3.portability-chmod:
  detail: "parcel registration checks ('systems.yaml') block or pass the parcel as expected: 'a Unix command for a Windows node'"
  outcome: caught
rollout-model/3.portability-escape:
  detail: "parcel registration checks ('systems.yaml') block or pass the parcel as expected: 'PowerShell for a Linux node'"
  outcome: caught
rollout-model/3.portability-os-mix:
  detail: "parcel registration checks ('systems.yaml') block or pass the parcel as expected: 'PowerShell for Windows nodes and one …'"
  outcome: caught
rollout-model/3.portability-powershell:
  detail: "parcel registration checks ('systems.yaml') block or pass the parcel as expected: 'PowerShell for a Linux node'"
  outcome: caught
rollout-model/3.promised-delivery:
  detail: "parcel registration checks ('files.yaml') block or pass the parcel as expected: 'a delivery that nothing brings'"
  outcome: caught
rollout-model/3.promised-delivery-escape:
  detail: "parcel registration checks ('files.yaml') block or pass the parcel as expected: 'a delivery that nothing brings'"
  outcome: caught
rollout-model/3.rollback-missing:
  detail: "parcel registration checks ('rollback.yaml') block or pass the parcel as expected: 'a risky parcel without a rollback'"
  outcome: caught
rollout-model/3.rollback-safe:
  detail: "parcel registration checks ('rollback.yaml') block or pass the parcel as expected: 'a risky parcel without a rollback'"
  outcome: caught
rollout-model/3.unknown-target:
  detail: "parcel registration checks ('targets.yaml') block or pass the parcel as expected: 'a node that is not there'"
  outcome: caught
rollout-model/3.unknown-target-alias:
  detail: "parcel registration checks ('targets.yaml') block or pass the parcel as expected: 'the same name as an alias'"
  outcome: caught
rollout-model/3.unresolvable-file:
  detail: "parcel registration checks ('files.yaml') block or pass the parcel as expected: 'a script that is not shipped'"
  outcome: caught
rollout-model/3.unresolvable-file-escape:
  detail: "parcel registration checks ('files.yaml') block or pass the parcel as expected: 'a script that is not shipped'"
  outcome: caught
rollout-model/4.canary-default:
  detail: the choice of canary picks a node of the majority class and OS, then one of another class, then the rest
  outcome: caught
rollout-model/4.canary-override:
  detail: the choice of canary picks a node that the author names
  outcome: caught
rollout-model/4.canary-same-class:
  detail: the choice of canary picks a node of the majority class and OS, then one of another class, then the rest
  outcome: caught
rollout-model/4.claimed-no-gate:
  detail: "a parcel whose verify step proves nothing waits for approve-canary after each canary wave (verify: exit 0)"
  outcome: caught
rollout-model/4.concurrent:
  detail: "the choice of canary picks two nodes of the same class with concurrent: true, and warns if it cannot"
  outcome: caught
rollout-model/4.gate-proof:
  detail: "rollout scenarios for the unit kind notes topic rollout meets every step's expectations and breaks no invariant: a canary that fails keeps the change from the others, and the fix begins there"
  outcome: caught
rollout-model/4.rollback-before:
  detail: a parcel that fails stops at its canary, and prints the rollback command
  outcome: caught
rollout-model/4.safe-on-record:
  detail: "rollout scenarios for the unit kind role topic waves meets every step's expectations and breaks no invariant: a change that is not declared safe goes in waves"
  outcome: caught
rollout-model/4.safe-one-wave:
  detail: "rollout scenarios for the unit kind role topic waves meets every step's expectations and breaks no invariant: what is safe goes to all in one wave"
  outcome: caught
rollout-model/4.wave-canary:
  detail: the choice of canary picks a node of the majority class and OS, then one of another class, then the rest
  outcome: caught
rollout-model/4.wave-other-class:
  detail: the choice of canary picks a node of the majority class and OS, then one of another class, then the rest
  outcome: caught
rollout-model/4.wave-other-mandatory:
  detail: the second canary is reported as missing, with the reason, when it is the only target
  outcome: caught
rollout-model/4.wave-refused:
  detail: "rollout scenarios for the unit kind notes topic apply meets every step's expectations and breaks no invariant: a node whose wave has not come is refused, with who must come first"
  outcome: caught
rollout-model/4.wave-rest:
  detail: the choice of canary picks a node of the majority class and OS, then one of another class, then the rest
  outcome: caught
rollout-model/5.already-true:
  detail: "rollout scenarios for the unit kind notes topic rollout meets every step's expectations and breaks no invariant: what is already so is adopted without a step"
  outcome: caught
rollout-model/5.apply-fails:
  detail: "rollout scenarios for the unit kind notes topic rollout meets every step's expectations and breaks no invariant: a canary that fails keeps the change from the others, and the fix begins there"
  outcome: caught
rollout-model/5.apply-fails-rollback:
  detail: a parcel that fails stops at its canary, and prints the rollback command
  outcome: caught
rollout-model/5.both-ok:
  detail: "rollout scenarios for the unit kind notes topic rollout meets every step's expectations and breaks no invariant: a new unit goes to a canary, one of another class, and the rest; then nothing is due, and nobody is asked"
  outcome: caught
rollout-model/5.both-ok-claimed:
  detail: a parcel with a verify step that always passes runs only once, and is shown as claimed
  outcome: caught
rollout-model/5.evidence:
  detail: a parcel's declarative verify keeps the first 400 characters of what it read as evidence
  outcome: caught
rollout-model/5.twice:
  detail: a parcel never runs apply on a node where verify already passes, even when applied explicitly
  outcome: caught
rollout-model/5.verify-fails:
  detail: "rollout scenarios for the unit kind role topic rollout meets every step's expectations and breaks no invariant: a service that dies after its start passes no canary"
  outcome: caught
rollout-model/5.verify-fails-message:
  detail: "a parcel with on_failure: rollback is rolled back when verify still fails after apply"
  outcome: caught
rollout-model/5.verify-first:
  detail: a parcel never runs apply on a node where verify already passes, even when applied explicitly
  outcome: caught
rollout-model/6.decline:
  detail: node decline and claim add one line to the node's file, which loads back unchanged
  outcome: caught
rollout-model/6.decline-clears:
  detail: the board exits 0 when one node declined a role and all others applied it
  outcome: caught
rollout-model/6.decline-reason:
  detail: "validation across files ('nodes.yaml') gives exactly the expected diagnostics: 'a decline without its reason, and a v…'"
  outcome: caught
rollout-model/6.down:
  detail: "rollout scenarios for the unit kind notes topic waves meets every step's expectations and breaks no invariant: who is marked down is left out for a month"
  outcome: caught
rollout-model/6.down-asked-again:
  detail: "rollout scenarios for the unit kind notes topic audit meets every step's expectations and breaks no invariant: a node that is marked down is no silent one, and is told when it is back"
  outcome: caught
rollout-model/6.down-dated:
  detail: "validation across files ('nodes.yaml') gives exactly the expected diagnostics: 'a decline without its reason, and a v…'"
  outcome: caught
rollout-model/6.down-expires:
  detail: "a unit's status on a node ('behind.yaml') is the expected board cell: 'down for longer than a verdict lasts'"
  outcome: caught
rollout-model/6.down-recheck:
  detail: the recheck of a node that is marked down cannot be a shell command
  outcome: caught
rollout-model/6.never-reported:
  detail: "a unit's status on a node ('behind.yaml') is the expected board cell: 'never reported'"
  outcome: caught
rollout-model/7.apply-0-already:
  detail: applying a role to one node exits 0, and exits 0 again without a change when repeated
  outcome: caught
rollout-model/7.apply-0-applied:
  detail: applying a role to one node exits 0, and exits 0 again without a change when repeated
  outcome: caught
rollout-model/7.apply-0-claimed:
  detail: a parcel with a verify step that always passes runs only once, and is shown as claimed
  outcome: caught
rollout-model/7.apply-1-apply:
  detail: the exit code of apply is 1 for the node outcomes ["converged","failed"]
  outcome: caught
rollout-model/7.apply-1-verify:
  detail: the exit code of apply is 1 for the node outcomes ["converged","failed"]
  outcome: caught
rollout-model/7.apply-2-identity:
  detail: applying a role to one node exits 2 and changes nothing when the machine id differs from the roster's
  outcome: caught
rollout-model/7.apply-2-payload:
  detail: a parcel whose payload changed after registration is refused with exit 2
  outcome: caught
rollout-model/7.apply-2-signature:
  detail: a parcel is refused with exit 2 when a required signature is missing
  outcome: caught
rollout-model/7.apply-2-wave:
  detail: "rollout scenarios for the unit kind notes topic apply meets every step's expectations and breaks no invariant: a node whose wave has not come is refused, with who must come first"
  outcome: caught
rollout-model/7.audit-0:
  detail: "rollout scenarios for the unit kind notes topic audit meets every step's expectations and breaks no invariant: an audit of a fleet that is as it was proved is green, and writes nothing to the record"
  outcome: caught
rollout-model/7.audit-1:
  detail: "rollout scenarios for the unit kind notes topic audit meets every step's expectations and breaks no invariant: what changed on a node is told apart from what is not rolled out yet"
  outcome: caught
rollout-model/7.board-0:
  detail: the board in the scenario all-in exits 0
  outcome: caught
rollout-model/7.board-1-claimed:
  detail: the board in the scenario claimed-and-declined exits 1
  outcome: caught
rollout-model/7.board-1-pending:
  detail: the board in the scenario mid-rollout exits 1
  outcome: caught
rollout-model/7.board-mid-rollout:
  detail: the board in the scenario mid-rollout exits 1
  outcome: caught
rollout-model/7.register-0:
  detail: register pins a parcel's targets and payload hashes, signs it and increments the generation
  outcome: caught
rollout-model/7.register-2:
  detail: register reports all blocking findings at once and writes nothing
  outcome: caught
