import type { DesiredState, Node, Stage } from "../../desired/desired-state.ts";
import { stageOf } from "../../desired/stage-of.ts";
import { cached } from "../../kit/cached.ts";
import { abbreviateList } from "../../kit/text.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { rolloutId, unitOfOwner } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { describeSecretChange } from "../../observed/recorded-items.ts";
import type { Unit } from "../../units/contract.ts";
import type { StageBlocker, UnitPlan, UnitStage } from "../fleet/fleet-plan.ts";
import { proofGeneration } from "../releases/proof-generation.ts";
import type { BoardCell } from "../status/cell.ts";
import { isMarkedDown } from "../status/down-verdict.ts";
import { unhealthyRoles } from "../waves/availability.ts";
import { hasOtherRules } from "../waves/role-versions.ts";
import { findNewSecrets, outsideSecretsOf } from "./new-secrets.ts";
import { findLapsedApprovals, findPromotion, stageVersion } from "./promotions.ts";

export interface StageContext {
  readonly state: DesiredState;
  readonly stages: readonly Stage[];
  /** The index of each node's stage. Empty for a fleet without stages. */
  readonly stageOf: ReadonlyMap<string, number>;
  readonly observedState: ObservedState;
  /** The nodes that are marked down. Empty for a fleet without stages. */
  readonly down: ReadonlySet<string>;
  /**
   * The time by which a soak must have ended. A run passes its start time, because that is when it rechecks the earlier
   * stages.
   */
  readonly soakedBy: Date;
  /** The ids of the commands whose promotions no longer count. */
  readonly lapsedApprovals: ReadonlySet<string>;
}

export function stageContext(
  state: DesiredState,
  units: readonly Unit[],
  observedState: ObservedState,
  soakedBy: Date,
): StageContext {
  const { nodes, roles } = state;
  const { stages } = state.fleet;
  const isDown = (node: Node): boolean => isMarkedDown(node, observedState, soakedBy);
  const indexes = new Map(stages.length === 0 ? [] : nodes.map((node) => [node.name, stageOf(node, stages, roles)]));

  return {
    state,
    stages,
    stageOf: indexes,
    lapsedApprovals: findLapsedApprovals(units, { stages, stageOf: indexes, observedState }),
    observedState,
    down: new Set(stages.length === 0 ? [] : nodes.filter(isDown).map(({ name }) => name)),
    soakedBy,
  };
}

export interface GateInput extends Pick<UnitPlan, "unit" | "cells"> {
  readonly index: number;
  /** The nodes of this stage that wait for the gate. */
  readonly waiting: readonly string[];
  /** The nodes of earlier stages that this run changes first. */
  readonly coming: ReadonlySet<string>;
}

export interface StageGate
  extends Pick<UnitStage, "state" | "detail" | "version" | "awaitsApproval" | "newSecrets" | "blockers"> {
  /** The nodes whose state the gate relies on, such as the health of earlier stages. */
  readonly reliedOn: readonly string[];
}

/** Decides whether a stage may receive a unit's change. */
export function stageGate(input: GateInput, context: StageContext): StageGate {
  const { unit, index, coming } = input;
  const { stages } = context;
  const version = stageVersion(unit, index, context);
  const newSecrets = findNewSecrets(input, context);
  const promotion = findPromotion({ ...input, version, newSecrets }, context);

  // Only a read shows that a value has changed since the promotion, if no earlier stage uses the secret.
  const promoted = promotion !== undefined && outsideSecretsOf(unit).length > 0 ? input.waiting : [];
  if (promotion?.overrides)
    return { state: "open", detail: `promoted early by ${promotion.actor}`, version, reliedOn: promoted };

  const earlier = changedEarlier(input, context);
  // A node that has drifted is read again too, because it may have recovered.
  const reliedOn = earlier.filter(({ isDone, problem }) => isDone || problem === DRIFTED).map(({ node }) => node);
  const gate = { version, reliedOn, ...(newSecrets.length > 0 && { newSecrets }) };

  const missing = earlier.filter(({ node, isDone, problem }) => problem !== null && (isDone || !coming.has(node)));
  if (missing[0] !== undefined)
    return {
      ...gate,
      state: "blocked",
      blockers: missing.map(({ node, problem, advice }) => ({ node, problem, ...(advice && { advice }) })),
      detail: `waits for ${missing[0].stage.name}: ${abbreviateList(missing.map(({ node, problem }) => `${node} (${problem})`))}`,
    };

  const gone = lostTesters(input, context);
  if (gone.length > 0) {
    const detail = `would install untested versions, because ${abbreviateList(gone)} tested them and has left the fleet`;
    return { ...gate, state: "blocked", blockers: [], detail };
  }

  const approval = stages[index]?.needsApproval === true && promotion === undefined;
  const values = newSecrets.map(({ reference }) => describeSecretChange(reference));
  const subject = values.length === 0 ? "" : `, which includes the ${values.join(" and the ")}`;

  const soak = soakOf(earlier, context.soakedBy);
  if (soak !== null)
    return {
      ...gate,
      reliedOn: [],
      state: "soaking",
      detail: `waits ${soak}${approval ? `, and then for approval${subject}` : promotion ? `, approved by ${promotion.actor}` : ""}`,
      ...(approval && { awaitsApproval: true }),
    };
  if (approval) return { ...gate, state: "approval", detail: `waits for approval${subject}`, awaitsApproval: true };

  const detail = promotion === undefined ? "" : `approved by ${promotion.actor}`;
  return { ...gate, reliedOn: [...reliedOn, ...promoted], state: "open", detail };
}

