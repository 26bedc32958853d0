import { withLead } from "../../../model/combine-advice.ts";
import type { RolloutDocument } from "../../../model/document/rollout-document.ts";
import { RECONCILE } from "../../../model/next-step.ts";
import type { JsonObject } from "../../../output/json/fields.ts";
import { unitStatusJson } from "../../../output/json/runs.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import { type AllowedSignal, allowedSignals } from "../../../plan/fleet/allowed-signals.ts";
import type { UnitStatus } from "../../../plan/fleet/unit-status.ts";
import { unblockAdvice } from "../../../plan/rollout/fold-rollout-signal.ts";
import { findPausedOrCancelledRollout } from "../../../plan/rollout/holder.ts";
import { FINAL_ROLLOUT_STATES, type Rollout } from "../../../plan/rollout/rollout.ts";
import { describeSchedule } from "../../../plan/rounds/describe-schedule.ts";
import { upgradeOfUnit } from "../../../plan/upgrades/upgrade-of-unit.ts";
import { groupStatusResult } from "./group.ts";
import { renderGroup } from "./render-group.ts";
import { renderRolloutNodes, renderRolloutStatus, renderUnitStatus } from "./render-rollout.ts";
import { type RolloutLine, renderRolloutList } from "./render-rollout-list.ts";
import { rolloutDocument } from "./rollout-document.ts";
import {
  isCurrentRollout,
  isRefusal,
  parseUnitArgument,
  type RolloutPorts,
  type RolloutView,
  readRollouts,
  selectRollout,
} from "./rollout-view.ts";
import { groupJson, rolloutSummaryJson, signalJson } from "./rollouts-json.ts";
import { withUpgradeFields } from "./upgrade-fields.ts";

/** Runs `rollout list`, which shows current and unfinished rollouts, or every rollout with `all`. */
export async function runRolloutList(ports: RolloutPorts, { all }: { readonly all: boolean }): Promise<CommandResult> {
  const view = await readRollouts(ports);
  const lines = view.rollouts.map((rollout) => lineOf(rollout, view)).sort(currentFirst);
  const shown = all ? lines : lines.filter(({ current, ended }) => current !== false || !ended);

  const groups = [...view.groups.values()];
  const document = {
    rollouts: shown.map(rolloutSummaryJson),
    groups: groups.map(groupJson),
    left_out: lines.length - shown.length,
    damaged: view.damaged,
  };

  return {
    exitCode: EXIT.ok,
    document,
    text: (paint) =>
      [
        renderRolloutList(shown, { leftOut: document.left_out, damaged: view.damaged }, paint),
        ...groups.map((group) => renderGroup(group, paint)),
      ].join("\n"),
  };
}

function lineOf(rollout: Rollout, { wanted, statuses, state: desired }: RolloutView): RolloutLine {
  const { id, unit, digest, round, state, reason, wave, waves, generation } = rollout;
  const nodes = [...rollout.nodes.values()];
  const current = isCurrentRollout(rollout, wanted);
  return {
    id,
    unit,
    digest,
    upgrade: upgradeOfUnit(unit, desired),
    current,
    ended: FINAL_ROLLOUT_STATES.has(state),
    standing: current === true ? (statuses.get(unit)?.standing ?? null) : null,
    isUnknown: reason?.code === "no-answer",
    round,
    state,
    reason,
    generation,
    wave,
    waves: waves.length,
    targets: nodes.length,
    applied: nodes.filter((node) => node.state === "succeeded").length,
    failed: nodes.filter((node) => node.state === "failed").length,
    waiting: nodes.filter((node) => node.state === "pending").length,
    created_at: rollout.createdAt,
    last_at: rollout.lastAt,
  };
}

function currentFirst(a: RolloutLine, b: RolloutLine): number {
  if (a.unit !== b.unit) return a.unit < b.unit ? -1 : 1;
  const rank = ({ current, ended }: RolloutLine) => (current ? 0 : ended ? 2 : 1);
  return rank(a) - rank(b) || Date.parse(b.created_at) - Date.parse(a.created_at) || (a.id < b.id ? -1 : 1);
}

/**
 * Runs `rollout get`, which prints a rollout as a `rollout.v1` document. It exits with 1 if there is no rollout yet and
 * 2 for an unknown unit.
 */
export async function runRolloutGet(ports: RolloutPorts, written: string): Promise<CommandResult> {
  return ofOne(ports, written, (rollout, view) => {
    const document = documentOf(rollout, view);
    return { exitCode: EXIT.ok, document, text: () => `${JSON.stringify(document, null, 2)}\n` };
  });
}

/**
 * Runs `rollout status`, which shows a unit's status, the reason and the next command. It exits with 1 if the rollout
 * has stopped and 2 for an unknown unit.
 */
