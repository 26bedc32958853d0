import type { DesiredState, IgnoredDrift, Node } from "../../desired/desired-state.ts";
import type { NodeReport } from "../../model/observed/node-record.ts";
import type { UnitId } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { unitOfItem } from "../../observed/recorded-items.ts";
import { assignmentsOf } from "../../units/index.ts";
import { isContinuous } from "../../units/kinds.ts";
import { ignoredDrift, isExpiredIgnore } from "./ignored-drift.ts";
import { type AsideFinding, type NodeFinding, setAside, statementOn, unitModeOf } from "./set-aside.ts";

export interface AuditFindings {
  /** The machine proved just this, and is not so any more: it changed there (DESIGN §3.2). */
  readonly corrective: readonly NodeFinding[];
  /** Desired state changed, and is not rolled out there yet: pending, no fault of the node. */
  readonly intentional: readonly NodeFinding[];
  readonly aside: readonly AsideFinding[];
  /** Entries of `drift.ignore` whose `until` has passed: they hide nothing any more. */
  readonly expiredIgnores: readonly IgnoredDrift[];
  /** Enforced units that some node was asked for and that it neither declines nor claims. */
  readonly compared: number;
}

/** What the nodes' answers mean beside what they proved. Pure; `reports` are those of the nodes that were read just now. */
export function auditFindings(
  state: DesiredState,
  observedState: ObservedState,
  reports: ReadonlyMap<string, NodeReport>,
  now: Date,
): AuditFindings {
  const expiredIgnores = state.fleet.drift.ignore.filter((entry) => isExpiredIgnore(entry, now));
  const rules = { state, ignores: ignoredDrift(state.fleet.drift.ignore, now) };
  const corrective: NodeFinding[] = [];
  const intentional: NodeFinding[] = [];
  const aside: AsideFinding[] = [];
  let compared = 0;
  for (const node of state.nodes) {
    const report = reports.get(node.name);
    if (report === undefined) continue;
    compared += Object.keys(report.digests).filter((unit) => isAsked(unit, node, state)).length;
    const own = report.items.filter((item) => item.severity !== "warn" && !isOver(unitOfItem(item), node, state));
    for (const item of own) {
      const finding = { node: node.name, unit: unitOfItem(item), item };
      const set = setAside(finding, node, rules);
      if (set !== null) aside.push({ ...finding, ...set });
      else if (isProvedLost(finding, observedState, report)) corrective.push(finding);
      else intentional.push(finding);
    }
  }
  return { corrective, intentional, aside, expiredIgnores, compared };
}

/** What a parcel did not bring before it was withdrawn, or before a newer one took its place, is nobody's task any more. */
function isOver(unit: UnitId, node: Node, state: DesiredState): boolean {
  return !isContinuous(unit) && !assignmentsOf(node, state).some((one) => one.unit === unit);
}

function isAsked(unit: string, node: Node, state: DesiredState): boolean {
  return unitModeOf(unit, state) === "enforce" && statementOn(unit, node, state) === null;
}

function isProvedLost({ node, unit }: NodeFinding, observedState: ObservedState, report: NodeReport): boolean {
  const marker = observedState.states.get(node)?.markers.find((one) => one.unit === unit);
  const isHere = marker?.digest === report.digests[unit] && marker?.machine_id === report.machine_id;
  return marker?.result === "converged" && isHere;
}
