import { firstClosedStage } from "../../../plan/waves/plan-stages.ts";
import type { ObservedStore } from "../../../ports/observed-store.ts";
import { carriedReply } from "../../../render/github/carried-changes.ts";
import type { CarriedChange } from "../../../render/plan/overview/other-changes.ts";
import { markdownCode } from "../../../render/text/markdown-text.ts";
import { type CommandResult, EXIT, type Refusal } from "../../result.ts";
import { type OperatorCommand, runRolloutSignal } from "../../rollout/rollout-signal.ts";
import { type RolloutPorts, type RolloutView, readRollouts } from "../../rollout/rollout-view.ts";
import { findCarriedChanges } from "../status/earlier-changes.ts";
import { MergeHistory } from "../status/merge-history.ts";
import { refreshMergeStatuses } from "../status/refresh-statuses.ts";
import { usageHint } from "./comment-command.ts";
import { type CiCommentPorts, type CommentEvent, textCommandResult } from "./comment-event.ts";
import {
  type CommentOutcome,
  joinResults,
  printedOutcome,
  refusedOutcome,
  withoutReconcileAdvice,
} from "./comment-outcome.ts";
import { type CommentScope, pinMain, readCommentScope } from "./comment-scope.ts";
import type { CommandOfKind } from "./comment-syntax.ts";
import { dispatchWorkflow, RECONCILE_WORKFLOW } from "./dispatch-workflow.ts";

/** These signals only stop a unit, so they need no run and are safe for any version. */
const STOPS: ReadonlySet<OperatorCommand["say"]> = new Set(["pause", "cancel"]);

/**
 * Records a signal for the units that a comment names, or for those of its pull request or issue. Every unit is checked
 * before the first is recorded, so a refusal changes nothing.
 */
export async function recordSignals(
  given: CiCommentPorts,
  event: CommentEvent,
  { kind: _kind, units: named, ...asked }: CommandOfKind<"signal">,
): Promise<CommentOutcome> {
  const { main, ports } = await pinMain(given);
  const { say } = asked;
  const runId = `comment-${event.comment}`;
  const view = await readRollouts(ports);
  const { store, wanted, plans } = view;
  const files = await store.read();
  // Skip a comment that was already recorded, because applying `force` twice could open a second gate.
  if (files.observed.paths.some((path) => path.endsWith(`/${runId}.jsonl`))) {
    const result = textCommandResult(
      EXIT.ok,
      { answered: true, recorded: false, why: "recorded before" },
      "it was recorded before",
    );
    return {
      headline: `${markdownCode(say)} was already recorded from this comment.`,
      output: null,
      after: [],
      result,
    };
  }
  const scope = named.length === 0 || say === "promote" ? await readCommentScope(ports, event, main, wanted) : null;
  const units = named.length > 0 ? named : (scope?.units ?? []);
  if (units.length === 0) return refusedOutcome(noUnits(say, scope));
  const outdated = scope === null || STOPS.has(say) ? null : replacedOutcome(say, units, scope);
  if (outdated !== null) return outdated;

  const signal: SendSignal = (target, unit) => runRolloutSignal(target, { ...asked, unit, by: event.author, runId });
  const refusals = await findRefusals(withoutWrites(ports, files), units, signal);
  const accepted = units.filter((unit) => !refusals.has(unit));
  const isStrict = named.length > 0 || accepted.length === 0;
  const blocking = [...refusals].flatMap(([unit, result]) =>
    isStrict || (say === "promote" && staysBehind(unit, plans)) ? result : [],
  );
  const merges = new MergeHistory({ ...ports, forge: event.forge }, main);
  const carried = say === "promote" ? await carriedBy(merges, view, units, ports.clock.now()) : [];
  if (blocking.length > 0)
    return printedOutcome(
      `${carriedReply(carried, false)}${markdownCode([say, ...units].join(" "))} was refused, and nothing was recorded:`,
      joinResults(blocking),
    );

  const results: CommandResult[] = [];
  for (const unit of accepted) results.push(await signal(ports, unit));
  await refreshMergeStatuses(ports, accepted);
  const startsRun = !STOPS.has(say) && results.some(({ exitCode }) => exitCode === EXIT.ok);
  const after = [
    ...(refusals.size === 0 ? [] : [`It does not apply to ${[...refusals.keys()].map(markdownCode).join(", ")} now.`]),
    ...(startsRun ? [await dispatchWorkflow(ports, event.forge, RECONCILE_WORKFLOW)] : []),
  ];
  const released = carried.filter(({ unit }) => accepted.some((one) => one.split("@")[0] === unit));
  const headline = `${carriedReply(released, true)}${recordedHeadline([say, ...accepted], results)}`;
  const outcome = printedOutcome(headline, joinResults(results));
  return { ...(startsRun ? withoutReconcileAdvice(outcome) : outcome), after };
}

