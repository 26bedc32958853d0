import type { DesiredState } from "../../desired/desired-state.ts";
import { abbreviateList } from "../../kit/text.ts";
import { ownerOf, unitOfOwner } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Unit } from "../../units/contract.ts";
import { type Blocker, blocker, distinctBlockers } from "../fleet/blocker.ts";
import type { DueTarget } from "../fleet/due-targets.ts";
import type { NextUnitAction, StartAction } from "../fleet/fleet-plan.ts";
import type { StageContext } from "../stages/stage-gate.ts";
import type { BoardCell } from "../status/cell.ts";
import type { NodeObservedSummary } from "../status/proof-status.ts";
import type { NodeReachability } from "../status/reachability.ts";
import { isAlreadyRunning } from "./already-running.ts";
import type { Availability } from "./availability.ts";

/** Groups of node names, one for each stage, whose members get their first install at the same time. */
export type FirstInstalls = readonly (readonly string[])[];

interface UnitState {
  readonly unit: Unit;
  readonly cells: readonly BoardCell[];
  readonly due: readonly DueTarget[];
}

interface FleetState {
  readonly state: DesiredState;
  readonly observedState: ObservedState;
  readonly staging: Pick<StageContext, "stageOf">;
  readonly facts: ReadonlyMap<string, NodeReachability>;
  readonly seen: ReadonlyMap<string, NodeObservedSummary>;
}

/** Returns the due nodes of each stage in which no node has the unit yet. Nodes that are marked down join later. */
export function findFirstInstalls({ unit, cells, due }: UnitState, fleet: FleetState): FirstInstalls {
  if (unit.policy.firstInstall === undefined) return [];
  const stageOf = (node: string): string => String(fleet.staging.stageOf.get(node) ?? 0);
  const running = new Set(cells.filter((cell) => hasUnit(unit, cell, fleet)).map((cell) => stageOf(cell.node)));
  const members = due
    .filter(({ candidate }) => candidate.action === "converge")
    .map(({ candidate }) => candidate.node)
    .filter((node) => !running.has(stageOf(node)) && fleet.facts.get(node)?.down !== true);
  return [...Map.groupBy(members, stageOf).values()];
}

/** An attempt that failed or was interrupted does not count, and neither does a machine that has been replaced. */
function hasUnit({ id }: Unit, cell: BoardCell, fleet: FleetState): boolean {
  const seen = fleet.seen.get(cell.node);
  if (cell.state === "claimed" || (seen && isAlreadyRunning(ownerOf(id), seen.node, fleet.state, fleet.observedState)))
    return true;

  const marker = seen?.state?.markers.find(({ unit }) => unit === id);
  return (
    marker !== undefined &&
    marker.result !== "released" &&
    marker.proved !== null &&
    marker.machine_id === seen?.machine
  );
}

interface TogetherContext {
  readonly unit: Unit;
  readonly availability: Availability;
  /** What each node waits for, such as a required role or a secret. */
  readonly blockers?: ReadonlyMap<string, readonly Blocker[]> | undefined;
}

/**
 * Merges the waves of one stage into a single one if it is a first install, and otherwise returns null. Some members
 * alone may never reach a quorum, so none starts until all can.
 */
export function startTogether(
  next: StartAction,
  firstInstalls: FirstInstalls,
  { unit, availability, blockers }: TogetherContext,
): NextUnitAction | null {
  const members = firstInstalls.find((nodes) => nodes.includes(next.waves[0]?.[0] ?? ""));
  if (members === undefined) return null;

  const ready = new Set(next.waves.flat());
  const missing = members.filter((node) => !ready.has(node));
  if (missing.length > 0) {
    const on = missing.flatMap(
      (node) =>
        blockers?.get(node) ?? blocker("node", node, `${node}, because the first install starts on all nodes together`),
    );
    return { kind: "waiting", on: distinctBlockers(on), nodes: members };
  }

  const interrupted = members
    .flatMap((node) => availability.disturbed(unit, node).map(({ name }) => unitOfOwner(name)))
    .find((id) => id !== unit.id);
  if (interrupted !== undefined) {
    const detail = `first_install: together would interrupt ${interrupted} on all nodes at once, although it has drain or max_unavailable; move what restarts its services to another role`;
    return { kind: "stopped", state: "paused", detail, advice: [] };
  }

  const later = next.waves.map((wave) => wave.filter((node) => !members.includes(node)));
  return {
    ...next,
    together: true,
    strategy: "all_at_once",
    waves: [members, ...later.filter((wave) => wave.length > 0)],
    reasons: {
      canary: "none, the first install starts on all nodes together",
      second_canary: { missing: false, why: "" },
      warnings: [],
    },
  };
}

/** Adds a note for reviewers, which also covers the stages that open later. */
export function withFirstInstallNote(unit: Unit, firstInstalls: FirstInstalls): Unit {
  if (firstInstalls.length === 0) return unit;
  const groups = firstInstalls.map((nodes) => abbreviateList(nodes)).join("; and for ");
  const note = `first_install: together, so there is no canary and no limit for ${groups}. Later changes go in waves`;
  return { ...unit, notes: [...unit.notes, note] };
}
