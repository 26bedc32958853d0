import { plural } from "../../../kit/text.ts";
import { firstAdvice, isSameAdvice } from "../../../model/combine-advice.ts";
import type { UnitStatusCode } from "../../../model/document/unit-status-code.ts";
import { type Advice, adviceOf, RECONCILE } from "../../../model/next-step.ts";
import { offerFailedLogs } from "../../../model/node/failure-logs.ts";
import { type NodeOutcome, OUTCOMES } from "../../../model/node/node-outcome.ts";
import type { WitnessFinding } from "../../../model/node/witness-finding.ts";
import { describeOutcome } from "../../../output/nodes/describe-outcome.ts";
import { failingCheckLines } from "../../../output/nodes/failing-checks.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { alignColumns } from "../../../output/text/columns.ts";
import { adviceText, nextLines } from "../../../output/text/next-steps.ts";
import { formatNodeNames } from "../../../output/text/node-names.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { failuresFirst } from "../../../plan/fleet/unit-status.ts";
import type { OpenLeftover } from "../../../plan/leftovers/open-leftovers.ts";
import { commandsFor } from "../../../plan/leftovers/open-leftovers.ts";
import type { RolloutSummary } from "../../../plan/rollout/summarize-rollout.ts";
import { describePackageList, type PackageList } from "../../../plan/stages/package-list.ts";
import type { RevokedAccess } from "../../../plan/status/revoked-access.ts";
import { labelStatus, statusColour } from "../../board/status-labels.ts";
import { groupAlike } from "../../plans/overview/effects.ts";
import { waveProgressLines, wrapAndIndent } from "./progress.ts";

/** A unit's status after a run, prepared for display. */
export interface UnitView {
  readonly unit: string;
  readonly standing: UnitStatusCode;
  readonly awaitsData?: boolean;
  readonly isUnknown?: boolean | undefined;
  readonly detail: string;
  readonly advice: Advice;
  readonly applied: number;
  readonly targets: number;
  readonly escapes: readonly { readonly gate: string; readonly reason: string; readonly by: string }[];
  readonly packageLists?: readonly PackageList[] | undefined;
}

/** The reason why a run ended early. */
export type StopView =
  | { readonly reason: "budget" | "interrupted" }
  | { readonly reason: "lock-lost"; readonly by: string }
  | { readonly reason: "unrecorded"; readonly code: string; readonly message: string; readonly hint: string };

export interface ShardedWaveSummary {
  readonly unit: string;
  readonly nodes: number;
  readonly jobs: number;
}

export function describeShardedWave({ unit, nodes, jobs }: ShardedWaveSummary): string {
  return `${unit}: ${nodes} nodes are left to ${plural(jobs, "job")} of this run`;
}

/** The result of a merge run, prepared for display. */
export interface ReconcileView {
  readonly run_id: string;
  readonly generation: number;
  readonly commit: string | null;
  readonly units: readonly UnitView[];
  /** The progress of each rollout that this run worked on. */
  readonly courses: readonly RolloutSummary[];
  readonly outcomes: readonly (NodeOutcome & { readonly unit: string })[];
  /** The names of the nodes that were unreachable. */
  readonly silent: readonly string[];
  readonly revoked?: readonly RevokedAccess[];
  readonly witnesses?: readonly WitnessFinding[];
  readonly leftovers?: readonly OpenLeftover[];
  readonly stopped: StopView | null;
  readonly unrecorded: readonly string[];
  readonly unpublished: { readonly code: string; readonly message: string } | null;
  readonly damaged: readonly { readonly path: string; readonly message: string }[];
  /** The wave that was handed to shard jobs, or null if there is none. */
  readonly left: ShardedWaveSummary | null;
  /** The previous lock holder and the reason for the takeover, or null if the lock was free. */
  readonly tookOver: string | null;
  /** The command that gets local changes onto main, or null if there are none. */
  readonly toMain: string | null;
}

