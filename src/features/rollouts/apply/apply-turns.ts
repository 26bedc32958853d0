import type { Advice } from "../../../model/next-step.ts";
import { blockerTexts } from "../../../plan/fleet/blocker.ts";
import type { FleetPlan, UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import type { BoardCell } from "../../../plan/status/cell.ts";

/** A unit that is due on a node but was not applied there by this run. */
export interface DeferredUnit {
  readonly node: string;
  readonly unit: string;
  /** A one-line reason, such as the nodes that must go first or why the rollout is stopped. */
  readonly why: string;
  /** The next step for the operator, if there is one. */
  readonly advice: Advice;
}

/** The result of an apply that did nothing because none of the selected nodes may change yet (exit code 2). */
export interface RefusedApply {
  readonly kind: "refused";
  readonly held: readonly DeferredUnit[];
  /** The nodes that must be changed first. */
  readonly first: readonly string[];
}

/**
 * Returns a refusal if every selected node belongs to a later wave, or else null. `plan` covers only the selected
 * nodes, and `whole` covers the fleet.
 */
export function refusedApply(nodes: readonly string[], plan: FleetPlan, whole: FleetPlan): RefusedApply | null {
  if (nodes.length === 0 || plan.units.some(({ asked }) => (asked?.attempt.length ?? 0) > 0)) return null;

  const inLaterWaves = plan.units.flatMap(({ asked, unit }) =>
    (asked?.refused ?? [])
      .filter(({ wave }) => wave !== null)
      .map(({ node, why }) => ({ node, unit: unit.id, why, advice: [] })),
  );
  const unapproved = plan.units.filter(
    ({ next }) => next.kind === "stopped" && next.advice[0]?.do === "approve-canary",
  );
  const early = [...inLaterWaves, ...deferredUnits(new Set(nodes), { ...plan, units: unapproved })];
  const names = new Set(early.map(({ node }) => node));
  if (!nodes.every((node) => names.has(node))) return null;

  const next = whole.units.find(({ unit }) => unit.id === early[0]?.unit)?.next;
  return { kind: "refused", held: early, first: next?.kind === "start" ? (next.waves[0] ?? []) : [] };
}

/**
 * Returns the units that remain pending on these nodes because their wave has not started or their rollout is stopped.
 */
export function deferredUnits(nodes: ReadonlySet<string>, plan: FleetPlan): readonly DeferredUnit[] {
  return plan.units.flatMap((unit) =>
    unit.cells.flatMap((cell) => {
      if (!unit.unit.enforced || !nodes.has(cell.node) || cell.state !== "pending" || NOT_HELD.has(cell.reason))
        return [];
      return { node: cell.node, unit: unit.unit.id, ...whyHeld(unit, cell) };
    }),
  );
}

/** Pending reasons that come from the node's roster entry or its absence, rather than from the rollout order. */
const NOT_HELD: ReadonlySet<string> = new Set(["down", "disabled", "unsupported-os", "missed-round"]);

function whyHeld(
  { next, asked }: UnitPlan,
  cell: Extract<BoardCell, { state: "pending" }>,
): Pick<DeferredUnit, "why" | "advice"> {
  const refused = asked?.refused.find(({ node }) => node === cell.node);
  if (refused !== undefined) return { why: refused.why, advice: [] };
  if (next.kind === "stopped" && next.hold === "freeze") return { why: next.detail, advice: next.advice };
  if (next.kind === "stopped" && next.isUnknown) return { why: next.detail, advice: next.advice };
  if (next.kind === "stopped") return { why: `the rollout is ${next.state}: ${next.detail}`, advice: next.advice };
  if (next.kind === "out-of-hours") return { why: `its window opens ${next.opens}`, advice: next.advice };
  if (next.kind === "waiting") return { why: `it waits for ${blockerTexts(next.on).join(", ")}`, advice: [] };
  return { why: cell.detail === "" ? cell.reason : `${cell.reason}: ${cell.detail}`, advice: cell.advice };
}
