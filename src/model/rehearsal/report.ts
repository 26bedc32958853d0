/**
 * The phases of a rehearsal, in order. `base` brings up the machines as they are before the change, `health` checks
 * every machine after it, and `scratch` installs the change on empty machines.
 */
export const REHEARSAL_PHASES = ["base", "change", "health", "reboot", "rollback", "scratch"] as const;
export type RehearsalPhase = (typeof REHEARSAL_PHASES)[number];

/** `failed` blames the change. `inconclusive` means that something else may be the cause. */
export const REHEARSAL_RESULTS = ["passed", "failed", "inconclusive"] as const;
export type RehearsalResult = (typeof REHEARSAL_RESULTS)[number];

export interface RehearsalProblem {
  readonly node: string | null;
  readonly unit: string | null;
  readonly message: string;
}

export interface PhaseReport {
  readonly phase: RehearsalPhase;
  readonly result: RehearsalResult;
  readonly seconds: number;
  readonly problems: readonly RehearsalProblem[];
}

export interface RehearsalReport {
  readonly result: RehearsalResult;
  /** The names of the nodes that were booted. */
  readonly machines: readonly string[];
  /** The number of nodes that were not booted because a booted node gets the same. */
  readonly alike: number;
  /** The nodes that the change affects, and that no machine stood for. */
  readonly leftOut: readonly string[];
  readonly phases: readonly PhaseReport[];
  /** What else was not rehearsed, one sentence each. */
  readonly notes: readonly string[];
}

export function resultOfPhases(phases: readonly Pick<PhaseReport, "result">[]): RehearsalResult {
  if (phases.some(({ result }) => result === "failed")) return "failed";
  return phases.length > 0 && phases.every(({ result }) => result === "passed") ? "passed" : "inconclusive";
}
