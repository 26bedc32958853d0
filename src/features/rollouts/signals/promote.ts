import { firstAdvice } from "../../../model/combine-advice.ts";
import { RECONCILE } from "../../../model/next-step.ts";
import type { NewRolloutEvent } from "../../../model/observed/rollout-event.ts";
import { rolloutId } from "../../../model/unit.ts";
import { appendEvents } from "../../../observed/append-events.ts";
import type { CommandResult } from "../../../output/result.ts";
import { EXIT, type Refusal, refused } from "../../../output/result.ts";
import { nextLines } from "../../../output/text/next-steps.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import type { NextUnitAction, UnitPlan, UnitStage } from "../../../plan/fleet/fleet-plan.ts";
import { rolloutStatus, stageStatus } from "../../../plan/fleet/unit-status.ts";
import { isReadyForApproval } from "../../../plan/stages/promotion-readiness.ts";
import { firstClosedStage } from "../../../plan/waves/plan-stages.ts";
import { unknownUnitRefusal } from "../../../workspace/unknown-unit.ts";
import type { RolloutView } from "../status/rollout-view.ts";

interface PromotionRequest {
  readonly unit: string;
  readonly reason: string | null;
  readonly by: string;
  readonly runId: string;
}

/**
 * Runs `rollout promote`, which opens the next stage for the unit's current version. With a reason, it also overrides
 * a soak or unfinished earlier stages.
 */
export async function promoteStage(
  view: RolloutView,
  { unit: named, reason, by, runId }: PromotionRequest,
  now: Date,
): Promise<CommandResult> {
  const plan = view.plans?.find(
    ({ unit }) => unit.id === named || (named.includes("@") && `${unit.id}@${unit.digest}`.startsWith(named)),
  );
  if (view.plans !== null && plan === undefined && !named.includes("@")) {
    const known = view.plans.map(({ unit }) => unit.id);
    return refused(unknownUnitRefusal(named, known), EXIT.refused);
  }

  const stage = firstClosedStage(plan?.stages ?? []);
  if (plan === undefined || stage === undefined)
    return refused(
      { code: "no-gate", message: `no stage of ${named} is waiting`, hint: [{ do: "show-board" }] },
      EXIT.refused,
    );

  const { id, digest, targets } = plan.unit;
  // An approval during the soak waits for its end, unless a reason asks to cut the soak short.
  const isEarly = !isReadyForApproval(plan) || (stage.state === "soaking" && reason !== null);
  if (isEarly && reason === null) return refused(notReadyRefusal(plan, stage), EXIT.refused);

  const shared = { at: now.toISOString(), run_id: runId, actor: by };
  const leaving = targets
    .filter(({ node, action }) => action === "release" && stage.nodes.includes(node))
    .map(({ node }) => node);
  const events: NewRolloutEvent[] = [
    { event: "promoted", stage: stage.name, version: stage.version, leaving, overrides: isEarly, ...shared },
  ];
  if (isEarly && reason !== null) events.push({ event: "escape", gate: `stage ${stage.name}`, reason, ...shared });

  const record = await view.store.record((files) => appendEvents(files, id, digest, runId, events), {
    message: `chore(rollout): promote ${id}${reason === null ? "" : `\n\n${reason}`}`,
    lock: null,
  });
  if (record.kind === "failed")
    return refused({ code: record.code, message: record.message, hint: record.hint }, EXIT.failed);

  const when = stage.state === "soaking" ? "; the first run after the soak applies it" : "";
  const message = `${id} is promoted to ${stage.name}${isEarly ? " as an override" : when}`;

  // A promotion is recorded under a hold too, but it reaches no node until that is lifted.
  const held = heldAction(plan.next);
  const advice = held?.advice ?? (isEarly || when === "" ? [RECONCILE] : []);
  const lines = [message, ...(held === null ? [] : [escapeUnprintable(held.detail)])];
  return {
    exitCode: EXIT.ok,
    document: { recorded: true, id: rolloutId(id, digest), signal: "promote", message },
    text: (paint) => [...lines, ...nextLines(advice, paint), ""].join("\n"),
  };
}

function notReadyRefusal(plan: UnitPlan, stage: UnitStage): Refusal {
  const unit = plan.unit.id;
  const why = stage.state === "approval" ? "follows a stage that is not applied yet" : stage.detail;
  // The earlier stage needs no repair if it only waits for another unit.
  const awaited = plan.next.kind === "waiting" && plan.next.stage === undefined ? rolloutStatus(plan).advice : [];
  const unblock = firstAdvice(awaited, stageStatus(unit, stage).advice);
  return {
    code: "stage-not-ready",
    message: [`${unit}: ${stage.name} ${why}`, describeBlocker(plan, stage)].filter(Boolean).join("; "),
    // A blocked stage does not open by waiting.
    hint:
      stage.state === "blocked"
        ? unblock
        : [{ do: "promote", unit, needsReason: true, before: "wait, or override it: " }],
  };
}

/** Says how the first node that blocks a stage has drifted, or what it waits for itself. */
function describeBlocker(plan: UnitPlan, { blockers }: UnitStage): string {
  const { cells, next } = plan;
  const cell = cells.find(({ node }) => node === blockers?.[0]?.node);
  if (cell?.state !== "pending") return "";
  if (cell.reason === "proof-lost") return `${cell.node}: ${cell.detail}`;
  const waits = next.kind === "waiting" && next.stage === undefined && next.nodes.includes(cell.node);
  return waits ? `${cell.node}: ${rolloutStatus(plan).detail}` : "";
}

function heldAction(next: NextUnitAction): Extract<NextUnitAction, { kind: "stopped" }> | null {
  return next.kind === "stopped" && next.hold !== undefined ? next : null;
}
