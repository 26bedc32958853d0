import { shortSnapshotId } from "../../../../model/data/snapshot.ts";
import { describeSwap } from "../../../../model/data/swap-result.ts";
import { type Advice, formatStep } from "../../../../model/next-step.ts";
import { type NodeOutcome, OUTCOMES } from "../../../../model/node/node-outcome.ts";
import { failureLines } from "../../../../output/nodes/visit-lines.ts";
import type { Paint } from "../../../../output/text/colour.ts";
import { fitText } from "../../../../output/text/fit-lines.ts";
import { formatSize } from "../../../../output/text/format-size.ts";
import { adviceText, alternativeLines, nextSteps } from "../../../../output/text/next-steps.ts";
import { escapeUnprintable } from "../../../../output/text/printable.ts";
import { shortUnitName } from "../../../../output/text/sentences.ts";
import { describeSnapshot } from "../../snapshots/choose-snapshot.ts";
import type { RestoredData } from "./restore-result.ts";

export interface RestoreView {
  readonly node: string;
  readonly from: string | null;
  readonly isEmpty: boolean;
  readonly isDryRun: boolean;
  readonly data: readonly RestoredData[];
  readonly visits: readonly (NodeOutcome & { readonly unit: string })[];
  readonly notes: readonly string[];
  /** The commands that bring back what was replaced. */
  readonly undo: Advice;
  readonly next: Advice;
}

export function renderRestore(view: RestoreView, paint: Paint): string {
  const { node, from, data, visits, notes, undo, next, isDryRun } = view;
  const verified = [...new Set(visits.filter(({ outcome }) => OUTCOMES[outcome].good).map(({ unit }) => unit))];
  const failed = visits.filter(({ outcome }) => !OUTCOMES[outcome].good);
  if (paint.isBrief) return fitText(briefLines(view, verified, failed, paint), paint);

  const lines = [
    paint.bold(`restore ${node}${from === null ? "" : ` from ${from}`}`),
    ...data.flatMap((restored) => [
      `  ${restored.name}: ${isDryRun ? describePlanned(restored, view) : describeResult(restored, view, paint)}`,
      ...describeSwap(restored.swap).map((sentence) => `    ${escapeUnprintable(sentence)}`),
    ]),
    ...(verified.length === 0 ? [] : [`  verified: ${verified.join(", ")}`]),
    ...failed.map(({ unit, outcome, message }) => `  ${unit}: ${paint.red(outcome)}: ${escapeUnprintable(message)}`),
    ...notes.map((note) => paint.yellow(`  ${escapeUnprintable(note)}`)),
    ...(isDryRun ? ["", "dry run: nothing was changed"] : []),
    ...undo.map((step) => `to undo it: ${formatStep(step)}`),
    ...nextSteps(next.length === 0 ? [] : [adviceText(next, paint)], paint),
  ];
  return `${lines.join("\n")}\n`;
}

/** The cause of a failure comes first, and a role with restored data is not named a second time. */
function briefLines(
  view: RestoreView,
  verified: readonly string[],
  failed: RestoreView["visits"],
  paint: Paint,
): readonly string[] {
  const { node, data, notes, undo, next, isDryRun } = view;
  const others = verified.filter((unit) => !data.some((restored) => restored.unit === unit));
  const done = paint.green("✓");

  return [
    ...failureLines(failed, paint),
    ...data.flatMap((restored) => {
      const name = paint.bold(escapeUnprintable(restored.name.replace(/^\w+:/, "")));
      const result = isDryRun ? describePlanned(restored, view) : describeResult(restored, view, paint);
      return [
        `${restored.isDone ? done : "•"} ${name} on ${node}: ${result}`,
        ...describeSwap(restored.swap).map((sentence) => `  ${escapeUnprintable(sentence)}`),
      ];
    }),
    ...(others.length === 0
      ? []
      : [`${done} ${paint.bold(others.map(shortUnitName).join(", "))} on ${node}: installed`]),
    ...notes.map((note) => `${paint.yellow("note")}: ${escapeUnprintable(note)}`),
    ...(isDryRun ? ["dry run: nothing was changed"] : []),
    ...undo.map((step) => `to undo it: ${formatStep(step)}`),
    ...alternativeLines(next, paint),
  ];
}

function describeSource({ snapshot }: RestoredData, { from }: RestoreView): string {
  if (snapshot !== null) return `${describeSnapshot(snapshot)} (${formatSize(snapshot.bytes)})`;
  return from === null ? "its backup" : `a last backup, for which it is stopped on ${from}`;
}

function describePlanned(data: RestoredData, view: RestoreView): string {
  if (view.isEmpty || data.isMissing) return "would start with its storage as it is";
  if (data.wasRestored)
    return `would only be verified, because an earlier command has restored ${describeSource(data, view)}`;
  return `would get ${describeSource(data, view)}${data.overwrites ? "; its present data would be saved, and then replaced" : ""}`;
}

function describeResult(data: RestoredData, view: RestoreView, paint: Paint): string {
  const saved = data.replaced === null ? "" : `; what it had is in snapshot ${shortSnapshotId(data.replaced)}`;
  if (!data.hasArrived && data.isUnknown) return `${paint.yellow("the result is not known yet")}${saved}`;
  if (!data.hasArrived) return `${paint.red("not finished")}${saved}`;
  if (!data.isDone) return `restored from ${describeSource(data, view)}, but ${paint.red("not verified")}${saved}`;
  if (data.wasRestored)
    return `${paint.green("already restored")} from ${describeSource(data, view)} by an earlier command, and keeps what was written since${saved}`;
  return view.isEmpty || data.isMissing
    ? "runs with its storage as it was"
    : `${paint.green("restored")} from ${describeSource(data, view)}${saved}`;
}
