import { EARLY_EXITS } from "../../model/node/crash-watch.ts";
import type { NodeFacts, UnitFact } from "../../model/node/node-facts.ts";
import { unitKey } from "../../model/node/node-query.ts";
import { quadletAt } from "../../model/node/quadlet.ts";
import type { CompareContext, DeclaredResource, ResourceFinding, ResourceSpec } from "../contract.ts";
import { brokenFinding, joinWarnings } from "../not-in-force.ts";
import { findUndeclaredDropIns } from "../overriding-files.ts";
import {
  cannotBeEnabled,
  hasRejectedUnitFile,
  isBetweenRuns,
  isCrashLooping,
  isMasked,
  isOneshotRunning,
  isUnitFileGone,
  isUnverifiableOneshot,
  needsDaemonReload,
  reasonsNotDisabled,
  reasonsNotEnabled,
  reasonsNotStarted,
  reasonsNotStopped,
  unitExists,
} from "../unit-state.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import { hasStaleInstallLinks } from "./install-links.ts";
import { findJobFault } from "./job-fault.ts";
import { isOwnUnitFile, ownUnitFiles, unmasksUnit } from "./own-unit-files.ts";
import { changingPaths, restartCausedByThisRun, type TriggeredUnit } from "./unit-triggers.ts";

type ComparedUnit = ResourceSpec & TriggeredUnit & { readonly enabled?: boolean | undefined };

interface Due {
  readonly how: "restart" | "reload";
  readonly because: readonly string[];
}

/** Compares a systemd unit's declaration with the state that its manager reports. `key` is the unit's `unitKey`. */
export function compareUnit(
  resource: DeclaredResource<ComparedUnit>,
  key: string,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const { spec, role } = resource;
  const fact = facts.units.get(key);
  if (fact === undefined) return unsatisfiableFinding("not-observed");
  if (!fact.reachable) return unreachable(spec, facts, context);

  const triggered = joinDue(pendingDue(spec, key, facts), restartCausedByThisRun(spec, role, fact, context));
  const source = triggered?.how === "restart" ? null : unloadedSource(fact, context);
  // A reload alone would leave the old container running, and no later check could tell.
  const isOutdated = source !== null && spec.state === "started" && quadletAt(source) !== null;
  const due = joinDue(triggered, isOutdated ? { how: "restart", because: [`file:${source}`] } : null);
  const stale = source !== null ? ["source-not-loaded"] : isStale(spec, fact, context) ? ["daemon-reload-needed"] : [];
  const [obstacle, ...details] = obstacles(spec, fact, facts, context, due);
  if (obstacle !== undefined) return unsatisfiableFinding(obstacle, ...details);

  return (
    withFailedParts(difference(spec, fact, { due, stale }, facts, context), failedParts(spec, fact, facts)) ??
    joinWarnings([jobFinding(spec, fact, facts), overridden(spec, fact, context)])
  );
}

/**
 * Returns the failed units that are `PartOf=` a grouping unit, such as Debian's postgresql.service, which stays active
 * regardless.
 */
function failedParts(spec: ComparedUnit, fact: UnitFact, facts: NodeFacts): readonly string[] {
  if (spec.state !== "started" || fact.subState === "running") return [];
  const user = spec.user ?? null;
  return (fact.parts ?? []).filter((name) => facts.units.get(unitKey({ name, user }))?.activeState === "failed");
}

/** Neither a start nor a reload of an active unit is sure to start its parts, so the finding names them. */
function withFailedParts(finding: ResourceFinding | null, units: readonly string[]): ResourceFinding | null {
  if (units.length === 0 || (finding !== null && finding.verb !== "start")) return finding;
  const reasons = [...(finding?.reasons ?? []), "part-failed"];
  return { verb: "start", severity: "drift", reasons, params: { ...finding?.params, units } };
}

function jobFinding(spec: ComparedUnit, fact: UnitFact, facts: NodeFacts): ResourceFinding | null {
  const isEnabledTimer = spec.state === undefined && spec.enabled === true && spec.name.endsWith(".timer");
  if (spec.state !== "started" && !isEnabledTimer) return null;

  if (isEnabledTimer && fact.activeState === "inactive" && !fact.skipped) {
    const detail = `${spec.name} is enabled but not started, so its job waits for the next boot; add state: started`;
    return brokenFinding("timer-elapsed", detail);
  }

  const fault = findJobFault({ name: spec.name, user: spec.user ?? null }, fact, facts);
  return fault && brokenFinding(fault.code, fault.detail);
}