/** Renders the result of `reconcile`: overrides first, then each rollout, then the next step. */
export function renderReconcile(view: ReconcileView, paint: Paint): string {
  const courses = new Map(view.courses.map((course) => [course.unit, course]));
  const remarked = new Set(view.outcomes.flatMap(({ unit, message }) => (message === "" ? [] : unit)));
  const quiet = view.units.filter(
    ({ unit, standing }) => !courses.has(unit) && !remarked.has(unit) && QUIET.has(standing),
  );
  const told = view.units.filter((unit) => !quiet.includes(unit));
  const next = nextStep(view);

  const headings = alignColumns(told.map((unit) => unitCells(unit, paint)));
  const stories = told.map((unit) => unitLines(unit, courses.get(unit.unit), { ...view, next }, paint).join("\n"));
  const lines = [
    ...warningHeaderLines(view, paint),
    // Consecutive units with identical details print those details only once.
    ...headings.flatMap((heading, index) => {
      const story = stories[index] ?? "";
      return story === "" || story === stories[index + 1] ? [heading] : [heading, story];
    }),
    ...unmanagedLines(view, paint),
    ...quietLines(quiet, paint),
    ...revokedLines(view.revoked, paint),
    ...failingCheckLines(view.witnesses, paint),
    ...openLeftoverLines(view.leftovers, paint),
    "",
    summary(view),
    ...stoppedLines(view, paint),
    ...(view.left === null ? [] : [paint.bold(describeShardedWave(view.left))]),
    ...nextLines(next, paint).map(paint.bold),
  ];
  return `${lines.join("\n")}\n`;
}

/** Lists roles that this run took off their last nodes, since they no longer appear as units. */
function unmanagedLines({ units, outcomes }: ReconcileView, paint: Paint): readonly string[] {
  const known = new Set(units.map(({ unit }) => unit));
  const gone = Map.groupBy(
    outcomes.filter(({ unit }) => !known.has(unit)),
    ({ unit }) => unit,
  );

  return [...gone].flatMap(([unit, own]) => [
    ...wrapAndIndent(
      `no longer managed: ${unit} on ${formatNodeNames([...new Set(own.map(({ node }) => node))].sort())}`,
      "",
      paint.dim,
    ),
    ...remarkLines(own, paint),
  ]);
}

/** Renders what successful visits had to say, such as where they saved a manual edit. */
function remarkLines(outcomes: ReconcileView["outcomes"], paint: Paint): readonly string[] {
  const remarked = outcomes.filter(({ outcome, message }) => OUTCOMES[outcome].good && message !== "");
  return [...Map.groupBy(remarked, ({ message }) => message)].flatMap(([words, nodes]) =>
    wrapAndIndent(`${formatNodeNames(nodes.map(({ node }) => node).sort())}: ${words}`, "    ", paint.yellow),
  );
}

/** The unit statuses that need no attention and are summarized on one line. */
export const QUIET: ReadonlySet<UnitStatusCode> = new Set(["applied", "observed", "no-targets"]);

function quietLines(units: readonly UnitView[], paint: Paint): readonly string[] {
  const folded = (label: string, standing: UnitStatusCode): readonly string[] => {
    // Roles that no node has are not listed.
    const names = units.filter((view) => view.standing === standing && view.targets > 0).map(({ unit }) => unit);
    return names.length === 0 ? [] : wrapAndIndent(`${label}: ${names.join(" ")}`, "", paint.dim);
  };
  return [
    ...folded("up to date", "applied"),
    ...folded("only observed", "observed"),
    ...folded("declined by every node", "no-targets"),
  ];
}

/** Renders a unit's waves, failures, status and next command, without repeating any message. */
function unitLines(
  unit: UnitView,
  course: RolloutSummary | undefined,
  { outcomes, next }: Pick<ReconcileView, "outcomes"> & { readonly next: Advice },
  paint: Paint,
): readonly string[] {
  const own = outcomes.filter((outcome) => outcome.unit === unit.unit);
  const failed = own.filter(({ outcome }) => !OUTCOMES[outcome].good);
  const alike = [...Map.groupBy(failed, outcomeWords)];
  const shown = alike.slice(0, MAX_FAILED);
  const more = alike.length - shown.length;
  const printed = failed.map((outcome) => `${outcome.node} ${outcomeWords(outcome)}`);
  const isPrinted = unit.standing === "silent" && failed.length > 0;

  return [
    ...(course === undefined ? [] : waveProgressLines(course, paint)),
    ...shown.flatMap(([, nodes]) => failureLines(nodes, paint)),
    ...(more > 0 ? [paint.red(`    and ${more} more`)] : []),
    ...logsLines(unit.unit, failed, paint),
    ...remarkLines(own, paint),
    // Whoever approves the next stage must see what the earlier ones installed.
    ...(unit.standing === "staged" ? (unit.packageLists ?? []) : []).flatMap((list) =>
      wrapAndIndent(describePackageList(list), "  "),
    ),
    // The last line of the output has the first next step.
    ...statusLines(
      { ...unit, detail: isPrinted ? "" : unit.detail, advice: isSameAdvice(unit.advice, next) ? [] : unit.advice },
      printed,
      paint,
    ),
  ];
}

