# Each entry brings back a fault that was once in the code, or that no test noticed. See run.ts.
# `search` names a generated search of test/invariants/laws/stage.ts that must find it. `test` and `title` name a unit test instead.

# Restoration
- name: killed-run-keeps-broken-change
  search: health checks in interrupted runs
  file: src/engine/visit/interrupted-change.ts
  find: 'return policy.earlier?.result === "begun" ? attemptsAtChange(before, policy)[0] : undefined;'
  replace: return undefined;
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
  file: src/engine/run/drains.ts
  find: "[...failed, ...paused]"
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
  find: if (!isRepairable(version) || !isSelected) return false;
  replace: return false;
- name: rebuilt-node-gets-nothing
  search: drift during a wait
  file: src/plan/deployed/repairs.ts
  find: if (condition === "missing") return isUnasked || isExplicit;
  replace: if (condition === "missing") return false;
- name: repair-applies-waiting-version
  search: drift during a wait
  file: src/engine/deployed/deployed-fleet.ts
  find: "pinned: new Map(pinned)"
  replace: "pinned: new Map()"
- name: repair-is-not-planned
  search: drift during a wait
  file: src/engine/predict/predict-repairs.ts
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
  file: src/engine/run/running-wave.ts
  find: "if (copies.length > 0) this.#append(savedCopiesEvent(node, copies));\n    if (isApplied)"
  replace: if (isApplied)
- name: copy-of-removed-role-is-not-reported
  search: manual edits
  file: src/render/run/reconcile.ts
  find: "    ...remarkLines(own, paint),\n  ]);"
  replace: "  ]);"

# Secrecy
- name: earlier-env-value-is-printed
  search: mistyped env secrets
  file: src/engine/node/program-output.ts
  find: "if (unknown === undefined) return null;\n  return unknown.whyHeld ??"
  replace: "return null;\n  return unknown.whyHeld ??"
- name: earlier-age-value-is-printed
  search: mistyped age secrets
  file: src/engine/node/secret-values.ts
  find: "const known = [...new Set([...values.values(), ...((await secrets.recallEarlier?.()) ?? [])])];\n  return {\n    earlier: { known, unknown: new Map() },"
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
