import type { FleetPlan, UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import type { Cell } from "../../plan/status/cell.ts";

/** A unit that is due on a node and was not applied there by this run. */
export interface HeldUnit {
  readonly node: string;
  readonly unit: string;
  /** One line: which nodes must come first, or why it is stopped. */
  readonly why: string;
  /** What to do about it; may be empty. */
  readonly hint: string;
}

/** No node that was asked for may be visited yet (exit 2). Nothing was done. */
export interface RefusedApply {
  readonly kind: "refused";
  readonly held: readonly HeldUnit[];
  /** Nodes that must come first. */
  readonly first: readonly string[];
}

/**
 * Only nodes were asked for whose wave has not come; null: there is something to do. `plan` is narrowed to those nodes, `whole`
 * is not.
 */
export function refusedApply(nodes: readonly string[], plan: FleetPlan, whole: FleetPlan): RefusedApply | null {
  if (nodes.length === 0 || plan.units.some(({ asked }) => (asked?.attempt.length ?? 0) > 0)) return null;
  const early = plan.units.flatMap(({ asked, unit }) =>
    (asked?.refused ?? []).flatMap(({ node, wave, why }) =>
      wave === null ? [] : [{ node, unit: unit.id, why, hint: "" }],
    ),
  );
  const names = new Set(early.map(({ node }) => node));
  if (!nodes.every((node) => names.has(node))) return null;
  const next = whole.units.find(({ unit }) => unit.id === early[0]?.unit)?.next;
  return { kind: "refused", held: early, first: next?.kind === "start" ? (next.waves[0] ?? []) : [] };
}

/** What is due on these nodes and stays so: its wave has not come, or it is stopped. */
export function heldUnits(nodes: ReadonlySet<string>, plan: FleetPlan): readonly HeldUnit[] {
  return plan.units.flatMap((unit) =>
    unit.cells.flatMap((cell) => {
      if (!unit.unit.enforced || !nodes.has(cell.node) || cell.state !== "pending" || NOT_HELD.has(cell.reason))
        return [];
      return { node: cell.node, unit: unit.unit.id, ...whyHeld(unit, cell) };
    }),
  );
}

/** Kept back by what the roster says of the node, not by its turn. */
const NOT_HELD: ReadonlySet<string> = new Set(["down", "disabled", "unsupported-os"]);

function whyHeld({ next, asked }: UnitPlan, cell: Extract<Cell, { state: "pending" }>): Pick<HeldUnit, "why" | "hint"> {
  const refused = asked?.refused.find(({ node }) => node === cell.node);
  if (refused !== undefined) return { why: refused.why, hint: "" };
  if (next.kind === "stopped") return { why: `the rollout is ${next.state}: ${next.detail}`, hint: next.hint };
  if (next.kind === "waiting") return { why: `it waits for ${next.on.join(", ")}`, hint: "" };
  return { why: cell.detail === "" ? cell.reason : `${cell.reason}: ${cell.detail}`, hint: cell.hint };
}
