# Each entry breaks the rule of its rows by replacing one piece of source text. See run.ts.
- rows: [1.four-states]
  file: src/plan/status/status.ts
  find: const cells = unit.targets.map(
  replace: const cells = unit.targets.slice(0, -1).map(
- rows: [1.claimed-by-hand, 1.claimed-prose]
  file: src/plan/status/status.ts
  find: 'state: "claimed", note: claim.note,'
  replace: 'state: "applied", grade: "transition", lastRead: claim.at, note: claim.note,'
- rows: [1.pending-no-marker]
  file: src/plan/status/status.ts
  find: return pendingCell(unit, target, node, proof, context);
  replace: 'return proof.kind === "none" ? { ...of, state: "not-for-me", reason: "no marker", by: "x" } : pendingCell(unit, target, node, proof, context);'
- rows: [1.pending-no-answer]
  file: src/plan/status/status.ts
  find: const illegible =
  replace: 'if (!heartbeat?.observed_at) return { node: node.name, unit: unit.id, state: "not-for-me", reason: "silent", by: "x" }; const illegible ='
- rows: [1.not-for-me, 6.decline-clears]
  file: src/plan/status/status.ts
  find: if (decline !== undefined) return
  replace: if (false) return
- rows: [1.status-computed, 1.status-old-records]
  file: src/plan/status/status.ts
  find: cellOf(unit, target, proofs[index] ?? NO_PROOF, context));
  replace: '{ const key = unit.id + target.node; if (boardCellsOf[key]?.state !== "applied") boardCellsOf[key] = cellOf(unit, target, proofs[index] ?? NO_PROOF, context); return boardCellsOf[key]; });'
- rows: [1.claimed-noop, 2.unprovable-claimed-only, 5.both-ok-claimed]
  file: src/plan/status/status.ts
  find: canBeApplied = isProvable(unit) &&
  replace: canBeApplied =
- rows: [1.applied]
  file: src/plan/status/proof-status.ts
  find: if (marker.digest !== digest) return
  replace: if (false) return
- rows: [1.applied-only-counts, 7.board-1-claimed]
  file: src/plan/fleet/board.ts
  find: pending.length > 0 || claimed.length > 0
  replace: pending.length > 0
- rows: [1.board-apart]
  file: src/features/board/board-view.ts
  find: "count: unit.applied.length,"
  replace: "count: unit.applied.length + unit.claimed.length,"
- rows: [2.judged-before-running]
  file: src/features/parcels/prepare-registration.ts
  find: if (field === "rollback" || (provable && verdict !== "weak")) return [];
  replace: return [];
- rows: [2.unprovable-registers]
  file: src/features/parcels/prepare-registration.ts
  find: '"unprovable", severity: "warning"'
  replace: '"unprovable", severity: "error"'
- rows: [2.apply-delivers]
  file: src/shell-analysis/conclude.ts
  find: stepJudgement("reads-only",
  replace: stepJudgement("provable",
- rows: [2.verify-reads]
  file: src/shell-analysis/conclude.ts
  find: if (changed !== undefined)
  replace: if (false)
- rows: [2.empty]
  file: src/shell-analysis/analyze-shell-step.ts
  find: stepJudgement("empty",
  replace: stepJudgement("provable",
- rows: [2.prose]
  file: src/shell-analysis/analyze-shell-step.ts
  find: ?? detectProse(text);
  replace: ;
- rows: [2.non-ascii]
  file: src/shell-analysis/analyze-shell-step.ts
  find: const fault =
  replace: if (/[^\0-~]/.test(text)) return stepJudgement("prose", {}); const fault =
- rows: [2.noop-exit-0]
  file: src/shell-analysis/analyze-shell-step.ts
  find: const fault =
  replace: if (text === "exit 0") return stepJudgement("provable", {}); const fault =
- rows: [2.noop-true]
  file: src/shell-analysis/analyze-shell-step.ts
  find: const fault =
  replace: if (text === "true") return stepJudgement("provable", {}); const fault =
- rows: [2.noop-colon]
  file: src/shell-analysis/analyze-shell-step.ts
  find: const fault =
  replace: if (text === ":") return stepJudgement("provable", {}); const fault =
- rows: [2.noop-echo]
  file: src/shell-analysis/analyze-shell-step.ts
  find: const fault =
  replace: if (text.startsWith("echo ")) return stepJudgement("provable", {}); const fault =
- rows: [2.read-user-service]
  file: src/shell-analysis/analyze-shell-step.ts
  find: const fault =
  replace: if (text.includes("--user")) return stepJudgement("noop", {}); const fault =
- rows: [2.noop-python]
  file: src/shell-analysis/programs/behaviours/scripts.ts
  find: ": programText(call, code.text);"
  replace: ": evaluateAsQuery(call);"
- rows: [2.read-config-value]
  file: src/shell-analysis/programs/behaviours/scripts.ts
  find: ": programText(call, code.text);"
  replace: ': programText(call, "pass");'
- rows: [2.fact-older-than-change]
  file: src/units/command-parcel.ts
  find: "mustFailFirst: provable"
  replace: "mustFailFirst: false"
- rows: [2.read-file-hash]
  file: src/resources/procedure/verify.ts
  find: "holds: found === wanted"
  replace: 'holds: found !== "no such file"'
- rows: [3.unknown-target]
  file: src/registration/index.ts
  find: "[unknownTarget,"
  replace: "["
- rows: [3.promised-delivery]
  file: src/registration/index.ts
  find: "  promisedDelivery,"
  replace: ""
- rows: [3.unresolvable-file]
  file: src/registration/index.ts
  find: "  unresolvableFile,"
  replace: ""
- rows: [3.node-local-path]
  file: src/registration/index.ts
  find: "  nodeLocalPath,"
  replace: ""
- rows: [3.rollback-missing]
  file: src/registration/index.ts
  find: "  rollback,"
  replace: ""
- rows: [3.unknown-target-alias]
  file: src/desired/selectors.ts
  find: node.aliases.includes(written)
  replace: "false"
- rows: [3.promised-delivery-escape, 3.unresolvable-file-escape, 3.node-local-path-escape, 3.portability-escape]
  file: src/desired/parcels/registration-checks.ts
  find: "[...allowed,"
  replace: "["
- rows: [3.rollback-safe]
  file: src/desired/parcels/registration-checks.ts
  find: risk === "safe" ?
  replace: false ?
- rows: [3.no-other-escape]
  file: src/desired/parcels/registration-checks.ts
  find: passes.includes(gate.overrideFlag)
  replace: passes.length > 0
- rows: [3.portability-powershell]
  file: src/registration/portability.ts
  find: if (isPowerShell) return
  replace: if (false) return
- rows: [3.portability-chmod]
  file: src/registration/portability.ts
  find: return isPowerShell ? null
  replace: return true ? null
- rows: [3.portability-os-mix]
  file: src/registration/portability.ts
  find: const named =
  replace: if (nodes.length * 2 < targets.length) return []; const named =
- rows: [3.escape-loud]
  file: src/features/parcels/render-registration.ts
  find: overrideLines(registration.escapes, paint)
  replace: '""'
- rows: [4.wave-canary]
  file: src/strategies/waves.ts
  find: "? fromCanary(pool, input) :"
  replace: "? { ...fromCanary(pool, input), waves: theRest(pool) } :"
- rows: [4.wave-other-class]
  file: src/strategies/waves.ts
  find: mostUnlike(pool.filter(isOther),
  replace: mostUnlike(pool.filter((one) => !isOther(one) && !first.includes(one)),
- rows: [4.wave-other-mandatory]
  file: src/strategies/waves.ts
  find: "second_canary: { missing: second.node === null,"
  replace: "second_canary: { missing: false,"
- rows: [4.wave-rest]
  file: src/strategies/waves.ts
  find: "!early.has(candidate)"
  replace: "true"
- rows: [4.gate-proof]
  file: src/strategies/waves.ts
  find: if (failed.length === 0) return null;
  replace: return null;
- rows: [4.concurrent]
  file: src/strategies/waves.ts
  find: policy.concurrent &&
  replace: false &&
- rows: [4.canary-same-class, 4.canary-default]
  file: src/strategies/canary.ts
  find: b.size - a.size
  replace: a.size - b.size
- rows: [4.canary-override]
  file: src/strategies/canary.ts
  find: if (named !== undefined)
  replace: if (false)
- rows: [4.safe-one-wave]
  file: src/strategies/safe.ts
  find: .sort(compareByNodeName))],
  replace: .sort(compareByNodeName))].flat().map((name) => [name]),
- rows: [4.claimed-no-gate]
  file: src/plan/waves/plan-change.ts
  find: claimedCanary(situation) ??
  replace: null ??
- rows: [4.wave-refused]
  file: src/plan/fleet/selected-nodes.ts
  find: "[...refused, ...unavailable]"
  replace: "[...unavailable]"
- rows: [4.safe-on-record]
  file: src/desired/schema/role.ts
  find: .default("risky")
  replace: .default("safe")
- rows: [4.rollback-before]
  file: src/features/plans/document/planned-unit.ts
  find: "how: rollback.trim()"
  replace: 'how: "unknown"'
- rows: [5.both-ok]
  file: src/plan/status/status.ts
  find: proof.kind === "valid" && canBeApplied &&
  replace: false &&
- rows: [5.verify-fails]
  file: src/engine/visit/determine-node-outcome.ts
  find: if (!isConverged(enforced.map((entry) => entry.item)))
  replace: if (false)
- rows: [5.verify-fails-message]
  file: src/engine/visit/determine-node-outcome.ts
  find: explained[reason] ?? reason
  replace: reason
- rows: [5.already-true]
  file: src/engine/visit/markers.ts
  find: ': "already-true";'
  replace: ': "transition";'
- rows: [5.apply-fails]
  file: src/engine/visit/markers.ts
  find: if (outcome.outcome !== "converged")
  replace: if (outcome.outcome === "not-converged")
- rows: [5.verify-first, 5.twice]
  file: src/resources/procedure/procedure.ts
  find: "if (reading.exit === 0) return null;"
  replace: 'if (reading.exit === 0) return { ...run("verify-fails", {}), severity: "warn" };'
- rows: [5.apply-fails-rollback]
  file: src/resources/procedure/procedure.ts
  find: "undo = spec.rollback === null ?"
  replace: "undo = true ?"
- rows: [5.evidence]
  file: src/resources/procedure/procedure.ts
  find: output.slice(0, MAX_CHECK_OUTPUT_BYTES)
  replace: output
- rows: [6.never-reported]
  file: src/plan/status/reachability.ts
  find: if (heartbeat === undefined) return {
  replace: if (heartbeat === undefined) return null && {
- rows: [6.down]
  file: src/plan/status/reachability.ts
  find: "down: downStatus("
  replace: "down: false && downStatus("
- rows: [6.decline]
  file: src/desired/schema/node.ts
  find: "declines: keys.declines,"
  replace: "declines: [],"
- rows: [6.decline-reason]
  file: src/desired/schema/node.ts
  find: "unit: unitIdSchema, reason: text,"
  replace: 'unit: unitIdSchema, reason: z.string().default(""),'
- rows: [6.down-dated]
  file: src/desired/schema/node.ts
  find: "since: moment }"
  replace: 'since: z.string().default("") }'
- rows: [6.down-recheck]
  file: src/model/scalar.ts
  find: /^(reachable|never|tcp
  replace: /^(.*|tcp
- rows: [6.down-expires]
  file: src/plan/status/down-verdict.ts
  find: DOWN_DAYS = 30
  replace: DOWN_DAYS = 31
- rows: [6.down-asked-again]
  file: src/features/audit/findings/recheck-down-nodes.ts
  find: node.down !== null &&
  replace: false &&
- rows: [7.board-1-pending]
  file: src/plan/fleet/board.ts
  find: pending.length > 0 || claimed.length > 0
  replace: claimed.length > 0
- rows: [7.board-mid-rollout]
  file: src/plan/fleet/board.ts
  find: pending.length > 0 || claimed.length > 0
  replace: (pending.length > 0 && applied.length === 0) || claimed.length > 0
- rows: [7.board-0]
  file: src/plan/fleet/board.ts
  find: "? 4 : 0;"
  replace: "? 4 : 1;"
- rows: [7.apply-0-applied, 7.apply-0-already, 7.apply-0-claimed]
  file: src/features/rollouts/apply/apply-exit.ts
  find: return EXIT.ok;
  replace: return EXIT.failed;
- rows: [7.apply-1-apply, 7.apply-1-verify]
  file: src/features/rollouts/apply/apply-exit.ts
  find: "EXIT.refused : EXIT.failed"
  replace: "EXIT.refused : EXIT.ok"
- rows: [7.apply-2-identity]
  file: src/engine/node/observe-node.ts
  find: node.machineId !== identity.machineId
  replace: "false"
- rows: [7.apply-2-wave]
  file: src/features/rollouts/apply/apply-under-lock.ts
  find: tooEarly(result), EXIT.refused
  replace: tooEarly(result), EXIT.failed
- rows: [7.apply-2-signature]
  file: src/desired/parcels/statement.ts
  find: fleet?.signatures === "required"
  replace: "false"
- rows: [7.apply-2-payload]
  file: src/desired/parcels/read-parcel.ts
  find: if (registered === now) return [];
  replace: return [];
- rows: [7.audit-0]
  file: src/features/audit/audit.ts
  find: "drift ? EXIT.failed : EXIT.ok"
  replace: EXIT.failed
- rows: [7.audit-1]
  file: src/features/audit/audit.ts
  find: "drift ? EXIT.failed : EXIT.ok"
  replace: EXIT.ok
- rows: [7.register-0]
  file: src/features/parcels/register.ts
  find: "exitCode: EXIT.ok,"
  replace: "exitCode: EXIT.failed,"
- rows: [7.register-2]
  file: src/features/parcels/register.ts
  find: "exitCode: EXIT.refused,"
  replace: "exitCode: EXIT.failed,"
