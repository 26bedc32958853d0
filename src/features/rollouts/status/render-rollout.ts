import { formatTimestamp } from "../../../kit/format-timestamp.ts";
import { plural } from "../../../kit/text.ts";
import type { Hint } from "../../../model/next-step.ts";
import { isUnknownOutcome } from "../../../model/node/node-outcome.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { alignColumns } from "../../../output/text/columns.ts";
import { GRADE_LABELS } from "../../../output/text/grade-words.ts";
import { adviceText, nextLines } from "../../../output/text/next-steps.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import type { AllowedSignal } from "../../../plan/fleet/allowed-signals.ts";
import type { UnitStatus } from "../../../plan/fleet/unit-status.ts";
import type { Rollout, RolloutNode } from "../../../plan/rollout/rollout.ts";
import { currentWarnings } from "../../../plan/rollout/summarize-rollout.ts";
import { labelStatus, statusColour } from "../../board/status-labels.ts";

/** The additional information that `rollout status` shows with a rollout. */
export interface RolloutStatusDetails {
  /** The unit's status, or null for a finished rollout of an older version. */
  readonly status: UnitStatus | null;
  readonly signals: readonly AllowedSignal[];
  /** When the next round of a recurring parcel begins, or an empty string. */
  readonly schedule: string;
  readonly damaged: readonly string[];
}

/** Renders `rollout status`: the status, its reason, the waves and the next command. */
export function renderRolloutStatus(rollout: Rollout, aspects: RolloutStatusDetails, paint: Paint): string {
  const { id, generation, commit, createdBy, createdAt, lastAt, reasons } = rollout;
  const { status, signals, schedule, damaged } = aspects;
  const { missing, why } = reasons.second_canary;
  const loud = [
    ...(missing && rollout.strategy !== "safe" ? [`no second canary: ${why}`] : []),
    ...currentWarnings(rollout),
  ];

  const needsSchedule = status !== null && schedule !== "" && status.hasSchedule !== true;
  const lines = [
    ...(status === null ? [`${paint.bold(id)}  ${rollout.state}`] : headLines(id, status, paint)),
    ...(needsSchedule ? [`  ${escapeUnprintable(schedule)}`] : []),
    paint.dim(
      `  generation ${generation}, ${commit === null ? "never merged" : `commit ${commit.slice(0, 12)}`}, created by ${escapeUnprintable(createdBy)} ${formatTimestamp(createdAt)}, last event ${formatTimestamp(lastAt)}`,
    ),
    "",
    ...waveLines(rollout, paint),
    `  ${paint.dim(`canary: ${escapeUnprintable(reasons.canary)}`)}`,
    ...loud.map((line) => `  ${paint.yellow("!")} ${escapeUnprintable(line)}`),
    ...rollout.escapes.map(
      ({ gate, reason: said, by, at }) =>
        `  ${paint.red(paint.bold(`OVERRIDE ${escapeUnprintable(gate)}`))}: "${escapeUnprintable(said)}" by ${escapeUnprintable(by)} ${formatTimestamp(at)}`,
    ),
    ...rollout.ignored
      .slice(-3)
      .map(({ event, why: because }) => paint.dim(`  ignored ${event}: ${escapeUnprintable(because)}`)),
    ...damaged.map((problem) => `  ${paint.red("damaged")} ${escapeUnprintable(problem)}`),
    ...(status === null ? [] : adviceLines(status, paint)),
    ...signalLines(signals, paint),
  ];
  return `${lines.join("\n")}\n`;
}

/** Renders the status of a unit whose current version has no rollout yet. */
export function renderUnitStatus(unit: string, status: UnitStatus, paint: Paint): string {
  return [...headLines(unit, status, paint), ...adviceLines(status, paint), ""].join("\n");
}

function headLines(name: string, { standing, detail, isUnknown }: UnitStatus, paint: Paint): readonly string[] {
  const word = statusColour(standing, paint)(labelStatus({ standing, isUnknown }));
  return [`${paint.bold(name)}  ${word}`, ...(detail === "" ? [] : [`  ${escapeUnprintable(detail)}`])];
}

function adviceLines({ advice }: UnitStatus, paint: Paint): readonly string[] {
  return nextLines(advice, paint).flatMap((line) => ["", paint.bold(line)]);
}

function signalLines(signals: readonly AllowedSignal[], paint: Paint): readonly string[] {
  const rows = alignColumns(signals.map(({ step, effect }) => [adviceText([step], paint), paint.dim(effect)]));
  return rows.map((row, index) => `${index === 0 ? "also: " : "      "}${row}`);
}