export async function runRolloutStatus(ports: RolloutPorts, written: string): Promise<CommandResult> {
  const view = await readRollouts(ports);
  const group = view.groups.get(written);
  if (group !== undefined) return groupStatusResult(group);

  const named = parseUnitArgument(written, view);
  if (isRefusal(named)) return refused(named, EXIT.refused);

  const rollout = selectRollout(named, view.rollouts, view.wanted);
  if (rollout !== null && isRefusal(rollout)) return refused(rollout, EXIT.refused);

  const unit = named.digest === null ? view.statuses.get(named.unit) : undefined;
  const current = rollout === null ? false : isCurrentRollout(rollout, view.wanted);
  // The version on main has no rollout yet, so the unit's status is shown instead of an older rollout.
  if (
    unit !== undefined &&
    current === false &&
    (rollout === null || rollout.hold !== null || FINAL_ROLLOUT_STATES.has(rollout.state))
  )
    return {
      exitCode: exitOf(unit),
      document: statusJson(null, unit, []),
      text: (paint) => renderUnitStatus(named.unit, unit, paint),
    };
  if (rollout === null) return refused(noRolloutRefusal(named.unit), EXIT.failed);

  const status = statusOf(rollout, current, view);
  const { hold = null } =
    findPausedOrCancelledRollout(view.rollouts.filter((rollout) => rollout.unit === named.unit)) ?? {};
  const signals = status === null ? [] : allowedSignals({ ...rollout, hold }, status);
  const document = documentOf(rollout, view);

  const plan = current === true ? view.plans?.find((candidate) => candidate.unit.id === named.unit) : undefined;
  const schedule = plan === undefined ? "" : describeSchedule(plan);
  return {
    exitCode: exitOf(status),
    document: statusJson(document, status, signals),
    text: (paint) => renderRolloutStatus(rollout, { status, signals, schedule, damaged: view.damaged }, paint),
  };
}

function statusJson(
  rollout: RolloutDocument | null,
  status: UnitStatus | null,
  signals: readonly AllowedSignal[],
): JsonObject {
  return {
    rollout,
    status: status && unitStatusJson(status),
    signals: signals.map(signalJson),
  };
}

function exitOf(status: UnitStatus | null): number {
  return status !== null && STOPPED.has(status.standing) ? EXIT.failed : EXIT.ok;
}

const STOPPED: ReadonlySet<string> = new Set(["paused", "failed", "canceled", "rolled-back"]);

/**
 * Returns a rollout's status, or null for a finished older version. The plan's status is preferred, because the log
 * does not know which nodes have left the fleet.
 */
function statusOf(rollout: Rollout, current: boolean | null, view: RolloutView): UnitStatus | null {
  if (current === true) return view.statuses.get(rollout.unit) ?? null;
  const { state, reason, hold } = rollout;
  if (FINAL_ROLLOUT_STATES.has(state)) return null;
  if (current === null || hold !== null) {
    const isStopped = state === "paused" || state === "failed" || state === "canceled";
    return { standing: isStopped ? state : "due", detail: reason?.detail ?? "", advice: unblockAdvice(rollout) };
  }
  const detail = "main has another version: the next run ends this rollout";
  return { standing: "due", detail, advice: [RECONCILE] };
}

/** Runs `rollout nodes`, which lists a rollout's nodes in wave order, along with those that were left out. */
export async function runRolloutNodes(ports: RolloutPorts, written: string): Promise<CommandResult> {
  return ofOne(ports, written, (rollout, view) => {
    const { id, state, wave, nodes, left_out } = documentOf(rollout, view);
    return {
      exitCode: EXIT.ok,
      document: { id, state, wave, nodes, left_out },
      text: (paint) => renderRolloutNodes(rollout, paint),
    };
  });
}

function documentOf(rollout: Rollout, { wanted, units, state, observedState }: RolloutView): RolloutDocument {
  const current = isCurrentRollout(rollout, wanted);
  const document = rolloutDocument(rollout, current, current === true ? units.get(rollout.unit) : undefined);
  return withUpgradeFields(document, state, observedState);
}

async function ofOne(
  ports: RolloutPorts,
  written: string,
  answer: (rollout: Rollout, view: RolloutView) => CommandResult,
): Promise<CommandResult> {
  const view = await readRollouts(ports);
  const group = view.groups.get(written);
  if (group !== undefined) return groupStatusResult(group);
  const named = parseUnitArgument(written, view);
  if (isRefusal(named)) return refused(named, EXIT.refused);
  const rollout = selectRollout(named, view.rollouts, view.wanted);
  if (rollout === null) return refused(noRolloutRefusal(named.unit), EXIT.failed);
  return isRefusal(rollout) ? refused(rollout, EXIT.refused) : answer(rollout, view);
}

export function noRolloutRefusal(unit: string) {
  const hint = withLead("the next run starts it: ", [RECONCILE]);
  return { code: "no-rollout", message: `${unit} has no rollout yet`, hint };
}