async function carriedBy(
  merges: MergeHistory,
  { state, observedState, plans }: RolloutView,
  units: readonly string[],
  now: Date,
): Promise<readonly CarriedChange[]> {
  const named = new Set(units.map((unit) => unit.split("@")[0]));
  const promoted = plans?.filter(({ unit }) => named.has(unit.id)) ?? [];
  return state === null ? [] : findCarriedChanges(merges, promoted, { state, observedState }, now);
}

type SendSignal = (ports: RolloutPorts, unit: string) => Promise<CommandResult>;

async function findRefusals(
  trial: RolloutPorts,
  units: readonly string[],
  signal: SendSignal,
): Promise<ReadonlyMap<string, CommandResult>> {
  const refusals = new Map<string, CommandResult>();
  for (const unit of units) {
    const result = await signal(trial, unit);
    if (result.exitCode !== EXIT.ok) refusals.set(unit, result);
  }
  return refusals;
}

/**
 * Returns true if a unit will not reach its next stage by itself. Most signals concern only some units of a merge, but a
 * promotion must not leave such a unit out, because production would get half of the merge.
 */
function staysBehind(unit: string, plans: RolloutView["plans"]): boolean {
  const stage = firstClosedStage(plans?.find((plan) => plan.unit.id === unit)?.stages ?? []);
  return stage !== undefined && (stage.state !== "soaking" || stage.awaitsApproval === true);
}

function recordedHeadline(words: readonly string[], results: readonly CommandResult[]): string {
  const title = markdownCode(words.join(" "));
  if (results.some(({ exitCode }) => exitCode !== EXIT.ok)) return `${title} was not recorded completely:`;
  const isRecorded = results.some(({ document }) => (document as { readonly recorded?: boolean }).recorded === true);
  return isRecorded ? `${title} is recorded.` : `${title}: there was nothing to record.`;
}

function noUnits(say: string, scope: CommentScope | null): Refusal {
  const message =
    scope === null
      ? `${say} needs a unit, except on a recently merged pull request or on the issue of a rollout`
      : "this pull request changed no unit";
  return { code: "unclear", message, hint: usageHint(say).replace("[UNIT…]", "UNIT…") };
}

function replacedOutcome(say: string, units: readonly string[], { replaced }: CommentScope): CommentOutcome | null {
  const outdated = units.filter((unit) => replaced.has(unit));
  if (outdated.length === 0) return null;
  const rest = units.filter((unit) => !replaced.has(unit));
  const alone = rest.length === 0 ? "" : `; for the rest alone, write /rollcall ${say} ${rest.join(" ")}`;
  const message = `this is no longer the current rollout of ${outdated.join(", ")}`;
  const after = outdated.map((unit) => {
    const later = replaced.get(unit);
    if (!later) return `\`/rollcall status ${unit}\` shows the current rollout.`;
    const place = later.pullRequest === null ? `commit ${later.commit}` : `#${later.pullRequest}`;
    return `${markdownCode(unit)} was last changed by ${place}.`;
  });
  return {
    ...refusedOutcome({
      code: "not-current",
      message,
      hint: `comment on the pull request or issue of the later change${alone}`,
    }),
    after,
  };
}

/** Returns ports on which a signal is checked against `files` and answered, but not stored. */
function withoutWrites(ports: RolloutPorts, files: Awaited<ReturnType<ObservedStore["read"]>>): RolloutPorts {
  return {
    ...ports,
    store: (branch) => ({
      ...ports.store(branch),
      read: async () => files,
      record: async (edit) => {
        edit(files.observed);
        return { kind: "unchanged", files: files.observed };
      },
    }),
  };
}