/**
 * Warns about undeclared drop-ins. An error would block the role over a drop-in that was once declared and then kept.
 */
function overridden(spec: ComparedUnit, fact: UnitFact, context: CompareContext): ResourceFinding | null {
  const paths = mustExist(spec) ? findUndeclaredDropIns(fact, context) : [];
  return paths.length === 0 ? null : { verb: "noop", severity: "warn", reasons: ["overridden"], params: { paths } };
}

/**
 * Returns the finding for a unit whose manager does not respond. If an earlier resource may start the manager, the unit
 * is started or enabled anyway.
 */
function unreachable(spec: ComparedUnit, facts: NodeFacts, context: CompareContext): ResourceFinding {
  if (!facts.identity.has.has("systemd")) return unsatisfiableFinding("no-systemd");
  if (!context.earlierDrift || !mustExist(spec)) return unsatisfiableFinding("manager-unreachable");
  const params = spec.enabled === undefined ? {} : { enable: spec.enabled };
  if (spec.state === "started") return { verb: "start", severity: "drift", reasons: ["manager-unreachable"], params };
  return { verb: "enable", severity: "drift", reasons: ["manager-unreachable"], params: {} };
}

function pendingDue(spec: ComparedUnit, key: string, facts: NodeFacts): Due | null {
  return spec.state === "started" ? (facts.pending.get(key) ?? null) : null;
}

function joinDue(left: Due | null, right: Due | null): Due | null {
  if (left === null || right === null) return left ?? right;
  const how = left.how === "restart" || right.how === "restart" ? "restart" : "reload";
  return { how, because: [...new Set([...left.because, ...right.because])] };
}

/** Returns the reason codes for problems with a unit that applying cannot fix, or that rollcall must not touch. */
function obstacles(
  spec: ComparedUnit,
  fact: UnitFact,
  facts: NodeFacts,
  context: CompareContext,
  due: Due | null,
): readonly string[] {
  const ownFileChanges = changesOwnFile(spec, fact, context);
  const fileMayCome = ownFileChanges || (isUnitFileGone(fact) && bringsUnits(context));
  if (mustExist(spec)) {
    if (isMasked(fact) && !changingPaths(context).some((path) => unmasksUnit(path, fact.fragmentPath)))
      return ["unit-masked"];
    if (!unitExists(fact) && !context.earlierDrift) return ["unit-not-found"];
    // An interrupted run may have fixed the rejected files without reloading the daemon.
    if (hasRejectedUnitFile(fact) && !ownFileChanges && !fact.needDaemonReload) return [fact.loadState];
    if (isUnitFileMissing(spec, facts, context)) return ["unit-file-missing"];
  }

  if (spec.enabled === true && cannotBeEnabled(fact) && !fileMayCome) {
    return ["cannot-be-enabled", ...(fact.unitFileState === "" ? [] : [fact.unitFileState])];
  }
  return spec.state === "started" && due === null && !ownFileChanges ? hindrances(spec, fact) : [];
}

/** Returns the reasons why starting a unit would not help while its files stay unchanged. */
function hindrances(spec: ComparedUnit, fact: UnitFact): readonly string[] {
  if (isCrashLooping(fact) && fact.lastExit === "early")
    return ["crash-loop", `it ${EARLY_EXITS}; if it is meant to end, give it Type=oneshot and a timer`];
  if (isCrashLooping(fact)) return ["crash-loop", ...(fact.result === "success" ? [] : [fact.result])];
  if (fact.activeState === "activating" && !isOneshotRunning(fact) && !isBetweenRuns(fact)) return ["activating"];
  return isUnverifiableOneshot(fact) && spec.enabled !== true ? ["oneshot-leaves-no-trace"] : [];
}

function difference(
  spec: ComparedUnit,
  fact: UnitFact,
  { due, stale }: { readonly due: Due | null; readonly stale: readonly string[] },
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const state = stateReasons(spec, fact, context);
  const enablement = enablementReasons(spec, fact, context, due, facts);
  const reasons = [...new Set([...state, ...(due === null ? [] : [`${due.how}-due`]), ...stale, ...enablement])];
  if (reasons.length === 0) return runningOneshotWarning(spec, fact);

  const params = {
    ...(due === null ? {} : { [due.how]: true, because: due.because }),
    ...(stale.length > 0 ? { daemon_reload: true } : {}),
  };
  if (spec.state === undefined || state.length + stale.length + (due === null ? 0 : 1) === 0) {
    return { verb: spec.enabled === true ? "enable" : "disable", severity: "drift", reasons, params };
  }

  const verb = spec.state === "started" ? "start" : "stop";
  const enable = enablement.length > 0 ? { enable: spec.enabled } : {};
  return { verb, severity: "drift", reasons, params: { ...params, ...enable } };
}

