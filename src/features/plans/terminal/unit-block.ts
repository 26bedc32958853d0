import { parseJson } from "../../../kit/parse-json.ts";
import { affectedNodes } from "../../../model/document/affected-nodes.ts";
import type { DecisionCode, PlanDocument, PlannedUnit } from "../../../model/document/plan-document.ts";
import {
  dataWarning,
  groupContainers,
  networkNote,
  plannedContainers,
  untouchedServices,
} from "../../../model/node/planned-container.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { QUOTATION_BAR } from "../../../output/text/fit-lines.ts";
import { formatNodeNames } from "../../../output/text/node-names.ts";
import { phraseText } from "../../../output/text/phrase.ts";
import { escapeOutputLines, escapeUnprintable } from "../../../output/text/printable.ts";
import { shortUnitName, toSentence } from "../../../output/text/sentences.ts";
import { serviceNameOfItem } from "../../../plan/document/blast-radius.ts";
import { commandsOf, type PlannedCommand } from "../overview/commands.ts";
import { type Danger, dangersWithin, NO_ROLLBACK } from "../overview/dangers.ts";
import { distinct, type Effect, effectsOf, groupAlike, nodesOf } from "../overview/effects.ts";
import { unitVerb } from "../overview/headline.ts";
import { unitFacts } from "../overview/notices.ts";
import { describeNextAction, hasPlainRollback } from "../overview/plan-words.ts";
import { diffLines, itemLines, type PlaceFormatter } from "./item-lines.ts";
import type { PlanView } from "./render-plan.ts";

/** These compare a node with the other targets of its unit. */
const NEEDS_SEVERAL_NODES: readonly DecisionCode[] = ["last-healthy", "second-canary-missing", "canary"];

const SUMMARIES: Readonly<Record<string, string>> = {
  installs: "new",
  applies: "new",
  "rolls back": "will be rolled back",
  "stops managing": "no longer managed",
};

/** Renders what happens to one unit: a heading, its changes, and what the reader has to weigh. */
export function unitBlock(unit: PlannedUnit, document: PlanDocument, view: PlanView, paint: Paint): readonly string[] {
  const nodes = affectedNodes(unit);
  const isEverywhere = (those: readonly string[]): boolean => those.toSorted().join() === nodes.toSorted().join();
  const placeOf: PlaceFormatter = (those) =>
    those.length === 0 || isEverywhere(those) ? "" : ` on ${formatNodeNames(those)}`;

  const effects = effectsOf(unit);
  const stacks = describeStacks(unit, effects, placeOf);
  const verb = SUMMARIES[unitVerb(unit) ?? ""];
  const headsWithStack = nodes.length > 0 && verb === undefined && stacks.length === 1;
  const summary = headsWithStack ? stacks.join() : summarize(unit, verb);
  const heading = shortUnitName(unit.unit) + (nodes.length === 0 ? "" : ` on ${formatNodeNames(nodes)}`);

  const dangers = dangersWithin(document, unit).filter(
    ({ decisions }) => unit.targets.length > 1 || !decisions.some(({ code }) => NEEDS_SEVERAL_NODES.includes(code)),
  );
  const lines = [
    ...itemLines(effects, placeOf),
    ...(view.diff ? diffLines(effects, placeOf, paint) : []),
    ...(headsWithStack ? [] : stacks.map((text) => `Containers: ${text}`)),
    ...commandLines(commandsOf({ ...document, schedules: [] }, [unit]), effects, placeOf, view, paint),
    ...dangers.map((danger) => dangerLine(danger, paint)),
    ...uncheckedLines(unit, effects, view),
    ...failureLines(unit, dangers),
    ...distinct(effects.flatMap(({ item }) => dataWarning(item) ?? [])).map(
      (warning) => `${paint.yellow("Data")}: ${escapeUnprintable(warning)}`,
    ),
    ...noteLines(unit, summary, placeOf),
  ];
  return [`${paint.bold(heading)}${summary === "" ? "" : `: ${summary}`}`, ...lines.map((line) => `  ${line}`)];
}

/** Without the heading of the full plan, these labels would read as done. */
const FUTURE_LABELS: Readonly<Record<string, string>> = {
  "Backed up": "Will be backed up",
  "Not backed up": "Will not be backed up",
  "No longer managed": "Stays on the node",
};

export function dangerLine({ label, text }: Danger, paint: Paint): string {
  return `${paint.yellow(FUTURE_LABELS[label] ?? label)}: ${phraseText(text).trim()}`;
}

function summarize(unit: PlannedUnit, verb: string | undefined): string {
  if (affectedNodes(unit).length === 0) return escapeUnprintable(`not applied now (${describeNextAction(unit)})`);

  const isUnchanged = unit.groups.length === 0 && unit.repairs === undefined;
  const expectation = unit.rechecked === undefined ? "; no change is expected" : "";
  if (isUnchanged) return verb ?? `will be checked again${expectation}`;
  return verb ?? (unit.next.because === "heal" ? "repairs drift" : "");
}

