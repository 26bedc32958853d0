import { MergeHistory, type MergeHistoryPorts, WITHOUT_GITHUB } from "../../../engine/releases/merge-history.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import { activeFreeze } from "../../../observed/freeze.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import type { Ports } from "../../../workspace/ports.ts";
import type { HeldChange } from "../../plans/overview/held-changes.ts";
import { type RolloutPorts, readRollouts } from "../../rollouts/status/rollout-view.ts";
import { frozenParagraphs, heldParagraphs } from "./hold-paragraphs.ts";

export function pendingNodes({ cells }: UnitPlan): readonly string[] {
  return cells.flatMap(({ state, node }) => (state === "pending" ? node : []));
}

/** Finds the changes that the `own` units wait for. If git or GitHub cannot tell their origin, only their units are named. */
export async function findHeldChanges(
  merges: MergeHistory,
  own: readonly UnitPlan[],
  plans: readonly UnitPlan[],
): Promise<readonly HeldChange[]> {
  const held: HeldChange[] = [];
  for (const { unit, awaited = [] } of own)
    for (const { unit: id, nodes, isRolledBack = false } of awaited) {
      const other = plans.find((plan) => plan.unit.id === id);
      if (other !== undefined)
        held.push({ unit: unit.id, nodes, awaited: id, isRolledBack, changes: await findOrigin(merges, other) });
    }
  return held;
}

async function findOrigin(merges: MergeHistory, plan: UnitPlan): Promise<HeldChange["changes"]> {
  try {
    const origin = (await merges.originsOf(plan.unit.id, pendingNodes(plan))).at(-1);
    return origin === undefined ? [] : [await merges.changeOf(origin)];
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;
    return [];
  }
}

/** Returns the paragraphs of a reply that say what still holds these units on these nodes. An empty list stands for all. */
export async function describeHolds(
  ports: RolloutPorts & Pick<MergeHistoryPorts, "history"> & Pick<Ports, "forge">,
  units: readonly string[],
  nodes: readonly string[] = [],
): Promise<readonly string[]> {
  const { main, plans, observedState } = await readRollouts(ports);
  if (main === null || plans === null) return [];

  const ids = units.map((unit) => unit.replace(/@.*/, ""));
  const isAsked = (node: string): boolean => nodes.length === 0 || nodes.includes(node);
  const own = plans.filter(
    (plan) => (ids.length === 0 || ids.includes(plan.unit.id)) && pendingNodes(plan).some(isAsked),
  );
  const merges = new MergeHistory({ ...ports, forge: ports.forge ?? WITHOUT_GITHUB }, main);
  const held = await findHeldChanges(merges, own, plans);

  return [
    ...frozenParagraphs(
      activeFreeze(observedState, ports.clock.now()),
      own.map(({ unit }) => unit.id),
    ),
    ...heldParagraphs(held.filter((change) => !ids.includes(change.awaited) && change.nodes.some(isAsked))),
  ];
}
