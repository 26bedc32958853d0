import { unitOfOwner } from "../../model/unit.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { describeUnitConflict } from "../../plan/rollout/conflicts.ts";
import { declaredService } from "../../resources/declared-services.ts";
import type { NodeObservation, ObservedNode } from "../node/observe-node.ts";
import type { ConvergeResult } from "./converge-node.ts";
import { outputFilter, serviceLogSummary } from "./determine-node-outcome.ts";

type Whole = Extract<NodeObservation, { kind: "observed" }>;

/**
 * Fails a visit if its one-time change broke another unit, that is, if a resource of another unit matched before the
 * visit and differs now.
 */
export function withUnitConflicts(
  ended: ConvergeResult,
  before: NodeObservation | undefined,
  whole: (after: ObservedNode) => Whole,
  redact: (text: string) => string,
): ConvergeResult {
  const { outcome, after } = ended;
  if (after === null || outcome.outcome !== "converged" || before?.kind !== "observed") return ended;
  const known = new Set(differing(before.observed).map(keyOf));
  const own = new Set(after.work.roles.map(({ name }) => name));
  const turned = differing(whole(after).observed).filter((one) => !own.has(one.role.name) && !known.has(keyOf(one)));
  if (turned.length === 0) return ended;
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
