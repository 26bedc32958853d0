import { unitOfOwner } from "../../model/unit.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { describeUnitConflict } from "../../plan/rollout/conflicts.ts";
import { declaredService } from "../../resources/declared-services.ts";
import type { NodeObservation, ObservedNode } from "../node/observe-node.ts";
import type { ConvergeResult } from "./converge-node.ts";
import { outputFilter, serviceLogSummary } from "./determine-node-outcome.ts";
import { type ResourceNotes, wasLost } from "./lost-resources.ts";

type Whole = Extract<NodeObservation, { kind: "observed" }>;

/**
 * Returns the resources of other units that matched before a one-time change and differ now. `notes` name those that an
 * earlier attempt broke.
 */
export function findBrokenResources(
  { after }: ConvergeResult,
  before: NodeObservation | undefined,
  whole: (after: ObservedNode) => Whole,
  notes: ResourceNotes | undefined,
): readonly DriftEntry[] {
  if (after === null || before?.kind !== "observed") return [];
  const known = new Set(differing(before.observed).flatMap((one) => (wasLost(one, notes) ? [] : keyOf(one))));
  const own = new Set(after.work.roles.map(({ name }) => name));
  return differing(whole(after).observed).filter((one) => !own.has(one.role.name) && !known.has(keyOf(one)));
}

/** Fails a visit if its one-time change broke another unit. `turned` comes from {@link findBrokenResources}. */
export function withUnitConflicts(
  ended: ConvergeResult,
  turned: readonly DriftEntry[],
  redact: (text: string) => string,
): ConvergeResult {
  const { outcome, after } = ended;
  if (after === null || outcome.outcome !== "converged" || turned.length === 0) return ended;
  // A crashed service means that the change failed, rather than that two units conflict.
  const crashed = turned.find(({ resource }) => declaredService(resource.spec)?.state(after.facts)?.crashed);
  if (crashed !== undefined) {
    const log = serviceLogSummary(crashed, { after, redact: outputFilter(after, redact) });
    const message = `${crashed.item.resource.id} of ${unitOfOwner(crashed.role.name)} crashed${log === "" ? "" : `: ${log}`}`;
    return { ...ended, outcome: { ...outcome, outcome: "not-converged", message } };
  }
  const words = turned.map(
    ({ role, item, finding }) =>
      `${describeUnitConflict(unitOfOwner(role.name), item.resource.id)} (${finding.reasons[0]})`,
  );
  return { ...ended, outcome: { ...outcome, outcome: "conflict", message: [...new Set(words)].join("; ") } };
}

function differing({ entries }: ObservedNode): readonly DriftEntry[] {
  return entries.filter(({ finding, release }) => finding.severity !== "warn" && release === undefined);
}

function keyOf({ role, item }: DriftEntry): string {
  return `${role.name} ${item.resource.type} ${item.resource.id}`;
}
