import { abbreviateList } from "../../../kit/text.ts";
import {
  DECISION_CODES,
  type PlanDecision,
  type PlannedItem,
  type PlannedUnit,
} from "../../../model/document/plan-document.ts";
import { isOverwriting, isPurging } from "../../../plan/document/planned-item.ts";
import { isStoppingFinding } from "../../../plan/drift/stops.ts";
import { isAwaiting } from "../../../resources/data/awaited-data.ts";

/** Lists the risks that a reviewer must decide on, most serious first and otherwise in run order. */
export function planDecisions(
  units: readonly PlannedUnit[],
  leaving: readonly LeavingNode[],
  ofData: readonly PlanDecision[],
): PlanDecision[] {
  const isAwaited = ({ params }: PlannedItem): boolean =>
    isAwaiting(params) && ofData.some(({ code, subject }) => code === "data-missing" && subject === params.awaits_data);
  const ofUnits = units.flatMap((unit) => [
    ...items(unit, "removes", ({ kind }) => kind === "remove", "will be removed"),
    ...items(unit, "removes", isPurging, "will be purged"),
    ...breaking(unit),
    ...items(unit, "overwrites", isOverwriting, "was changed on the node and will be overwritten"),
    ...lastHealthy(unit),
    ...secondCanary(unit),
    ...canary(unit),
    ...overrideDecisions(unit),
    ...unprovable(unit),
    ...unknownState(unit),
    ...items(
      unit,
      "obstacle",
      (item) => item.kind === "obstacle" && item.severity === "error" && !isAwaited(item),
      "cannot be applied",
    ),
    ...stoppedDecisions(unit),
  ]);

  return [...ofUnits, ...ofData, ...leaving.map(nodeLeaves)]
    .map((decision, place) => ({ decision, place }))
    .sort(byWeight)
    .map(({ decision }) => decision);
}

/** A node that was removed from the roster, with the units that were applied to it. */
export interface LeavingNode {
  readonly node: string;
  readonly units: readonly string[];
  /** The services, stacks and jobs of those units. */
  readonly running: readonly string[];
}

function nodeLeaves({ node, units, running }: LeavingNode): PlanDecision {
  const what = units.length === 0 ? "nothing was applied there" : `${units.join(", ")} stay in place`;
  const active =
    running.length === 0
      ? ""
      : `, and ${abbreviateList(running, 6)} ${running.length === 1 ? "keeps" : "keep"} running`;
  const text = `${node} leaves the roster and is no longer contacted: ${what}${active}`;
  return { code: "node-leaves", unit: null, subject: node, nodes: [node], text };
}

interface Placed {
  readonly decision: PlanDecision;
  readonly place: number;
}

function byWeight(a: Placed, b: Placed): number {
  return DECISION_CODES.indexOf(a.decision.code) - DECISION_CODES.indexOf(b.decision.code) || a.place - b.place;
}

/** Builds one decision for each matching resource, listing all nodes on which it matches. */
function items(
  { unit, groups }: PlannedUnit,
  code: PlanDecision["code"],
  isSo: (item: PlannedItem) => boolean,
  what: string,
): PlanDecision[] {
  const found = new Map<string, { nodes: string[]; item: PlannedItem }>();
  for (const group of groups) {
    for (const item of group.items.filter(isSo)) {
      const key = `${item.role} ${item.resource}`;
      const nodes = [...(found.get(key)?.nodes ?? []), ...group.nodes];
      found.set(key, { nodes, item });
    }
  }

  return [...found.values()].map(({ nodes, item }) => ({
    code,
    unit,
    subject: item.resource,
    nodes: nodes.sort(),
    text: `${item.resource} ${what}: ${item.basis === "unknown" ? item.why : item.reasons.join(", ")}${describeStop(item, groups)}`,
  }));
}

/** The steps below an error stay in the plan for review, because someone may clear the error before the merge. */
function describeStop(item: PlannedItem, groups: PlannedUnit["groups"]): string {
  if (!isStoppingFinding(item)) return "";
  const hasSteps = groups.some(({ items }) => items.includes(item) && items.some(({ verb }) => verb !== "noop"));
  return hasSteps ? "; while that remains, the steps below it do not run" : "";
}

function breaking({ unit, upgrade, groups }: PlannedUnit): PlanDecision[] {
  if (upgrade?.breaking === undefined || groups.length === 0) return [];

  const { recovery, approval } = upgrade.breaking;
  const stop = approval ? "; the rollout stops after its canary, until someone sends approve-canary" : "";
  const text = `the old version may not start on the new data, which no rollback restores${stop}; ${recovery}`;
  return [{ code: "breaking", unit, subject: unit, nodes: [], text }];
}

function lastHealthy({ unit, blast_radius }: PlannedUnit): PlanDecision[] {
  return blast_radius.last_healthy.map(({ class: ofClass, wave, nodes }) => ({
    code: "last-healthy",
    unit,
    subject: ofClass,
    nodes,
    text: `while wave ${wave + 1} runs, no other healthy node of class ${ofClass} is left`,
  }));
}

function secondCanary({ unit, waves, reasons, stages, targets }: PlannedUnit): PlanDecision[] {
  if (waves.length === 0 || reasons?.second_canary.missing !== true) return [];
  // Each stage has its own canaries, so a stage of one class never has a second one, whatever the change is.
  const first = new Set(stages?.find(({ nodes }) => nodes.length > 0)?.nodes);
  if (new Set(targets.flatMap((target) => (first.has(target.node) ? target.class : []))).size === 1) return [];
  return [{ code: "second-canary-missing", unit, subject: unit, nodes: [], text: reasons.second_canary.why }];
}

function canary({ unit, waves, reasons }: PlannedUnit): PlanDecision[] {
  const [first] = waves;
  if (first === undefined) return [];
  return (reasons?.warnings ?? []).map((text) => ({ code: "canary", unit, subject: unit, nodes: first.nodes, text }));
}

/** An override is decided with the change that it belongs to, and not again with every other. */
function overrideDecisions({ unit, escapes, unrelated }: PlannedUnit): PlanDecision[] {
  return (unrelated ? [] : escapes).map(({ gate, reason, by }) => ({
    code: "escape",
    unit,
    subject: gate,
    nodes: [],
    text: `"${reason}" (${by})`,
  }));
}

function unprovable({ unit, provable, why_unprovable: why }: PlannedUnit): PlanDecision[] {
  if (provable) return [];
  return [
    {
      code: "unprovable",
      unit,
      subject: unit,
      nodes: [],
      text:
        why === undefined
          ? "no command can verify it; someone must confirm it by hand"
          : `it will probably be only claimed, because of ${why}`,
    },
  ];
}

function unknownState({ unit, groups }: PlannedUnit): PlanDecision[] {
  const blind = groups.filter(
    ({ items: own }) => own.every(({ basis }) => basis === "unknown") && !own.every(({ kind }) => kind === "remove"),
  );
  if (blind.length === 0) return [];
  const nodes = blind.flatMap((group) => group.nodes).sort();
  const text = "the current state of these nodes is unknown; it will be made as declared";
  return [{ code: "unknown-state", unit, subject: unit, nodes, text }];
}

function stoppedDecisions({ unit, next, pending }: PlannedUnit): PlanDecision[] {
  if (next.kind !== "stopped" && next.kind !== "no-node") return [];
  const nodes = pending.map(({ node }) => node);
  const state = next.kind === "stopped" && next.state !== null ? `${next.state}: ${next.detail}` : next.detail;
  const text = next.hint === "" ? state : `${state}; ${next.hint}`;
  return [{ code: next.kind, unit, subject: unit, nodes, text }];
}
