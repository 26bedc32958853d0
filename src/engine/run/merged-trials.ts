import { stageOf } from "../../desired/stage-of.ts";
import type { Marker, Proof } from "../../model/observed/marker.ts";
import type { RolloutEventBody, WaveReasons } from "../../model/observed/rollout-event.ts";
import type { UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import { assignmentIn, nodeIn } from "../../units/assignment-in.ts";
import { logRound } from "./announce-wave.ts";
import type { ReconcileRequest } from "./reconcile-request.ts";

/** A node that got main's release before it was merged. */
interface Trial {
  readonly node: string;
  readonly marker: Marker;
  readonly proof: Proof;
}

const TRIED_FIRST: WaveReasons = {
  canary: "the nodes that were verified before the merge",
  second_canary: { missing: false, why: "the first wave changes no node" },
  warnings: [],
};

/**
 * Records main's commit for the nodes that verified a role before it was merged. They need no further visit, so a rollback would
 * otherwise skip that release and those nodes. Returns whether it recorded any.
 */
export function logMergedTrials(plan: UnitPlan, request: ReconcileRequest): boolean {
  const { recorder, state, commit, marksReconciled } = request;
  const { unit, next } = plan;
  if (!marksReconciled || commit === null || unit.kind !== "role") return false;

  const trials = listTrials(plan, recorder).filter(({ node }) => hasReachedStageOf(node, plan, state));
  if (trials.length === 0 || !mayAddRound(plan)) return false;

  const append = (event: RolloutEventBody): void => recorder.append(unit.id, unit.digest, event);
  logTrialRound(trials, plan, request);
  append({ event: "wave-started", wave: 1 });

  for (const { node, marker, proof } of trials) {
    recorder.mark(node, { ...marker, proved: { ...proof, commit, unit_digest: unit.digest, version: unit.version } });
    append({ event: "node-succeeded", node, grade: proof.grade });
  }
  if (next.kind === "nothing") append({ event: "completed" });
  return true;
}

/** The trials are the first wave. The nodes that still wait follow, so that the release does not look complete. */
function logTrialRound(trials: readonly Trial[], plan: UnitPlan, request: ReconcileRequest): void {
  const tried = trials.map(({ node, proof }) => ({ node, digest: proof.digest }));
  const waves = [tried, listWaiting(plan, request.state)].filter((wave) => wave.length > 0);

  const round = {
    round: (plan.rollout?.round ?? 0) + 1,
    strategy: "safe" as const,
    targets: waves.flat().map((target) => ({ ...target, action: "converge" as const })),
    waves: waves.map((wave) => wave.map(({ node }) => node)),
    reasons: TRIED_FIRST,
    leftOut: [],
  };
  logRound(plan.unit, round, request);
}

function listWaiting(plan: UnitPlan, state: ReconcileRequest["state"]): readonly { node: string; digest: string }[] {
  if (plan.next.kind === "nothing") return [];

  return plan.cells
    .filter((cell) => cell.state === "pending" && hasReachedStageOf(cell.node, plan, state))
    .flatMap(({ node }) => {
      const assignment = assignmentIn(state, plan.unit.id, node);
      return assignment === undefined ? [] : { node, digest: assignment.digest };
    });
}

/** A new round would hide that the present one has failed, is unfinished or was canceled. */
function mayAddRound({ unit, next, rollout, heldBy }: UnitPlan): boolean {
  if (next.kind === "nothing") return true;
  if (!unit.enforced || heldBy !== undefined || rollout?.state === "canceled") return false;

  const visits = [...(rollout?.nodes.values() ?? [])];
  return visits.every(({ state }) => state === "succeeded" || state === "pending");
}

/** A trial must not make its stage look as if it had passed its gate. */
function hasReachedStageOf(name: string, { next, stages }: UnitPlan, state: ReconcileRequest["state"]): boolean {
  const current = stages.findIndex(({ nodes }) => nodes.length > 0);
  if (next.kind === "nothing" || current === -1) return true;

  const lastReached = stages[current]?.state === "open" ? current : current - 1;
  const node = nodeIn(state, name);
  return node !== undefined && stageOf(node, state.fleet.stages, state.roles) <= lastReached;
}

function listTrials({ unit, cells }: UnitPlan, recorder: ReconcileRequest["recorder"]): readonly Trial[] {
  return cells
    .filter(({ state }) => state === "applied")
    .flatMap(({ node }) => {
      const marker = recorder.markerOn(node, unit.id);
      return marker?.proved?.commit === null ? { node, marker, proof: marker.proved } : [];
    });
}
