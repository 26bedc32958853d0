import { stageOf } from "../../desired/stage-of.ts";
import type { Marker, Proof } from "../../model/observed/marker.ts";
import type { RolloutEventBody, WaveReasons } from "../../model/observed/rollout-event.ts";
import type { UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import { nodeIn } from "../../units/assignment-in.ts";
import type { ReconcileRequest } from "./reconcile-request.ts";

/** A node that got main's release before it was merged. */
interface Trial {
  readonly node: string;
  readonly marker: Marker;
  readonly proof: Proof;
}

const NO_CANARY: WaveReasons = {
  canary: "none, because these nodes were verified before the merge",
  second_canary: { missing: false, why: "no node is changed" },
  warnings: [],
};

/**
 * Gives the nodes that verified a role before its merge the commit that now has it. No visit would, so a rollback would skip that
 * release and those nodes. Returns whether there were any.
 */
export function logMergedTrials(plan: UnitPlan, request: ReconcileRequest): boolean {
  const { recorder, state, commit, actor, marksReconciled, reviews = [] } = request;
  const { unit, next, rollout } = plan;
  if (!marksReconciled || commit === null || unit.kind !== "role") return false;

  const trials = listTrials(plan, recorder).filter(({ node }) => hasReachedStageOf(node, plan, state));
  if (trials.length === 0 || !mayAddRound(plan)) return false;

  const append = (event: RolloutEventBody): void => recorder.append(unit.id, unit.digest, event);
  append({
    event: "created",
    unit: unit.id,
    digest: unit.digest,
    round: (rollout?.round ?? 0) + 1,
    generation: state.fleet.generation,
    commit,
    created_by: actor,
    strategy: "safe",
    targets: trials.map(({ node, proof }) => ({ node, action: "converge", digest: proof.digest })),
    waves: [trials.map(({ node }) => node)],
    reasons: NO_CANARY,
    left_out: [],
  });
  if (reviews.length > 0) append({ event: "reviewed", pull_requests: reviews });
  append({ event: "wave-started", wave: 1 });

  for (const { node, marker, proof } of trials) {
    recorder.mark(node, { ...marker, proved: { ...proof, commit, unit_digest: unit.digest, version: unit.version } });
    append({ event: "node-succeeded", node, grade: proof.grade });
  }
  if (next.kind === "nothing") append({ event: "completed" });
  return true;
}

/** A new round would hide the failed and unfinished visits of the present one. */
function mayAddRound({ unit, next, rollout, heldBy }: UnitPlan): boolean {
  if (next.kind === "nothing") return true;
  if (!unit.enforced || heldBy !== undefined) return false;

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