/** Renders one failure that some nodes share. It is not wrapped, so that its paths and commands can be copied. */
function failureLines(failures: readonly NodeOutcome[], paint: Paint): readonly string[] {
  const [first] = failures;
  if (first === undefined) return [];
  const names = formatNodeNames(failures.map(({ node }) => node).sort());
  return [`  ${paint.red(escapeUnprintable(describeOutcome(names, first.outcome, first.message)))}`];
}

export function logsLines(unit: string, failures: readonly NodeOutcome[], paint: Paint): readonly string[] {
  const command = offerFailedLogs(unit, failures);
  return command === null ? [] : [`  ${paint.dim(`its logs: ${escapeUnprintable(command)}`)}`];
}

/** The maximum number of distinct failures to print. The rest are in the JSON output and in `rollout nodes`. */
const MAX_FAILED = 10;

/** Renders a unit's status detail and next command, omitting messages that are already in `said`. */
export function statusLines({ detail, advice }: UnitView, printed: readonly string[], paint: Paint): readonly string[] {
  const why = withoutPrinted(detail, printed);
  return [
    ...(why === "" ? [] : wrapAndIndent(why, "  ", paint.yellow)),
    ...(advice.length === 0 ? [] : wrapAndIndent(`next: ${adviceText(advice, paint)}`, "  ")),
  ];
}

/** Printed messages are split the same way as the detail, because they may contain semicolons too. */
export function withoutPrinted(detail: string, printed: readonly string[]): string {
  const told = new Set(printed.flatMap((words) => words.split("; ")));
  return detail
    .split("; ")
    .filter((part) => !told.has(part))
    .join("; ");
}

export function warningHeaderLines({ tookOver, units, damaged }: ReconcileView, paint: Paint): readonly string[] {
  const loud = (words: string): string => paint.red(paint.bold(words));
  const escapes = units.flatMap(({ unit, escapes: own }) =>
    own.map(
      ({ gate, reason, by }) =>
        `${loud(`OVERRIDE ${escapeUnprintable(gate)}`)} ${unit}: "${escapeUnprintable(reason)}" (${escapeUnprintable(by)})`,
    ),
  );

  return [
    ...(tookOver === null ? [] : [`${loud("LOCK TAKEN OVER")}: ${escapeUnprintable(tookOver)}`]),
    ...escapes,
    ...damaged.map(
      ({ path, message }) => `${paint.red("damaged")} ${escapeUnprintable(path)}: ${escapeUnprintable(message)}`,
    ),
  ];
}

export function unitCells(
  { unit, standing, awaitsData, isUnknown, applied, targets }: UnitView,
  paint: Paint,
): readonly string[] {
  const word = statusColour(standing, paint)(labelStatus({ standing, awaitsData, isUnknown }));
  // A recurring parcel has no targets until its first round begins.
  const count = standing === "scheduled" && targets === 0 ? "no round yet" : `${applied} of ${targets} applied`;
  return [paint.bold(unit), word, count];
}

/** Formats an outcome exactly as plan/rollout/fold-rollout.ts does, so that duplicates can be detected. */
export function outcomeWords({ outcome, message }: ReconcileView["outcomes"][number]): string {
  return `${outcome}${message === "" ? "" : `: ${message}`}`;
}

/** With only these statuses, a run that changes nothing has nothing to do. Unreachable nodes are reported separately. */
const IDLE: ReadonlySet<UnitStatusCode> = new Set([
  ...QUIET,
  "scheduled",
  "claimed",
  "silent",
  "down",
  "unsupported",
  "not-qualified",
]);

