import { stableJson } from "../../../kit/stable-json.ts";
import { unitId } from "../../../model/unit.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { predecessorsOf } from "../../../plan/fleet/companions.ts";
import { rollbacksByUnit } from "../../../plan/rollback/rollback-log.ts";
import type { Unit } from "../../../units/contract.ts";

/** Returns these units with all that they are ordered after, because a stop of those also stops them. */
export function findOrderedUnits(ids: readonly string[], units: readonly Unit[]): ReadonlySet<string> {
  const found = new Set(ids);
  // The loop also reaches the units that it adds.
  for (const id of found) {
    const unit = units.find((candidate) => candidate.id === id);
    for (const predecessor of unit === undefined ? [] : predecessorsOf(unit)) found.add(predecessor);
  }
  return found;
}

/** Describes the observed state that a verdict on these units depends on. It leaves out the rollouts of other units. */
export function describeVerdictInputs(observedState: ObservedState, units: ReadonlySet<string>): string {
  const { states, reports, rollouts, reconciled, freezes, dataLedger, damaged } = observedState;
  const nodes = [...states.values()].map(({ node, machine_id, markers }) => [
    node,
    {
      machine_id,
      markers: markers.filter(({ unit }) => units.has(unit)),
      drift: reports.get(node)?.items.filter(({ role }) => units.has(unitId("role", role))) ?? [],
    },
  ]);

  return stableJson({
    nodes: Object.fromEntries(nodes),
    logs: Object.fromEntries([...rollouts].filter(([id]) => units.has(id.slice(0, id.lastIndexOf("@"))))),
    // The rollback of one role can hold another.
    rollbacks: Object.fromEntries(rollbacksByUnit(observedState)),
    held: reconciled?.unreviewed?.units.filter((unit) => units.has(unit)) ?? [],
    missingSecrets: reconciled?.missing_secrets,
    freezes,
    dataLedger,
    damaged,
  });
}