function waveLines(rollout: Rollout, paint: Paint): readonly string[] {
  const done = doneWord(rollout);
  const rows = rollout.waves.map((names, index) => {
    const nodes = names.flatMap((name) => rollout.nodes.get(name) ?? []);
    const applied = nodes.filter(({ state }) => state === "succeeded").length;
    const here = index + 1 === rollout.wave ? paint.bold(`> wave ${index + 1}`) : `  wave ${index + 1}`;
    const forced = rollout.forced ? paint.red("forced") : "";
    return [
      here,
      `${applied}/${nodes.length} ${done}`,
      [memberWords(nodes, done, paint), forced].filter(Boolean).join("  "),
    ];
  });
  return alignColumns(rows);
}

/** Lists a wave's nodes with their states. For a large wave, succeeded and pending nodes are omitted. */
function memberWords(nodes: readonly RolloutNode[], done: string, paint: Paint): string {
  const telling = nodes.length > 4 ? nodes.filter(({ state }) => state !== "succeeded" && state !== "pending") : nodes;
  const words = telling.slice(0, 6).map((node) => `${escapeUnprintable(node.node)} ${nodeWord(node, done, paint)}`);
  return [...words, ...(telling.length > 6 ? [`and ${telling.length - 6} more`] : [])].join(", ");
}

/** Renders `rollout nodes`: one line per node in wave order, followed by the skipped nodes. */
export function renderRolloutNodes(rollout: Rollout, paint: Paint): string {
  const rows = [...rollout.nodes.values()].map((node) => [
    escapeUnprintable(node.node),
    `wave ${node.wave}`,
    nodeWord(node, doneWord(rollout), paint),
    node.attempts === 0 ? "" : `${plural(node.attempts, "attempt")}`,
    node.at === null ? "" : formatTimestamp(node.at),
    escapeUnprintable(
      [node.outcome === "converged" ? gradeWord(node) : node.outcome, node.message].filter(Boolean).join(": "),
    ),
  ]);

  const out = rollout.leftOut.map(({ node, reason, detail }) => [
    escapeUnprintable(node),
    paint.dim("skipped"),
    reason,
    escapeUnprintable(detail),
  ]);

  return [
    `${paint.bold(rollout.id)}  ${formatRolloutState(rollout, paint)}`,
    ...alignColumns(rows),
    ...alignColumns(out),
    "",
  ].join("\n");
}

function gradeWord({ grade }: RolloutNode): string {
  return grade === null ? "" : GRADE_LABELS[grade];
}

/** Formats a rollout's state with its reason, such as `paused (signal)`. */
export function formatRolloutState({ state, reason }: Pick<Rollout, "state" | "reason">, paint: Paint): string {
  const why = reason !== null && reason.code !== state ? ` (${reason.code})` : "";
  return `${COLOURS[state](paint)(state)}${why}`;
}

const COLOURS: Readonly<Record<Rollout["state"], (paint: Paint) => Paint["bold"]>> = {
  pending: ({ cyan }) => cyan,
  running: ({ cyan }) => cyan,
  paused: ({ yellow }) => yellow,
  completed: ({ green }) => green,
  failed: ({ red }) => red,
  canceled: ({ yellow }) => yellow,
  rolled_back: ({ yellow }) => yellow,
  superseded: ({ dim }) => dim,
};

/** Says what a node that has succeeded in the latest waves has done. */
function doneWord({ rolledBack, targets }: Rollout): string {
  return rolledBack !== null && targets.every(({ action }) => action === "release") ? "rolled back" : "applied";
}

function nodeWord({ state, outcome }: RolloutNode, done: string, paint: Paint): string {
  if (state === "succeeded") return paint.green(done);
  if (state === "failed" && isUnknownOutcome(outcome)) return paint.yellow(outcome ?? state);
  return state === "failed" ? paint.red("failed") : state;
}

/** A recorded operator signal, with the rollout before and after it and a description of its effect. */
export interface RecordedSignalView {
  readonly word: {
    readonly say: string;
    readonly nodes: readonly string[];
    readonly reason: string | null;
    readonly by: string;
  };
  readonly before: Rollout;
  readonly after: Rollout;
  readonly effect: Hint;
}

export function renderRecordedSignal({ word, before, after, effect }: RecordedSignalView, paint: Paint): string {
  const moved = before.state === after.state ? after.state : `${before.state} → ${after.state}`;
  const nodes = word.nodes.length === 0 ? "" : ` ${word.nodes.map(escapeUnprintable).join(" ")}`;
  const why = word.reason === null ? "" : `: "${escapeUnprintable(word.reason)}"`;
  return [
    `${paint.bold(`${word.say} ${after.id}`)}${nodes} by ${escapeUnprintable(word.by)}${why}`,
    `  ${moved}; ${adviceText(effect, paint)}`,
    "",
  ].join("\n");
}
