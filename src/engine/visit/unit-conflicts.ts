import { unitKey } from "../../model/node/node-query.ts";
import { unitOfOwner } from "../../model/unit.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { conflictWords } from "../../plan/rollout/conflicts.ts";
import { resourceType } from "../../resources/index.ts";
import type { NodeObservation, ObservedNode } from "../node/observe-node.ts";
import type { Convergence } from "./converge-node.ts";
import { logOf, outputFilter } from "./node-verdict.ts";
import { hasCrashed } from "./service-failures.ts";

type Whole = Extract<NodeObservation, { kind: "observed" }>;

/**
 * A change that happens once may undo what another unit keeps, or what an earlier one did (DESIGN §3.3). The second observation is of
 * the whole node, so that it tells: what was as declared before this visit and is not any more.
 */
export function withUnitConflicts(
  ended: Convergence,
  before: NodeObservation | undefined,
  whole: (after: ObservedNode) => Whole,
  redact: (text: string) => string,
): Convergence {
  const { outcome, after } = ended;
  if (after === null || outcome.outcome !== "converged" || before?.kind !== "observed") return ended;
  const known = new Set(differing(before.observed).map(keyOf));
  const own = new Set(after.work.roles.map(({ name }) => name));
  const turned = differing(whole(after).observed).filter((one) => !own.has(one.role.name) && !known.has(keyOf(one)));
  if (turned.length === 0) return ended;
  // A service that crashed is a failure of the change, and no disagreement between two units.
  const crashed = turned.find(({ resource: { spec } }) => {
    const unit = resourceType(spec.type).unit?.(spec);
    const fact = unit === undefined ? undefined : after.facts.units.get(unitKey(unit));
    return (
      fact !== undefined &&
      (hasCrashed(fact) || fact.parts?.some((name) => after.facts.units.get(name)?.activeState === "failed"))
    );
  });
  if (crashed !== undefined) {
    const log = logOf(crashed, { after, redact: outputFilter(after, redact) });
    const message = `${crashed.item.resource.id} of ${unitOfOwner(crashed.role.name)} crashed${log === "" ? "" : `: ${log}`}`;
    return { ...ended, outcome: { ...outcome, outcome: "not-converged", message } };
  }
  const words = turned.map(({ role, item }) => conflictWords(unitOfOwner(role.name), item.resource.id));
  return { ...ended, outcome: { ...outcome, outcome: "conflict", message: [...new Set(words)].join("; ") } };
}

function differing({ entries }: ObservedNode): readonly DriftEntry[] {
  return entries.filter(({ finding, release }) => finding.severity !== "warn" && release === undefined);
}

function keyOf({ role, item }: DriftEntry): string {
  return `${role.name} ${item.resource.type} ${item.resource.id}`;
}
