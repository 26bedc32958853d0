import type { DesiredState } from "../../../desired/desired-state.ts";
import { addToGroup } from "../../../kit/add-to-group.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { PlanFinding } from "../../../model/document/plan-document.ts";
import { ownerOf } from "../../../model/unit.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { reviewedNodes } from "../../../plan/fleet/attempts.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { isExpectedToGo } from "../../../plan/leftovers/open-leftovers.ts";
import { hasLiveRestore, interruptedStacks, mayRestartEngine } from "../../../plan/waves/engine-restarts.ts";
import { isServiceType } from "../../../resources/declared-services.ts";
import { nodeIn } from "../../../units/assignment-in.ts";
import { comparedAssignmentsOf } from "../../../units/index.ts";
import { isParcel } from "../../../units/unit-predicates.ts";

// These notes say what the change of a role means for the other roles of its nodes.

interface Fleet {
  readonly state: DesiredState;
  readonly baseState: DesiredState | null;
  readonly observedState: ObservedState;
}

/** Names the running stacks that a restart of their engine would interrupt. */
export function engineRestartNotes(plan: UnitPlan, { state, observedState }: Fleet): readonly string[] {
  if (isParcel(plan.unit) || !mayRestartEngine(plan.unit, state)) return [];

  const names = new Set(reviewedNodes(plan));
  const nodesByStack = new Map<string, string[]>();
  for (const node of state.nodes) {
    if (!names.has(node.name)) continue;
    const isLiveRestored = hasLiveRestore(node, state, observedState);
    const markers = observedState.states.get(node.name)?.markers ?? [];
    const running = comparedAssignmentsOf(node, state).filter(({ unit }) =>
      markers.some((marker) => marker.unit === unit && marker.proved),
    );
    for (const stack of running.flatMap((role) => interruptedStacks(role, isLiveRestored)))
      addToGroup(nodesByStack, stack, node.name);
  }

  return [...nodesByStack].map(
    ([stack, nodes]) =>
      `a restart of Docker also restarts ${stack} on ${abbreviateList(nodes)}; with live restore, only its published ports pause`,
  );
}

/** Warns if a node gets a role while it keeps the services of a former one that excludes it. */
export function exclusiveRoleWarnings(plans: readonly UnitPlan[], fleet: Fleet): readonly PlanFinding[] {
  const { state, baseState, observedState } = fleet;
  const excludes = (one: string, other: string): boolean =>
    (state.roles.get(ownerOf(one)) ?? baseState?.roles.get(ownerOf(one)))?.excludes?.includes(ownerOf(other)) === true;

  const nodesByMessage = new Map<string, string[]>();
  for (const plan of plans.filter(({ unit }) => unit.kind === "role")) {
    const { id } = plan.unit;
    const declared = new Set(state.roles.get(ownerOf(id))?.resources?.map(({ spec }) => spec.id));
    for (const node of reviewedNodes(plan)) {
      const markers = observedState.states.get(node)?.markers ?? [];
      if (markers.some((marker) => marker.unit === id && marker.proved && marker.result !== "released")) continue;

      for (const { unit, proved, result } of markers.filter(
        (marker) => excludes(id, marker.unit) || excludes(marker.unit, id),
      )) {
        const kept = (proved?.resources ?? [])
          .filter(
            (resource) =>
              isServiceType(resource.type) &&
              !(
                result === "released" && isExpectedToGo(resource, unit, nodeIn(state, node) ?? { leftovers: {} }, state)
              ) &&
              !declared.has(resource.id),
          )
          .map((resource) => resource.id);
        if (kept.length > 0)
          addToGroup(
            nodesByMessage,
            `${id} and ${unit} exclude each other, but ${abbreviateList(kept)} of ${unit} is not stopped`,
            node,
          );
      }
    }
  }

  return [...nodesByMessage].map(([message, nodes]) => ({
    code: "mutually-exclusive",
    message: `${message} on ${abbreviateList(nodes)}`,
    hint: "Declare it as stopped or absent at the top of the new role.",
    file: null,
    line: null,
  }));
}
