import type { DesiredState, IgnoredDrift, Node } from "../../desired/desired-state.ts";
import { stableJson } from "../../kit/stable-json.ts";
import type { NodeReport } from "../../model/observed/node-record.ts";
import type { UnitId } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { isCausedBySecretChange, type RecordedItem, unitOfItem } from "../../observed/recorded-items.ts";
import { assignmentsOf } from "../../units/index.ts";
import { isContinuousUnit } from "../../units/kinds.ts";
import {
  declineOrClaimOf,
  type ExcludedFinding,
  findExclusion,
  type NodeFinding,
  unitModeOf,
} from "./excluded-findings.ts";
import { driftIgnoreMatcher, isExpiredIgnore, listIgnoredResources } from "./ignored-drift.ts";

/** A part of a deployed version that an audit could not compare. */
export interface UncheckedResource {
  readonly node: string;
  readonly unit: string;
  /** The resource's name, or null for the whole unit. */
  readonly resource: string | null;
  readonly why: string;
}

/** How the nodes that wait for a change differ from their deployed versions. */
export interface DeployedComparison {
  readonly drift: readonly NodeFinding[];
  readonly unchecked: readonly UncheckedResource[];
}

/** An ignored resource of a unit that has other drift on the node. It keeps `heal` from repairing that unit. */
interface IgnoredResource {
  readonly node: string;
  readonly unit: string;
  readonly resource: string;
}

export interface AuditFindings {
  readonly unchecked: readonly UncheckedResource[];
  /** True drift: the node was verified at this version and has changed since. */
  readonly corrective: readonly NodeFinding[];
  /** Differences caused by a change of desired state that has not been rolled out to the node yet. */
  readonly intentional: readonly NodeFinding[];
  readonly aside: readonly ExcludedFinding[];
  readonly ignoredBesideDrift: readonly IgnoredResource[];
  /** The entries of `drift.ignore` whose `until` has passed, and which no longer hide anything. */
  readonly expiredIgnores: readonly IgnoredDrift[];
  /** The number of enforced units compared across all nodes, excluding those declined or claimed. */
  readonly compared: number;
}

/** Classifies the differences in fresh `reports` as drift, pending changes, or excluded from the result. */
export function auditFindings(
  state: DesiredState,
  observedState: ObservedState,
  reports: ReadonlyMap<string, NodeReport>,
  now: Date,
  deployed: DeployedComparison = { drift: [], unchecked: [] },
): AuditFindings {
  const expiredIgnores = state.fleet.drift.ignore.filter((entry) => isExpiredIgnore(entry, now));
  const rules = { state, ignores: driftIgnoreMatcher(state.fleet.drift.ignore, now) };
  const corrective: NodeFinding[] = [];
  const intentional: NodeFinding[] = [];
  const aside: ExcludedFinding[] = [];
  const driftByNode = Map.groupBy(deployed.drift, ({ node }) => node);

  let compared = 0;
  for (const node of state.nodes) {
    const report = reports.get(node.name);
    if (report === undefined) continue;

    compared += Object.keys(report.digests).filter((unit) => isAsked(unit, node, state)).length;
    const drifted = driftByNode.get(node.name) ?? [];
    const known = new Set(drifted.map(({ item }) => differenceKey(item)));
    const others = report.items
      .filter((item) => item.severity !== "warn" && !isOver(unitOfItem(item), node, state))
      .filter((item) => known.size === 0 || !known.has(differenceKey(item)))
      .map((item) => ({ node: node.name, unit: unitOfItem(item), item }));

    for (const [index, finding] of [...drifted, ...others].entries()) {
      const set = findExclusion(finding, node, rules);
      if (set !== null) aside.push({ ...finding, ...set });
      else if (index < drifted.length || isProvedLost(finding, observedState, report)) corrective.push(finding);
      else intentional.push(finding);
    }
  }

  const driftedUnits = new Map(corrective.map((finding) => [`${finding.node} ${finding.unit}`, finding]));
  const ignoredBesideDrift = [...driftedUnits.values()].flatMap(({ node, unit }) => {
    const proof = observedState.states.get(node)?.markers.find((marker) => marker.unit === unit)?.proved ?? null;
    const ids = listIgnoredResources({ node, unit, proof }, reports.get(node), rules.ignores);
    return ids.map((resource) => ({ node, unit, resource }));
  });

  return {
    corrective,
    intentional,
    aside,
    ignoredBesideDrift,
    expiredIgnores,
    compared,
    unchecked: deployed.unchecked,
  };
}

/** Returns a key that is equal for a difference that both the deployed and the waiting version show. */
export function differenceKey({ role, resource, declared, action_to_apply: { verb, params } }: RecordedItem): string {
  return stableJson([role, resource, declared, verb, params?.sha256]);
}

/** Returns whether a parcel no longer applies to a node because it was withdrawn or superseded. */
function isOver(unit: UnitId, node: Node, state: DesiredState): boolean {
  return !isContinuousUnit(unit) && !assignmentsOf(node, state).some((assignment) => assignment.unit === unit);
}

function isAsked(unit: string, node: Node, state: DesiredState): boolean {
  return unitModeOf(unit, state) === "enforce" && declineOrClaimOf(unit, node, state) === null;
}

function isProvedLost(finding: NodeFinding, observedState: ObservedState, report: NodeReport): boolean {
  const { node, unit } = finding;
  if (isCausedBySecretChange(finding.item, report.items)) return false;
  const marker = observedState.states.get(node)?.markers.find((candidate) => candidate.unit === unit);
  if (marker === undefined || marker.result === "released") return false;
  const isHere = marker.digest === report.digests[unit] && marker.machine_id === report.machine_id;
  // After a repair that failed or was interrupted, the difference is still drift.
  return isHere && (marker.result === "converged" || marker.proved?.digest === marker.digest);
}
