import { markdownCode } from "../../../output/markdown/markdown-text.ts";
import { type CommandResult, EXIT, type Refusal } from "../../../output/result.ts";
import { isSettledStatus, unitStatus } from "../../../plan/fleet/unit-status.ts";
import { nameChanges } from "../../../plan/rollback/role-rollback.ts";
import { staysBehind } from "../../../plan/stages/promotion-readiness.ts";
import type { ObservedStore } from "../../../ports/observed-store.ts";
import { type OperatorCommand, runRolloutSignal } from "../../rollouts/signals/rollout-signal.ts";
import { type RolloutPorts, type RolloutView, readRollouts } from "../../rollouts/status/rollout-view.ts";
import { describeHolds } from "../status/find-holds.ts";
import { describeBlockedRuns } from "../status/merge-status.ts";
import { refreshMergeStatuses } from "../status/refresh-statuses.ts";
import { usageHint } from "./comment-command.ts";
import { type CiCommentPorts, type CommentEvent, textCommandResult } from "./comment-event.ts";
import { type CommentOutcome, joinResults, printedOutcome, refusedOutcome } from "./comment-outcome.ts";
import {
  type CommentScope,
  describeReplacements,
  type MainTip,
  pinMain,
  readCommentScope,
  refuseUnseenChange,
} from "./comment-scope.ts";
import type { CommandOfKind } from "./comment-syntax.ts";
import { describeStart, RECONCILE_WORKFLOW, startWorkflow } from "./dispatch-workflow.ts";
import { carriedParagraph } from "./promotion-view.ts";
import { type SelectedPromotion, selectPromotion } from "./select-promotion.ts";

/** These signals only stop a unit, so they need no run and are safe for any version. */
const STOPS: ReadonlySet<OperatorCommand["say"]> = new Set(["pause", "cancel"]);
/** Neither a freeze nor another unit delays these signals. */
const PASSES_HOLDS: ReadonlySet<OperatorCommand["say"]> = new Set([...STOPS, "rollback"]);
/** These signals open a gate, so they must not reach a version that their author has not seen. */
const APPROVALS: ReadonlySet<OperatorCommand["say"]> = new Set(["promote", "force"]);

function opensGate({ say, allowIrreversible }: CommandOfKind<"signal">): boolean {
  return APPROVALS.has(say) || allowIrreversible === true;
}

/**
 * Records a signal for the units that a comment names, or for those of its pull request or issue. Every unit is checked
 * before the first is recorded, so a refusal changes nothing.
 */
export async function recordSignals(
  given: CiCommentPorts,
  event: CommentEvent,
  command: CommandOfKind<"signal">,
): Promise<CommentOutcome> {
  const { kind: _kind, units: named, extent: _extent, ...asked } = command;
  const { main, ports } = await pinMain(given);
  const { say } = asked;
  const runId = `comment-${event.comment}`;
  const view = await readRollouts(ports);
  const { store, plans } = view;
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
      isRoutine: true,
    };
  }
  const selected = await selectUnits(ports, event, command, main, view);
  if ("result" in selected) return selected;
  const { units, carried } = selected;
  const unseen = opensGate(command) ? await refuseUnseenChange(ports, event, main, units) : null;
  if (unseen !== null) return refusedOutcome(unseen);

  const endsHold = includesRolledBackUnit(units, plans);
  const signal: SendSignal = (target, unit) =>
    runRolloutSignal(target, { ...asked, unit, endsHold, by: event.author, runId });
  const refusals = await findRefusals(withoutWrites(ports, files), units, signal);
  const accepted = units.filter((unit) => !refusals.has(unit));
  const isStrict = named.length > 0 || accepted.length === 0;
  const isBehind = (unit: string): boolean =>
    plans?.some((plan) => plan.unit.id === unit && staysBehind(plan)) === true;
  const blocking = [...refusals].flatMap(([unit, result]) =>
    isStrict || (say === "promote" && isBehind(unit)) ? result : [],
  );
  const warning = (isPromoted: boolean): string =>
    carried.length === 0 ? "" : `${carriedParagraph(carried, isPromoted)}\n\n`;
  if (blocking.length > 0) {
    const refusal = printedOutcome(
      `${warning(false)}${markdownCode([say, ...units].join(" "))} was refused, and nothing was recorded:`,
      joinResults(blocking),
    );
    return say === "promote" && areUnderWay([...refusals.keys()], plans) ? { ...refusal, ...TOO_EARLY } : refusal;
  }

  const results: CommandResult[] = [];
  for (const unit of accepted) results.push(await signal(ports, unit));
  // A promotion also changes what the other waiting merges would release.
  const { blockedBy } = await refreshMergeStatuses(ports, say === "promote" ? "unsettled" : accepted);
  const startsRun = !STOPS.has(say) && results.some(({ exitCode }) => exitCode === EXIT.ok);
  const started = startsRun ? await startWorkflow(ports, event.forge, RECONCILE_WORKFLOW, {}) : null;
  const notes = [
    ...(PASSES_HOLDS.has(say) ? [] : await describeHolds({ ...ports, forge: event.forge }, accepted)),
    ...describeLeftOut(say, [...refusals.keys()], plans),
    ...(startsRun && blockedBy !== null ? [describeBlockedRuns(blockedBy)] : []),
  ];
  const outcome = printedOutcome(
    `${warning(true)}${recordedHeadline([say, ...accepted], results)}`,
    joinResults(results),
    startsRun,
  );
  const isHeld =
    say === "promote" && plans?.some(({ unit, next }) => accepted.includes(unit.id) && next.kind === "stopped");
  const isStarted = started === null || typeof started === "string";
  return {
    ...outcome,
    after: [...notes, ...(started === null ? [] : [describeStart(ports, started)])],
    isRoutine: carried.length + notes.length === 0 && !isHeld && isStarted && results.every(isRecorded),
  };
}