/** A stack that has the name of its role is not named again. */
function describeStacks(unit: PlannedUnit, effects: readonly Effect[], placeOf: PlaceFormatter): readonly string[] {
  const describe = ({ item }: Effect): string => {
    const stack = serviceNameOfItem(item);
    const untouched = untouchedServices(item);
    const parts = [
      ...groupContainers(plannedContainers(item)).map(([names, what]) => `${names.join(", ")} ${what}`),
      ...(untouched.length === 0 ? [] : [`${untouched.join(", ")} untouched`]),
      networkNote(item) ?? [],
    ];
    return `${stack === shortUnitName(unit.unit) ? "" : `in ${stack}, `}${parts.flat().join("; ")}`;
  };

  const changing = effects.filter(({ item }) => item.verb !== "remove" && plannedContainers(item).length > 0);
  return groupAlike(changing, describe).map((those) => escapeUnprintable(describe(those[0])) + placeOf(nodesOf(those)));
}

const STEPS: Readonly<Record<string, string>> = {
  apply: "Runs",
  validate: "Validates",
  verify: "Verifies",
  health: "Checks the health",
  rollback: "In a rollback, runs",
  "drain out": "Takes the node out of service",
  "drain in": "Puts the node back",
};

/** Prints each command in full, except checks that were reviewed before. A Dockerfile is content, like that of any file. */
function commandLines(
  commands: readonly PlannedCommand[],
  effects: readonly Effect[],
  placeOf: PlaceFormatter,
  { diff }: PlanView,
  paint: Paint,
): readonly string[] {
  const containers = effects.flatMap(({ item }) => plannedContainers(item));
  const isBuild = ({ text }: PlannedCommand): boolean => containers.some(({ dockerfile }) => dockerfile === text);
  const shown = commands.filter((command) => !command.isRoutine && (diff || !isBuild(command)));

  const describe = ({ step, name, as, nodes }: PlannedCommand): string => {
    const isInContainer = as.startsWith("the ");
    const action = isInContainer ? "Runs in" : `${STEPS[step] ?? step}${name === null ? "" : ` for ${name}`} as`;
    return escapeUnprintable(`${action} ${as}${placeOf(nodes)}:`);
  };
  return groupAlike(shown, describe).flatMap((those) => [
    describe(those[0]),
    ...those
      .flatMap(({ text }) => escapeOutputLines(asTyped(text)))
      .map((line) => `${paint.dim(QUOTATION_BAR)} ${line}`),
  ]);
}

/** Shows a list of plain words as the command line that it equals. */
function asTyped(text: string): string {
  const words = parseJson(text);
  const isPlain = Array.isArray(words) && words.every((word) => /^[\w./:=-]+$/.test(word));
  return isPlain ? words.join(" ") : text.trim();
}

function uncheckedLines(
  { routine }: PlannedUnit,
  effects: readonly Effect[],
  { unchecked }: PlanView,
): readonly string[] {
  const services = effects.flatMap(({ item }) =>
    plannedContainers(item)
      .filter(({ service, from, to }) => from && to && unchecked?.has(`${item.resource}/${service}`))
      .map(({ service }) => service),
  );
  if (services.length === 0 || routine?.health) return [];
  return [
    escapeUnprintable(`No declared health check tests that ${distinct(services).join(", ")} answers afterwards.`),
  ];
}

/** The plan ends with the ordinary case, and a danger may have said already that there is no rollback. */
function failureLines(unit: PlannedUnit, dangers: readonly { readonly label: string }[]): readonly string[] {
  const isSaid = unit.rollback.automatic !== true && dangers.some(({ label }) => label === NO_ROLLBACK);
  if (!changesNodes(unit) || hasPlainRollback(unit) || isSaid) return [];
  return [escapeUnprintable(toSentence(`if it fails, ${unit.rollback.on_failure}`))];
}

export function changesNodes(unit: PlannedUnit): boolean {
  return affectedNodes(unit).length > 0 && effectsOf(unit).some(({ item }) => item.kind !== "keep");
}

function noteLines(unit: PlannedUnit, summary: string, placeOf: PlaceFormatter): readonly string[] {
  const facts = unitFacts(unit).filter(({ text }) => !summary.includes(text));
  return [
    ...groupAlike(facts, ({ label, text }) => [label, text]).map(
      (those) => `${those[0].label}${placeOf(nodesOf(those))}: ${those[0].text}`,
    ),
    ...(unit.next.hint === "" ? [] : [`To go on: ${unit.next.hint}`]),
  ].map(escapeUnprintable);
}
