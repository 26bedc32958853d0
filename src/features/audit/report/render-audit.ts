import { plural } from "../../../kit/text.ts";
import type { Advice } from "../../../model/next-step.ts";
import { abbreviateNodes, type FleetView } from "../../../output/nodes/fleet-result.ts";
import { excludedFindingLines } from "../../../output/nodes/set-aside.ts";
import { overdueByKind } from "../../../output/text/aging-lines.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { fitText } from "../../../output/text/fit-lines.ts";
import { nextLines } from "../../../output/text/next-steps.ts";
import { phraseText } from "../../../output/text/phrase.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { awaitsData } from "../../../plan/data/awaiting-cause.ts";
import { rolloutStatus } from "../../../plan/fleet/unit-status.ts";
import { splitBrokenResources } from "../../../plan/status/broken-resources.ts";
import { auditSections } from "./audit-sections.ts";
import type { AuditSection, AuditView } from "./audit-view.ts";
import { nodesOf } from "./drift-causes.ts";

/** Renders an audit for the terminal. It ends with a summary and the most urgent step; several steps also stand with their causes. */
export function renderAudit(
  view: AuditView,
  { leftOut }: FleetView,
  paint: Paint,
  keepCommands: readonly string[] = [],
): string {
  const sections = auditSections(view);
  // Unmerged changes come first, because every other command acts on main.
  const steps: readonly Advice[] =
    view.toMain === null
      ? sections.flatMap(({ causes }) => causes.map(({ advice }) => advice)).filter(({ length }) => length > 0)
      : [[{ do: "run", command: view.toMain }]];

  const lines = [
    ...sections.flatMap((section) => sectionLines(section, steps.length > 1, paint)),
    ...keepLines(keepCommands),
    ...(view.aside.length === 0 ? [] : [...excludedFindingLines(view.aside, paint), ""]),
    ...recordingLines(view, paint),
    ...(view.nothing === null ? [] : [paint.red(view.nothing)]),
    ...(leftOut.nodes.length === 0 ? [] : [paint.dim(`not selected: ${plural(leftOut.nodes.length, "node")}`)]),
    summaryLine(view),
    ...nextLines(steps[0] ?? [], paint).map(paint.bold),
  ];
  return fitText(lines, paint);
}

function sectionLines({ title, kind, causes }: AuditSection, hasSteps: boolean, paint: Paint): readonly string[] {
  const count = new Set(causes.flatMap(({ nodes }) => nodes)).size || causes.length;
  return [
    `${paint.bold(kind === "problem" ? paint.red(title) : paint.yellow(title))} (${count})`,
    ...causes.flatMap(({ words, advice }) => [
      `  ${phraseText(words)}`,
      ...(hasSteps ? nextLines(advice, paint).map((line) => `    ${line}`) : []),
    ]),
    "",
  ];
}

/** One command shows the form of all. */
function keepLines([first, ...others]: readonly string[]): readonly string[] {
  if (first === undefined) return [];
  return [`To keep ${others.length === 0 ? "the" : "an"} edit instead: ${escapeUnprintable(first)}`, ""];
}

function recordingLines({ recorded }: AuditView, paint: Paint): readonly string[] {
  if (recorded.ok === true) return [];
  if (recorded.ok === null) return [paint.dim(`not recorded: ${escapeUnprintable(recorded.why)}`)];
  return [
    `${paint.red("error")} ${recorded.code}: nothing was recorded: ${escapeUnprintable(recorded.message)}`,
    `  ${paint.dim(escapeUnprintable(recorded.hint))}`,
  ];
}

function summaryLine(view: AuditView): string {
  const { outcomes, unread, intentional, behind = [], revoked = [] } = view;
  const failed = new Set<string>(
    view.plans
      .filter((plan) => rolloutStatus(plan).standing === "failed" && !rolloutStatus(plan).isUnknown)
      .map(({ unit }) => unit.id),
  );

  const awaiting = new Set<string>(view.plans.flatMap((plan) => (awaitsData(plan) ? plan.unit.id : [])));
  const { jobs, others } = splitBrokenResources(view.broken);
  const counted = Object.entries({
    "with revoked access that still works": revoked,
    "with an exposed secret": view.exposedSecrets ?? [],
    "out of service": view.drained,
    "with a leftover that needs an answer": view.leftovers ?? [],
    "with a failed job": jobs,
    "with something that does not work": others,
    "behind on upgrades": behind,
    "changed on the node": view.corrective,
    ...Object.fromEntries(
      overdueByKind(view.aging).map(({ kind, overdue }) => [`with a ${kind.noun} ${kind.lapse}`, overdue] as const),
    ),
    "waiting for data": intentional.filter(({ unit }) => awaiting.has(unit)),
    "behind after a failed rollout": intentional.filter(({ unit }) => failed.has(unit) && !awaiting.has(unit)),
    "waiting for rollout": intentional.filter(({ unit }) => !failed.has(unit)),
  });

  const parts = [
    `${outcomes.filter(({ outcome }) => outcome === "converged").length} as declared`,
    ...counted.flatMap(([words, findings]) => (findings.length === 0 ? [] : `${nodesOf(findings).length} ${words}`)),
    ...(unread.length === 0 ? [] : [`${unread.length} not observed (${abbreviateNodes(unread)})`]),
  ];
  return `audit of ${plural(outcomes.length, "node")}, generation ${view.generation}: ${parts.join(", ")}`;
}
