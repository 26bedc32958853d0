import { afterRepairOf, firstAdvice, joinAdvice, withLead } from "../../model/combine-advice.ts";
import { type Advice, discarding, RECONCILE, type RolloutCommand } from "../../model/next-step.ts";
import type { BoardCell } from "../status/cell.ts";
import { adviseSettingSecrets } from "../status/missing-secrets.ts";
import type { HoldCode } from "../waves/hold-table.ts";
import { awaitsPromotion, type Blocker, blockerNames, blockerTexts, namesUnit } from "./blocker.ts";
import type { UnitPlan, UnitStage } from "./fleet-plan.ts";
import { unitStatus } from "./unit-status.ts";

/** Everything that a person can do about a unit that is not finished. */
export interface UnitAdvice {
  /** Commands and instructions that help, best first. It is empty only for a unit that needs nothing. */
  readonly steps: Advice;
  /**
   * Identifies the situation if later runs cannot end it by themselves, and is null otherwise. It stays the same while
   * the situation lasts, so that people are notified once.
   */
  readonly needsPerson: string | null;
}

/** Extends a unit's `next:` command with overrides, and with steps for the states in which a run only waits. */
export function unitAdvice(plan: UnitPlan): UnitAdvice {
  const advice = rolloutAdvice(plan);
  // An unfinished round keeps all later ones from starting, which is news when the first of them is due.
  const isOverdue =
    plan.nextRound?.isDue === true && !plan.nextRound.isAfterFinishedRound && advice.needsPerson !== null;
  return isOverdue ? { ...advice, needsPerson: `${advice.needsPerson} overdue` } : advice;
}

function rolloutAdvice(plan: UnitPlan): UnitAdvice {
  const { unit, next, rollout } = plan;
  const { standing, advice: steps } = unitStatus(plan);
  if (next.kind === "waiting") {
    const advice = next.stage === undefined ? waitingAdvice(plan, next.on) : stageAdvice(unit.id, next.stage);
    // The repair of a waiting node does not move the rollout, so it comes last unless it has failed.
    const all = standing === "failed" ? [...steps, ...advice.steps] : [...advice.steps, ...steps];
    const out = plan.drained.map(({ node }) => `drained ${node}`);
    const needsPerson = out.length === 0 ? advice.needsPerson : [advice.needsPerson ?? "", ...out].join(" ");
    return { steps: joinAdvice(all), needsPerson };
  }

  const obstacle = standing === "paused" ? (plan.nextRound?.obstacle ?? null) : null;
  if (obstacle !== null)
    return { steps, needsPerson: isAnnouncedHold(obstacle.kind) ? null : `round ${obstacle.detail}` };
  if (standing === "silent") return { steps: joinAdvice(steps, markDown(plan.cells)), needsPerson: null };

  const isStopped =
    (next.kind === "stopped" && !isAnnouncedHold(next.hold) && !rollout?.rolledBack) || standing === "failed";
  const failures = [...(rollout?.failures.values() ?? [])].map(({ node, at }) => `${node} ${at}`);
  const isBeyondRuns = standing === "unsupported" || standing === "by-hand";
  return { steps, needsPerson: isStopped || isBeyondRuns ? [standing, ...failures].join(" ") : null };
}

/** An operator has placed such a hold, or a run has posted it with its plan, so it needs no further notification. */
function isAnnouncedHold(code: HoldCode | undefined): boolean {
  return code === "pause" || code === "freeze" || code === "unreviewed-plan";
}

function stageAdvice(unit: string, { name, state, version, awaitsApproval, newSecrets }: UnitStage): UnitAdvice {
  const promote: RolloutCommand = { do: "promote", unit };
  if (state === "blocked") return { steps: [], needsPerson: `blocked ${name}` };
  return awaitsApproval
    ? {
        steps: [promote],
        needsPerson: ["approval", name, version, ...(newSecrets ?? []).map(({ at }) => at)].join(" "),
      }
    : { steps: [{ ...promote, needsReason: true }], needsPerson: null };
}

function waitingAdvice({ unit, cells }: UnitPlan, on: readonly Blocker[]): UnitAdvice {
  const secrets = blockerNames(on, "secret");
  if (secrets.length > 0) {
    const forRun = withLead("give the secret to the workflow's environment, then ", [RECONCILE]);
    return { steps: firstAdvice(adviseSettingSecrets(secrets), forRun), needsPerson: `secrets ${secrets.join(" ")}` };
  }

  const [first] = on;
  if (first === undefined) return { steps: [RECONCILE], needsPerson: null };
  if (on.every(awaitsPromotion)) return { steps: [], needsPerson: null };

  const showOther = { do: "show-status", unit: first.name } as const;
  if (namesUnit(first)) return { steps: [showOther], needsPerson: null };
  if (first.kind === "rotation") {
    const effect = `ends the old value now, as after a leak, and locks ${first.name} out`;
    return {
      steps: [showOther, { do: "start", unit: unit.id, needsReason: true, ...discarding(effect) }],
      needsPerson: null,
    };
  }

  const needsPerson = `waiting ${blockerTexts(on).join(" ")}`;
  if (first.kind === "ignored-drift")
    return { steps: [{ do: "apply", nodes: [first.name], ...discarding("resets the ignored resource") }], needsPerson };
  return { steps: [...afterRepairOf(first.name, [RECONCILE]), ...markDown(cells)], needsPerson };
}

function markDown(cells: readonly BoardCell[]): Advice {
  const lost = cells.find(
    (cell) => cell.state === "pending" && (cell.reason === "unreachable" || cell.reason === "cut-off"),
  );
  return lost === undefined ? [] : [{ do: "mark-down", node: lost.node }];
}
