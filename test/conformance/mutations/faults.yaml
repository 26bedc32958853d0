# Each entry brings back a fault that was once in the code, or that no test noticed. See run.ts.
# `search` names a generated search of test/invariants/laws/stage.ts that must find it. `test` and `title` name a unit test instead.
# A name that starts with `core-` needs a test of the core or the quick tier, which runs without its deep cases.

# Availability
- name: failed-put-back-stops-nothing
  search: drains that fail
  file: src/plan/waves/within-budget.ts
  find: if (role.drain !== undefined && drained.size > 0) return false;
  replace: ""
- name: drain-of-main-is-used-everywhere
  search: drains that wait
  file: src/plan/waves/role-versions.ts
  find: 'this.#state.earlierRoles?.get(digest ?? "") ?? this.#state.roles.get(name)'
  replace: this.#state.roles.get(name)
- name: waiting-role-hides-drained-node
  search: drains that wait
  file: src/features/audit/audit.ts
  find: "      result.drained,\n"
  replace: ""
- name: lapsed-down-mark-counts
  search: down marks that lapse
  file: src/plan/waves/availability.ts
  find: return isMarkedDown(node, this.#observedState, this.#now);
  replace: return node.down !== null;
- name: dry-run-lists-waiting-change
  search: dry runs during a wait
  file: src/features/rollouts/apply/preview-apply.ts
  find: "[...own, ...held].map"
  replace: "[...own].map"
- name: freeze-holds-no-restart
  search: freezes
  file: src/plan/waves/hold-table.ts
  find: 'row("yes", { rollback: "no", "role-rollback": "no", ...DATA })'
  replace: 'row("yes", { rollback: "no", "role-rollback": "no", ...DATA, restart: "no" })'

# Restoration
- name: killed-run-keeps-broken-change
  search: health checks in interrupted runs
  file: src/engine/visit/interrupted-change.ts
  find: 'return policy.earlier?.result === "begun" ? attemptsAtChange(before, policy)[0] : undefined;'
  replace: return undefined;
- name: rollback-health-is-not-judged
  search: rollbacks that do not restore health
  file: src/engine/visit/rollback.ts
  find: if (lost === null) return outcome;
  replace: return outcome;
- name: rollback-does-not-watch-services
  test: test/unit/engine/visit/honest-rollback.test.ts
  title: if the restored service does not stay up
  file: src/engine/visit/waits.ts
  find: "known: runningInvocations(facts), continues: true,"
  replace: "known: runningInvocations(facts),"
- name: rollback-by-the-node-is-not-judged
  test: test/unit/engine/visit/honest-rollback.test.ts
  title: after its controller was killed is judged too
  file: src/engine/visit/change-node.ts
  find: withVerifiedHealth(before, attempt.earlier)
  replace: "null"
- name: rollback-is-deleted-after-confirmation
  test: test/unit/engine/visit/honest-rollback.test.ts
  title: is rolled back on every changed node
  file: src/engine/visit/rollback.ts
  find: "useNewConnection: true, forget: false"
  replace: "useNewConnection: true, forget: true"
- name: rollback-skips-nodes-after-the-canary
  test: test/unit/engine/visit/honest-rollback.test.ts
  title: is rolled back on every changed node
  file: src/engine/visit/late-failures.ts
  find: Math.min(MAX_WATCH_MS,
  replace: Math.min(0,
- name: rollback-of-killed-run-stays
  test: test/unit/engine/visit/honest-rollback.test.ts
  title: deletes the rollbacks that a killed run left
  file: src/engine/run/abandoned-rollbacks.ts
  find: if (killed === undefined) return;
  replace: return;
- name: one-restart-is-a-crash-loop
  test: test/unit/resources/cases.test.ts
  title: one restart is no loop
  file: src/resources/unit-state.ts
  find: fact.restarts > 1
  replace: fact.restarts > 0
- name: skipped-command-prevents-rollback
  search: health checks in interrupted runs
  file: src/plan/drift/rollback.ts
  find: if (back === RUNS_COMMAND) commands.add(resource);
  replace: if (back === RUNS_COMMAND) lasting.set(resource, back);
- name: wrong-env-secret-stays
  search: mistyped env secrets
  file: src/plan/drift/rollback.ts
  find: ' && rotatesSecret !== true'
  replace: ""
- name: failed-drain-counts-as-undone
  search: lost load balancers
  file: src/engine/run/drains.ts
  find: "isUndone: left.length === 0"
  replace: "isUndone: true"
- name: down-balancer-counts-as-restored
  search: lost load balancers
  file: src/engine/run/put-back.ts
  find: "[...failed, ...idleHosts]"
  replace: "[...failed]"
- name: no-companion
  search: two roles that share a secret
  file: src/engine/run/wave-companions.ts
  find: if (companion === undefined) return null;
  replace: return null;
- name: companion-stays-after-failure
  search: two roles that share a secret
  file: src/engine/run/wave-companions.ts
  find: request.staysOnFailure ?
  replace: true ?

# A waiting change hides nothing
- name: audit-ignores-deployed-version
  search: drift during a wait
  file: src/engine/deployed/audit-deployed.ts
  find: if (names.size === 0) return
  replace: if (true) return
- name: waiting-node-is-not-repaired
  search: drift during a wait
  file: src/plan/deployed/repairs.ts
  find: if (!isRepairable(version) || !(isSelected || rules.isHealable(drift))) return false;
  replace: return false;
- name: rebuilt-node-gets-nothing
  search: drift during a wait
  file: src/plan/deployed/repairs.ts
  find: if (condition === "missing") return isUnasked || isExplicit;
  replace: if (condition === "missing") return false;
- name: repair-applies-waiting-version
  search: drift during a wait
  file: src/engine/deployed/deployed-fleet.ts
  find: "state: { ...main, pinned }"
  replace: "state: main"
- name: repair-is-not-planned
  search: drift during a wait
  file: src/features/plans/predict/predict-repairs.ts
  find: if (due.size === 0) return
  replace: if (true) return

# Conservation
- name: manual-edit-is-not-saved
  search: manual edits
  file: src/engine/visit/passes.ts
  find: if (earlier === null) return overwritesOf(expected);
  replace: if (earlier === null) return [];
- name: copy-is-not-logged
  search: manual edits
  file: src/engine/run/wave-results.ts
  find: "if (copies.length > 0) this.append({ event: \"remark\", node, kind: \"saved\", message: describeCopies(copies) });\n\n    const stopped"
  replace: const stopped
- name: copy-of-removed-role-is-not-reported
  search: manual edits
  file: src/features/rollouts/reconcile/render-reconcile.ts
  find: "    ...remarkLines(own, paint),\n  ]);"
  replace: "  ]);"

# Secrecy
- name: piece-of-a-secret-is-printed
  search: mistyped age secrets
  file: src/kit/masking/redact.ts
  find: yield* secretPieces(secret);
  replace: ""
- name: earlier-env-value-is-printed
  search: mistyped env secrets
  file: src/engine/node/program-output.ts
  find: "if (unknown === undefined) return null;\n  return unknown.whyHeld ??"
  replace: "return null;\n  return unknown.whyHeld ??"
- name: earlier-age-value-is-printed
  search: mistyped age secrets
  file: src/engine/node/secret-values.ts
  find: "const earlier = [...(await unusedValues(state, secrets)), ...((await secrets.recallEarlier?.()) ?? [])];\n  const known = [...new Set([...values.values(), ...earlier])];\n  return {\n    earlier: { known, unknown: new Map() },"
  replace: return {

# Rules that only unit tests check
- name: changed-archive-is-no-drift
  test: test/unit/resources/download.test.ts
  title: is compared with the download
  file: src/resources/download/download.ts
  find: if (version !== versionOf(spec)) return
  replace: if (false) return
- name: edited-archive-is-no-drift
  test: test/unit/resources/download.test.ts
  title: is compared with the download
  file: src/resources/download/download.ts
  find: if (modified !== null) return modified;
  replace: ""
- name: only-first-when-counts
  test: test/unit/desired/expansion.test.ts
  title: is kept only if every condition holds
  file: src/desired/expansion/resource-template.ts
  find: return this.#conditions.every(
  replace: return this.#conditions.slice(0, 1).every(

# Wrong translations that the comparison with Ansible must find. These need root and real nodes.
- name: ansible-password-lock-is-dropped
  test: test/slow/ansible/differential/differential.test.ts
  title: "difference: locked password"
  file: src/features/ansible-import/playbooks/modules/accounts.ts
  find: "if (password === undefined || (/^[!*]+$/.test(password) && isOnCreate)) return lock;"
  replace: "if (password === undefined || /^[!*]+$/.test(password)) return lock;"
- name: ansible-include-condition-is-tested-again
  test: test/slow/ansible/differential/differential.test.ts
  title: "difference: include whose tasks change its condition"
  file: src/features/ansible-import/playbooks/task-scope.ts
  find: "return this.at(testedIn).text("
  replace: "return this.text("
- name: ansible-flush-is-ignored
  test: test/slow/ansible/differential/differential.test.ts
  title: "difference: flushed handler"
  file: src/features/ansible-import/playbooks/translate-role.ts
  find: "if (!isFlush(step)) pending.notify(translation);"
  replace: "if (true) pending.notify(translation);"
- name: ansible-stat-guard-ignores-later-writes
  test: test/slow/ansible/differential/differential.test.ts
  title: "difference: stat before the path is written"
  file: src/features/ansible-import/playbooks/stat-guards.ts
  find: "earlier.slice(index + 1).some((translation) => mayCreate(translation, path))"
  replace: "false"
- name: ansible-read-only-task-never-notifies
  test: test/slow/ansible/differential/differential.test.ts
  title: "difference: stat that notifies"
  file: src/features/ansible-import/playbooks/notifications.ts
  find: "(overrides.length === 0 && isInert(step.task))"
  replace: "isInert(step.task)"
- name: ansible-unchanged-task-notifies
  test: test/slow/ansible/differential/differential.test.ts
  title: "difference: change that is declared as none"
  file: src/features/ansible-import/playbooks/notifications.ts
  find: "const overrides = ansibleList(step.keywords.changed_when);"
  replace: "const overrides = ansibleList(step.keywords.changed_when).filter((one) => one !== false);"
- name: ansible-guarded-handler-runs-untriggered
  test: test/slow/ansible/differential/differential.test.ts
  title: "difference: guarded handler without a change"
  file: src/features/ansible-import/playbooks/reactions.ts
  find: "return withInlineGuard(fields);"
  replace: "return fields;"
- name: ansible-never-tag-sets-facts
  test: test/slow/ansible/differential/differential.test.ts
  title: "difference: fact that is tagged never"
  file: src/features/ansible-import/playbooks/steps.ts
  find: "if (isTaggedNever(keywords) || (step"
  replace: "if (false || (step"
- name: ansible-fact-ignores-run-once
  test: test/slow/ansible/differential/differential.test.ts
  title: "difference: fact that is set once for all hosts"
  file: src/features/ansible-import/playbooks/steps.ts
  find: "const problem = problemOfAssignment(step);"
  replace: "const problem = undefined;"
- name: ansible-fact-keeps-boolean-words
  test: test/slow/ansible/differential/differential.test.ts
  title: "difference: fact with a boolean word"
  file: src/features/ansible-import/playbooks/task-scope.ts
  find: if (typeof written === "string" && BOOLEAN_WORD.test(written)) return isAnsibleTrue(written);
  replace: "if (true) return this.value(written);"
- name: ansible-retries-are-dropped
  test: test/slow/ansible/differential/differential.test.ts
  title: "difference: command that succeeds at its second try"
  file: src/features/ansible-import/playbooks/keywords.ts
  find: "if (value === null || name.startsWith(\"with_\")) return [];"
  replace: "if (value === null || /^(with_|until|retries)/.test(name)) return [];"
- name: ansible-tag-ends-at-first-braces
  test: test/slow/ansible/differential/differential.test.ts
  title: "difference: nested map before a variable"
  file: src/features/ansible-import/playbooks/jinja-tags.ts
  find: "readTag(text, found.index, opening.lastIndex)"
  replace: "readTag(text.slice(0, text.indexOf(\"}}\", found.index) + 2), found.index, opening.lastIndex)"
- name: ansible-existing-attributes-are-reset
  test: test/slow/ansible/differential/differential.test.ts
  title: "difference: existing paths without attributes"
  file: src/features/ansible-import/playbooks/modules/paths.ts
  find: "const fixed = kept.length === 0 ? undefined : kept;"
  replace: "const fixed = undefined;"
- name: upgrade-path-skips-migration
  test: test/invariants/laws/upgrade-paths.test.ts
  title: "no history of upgrades"
  file: src/plan/upgrades/node-path.ts
  find: "(lacksApproval(upgrade) || (from.version !== null && !isExcused(upgrade)))"
  replace: "false"
- name: upgrade-path-forgets-skipped-migration
  test: test/invariants/laws/upgrade-paths.test.ts
  title: "no history of upgrades"
  file: src/plan/upgrades/upgrade-history.ts
  find: "ignoresSkipped || isDeclaredBreaking ? undefined : crossed.at(-1)"
  replace: "undefined"
- name: upgrade-path-inherits-rejected-config
  test: test/invariants/laws/upgrade-paths.test.ts
  title: "no history of upgrades"
  file: src/units/earlier-upgrades.ts
  find: "(inheritingAll.includes(id) || !rolledBack.includes(parcel.id))"
  replace: "true"
- name: upgrade-path-takes-rejected-version
  test: test/invariants/laws/upgrade-paths.test.ts
  title: "no history of upgrades"
  file: src/plan/upgrades/upgrade-history.ts
  find: "isRolledBack || !declared.has(parcel)"
  replace: "!declared.has(parcel)"
- name: upgrade-path-strands-node
  test: test/invariants/laws/upgrade-paths.test.ts
  title: "no history of upgrades"
  file: src/plan/upgrades/find-steps.ts
  find: "else if (route !== undefined) routes = [...routes, [...route, upgrade]];"
  replace: ""

# Power cuts. These need real nodes.
- name: confirmation-is-not-flushed
  test: test/fleet/power/write-order.test.ts
  title: a revoked key stays revoked
  file: src/shell/undo/guard-script.ts
  find: ") rc_store "
  replace: ") rc_replace_record "
- name: backup-is-not-flushed
  test: test/fleet/power/write-order.test.ts
  title: restores the real content after a cut during its apply
  file: src/shell/parcels/run-step.ts
  find: "rc_flush_disks ${state} || return 1"
  replace: "true"
- name: result-is-not-flushed
  test: test/fleet/power/write-order.test.ts
  title: what commands, packages and checkouts wrote
  file: src/shell/write-order.sh
  find: "  if rc_flush_disks; then"
  replace: "  if :; then"
- name: started-service-is-not-flushed
  test: test/fleet/power/write-order.test.ts
  title: while a disk fails to flush
  file: src/shell/write-order.ts
  find: flushOf(operation) === "at-end"
  replace: "false"
- name: emptied-key-is-not-regenerated
  test: test/fleet/power/write-order.test.ts
  title: keys that packages generated just before a cut
  file: src/shell/write-order.ts
  find: rc_repair_after_cut ||
  replace: "true ||"
- name: record-is-not-flushed
  test: test/fleet/power/write-order.test.ts
  title: what commands, packages and checkouts wrote
  file: src/shell/write-order.ts
  find: rc_flush_records || rc_report_unflushed
  replace: ":"
- name: broken-role-is-not-restored
  search: a role that breaks another
  file: src/engine/isolation/restore-neighbors.ts
  find: "const MAX_ROUNDS = 3;"
  replace: "const MAX_ROUNDS = 0;"
- name: killed-run-forgets-the-baseline
  test: test/unit/engine/visit/isolation.test.ts
  title: the run after a killed one
  file: src/plan/isolation/baseline-notes.ts
  find: earlier?.result !== "begun" ||
  replace: earlier === undefined || true ||
- name: rolled-back-release-is-not-held
  test: test/unit/features/rollback/role-rollback.test.ts
  title: no run, repair, new machine or unrelated merge
  file: src/plan/waves/holds.ts
  find: this.#rolledBack(work),
  replace: ""

# Stacks
- name: changed-port-starts-first
  test: test/unit/resources/compose/proxy/start-first.test.ts
  title: because its published ports change
  file: src/resources/compose/proxy/start-first.ts
  find: portsOnNode(ports) !== portsOnNode(service.ports)
  replace: "false"
- name: takeover-resets-modes
  test: test/unit/resources/compose/release/everyday-edits.test.ts
  title: keeps containers, modes and owners
  file: src/resources/paths/part-attributes.ts
  find: path === null || created.has(path)
  replace: path === null || true

# Promptness and explanation
- name: crash-loop-gets-its-whole-time
  search: a service that keeps crashing
  file: src/engine/isolation/crash-watch.ts
  find: "isPatient: followsStart ||"
  replace: "isPatient: true ||"
- name: shared-secret-waits
  search: two roles that share a secret
  file: src/engine/visit/early-companions.ts
  find: if (due.length === 0) return [];
  replace: return [];
- name: rollback-saves-no-logs
  search: a service that keeps crashing
  file: src/engine/visit/rollback.ts
  find: "{ rollBack: unit.id, savesLogs: true }"
  replace: "{ rollBack: unit.id }"

# The core: older code on newer data
- name: core-rollback-counts-as-verified-release
  test: test/unit/resources/compose/data/closed-release.test.ts
  title: undoes a release that has opened, after version 3
  file: src/plan/releases/running-versions.ts
  find: "isUnverified ? present : marker.proved"
  replace: marker.proved
- name: core-repair-ignores-unrecorded-image
  test: test/unit/resources/compose/data/closed-release.test.ts
  title: record stops a downgrade that no marker knows of
  file: src/plan/record/judge-move.ts
  find: unrecorded.length > 0
  replace: "false"
- name: core-migration-is-not-recorded
  test: test/invariants/record-days/record-days.test.ts
  title: with a command and directory, the law holds after two failures in a row
  file: src/plan/record/next-record.ts
  find: "writers: [...undeclared, ...declared]"
  replace: writers
- name: core-unmerged-migration-only-warns
  test: test/unit/features/rollback/record-rules.test.ts
  title: after an unmerged migration, if a merge only adds another command
  file: src/plan/record/judge-move.ts
  find: '? "warned" : "needs-flag"'
  replace: '? "warned" : "warned"'
- name: core-renamed-role-forgets-its-writers
  test: test/unit/features/rollback/record-rules.test.ts
  title: in a role that is renamed with it
  file: src/plan/record/writers.ts
  find: "[...inherited, ...own]"
  replace: own
- name: core-downgrade-is-advised
  test: test/unit/resources/compose/data/closed-release.test.ts
  title: no repair or advice downgrades a failed release that has run a job
  file: src/plan/record/return-advice.ts
  find: judgeMove(move, fleet).verdict === "allowed"
  replace: "true"
- name: core-force-push-hides-second-attempt
  test: test/invariants/record-days/record-days.test.ts
  title: with a job, the law holds after a force-push that drops a second attempt
  file: src/engine/releases/place-writer.ts
  find: "!applied.has(commit)"
  replace: "true"
- name: core-half-a-rollback-is-canceled
  test: test/invariants/data-days/release-days.test.ts
  title: canceled only
  file: src/features/backups/restore/kinds/start-empty.ts
  find: if (!cancelsRestore || role.returnsFrom === undefined)
  replace: if (true)
- name: core-restore-ignores-later-job
  test: test/unit/features/rollback/below-data.test.ts
  title: a snapshot that a later job has converted
  file: src/features/backups/restore/plan/plan-restore.ts
  find: await refuseLaterWriter(
  replace: void (
- name: core-restore-replaces-stayed-release
  test: test/unit/resources/compose/data/closed-release.test.ts
  title: restore --as-is keeps a failed release that has opened
  file: src/features/backups/restore/plan/failed-releases.ts
  find: visits.unverified.set(
  replace: void (

# The core: empty starts and lost writes
- name: core-move-without-backup-starts-empty
  test: test/unit/features/backups/first-start.test.ts
  title: waits in a move until it is started empty
  file: src/plan/data/data-ledger.ts
  find: others.some(({ isDeclared }) => !isDeclared);
  replace: "false;"
- name: core-lost-observed-state-starts-empty
  test: test/unit/features/backups/first-start.test.ts
  title: git, before any audit one restore is enough without observed state
  file: src/engine/node/ask-repository.ts
  find: new Set(names)
  replace: new Set()
- name: core-abandoned-move-loses-writes
  test: test/unit/features/backups/restore.test.ts
  title: goes on to a third node is offered the later data
  file: src/plan/data/data-ledger.ts
  find: target.state
  replace: '""'
- name: core-emptied-snapshot-is-newest-backup
  test: test/unit/features/backups/snapshots/choose-snapshot.test.ts
  title: selects
  file: src/features/backups/snapshots/choose-snapshot.ts
  find: state === "complete"
  replace: state !== "unfinished"
- name: core-uncovered-storage-starts-empty
  test: test/unit/features/backups/first-start.test.ts
  title: a path that no backup covers waits until it is filled
  file: src/features/backups/restore/plan/plan-restore.ts
  find: start.selectEmpty([...leftOut, ...unsavedStorageOf(data.set)])
  replace: "[]"
- name: core-move-back-takes-outdated-backup
  test: test/unit/features/backups/restore.test.ts
  title: a move back before any other run
  file: src/features/backups/restore/plan/plan-restore.ts
  find: throw refuseOutdated(
  replace: void (
- name: core-held-move-stops-old-node
  test: test/unit/features/backups/restore.test.ts
  title: a move during a freeze is refused
  file: src/features/backups/restore/plan/plan-restore.ts
  find: if (!isRepeatedMove)
  replace: if (false)
- name: core-data-goes-back-too-far
  test: test/unit/resources/compose/data/closed-release.test.ts
  title: never goes back to the snapshot of a release that a plain rollback has left
  file: src/features/rollback/return-data.ts
  find: Math.min(...generations)
  replace: "0"
- name: core-renamed-volume-starts-empty
  test: test/unit/resources/compose/data/needed-storage.test.ts
  title: whose volume is renamed
  file: src/resources/compose/data/needed-storage.ts
  find: return replacement.source;
  replace: return source;
- name: core-release-begins-on-damaged-backup
  test: test/unit/features/backups/damaged-backup.test.ts
  title: a release waits after a drill has found damage
  file: src/resources/compose/data/closed-release.ts
  find: ".damaged !== undefined"
  replace: ".damaged === null"
- name: core-data-is-edited-before-it-is-saved
  test: test/unit/resources/compose/data/closed-release.test.ts
  title: in the data does not change together with a closed release
  file: src/resources/compose/data/closed-release.ts
  find: edited.length > 0
  replace: "false"
- name: core-database-is-downgraded
  test: test/unit/resources/compose/data/closed-release.test.ts
  title: a failed release keeps its database
  file: src/resources/compose/data/irreversible-release.ts
  find: converting.length > 0
  replace: "false"

# The core: rollbacks and holds
- name: core-departed-node-breaks-jinja-rollback
  test: test/unit/features/rollback/changing-roster.test.ts
  title: a rollback restores a Jinja role
  file: src/desired/expansion/expand-roles.ts
  find: if (!isRosterValid) return byNode;
  replace: if (!isRosterValid || draft.nodes.length < draft.names.nodes.size) return byNode;
- name: core-rollback-crosses-dropped-migration
  test: test/unit/features/rollback/releases.test.ts
  title: refuses to cross a step without rollback
  file: src/features/rollback/request/review-moves.ts
  find: step.undone.indexOf(step.from)
  replace: "0"
- name: core-rollback-purges-added-data
  test: test/unit/features/rollback/role-rollback.test.ts
  title: leaves data that the release added to its own
  file: src/features/rollback/request/review-moves.ts
  find: purged.has(directory)
  replace: "false"
- name: core-rollback-deletes-file-of-other-role
  test: test/unit/features/rollback/roster-edits.test.ts
  title: is not removed by a rollback
  file: src/features/rollback/request/prepare-rollback.ts
  find: reviewed.hasOtherResources
  replace: "false"
- name: core-rollback-restores-old-machine
  test: test/unit/features/rollback/roster-edits.test.ts
  title: never gets the variables of the earlier one
  file: src/features/rollback/request/review-moves.ts
  find: await describeReplacedMachines(unit.id, returning, fleet)
  replace: "[]"
- name: core-last-node-ends-hold
  test: test/unit/features/rollback/holds.test.ts
  title: the role leaves its last node
  file: src/engine/releases/check-hold.ts
  find: "isCorrected: false"
  replace: "isCorrected: true"
- name: core-missing-label-ends-hold
  test: test/unit/features/rollback/roster-edits.test.ts
  title: while no node has the label
  file: src/engine/releases/check-hold.ts
  find: withoutTrace(request.changed, compared)
  replace: "[]"
- name: core-unrelated-edit-ends-hold
  test: test/unit/features/rollback/holds.test.ts
  title: the hold stays if another line changes
  file: src/plan/releases/compare-release.ts
  find: hasOnlyOtherValues(now, texts)
  replace: "true"
- name: core-moved-node-approves-release
  test: test/unit/features/rollback/changing-roster.test.ts
  title: verifies nothing for production by going back in staging
  file: src/plan/releases/attempts.ts
  find: new Set(created.moved)
  replace: new Set()
- name: core-trial-is-no-release
  test: test/unit/features/rollback/merged-trials.test.ts
  title: that is not recorded yet
  file: src/engine/run/merged-trials.ts
  find: 'trials.length === 0 || !mayAddRound(plan)'
  replace: "true"
- name: core-trial-hides-waiting-nodes
  test: test/unit/features/rollback/merged-trials.test.ts
  title: leaves the other nodes waiting in a freeze
  file: src/engine/run/merged-trials.ts
  find: '[tried, listWaiting(plan, request.state)]'
  replace: "[tried]"
- name: core-trial-hides-cancel
  test: test/unit/features/rollback/merged-trials.test.ts
  title: canceled before the first run
  file: src/engine/run/merged-trials.ts
  find: 'rollout?.state === "canceled"'
  replace: "false"
- name: core-trial-is-skipped-by-rollback
  test: test/unit/features/rollback/merged-trials.test.ts
  title: that has failed on a node
  file: src/features/rollback/request/select-targets.ts
  find: '(movesNodes ? refuseUnrecordedTrial(role) : null) ?? targets'
  replace: "targets"
- name: core-advice-restores-twice
  test: test/invariants/data-days/rollback-with-data.test.ts
  title: the advice after an interrupted rollback of two stacks
  file: src/features/rollback/rollback-result.ts
  find: ...firstOfEachNode.map(
  replace: ...unfinished.map(
- name: core-slow-repository-is-cut-off
  test: test/unit/adapters/ssh/reading-limits.test.ts
  title: may take longer than a step or a visit
  file: src/adapters/ssh/reading-limits.ts
  find: visitTimeoutMs) + probesMs
  replace: visitTimeoutMs)

# The core: the node's backup script
- name: core-restore-deletes-replaced-files
  test: test/integration/shell/backup-files.test.ts
  title: keeps what it replaces
  file: src/shell/backup/swap.sh
  find: move_entries '' "$directory/old"
  replace: decode_paths | xargs -0 -r rm -f --
- name: core-failed-fetch-replaces-data
  test: test/integration/shell/backup-files.test.ts
  title: changes nothing if the fetch fails
  file: src/shell/backup/stage.sh
  find: else extract "$wanted"; fi || return
  replace: else extract "$wanted"; fi
- name: core-listed-snapshot-counts-as-readable
  test: test/integration/shell/backup-files.test.ts
  title: their snapshot is damaged
  file: src/shell/backup/retire.sh
  find: read_back "
  replace: true "
- name: core-wiped-volume-is-backed-up
  test: test/integration/shell/backup-files.test.ts
  title: was created again
  file: src/shell/backup/lost-storage.sh
  find: "$(find_recreated |"
  replace: "$(true |"
- name: core-new-machine-expires-good-backups
  test: test/integration/shell/retention.test.ts
  title: an earlier ID stays
  file: src/shell/backup/retention.sh
  find: has_drill && has_lasted
  replace: "1"

# Exactness
- name: core-change-of-down-node-is-hidden
  test: test/invariants/plan-days/pull-requests.test.ts
  title: "every plan comment is exact"
  file: src/features/plans/parts/place-work.ts
  find: 'const lacked = predicted.tip === null'
  replace: 'if (timing === "down") return []; const lacked = predicted.tip === null'
- name: core-each-node-is-said-to-be-drained
  test: test/invariants/plan-days/pull-requests.test.ts
  title: "every plan comment is exact"
  file: src/features/plans/overview/course.ts
  find: if (inService(statements).length === 0) return
  replace: return
- name: core-unchanged-node-is-said-to-be-drained
  test: test/invariants/plan-days/pull-requests.test.ts
  title: "every plan comment is exact"
  file: src/features/plans/parts/plan-parts.ts
  find: const drainer = isVisited ?
  replace: const drainer = when !== "in-place" ?
# Unsafe defaults
- name: default-undeclared-image-is-deployed
  test: test/unit/resources/compose/data/data-policy.test.ts
  title: gets no new image without a policy
  file: src/resources/compose/release/compare-stack.ts
  find: resource.isAdmitted ? null
  replace: "true ? null"
- name: default-unsaved-mount-is-green
  test: test/unit/features/backups/unclassified-storage.test.ts
  title: a path outside the stack that a backup leaves out
  file: src/resources/data/unclassified-storage.ts
  find: uncovered.filter(isLeftOut)
  replace: "[]"
- name: default-damaged-snapshot-is-skipped
  test: test/unit/features/backups/unreadable-snapshot.test.ts
  title: prints the id of the newest readable backup
  file: src/features/backups/restore/plan/plan-restore.ts
  find: list.hasUnreadable && !namesId
  replace: "false"
- name: default-secret-in-unit-is-deployed
  test: test/unit/resources/published-secrets.test.ts
  title: first run deploys no secret in a unit
  file: src/workspace/refuse-new-input.ts
  find: if (errorsIfNew.length === 0) return null;
  replace: return null;