function stateReasons(spec: ComparedUnit, fact: UnitFact, context: CompareContext): readonly string[] {
  if (spec.state === undefined) return [];
  if (spec.state === "started") return reasonsNotStarted(fact);
  return mayBeInstalledEarlier(fact, context) ? ["not-found"] : reasonsNotStopped(fact);
}

function enablementReasons(
  spec: ComparedUnit,
  fact: UnitFact,
  context: CompareContext,
  due: Due | null,
  facts: NodeFacts,
): readonly string[] {
  if (spec.enabled === undefined) return [];
  if (spec.enabled) {
    const reasons = reasonsNotEnabled(fact);
    return reasons.length === 0 && installMayDiffer(spec, fact, context, due, facts) ? ["enablement-due"] : reasons;
  }
  return mayBeInstalledEarlier(fact, context) || (isUnitFileGone(fact) && bringsUnits(context))
    ? ["not-found"]
    : reasonsNotDisabled(fact);
}

/**
 * Returns whether a unit may need to be enabled again, because this run or an interrupted run changed its [Install]
 * section.
 */
function installMayDiffer(
  spec: ComparedUnit,
  fact: UnitFact,
  context: CompareContext,
  due: Due | null,
  facts: NodeFacts,
): boolean {
  if (changesOwnFile(spec, fact, context)) return true;
  const files = ownUnitFiles(spec, fact, context.siblings);
  if (files.some(({ spec: { id } }) => due?.because.includes(id) === true)) return true;
  return hasStaleInstallLinks(spec, fact, files, facts);
}

/**
 * Returns whether an earlier change may install a unit that does not exist yet. Packages start and enable their
 * services, so such a unit must be stopped or disabled afterwards.
 */
function mayBeInstalledEarlier(fact: UnitFact, context: CompareContext): boolean {
  return !unitExists(fact) && context.earlierDrift && bringsUnits(context);
}

function bringsUnits({ changing }: CompareContext): boolean {
  return [...changing].some(mayBringUnits);
}

function mayBringUnits(asset: string): boolean {
  return asset.startsWith("package:") || /^path:.*\/systemd\/(system|user)\//.test(asset);
}

/** Returns a warning for a oneshot unit that is still running. No action is needed. */
function runningOneshotWarning(spec: ComparedUnit, fact: UnitFact): ResourceFinding | null {
  if (spec.state !== "started" || !isOneshotRunning(fact)) return null;
  return { verb: "noop", severity: "warn", reasons: ["activating"], params: {} };
}

/**
 * Returns whether systemd has an outdated copy of the role's unit files, as after a run that was interrupted before the
 * daemon-reload.
 */
function isStale(spec: ComparedUnit, fact: UnitFact, context: CompareContext): boolean {
  if (!needsDaemonReload(fact)) return false;
  return spec.unit_file !== undefined || ownUnitFiles(spec, fact, context.siblings).length > 0;
}

/** Returns the source of a generated unit if it has changed since the last daemon-reload, and this run leaves it as it is. */
function unloadedSource(fact: UnitFact, context: CompareContext): string | null {
  const { sourcePath } = fact;
  return sourcePath !== undefined && needsDaemonReload(fact) && !changingPaths(context).includes(sourcePath)
    ? sourcePath
    : null;
}

function isUnitFileMissing(spec: ComparedUnit, facts: NodeFacts, context: CompareContext): boolean {
  if (spec.unit_file === undefined || context.earlierDrift) return false;
  return facts.paths.get(spec.unit_file)?.found === null;
}

function changesOwnFile(spec: ComparedUnit, fact: UnitFact, context: CompareContext): boolean {
  return changingPaths(context).some((path) => isOwnUnitFile(path, spec, fact));
}

/** Returns whether a unit is declared started or enabled. Otherwise it does not have to exist. */
function mustExist(spec: ComparedUnit): boolean {
  return spec.state === "started" || spec.enabled === true;
}
