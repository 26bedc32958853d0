import type { DesiredState, Fleet, Node } from "../desired/desired-state.ts";
import { answerOf } from "../desired/leftover-answers.ts";
import { addressOf } from "../desired/node-address.ts";
import { roleNamesOf } from "../desired/roles/roles-of.ts";
import { cached } from "../kit/cached.ts";
import { compareText } from "../kit/compare-text.ts";
import { sha256Hex } from "../kit/digest.ts";
import type { Marker } from "../model/observed/marker.ts";
import type { NodeReport } from "../model/observed/node-record.ts";
import { ownerOf, parseUnit, unitId } from "../model/unit.ts";
import type { ObservedState } from "../observed/observed-state.ts";
import type { RecordedItem } from "../observed/recorded-items.ts";
import { unitOfItem } from "../observed/recorded-items.ts";
import type { Unit, UnitTarget } from "./contract.ts";
import { UNIT_KIND_CATALOGUE, unitKindOf } from "./kinds.ts";
import { withAnswers } from "./node-digest.ts";
import { unitTarget } from "./unit-target.ts";

/** The markers and latest reports of all nodes. */
export type NodeMarkersAndReports = Pick<ObservedState, "states" | "reports">;

/**
 * Adds release targets for nodes that no longer should have a unit, and appends the undeclared units that some node
 * still has.
 */
export function withReleaseTargets(
  units: readonly Unit[],
  state: DesiredState,
  observedState: NodeMarkersAndReports,
): readonly Unit[] {
  const leaving = leavingByUnit(units, state, observedState);
  const present = units.map((unit) => ({
    ...unit,
    targets: inOrder([...unit.targets, ...(leaving.get(unit.id) ?? [])]),
  }));
  const known = new Set(units.map(({ id }) => id));
  const gone = [...leaving].filter(([id]) => !known.has(id)).sort(([a], [b]) => compareText(placeOf(a), placeOf(b)));
  return [...present, ...gone.flatMap(([id, targets]) => deletedUnit(id, targets.sort(byNode), state.fleet))];
}

/** Returns a sort key that approximates the run order of an undeclared unit. */
function placeOf(unit: string): string {
  const kind = unitKindOf(unit);
  const name = parseUnit(unit)?.name;
  return [kind === undefined ? -1 : UNIT_KIND_CATALOGUE.indexOf(kind), kind?.base === name ? 0 : 1, unit].join(" ");
}

/** Returns, for each unit, the nodes that have it but are no longer assigned it. */
function leavingByUnit(
  units: readonly Unit[],
  state: DesiredState,
  observedState: NodeMarkersAndReports,
): Map<string, UnitTarget[]> {
  const leaving = new Map<string, UnitTarget[]>();
  const hasOnlyItsRoles = rolesAlone(state, observedState);
  const known = state.nodes.filter((node) => !hasOnlyItsRoles(node));
  if (known.length === 0) return leaving;

  const own = new Map<string, string[]>(known.map(({ name }) => [name, []]));
  for (const { id, targets } of units) for (const { node } of targets) own.get(node)?.push(id);
  for (const node of known) {
    const asked = own.get(node.name) ?? [];
    const markers = observedState.states.get(node.name)?.markers ?? [];
    const others = markers.filter((marker) => !asked.includes(marker.unit) && !isReleased(marker, node));

    const found = leftovers(observedState.reports.get(node.name), node).filter((unit) => !asked.includes(unit));
    for (const unit of new Set([...others.map((other) => other.unit), ...found])) {
      if (unitKindOf(unit)?.releases !== true) continue;
      const proved = markers.find((marker) => marker.unit === unit)?.proved;
      const target = unitTarget(
        node,
        "release",
        withAnswers(sha256Hex(`release ${unit} ${proved?.digest ?? ""}`), ownerOf(unit), node),
      );
      const others = leaving.get(unit);
      if (others === undefined) leaving.set(unit, [target]);
      else others.push(target);
    }
  }
  return leaving;
}

/** Returns a fast test for the common case that a node has nothing except its assigned roles. */
function rolesAlone({ roles }: DesiredState, { states, reports }: NodeMarkersAndReports): (node: Node) => boolean {
  /** Caches the unit ids for each list of roles, which many nodes share. */
  const asked = new Map<string, ReadonlySet<string>>();
  return (node) => {
    if (node.os !== "linux") return false;
    const units = cached(
      asked,
      node.roles.join(),
      () => new Set(roleNamesOf(node, roles).flatMap((role) => (roles.has(role) ? unitId("role", role) : []))),
    );
    const markers = states.get(node.name)?.markers ?? [];
    return markers.every(({ unit }) => units.has(unit)) && leftovers(reports.get(node.name), node).length === 0;
  };
}

/** A release counts only at the same address, since a different machine may still have the unit. */
function isReleased({ result, address }: Marker, node: Node): boolean {
  return result === "released" && address === addressOf(node);
}

/**
 * Returns the units with removable resources in a node's report, which may have been applied under another node name, and
 * those with a question that the roster now answers.
 */
function leftovers(report: NodeReport | undefined, node: Node): readonly string[] {
  const items = report?.items ?? [];
  if (items.length === 0) return [];

  const isDue = ({ role, resource, action_to_apply: { verb, params } }: RecordedItem): boolean =>
    verb === "noop"
      ? params?.on_release === "ask" && answerOf(node, role, resource.id) !== undefined
      : params?.on_release === "remove";
  return items.filter(isDue).map(unitOfItem);
}

/**
 * Builds the unit that releases a deleted role or agent. Without a manifest its risk is unknown, so it is rolled out in
 * waves.
 */
function deletedUnit(id: string, targets: readonly UnitTarget[], { rollout, defaults }: Fleet): Unit[] {
  const kind = unitKindOf(id)?.name;
  // A parcel stays done, and a kind of unit that only a newer rollcall knows is left alone.
  if (kind === undefined || kind === "parcel") return [];

  const digest = sha256Hex(`${id} released`);
  return [
    {
      id,
      kind,
      digest,
      spec: digest,
      targets,
      title: "manifest deleted",
      version: null,
      rollback: null,
      notes: [],
      onFailure: kind === "role" ? rollout.onFailure : "print",
      reboot: "never",
      secrets: [],
      requires: [],
      enforced: true,
      risk: "risky",
      strategy: "waves",
      confirmWaitMs: defaults.confirmWaitMs,
      policy: { canary: null, concurrent: false, failureThreshold: rollout.failureThreshold },
      pace: { parallel: rollout.parallel, hours: rollout.hours, interrupts: true },
    },
  ];
}

/** Sorts targets by node name, skipping the sort in the usual case that they are already in order. */
function inOrder(targets: UnitTarget[]): readonly UnitTarget[] {
  const isSorted = targets.every(({ node }, index) => index === 0 || (targets[index - 1]?.node ?? "") <= node);
  return isSorted ? targets : targets.sort(byNode);
}

function byNode(a: UnitTarget, b: UnitTarget): number {
  return a.node < b.node ? -1 : 1;
}
