import type { Rollout, RolloutFailure } from "./rollout.ts";

/** Returns the units that a failed change conflicted with. */
function undoneBy({ cause }: RolloutFailure): readonly string[] {
  return cause.kind === "conflict" ? cause.units : [];
}

/** Drops the conflict failures that concern only units which are no longer wanted. */
export function withoutSettledConflicts(rollout: Rollout, wanted: ReadonlySet<string>): Rollout {
  const failures = [...rollout.failures].filter(([, failure]) => {
    const units = undoneBy(failure);
    return units.length === 0 || units.some((unit) => wanted.has(unit));
  });
  return failures.length === rollout.failures.size ? rollout : { ...rollout, failures: new Map(failures) };
}

/** Returns the units with which this rollout has an unresolved conflict on any node. */
export function conflictingUnits(rollout: Rollout): readonly string[] {
  return [...new Set([...rollout.failures.values()].flatMap(undoneBy))];
}
