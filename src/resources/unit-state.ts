import { STABLE_AFTER_MS, type UnitFact } from "../model/node/node-facts.ts";

/** The values of systemd's `ActiveState` that mean a unit is running. */

const UP = ["active", "reloading", "refreshing"];

export function isUnitActive(fact: UnitFact): boolean {
  return UP.includes(fact.activeState) || isBetweenRuns(fact);
}

/** Returns whether a unit's process has ended on purpose, and systemd is about to start the next one. */
export function isBetweenRuns({ activeState, lastExit }: UnitFact): boolean {
  return activeState === "activating" && lastExit === "intended";
}

/** Returns whether systemd knows the unit, either from a file or as a unit that it generated. */
export function unitExists(fact: UnitFact): boolean {
  return fact.loadState !== "not-found" && fact.loadState !== "";
}

/**
 * Returns whether a unit is masked. The state on disk takes precedence, because systemd may still have a removed mask
 * loaded.
 */
export function isMasked(fact: UnitFact): boolean {
  return fact.unitFileState.startsWith("masked") || (fact.loadState === "masked" && fact.unitFileState === "");
}

/**
 * Returns whether a unit needs a daemon-reload. Masked units are excluded, because systemd always reports them as
 * outdated if they have drop-ins.
 */
export function needsDaemonReload(fact: UnitFact): boolean {
  return !isMasked(fact) && (fact.needDaemonReload || fact.loadState === "masked");
}

/**
 * Returns whether a oneshot unit is currently running, which satisfies `state: started` although systemd reports
 * `activating`.
 */
export function isOneshotRunning(fact: UnitFact): boolean {
  return fact.activeState === "activating" && fact.type === "oneshot" && !isAutoRestart(fact);
}

/** Returns whether systemd keeps restarting a unit, in which case another start would not help. One restart is no loop. */
export function isCrashLooping(fact: UnitFact): boolean {
  if (fact.lastExit === "intended") return false;
  if (isAutoRestart(fact) || fact.replaced) return true;
  return isUnitActive(fact) && fact.restarts > 1 && fact.activeForMs !== null && fact.activeForMs < STABLE_AFTER_MS;
}

/** Returns whether a unit has failed, or has crashed and either waits for its restart or was restarted while it was watched. */
export function hasCrashed({ activeState, subState, replaced, lastExit }: UnitFact): boolean {
  return activeState === "failed" || (lastExit !== "intended" && (subState.startsWith("auto-restart") || replaced));
}

function isAutoRestart(fact: UnitFact): boolean {
  return fact.activeState === "activating" && fact.subState.startsWith("auto-restart");
}

/**
 * Returns whether a oneshot unit has finished successfully, which satisfies `state: started` although it is inactive.
 */
function isFinishedOneshot(fact: UnitFact): boolean {
  return fact.activeState === "inactive" && fact.type === "oneshot" && fact.hasRun && fact.result === "success";
}

/**
 * Returns whether systemd forgets a oneshot unit as soon as it ends. Its run cannot be verified, so every apply would
 * run it again.
 */
export function isUnverifiableOneshot(fact: UnitFact): boolean {
  return (
    fact.type === "oneshot" &&
    fact.activeState === "inactive" &&
    !fact.remainAfterExit &&
    !fact.hasRun &&
    !fact.referenced
  );
}

/** Returns the reasons why a unit does not satisfy `state: started`. The caller handles the `activating` state. */
export function reasonsNotStarted(fact: UnitFact): readonly string[] {
  if (!unitExists(fact)) return ["not-found"];
  // With RemainAfterExit=, a unit becomes inactive only when it is stopped.
  if (isFinishedOneshot(fact) && fact.remainAfterExit) return ["inactive", "oneshot-stopped"];
  if (isUnitActive(fact) || fact.activeState === "activating" || isFinishedOneshot(fact)) return [];
  if (fact.activeState === "failed" && fact.result !== "success") return ["failed", fact.result];
  return fact.skipped ? [fact.activeState, "condition-not-met"] : [fact.activeState];
}

/** Returns the reasons why a unit does not satisfy `state: stopped`. A failed unit counts as stopped. */
export function reasonsNotStopped(fact: UnitFact): readonly string[] {
  return ["inactive", "failed", ""].includes(fact.activeState) ? [] : [fact.activeState];
}

/**
 * Returns the reasons why a unit does not satisfy `enabled: true`. `enabled-runtime`, `indirect` and `linked` do not
 * ensure a start at boot.
 */
export function reasonsNotEnabled(fact: UnitFact): readonly string[] {
  if (fact.unitFileState === "enabled") return [];
  return fact.unitFileState === "" ? ["not-found"] : wrongEnablement(fact);
}

export function reasonsNotDisabled(fact: UnitFact): readonly string[] {
  return fact.unitFileState === "enabled" || fact.unitFileState === "enabled-runtime" ? wrongEnablement(fact) : [];
}

function wrongEnablement({ unitFileState, sourcePath }: UnitFact): readonly string[] {
  return sourcePath?.includes("/init.d/") ? [unitFileState, "init-script"] : [unitFileState];
}

/** Returns whether enabling a unit can have no effect, because it has no [Install] section or no file. */
export function cannotBeEnabled(fact: UnitFact): boolean {
  return unitExists(fact) && ["static", "generated", "transient", "bad", ""].includes(fact.unitFileState);
}

/** Returns whether systemd still knows a unit whose file is gone, as when its package was removed while it ran. */
export function isUnitFileGone(fact: UnitFact): boolean {
  return unitExists(fact) && ["bad", ""].includes(fact.unitFileState);
}

/** Returns whether systemd rejected the unit's files. */
export function hasRejectedUnitFile(fact: UnitFact): boolean {
  return fact.loadState === "bad-setting" || fact.loadState === "error";
}