function summary({ generation, commit, units, courses, outcomes, silent, left }: ReconcileView): string {
  const asked = new Set(outcomes.map(({ node }) => node));
  const bad = new Set(outcomes.filter(({ outcome }) => !OUTCOMES[outcome].good).map(({ node }) => node));

  // A run with nothing due does not check nodes for drift, so the summary points to `audit`.
  const isBlind = courses.length === 0 && silent.length === 0;
  const nothing = `nothing to do${isBlind ? " (rollcall audit finds what was changed by hand)" : ""}`;
  const isDue = left !== null || units.some(({ standing }) => standing === "due");

  const unfinished = units.filter(({ standing }) => !IDLE.has(standing));
  const open = [...Map.groupBy(unfinished, labelStatus)].map(
    ([label, those]) => `${plural(those.length, "unit")} ${label}`,
  );
  const idle = isDue ? "no node changed here" : open.length > 0 ? `no node changed; ${open.join(", ")}` : nothing;
  const done = asked.size === 0 ? idle : `${asked.size - bad.size} of ${plural(asked.size, "node")} converged`;
  const away =
    silent.length === 0 ? "" : `; no answer from ${silent.slice(0, 8).join(", ")}${silent.length > 8 ? ", …" : ""}`;

  // A node converges for the units that were due, which says nothing about its manual changes.
  const drifted = units.filter(({ standing }) => standing === "drift").length;
  const drift =
    asked.size === 0 || drifted === 0
      ? ""
      : ` for what was due; ${plural(drifted, "unit")} changed on the node and not repaired`;
  return `generation ${generation} at ${commit?.slice(0, 12) ?? "an unmerged working tree"}: ${done}${drift}${away}`;
}

export function stoppedLines({ stopped, unrecorded, unpublished }: ReconcileView, paint: Paint): readonly string[] {
  const changed = unrecordedLines(unrecorded).map((line) => `  ${line}`);
  const live =
    unpublished === null
      ? []
      : [`${paint.yellow("not pushed")} ${unpublished.code}: ${escapeUnprintable(unpublished.message)}`];
  return [...(stopped === null ? [] : [stopLine(stopped, paint)]), ...changed, ...live];
}

/** Each name may be someone who still has access, so none is left out. */
export function revokedLines(revoked: readonly RevokedAccess[] | undefined, paint: Paint): readonly string[] {
  return [...Map.groupBy(revoked ?? [], ({ unit, detail }) => `${unit}: ${detail}`)].map(([text, those]) =>
    paint.red(`${escapeUnprintable(text)} on ${formatNodeNames(those.map(({ node }) => node))}`),
  );
}

/** Lists each open question once, with the commands that answer it for all its nodes. */
export function openLeftoverLines(leftovers: readonly OpenLeftover[] | undefined, paint: Paint): readonly string[] {
  return groupAlike(leftovers ?? [], ({ unit, detail }) => [unit, detail]).flatMap((those) => {
    const [first] = those;
    const { unit, detail } = first;
    const nodes = those.map(({ node }) => node);
    const commands = commandsFor(first, nodes);
    const lines = [`${unit} on ${formatNodeNames(nodes)}: ${detail}`, ...commands.map((command) => `  ${command}`)];
    return lines.map((line, index) => (index === 0 ? paint.red(escapeUnprintable(line)) : escapeUnprintable(line)));
  });
}

export function unrecordedLines(nodes: readonly string[]): readonly string[] {
  return nodes.length === 0 ? [] : [`changed but not recorded: ${nodes.join(", ")}; the next run checks them again`];
}

export function stopLine(stopped: StopView, paint: Paint): string {
  switch (stopped.reason) {
    case "budget":
      return `${paint.yellow("time limit reached")}; progress is recorded, the next run continues`;
    case "interrupted":
      return `${paint.yellow("interrupted")}; progress is recorded, the next run continues`;
    case "lock-lost":
      return `${paint.red("error")} lock-lost: this run lost the fleet lock and stopped; holder now: ${escapeUnprintable(stopped.by)}`;
    case "unrecorded":
      return `${paint.red("error")} ${stopped.code}: ${escapeUnprintable(stopped.message)}`;
  }
}

/** Returns the one step to take next. It is printed last, so that it stays on the screen. */
export function nextStep({ units, stopped, toMain, left }: ReconcileView): Advice {
  if (left !== null) return [];
  if (stopped !== null) return stopped.reason === "unrecorded" ? adviceOf(stopped.hint) : [RECONCILE];
  if (toMain !== null) return [{ do: "run", command: toMain }];
  return firstAdvice(...failuresFirst(units).map(({ advice }) => advice));
}
