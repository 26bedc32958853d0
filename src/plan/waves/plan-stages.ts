import type { UnitTarget } from "../../units/contract.ts";
import { isParcel, isProvable } from "../../units/unit-predicates.ts";
import { blocker } from "../fleet/blocker.ts";
import { rotatedOn } from "../fleet/companions.ts";
import type { DueTarget } from "../fleet/due-targets.ts";
import type { NextUnitAction, UnitStage } from "../fleet/fleet-plan.ts";
import type { StageContext, StageGate } from "../stages/stage-gate.ts";
import { stageGate } from "../stages/stage-gate.ts";
import type { WaveFleet } from "./form-waves.ts";
import { formWaves, joinStages } from "./form-waves.ts";
import { heldBy } from "./holds.ts";
import type { ChangeInput } from "./plan-change.ts";
import { planChange } from "./plan-change.ts";
import { visitKey } from "./purpose.ts";

export interface StagedChange {
  readonly next: NextUnitAction;
  readonly stages: readonly UnitStage[];
  /** The nodes to check before a stage opens. */
  readonly reliedOn: readonly string[];
}

/**
 * Plans each stage as a separate fleet, so that a node of a later stage cannot serve as a canary. `all` includes due
 * nodes that wait for other units.
 */
export function planStages(
  situation: ChangeInput,
  all: readonly DueTarget[],
  fleet: WaveFleet & { readonly staging: StageContext },
): StagedChange {
  const context = fleet.staging;
  const { unit, cells } = situation;
  if (situation.hold?.kind === "rolled-back" && unit.enforced) {
    const next = planChange(situation, fleet);
    return { next: next.kind === "start" ? next : heldBy(situation.hold, []), stages: [], reliedOn: [] };
  }
  if (context.stages.length === 0 || situation.atOnce || !unit.enforced || all.length === 0)
    return { next: planChange(situation, fleet), stages: [], reliedOn: [] };

  const coming = new Set<string>();
  const reliedOn = new Set<string>();
  const nexts: NextUnitAction[] = [];
  const stages = context.stages.map(({ name }, index): UnitStage => {
    const isOwn = ({ node }: { node: string }): boolean => context.stageOf.get(node) === index;
    const own = all.filter(({ candidate }) => isOwn(candidate));
    const nodes = own.map(({ candidate }) => candidate.node);
    if (own.length === 0) return { name, nodes, state: "skipped", detail: "nothing to change", version: "" };

    const exempt = fleet.holds.obeys("stage-gate", situation) ? exemptions(situation, own, isOwn) : new Set(nodes);
    // Only a read shows whether a value really is the same.
    const unchanged = nodes.filter((node) => context.state.unchanged?.has(visitKey(unit.id, node)));
    for (const node of unchanged.filter((name) => rotatedOn(name, unit, context).length === 0)) exempt.add(node);

    const waiting = nodes.filter((node) => !exempt.has(node));
    const { reliedOn: relied, ...gate } =
      waiting.length === 0 ? OPEN : stageGate({ unit, cells, index, waiting, coming }, context);
    for (const node of [...unchanged, ...relied]) reliedOn.add(node);

    const due = situation.due.filter(
      ({ candidate }) => isOwn(candidate) && (gate.state === "open" || exempt.has(candidate.node)),
    );

    const ofStage = {
      ...situation,
      rollout: withoutClaimsOf(situation, (node) => (context.stageOf.get(node) ?? index) !== index),
      unit: { ...unit, targets: unit.targets.filter(isOwn) },
      cells: cells.filter(isOwn),
      due,
      proved: situation.proved.filter(isOwn),
      unverified: situation.unverified?.filter(isOwn) ?? [],
      released: situation.released?.filter(isOwn) ?? [],
    };
    const next = planChange(ofStage, fleet);
    if (due.length > 0) nexts.push(next);
    if (next.kind === "start") for (const node of next.waves.flat()) coming.add(node);

    const later = own.filter(({ candidate }) => !exempt.has(candidate.node) && !candidate.unavailable);
    return { name, nodes, ...gate, ...foreseeWaves(gate, { ...ofStage, due: later }, fleet) };
  });

  const starts = nexts.filter((next) => next.kind === "start");
  const next =
    joinStages(starts) ??
    nexts.find(({ kind }) => kind !== "nothing" && kind !== "no-node") ??
    waitingAt(stages, situation, fleet) ??
    planChange({ ...situation, due: [] }, fleet);
  return { next, stages, reliedOn: [...reliedOn] };
}

function foreseeWaves(
  { state }: Pick<StageGate, "state">,
  stage: ChangeInput,
  fleet: WaveFleet,
): Pick<UnitStage, "likelyWaves"> {
  if (state === "open" || !isParcel(stage.unit) || stage.due.length === 0) return {};
  const next = formWaves(stage, fleet);
  return next.kind === "start" ? { likelyWaves: next.waves } : {};
}

const OPEN: StageGate = { state: "open", detail: "", version: "", reliedOn: [] };

/**
 * Returns the nodes that bypass the stage gate: repairs, reverts to a node's last applied content,
 * and new nodes that get what their stage already runs.
 */
function exemptions(
  { unit, cells, rollout, deployed }: ChangeInput,
  due: readonly DueTarget[],
  isOwn: (target: UnitTarget) => boolean,
): Set<string> {
  const cohorts = new Map(unit.targets.map(({ node, cohort }) => [node, cohort]));
  const running = new Set(
    unit.targets
      .filter((target, index) => isOwn(target) && cells[index]?.state === "applied")
      .map(({ cohort }) => cohort),
  );
  const isRunning = ({ because, candidate }: DueTarget): boolean =>
    because === "heal" || (because === "joined" && running.has(cohorts.get(candidate.node)));

  const outdated = new Set(deployed.map(({ node }) => node));
  const isCompleted = due.every(({ candidate }) => !outdated.has(candidate.node));
  // Only upgrades gain targets after their registration, and a node that the rollout has listed is not one of those.
  const isNew = ({ because, candidate }: DueTarget): boolean =>
    because === "heal" || (unit.kind === "upgrade" && isCompleted && rollout?.nodes.has(candidate.node) !== true);
  const isExempt = (target: DueTarget): boolean => isRunning(target) && (!isParcel(unit) || isNew(target));
  return new Set(due.filter(isExempt).map(({ candidate }) => candidate.node));
}

/** A node that is only claimed can be a canary of its own stage alone. */
function withoutClaimsOf(
  { unit, rollout }: ChangeInput,
  isElsewhere: (node: string) => boolean,
): ChangeInput["rollout"] {
  if (rollout === null || isProvable(unit)) return rollout;
  return {
    ...rollout,
    succeeded: new Map([...rollout.succeeded].filter(([node]) => !isElsewhere(node))),
    approvedNodes: new Set([...rollout.approvedNodes].filter((node) => !isElsewhere(node))),
  };
}

function waitingAt(stages: readonly UnitStage[], situation: ChangeInput, fleet: WaveFleet): NextUnitAction | undefined {
  const stage = firstClosedStage(stages);
  if (stage === undefined) return undefined;
  // Report an operator's pause in preference to the closed gate.
  if (situation.hold !== null && !situation.hold.postpones) return planChange(situation, fleet);

  return {
    kind: "waiting",
    on: [blocker("stage", stage.name, `stage ${stage.name}`)],
    nodes: stages.flatMap(({ nodes }) => nodes),
    stage,
  };
}

export function firstClosedStage(stages: readonly UnitStage[]): UnitStage | undefined {
  return stages.find(({ state }) => state !== "open" && state !== "skipped");
}