/** Returns the nodes that ran an `only_tested` patch, if all of their package lists were removed with them. */
function lostTesters({ unit, index }: GateInput, { stageOf: indexes, observedState }: StageContext): readonly string[] {
  if (unit.kind !== "patch" || !unit.onlyTested || index === 0) return [];
  const hasList = ([node, own]: readonly [string, number]): boolean =>
    own < index && markerOf(unit, node, observedState)?.proved?.unit_digest === unit.digest;
  if ([...indexes].some(hasList)) return [];
  const events = observedState.rollouts.get(rolloutId(unit.id, unit.digest)) ?? [];
  return events.flatMap((event) => (event.event === "node-succeeded" && !indexes.has(event.node) ? event.node : []));
}

interface EarlierNode extends StageBlocker {
  readonly stage: Stage;
  readonly isDone: boolean;
  readonly changedAt: number;
}

/**
 * Returns this change's targets in earlier stages: those that still lack it, or received it after the waiting nodes
 * last changed. A later generation shows that whatever the clocks say. Only a change without a commit needs the time.
 */
function changedEarlier({ unit, cells, index, waiting }: GateInput, context: StageContext): readonly EarlierNode[] {
  const { stages, stageOf: indexes, observedState } = context;
  const targets = new Map(unit.targets.map((target, position) => [target.node, { ...target, cell: cells[position] }]));
  // Only a check of the node shows whether a secret from outside the repository has changed there.
  const lastApplied = (node: string): number =>
    isRotation(targets.get(node)?.cell) ? 0 : Date.parse(markerOf(unit, node, observedState)?.proved?.at ?? "") || 0;
  const since = waiting.reduce((oldest, node) => Math.min(oldest, lastApplied(node)), Infinity);

  const generationOn = createGenerationReader(unit, observedState);
  const generation = waiting.reduce((oldest, node) => Math.min(oldest, generationOn(node)), Infinity);
  const isLeaving = waiting.some((node) => targets.get(node)?.action === "release");
  return [...indexes].flatMap(([node, own]) => {
    const stage = stages[own];
    if (own >= index || stage === undefined) return [];

    const marker = markerOf(unit, node, observedState);
    const { cell, digest } = targets.get(node) ?? {};
    const changedAt = Date.parse(marker?.at ?? "");
    const lacksChange = marker?.proved?.digest !== digest || hasOtherRules(context.state, marker?.proved);

    const isNewer = changedAt >= since || generationOn(node) > generation;
    const isTarget =
      cell === undefined
        ? isLeaving && marker?.result === "released" && isNewer
        : cell.state !== "not-for-me" && (lacksChange || isNewer);
    if (!isTarget) return [];

    const isDone = cell === undefined || cell.state === "applied";
    if (cell?.state === "pending" && cell.reason === "data-missing")
      return { node, stage, changedAt, isDone, problem: "data missing", advice: cell.advice };
    return { node, stage, changedAt, isDone, problem: isDone ? nodeProblem(node, context) : problemOf(cell) };
  });
}

/** Returns a function that finds the generation with which a node last verified the unit, or released it. */
function createGenerationReader(unit: Unit, observedState: ObservedState): (node: string) => number {
  const { rollouts } = observedState;
  const released = new Map<string, number>();
  for (const event of rollouts.get(rolloutId(unit.id, unit.digest)) ?? [])
    if (event.event === "created")
      for (const { node, action } of event.targets) if (action === "release") released.set(node, event.generation);

  const known = new Map<string, number>();
  return (node) => {
    const { result, proved } = markerOf(unit, node, observedState) ?? {};
    if (result === "released") return released.get(node) ?? 0;
    if (!proved) return 0;
    return cached(known, `${proved.unit_digest} ${proved.commit}`, () => proofGeneration(unit.id, proved, rollouts));
  };
}

/** Every role counts, because a change can break a service of another role, and a parcel has no health checks of its own. */
function nodeProblem(node: string, { observedState, down }: StageContext): string | null {
  if (down.has(node)) return "down";
  if ((observedState.heartbeats.get(node)?.failing_since ?? null) !== null) return "unreachable";
  const [role] = unhealthyRoles(observedState, node);
  return role === undefined ? null : `${unitOfOwner(role)} is unhealthy`;
}

const DRIFTED = "changed on the node";

function problemOf(cell: BoardCell): string {
  if (cell.state !== "pending") return "only claimed";
  if (cell.reason === "proof-lost") return DRIFTED;
  return ["failed", "down", "unhealthy", "unreachable"].includes(cell.reason) ? cell.reason : "not applied";
}

function soakOf(earlier: readonly EarlierNode[], now: Date): string | null {
  const soaking = earlier.filter(({ stage }) => stage.soakMs > 0);
  const later = soaking.find(({ isDone }) => !isDone)?.stage;
  if (later !== undefined)
    return `for a soak of ${later.soakMs < 120_000 ? `${later.soakMs / 1000} s` : `${Math.round(later.soakMs / 60_000)} min`} in ${later.name}`;
  const end = soaking.reduce((latest, { changedAt, stage }) => Math.max(latest, changedAt + stage.soakMs), 0);
  return end > now.getTime()
    ? `for the soak to end at ${new Date(end).toISOString().slice(0, 19).replace("T", " ")} UTC`
    : null;
}

function isRotation(cell: BoardCell | undefined): boolean {
  return cell?.state === "pending" && cell.reason === "secret-changed";
}

function markerOf({ id }: Unit, node: string, { states }: ObservedState): Marker | undefined {
  return states.get(node)?.markers.find(({ unit }) => unit === id);
}
