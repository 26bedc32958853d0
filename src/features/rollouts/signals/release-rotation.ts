import { RECONCILE } from "../../../model/next-step.ts";
import { managedSecret, revisionOf, secretFile } from "../../../model/secret/managed-secret.ts";
import { readRekeyedSecrets } from "../../../model/secret/rekeyed-secrets.ts";
import { rolloutId } from "../../../model/unit.ts";
import { appendEvents } from "../../../observed/append-events.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import { nextLines } from "../../../output/text/next-steps.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { markerOf, planContext } from "../../../plan/fleet/plan-context.ts";
import { listHolders, listSharedSecrets } from "../../../plan/fleet/shared-secrets.ts";
import { ROTATION_GATE } from "../../../plan/record/overridden-gate.ts";
import type { ObservedStore } from "../../../ports/observed-store.ts";
import type { Unit } from "../../../units/contract.ts";
import type { RolloutPorts, RolloutView } from "../status/rollout-view.ts";
import type { StartRequest } from "./end-rollback.ts";

/**
 * Returns whether a role may be about to set a new value of a shared secret that no run has seen. Only a node shows that
 * for an outside secret, and the applied commit does for an encrypted one.
 */
export async function maySetNewValue(
  plan: UnitPlan,
  { state, observedState, plans }: RolloutView,
  { repository, clock }: RolloutPorts,
): Promise<boolean> {
  if (state === null) return false;
  const shared = listSharedSecrets(plans ?? [], state).filter((candidate) => candidate.plans.includes(plan));
  if (shared.length === 0) return false;

  const context = planContext(state, observedState, clock.now(), { heal: false });
  for (const candidate of shared) {
    const own = listHolders(candidate, context).filter((holder) => holder.plan === plan && holder.part !== "client");
    const managed = managedSecret(candidate.secret);
    if (managed === null && own.length > 0) return true;
    if (managed === null) continue;

    const sameValue = [managed.revision, ...(readRekeyedSecrets(state.secretFiles).get(managed.name)?.earlier ?? [])];
    const outdated = own.filter(({ verifiedAt }) => verifiedAt === null);
    for (const commit of new Set(outdated.map(({ node }) => markerOf(plan.unit.id, node, context)?.proved?.commit))) {
      const applied = commit ? (await repository.at(commit))?.read(secretFile(managed.name)) : undefined;
      if (applied === undefined || !sameValue.includes(revisionOf(applied.sha256))) return true;
    }
  }
  return false;
}

/** Records `rollout start` for a role whose new secret waits or may wait, as after a leak. It lifts no other hold. */
export async function releaseRotation(
  store: ObservedStore,
  { id: unit, digest }: Unit,
  { reason, by, runId }: StartRequest,
  now: Date,
): Promise<CommandResult> {
  const effect = "roles that still have the old value lose their access";
  if (reason === null) {
    const message = `a new secret of ${unit} waits for another role; if it starts now, ${effect}`;
    return refused({ code: "reason-missing", message, hint: [{ do: "start", unit, needsReason: true }] }, EXIT.refused);
  }

  const event = {
    event: "escape",
    gate: ROTATION_GATE,
    reason,
    at: now.toISOString(),
    run_id: runId,
    actor: by,
  } as const;
  const written = await store.record((files) => appendEvents(files, unit, digest, runId, [event]), {
    message: `chore(rollout): start ${unit}`,
    lock: null,
  });
  if (written.kind === "failed") return refused(written, EXIT.failed);

  const message = `a new value of its secret waits for no other role, and ${effect}`;
  return {
    exitCode: EXIT.ok,
    document: { recorded: true, id: rolloutId(unit, digest), signal: "start", message },
    text: (paint) => [`${unit}: ${message}`, ...nextLines([RECONCILE], paint).map(paint.cyan), ""].join("\n"),
  };
}