function includesRolledBackUnit(units: readonly string[], plans: RolloutView["plans"]): boolean {
  const ids = units.map((unit) => unit.replace(/@.*/, ""));
  return plans?.some(({ unit, heldBy }) => heldBy !== undefined && ids.includes(unit.id)) === true;
}

/** `start` releases main, which lacks the correction that an unmerged pull request may have. */
async function refuseStartBeforeMerge(
  { forge, number, onPullRequest }: CommentEvent,
  named: readonly string[],
  plans: RolloutView["plans"],
): Promise<Refusal | null> {
  const isNamed = (id: string): boolean => named.length === 0 || named.some((unit) => unit.replace(/@.*/, "") === id);
  const rollback = plans?.find(({ unit, heldBy }) => heldBy && isNamed(unit.id))?.heldBy;
  if (rollback === undefined || !onPullRequest) return null;

  const pull = await forge.pullRequest(number);
  if (pull.kind === "failed") return pull;
  if (pull.value.state === "merged") return null;

  return {
    code: "not-merged",
    message: `start would deploy main, which includes ${nameChanges(rollback.span.changes)} but not this pull request`,
    hint: [{ do: "start", unit: rollback.unit, before: "merge it first; if the role is still held then, comment " }],
  };
}

const TOO_EARLY = {
  headline:
    "Nothing was promoted, because this change has not passed the earlier stages yet. A comment follows when it is ready for approval.",
  output: null,
};

/** Returns whether a run brings these units to their approval without anyone's help. */
function areUnderWay(units: readonly string[], plans: RolloutView["plans"]): boolean {
  return units.every((id) =>
    plans?.some((plan) => plan.unit.id === id && plan.next.kind === "start" && staysBehind(plan)),
  );
}

function isRecorded({ document }: CommandResult): boolean {
  return (document as { readonly recorded?: boolean }).recorded === true;
}

/** Names the unfinished units that a signal skips. A promotion skips only those for which no stage waits. */
function describeLeftOut(say: string, units: readonly string[], plans: RolloutView["plans"]): readonly string[] {
  const isSettled = (id: string): boolean =>
    plans?.some((plan) => plan.unit.id === id && isSettledStatus(unitStatus(plan))) === true;
  const open = say === "promote" ? [] : units.filter((unit) => !isSettled(unit));
  return open.length === 0 ? [] : [`It does not apply to ${open.map(markdownCode).join(", ")} now.`];
}

/** Returns the units that get the signal, or the refusal if the comment does not say which, or means an outdated rollout. */
async function selectUnits(
  ports: CiCommentPorts,
  event: CommentEvent,
  command: CommandOfKind<"signal">,
  main: MainTip,
  view: RolloutView,
): Promise<SelectedPromotion | CommentOutcome> {
  const { say, units: named } = command;
  const early = say === "start" ? await refuseStartBeforeMerge(event, named, view.plans) : null;
  if (early !== null) return refusedOutcome(early);

  const scope =
    named.length === 0 || say === "promote" ? await readCommentScope(ports, event, main, view.wanted) : null;
  const listed = named.length > 0 ? named : (scope?.units ?? []);
  if (listed.length === 0) return refusedOutcome(noUnits(say, scope));

  const current = STOPS.has(say) ? listed : listed.filter((unit) => scope?.replaced.has(unit) !== true);
  if (current.length === 0 || (named.length > 0 && current.length < listed.length))
    return replacedOutcome(say, listed, scope);
  return say === "promote" ? selectPromotion(ports, event, command, view, scope) : { units: current, carried: [] };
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

function recordedHeadline(words: readonly string[], results: readonly CommandResult[]): string {
  const title = markdownCode(words.join(" "));
  if (results.some(({ exitCode }) => exitCode !== EXIT.ok)) return `${title} was not recorded completely:`;
  return results.some(isRecorded) ? `${title} is recorded.` : `${title}: there was nothing to record.`;
}

function noUnits(say: string, scope: CommentScope | null): Refusal {
  const message =
    scope === null
      ? `${say} needs a unit, except on a recently merged pull request or on the issue of a rollout`
      : "this pull request changed no unit";
  return { code: "unclear", message, hint: usageHint(say).replace("[UNIT…]", "UNIT…") };
}

function replacedOutcome(say: string, units: readonly string[], scope: CommentScope | null): CommentOutcome {
  const outdated = units.filter((unit) => scope?.replaced.has(unit));
  const rest = units.filter((unit) => !outdated.includes(unit));
  const alone = rest.length === 0 ? "" : `; for the rest alone, write /rollcall ${say} ${rest.join(" ")}`;
  const message = `this is no longer the current rollout of ${outdated.join(", ")}`;
  const after = describeReplacements(outdated, scope);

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
