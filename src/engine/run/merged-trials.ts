import type { Marker, Proof } from "../../model/observed/marker.ts";
import type { RolloutEventBody, WaveReasons } from "../../model/observed/rollout-event.ts";
import type { UnitPlan } from "../../plan/fleet/fleet-plan.ts";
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
 * release and those nodes.
 */
export function logMergedTrials(plan: UnitPlan, { recorder, state, commit, actor }: ReconcileRequest): void {
  const { unit, next, rollout } = plan;
  // Until the rollout has ended, a trial must not make its stage look as if it had passed its gate.
  if (commit === null || unit.kind !== "role" || next.kind !== "nothing") return;

  const trials = listTrials(plan, recorder);
  if (trials.length === 0) return;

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
  append({ event: "wave-started", wave: 1 });

  for (const { node, marker, proof } of trials) {
    recorder.mark(node, { ...marker, proved: { ...proof, commit, unit_digest: unit.digest, version: unit.version } });
    append({ event: "node-succeeded", node, grade: proof.grade });
  }
  append({ event: "completed" });
}

function listTrials({ unit, cells }: UnitPlan, recorder: ReconcileRequest["recorder"]): readonly Trial[] {
  return cells
    .filter(({ state }) => state === "applied")
    .flatMap(({ node }) => {
      const marker = recorder.markerOn(node, unit.id);
      return marker?.proved?.commit === null ? { node, marker, proof: marker.proved } : [];
    });
}
