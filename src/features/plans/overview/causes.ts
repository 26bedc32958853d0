import { plural } from "../../../kit/text.ts";
import type { PlanCause, PlannedItem, PlannedUnit } from "../../../model/document/plan-document.ts";
import { describeNonTextComparison } from "../../../output/text/content-diff.ts";
import { code, list, nodeNames, type Phrase, phrase, strong } from "../../../output/text/phrase.ts";
import { isDestructive } from "../comment/words.ts";
import {
  distinct,
  type Effect,
  effectsOf,
  groupAlike,
  isNewUnit,
  nodesOf,
  unitNames,
  unitsOfEffects,
} from "./effects.ts";
import { nameRoleChanges } from "./other-changes.ts";
import { changeKey, linesWithSign, shortDiff } from "./short-diff.ts";

/** A change of a file's content that no changed value explains. */
export interface ShownDiff {
  readonly title: Phrase;
  readonly lines: readonly string[];
  /** The {@link changeKey} of the diff. */
  readonly key: string;
  /** Set for lines that wait behind a rollback, and are no part of the planned change. */
  readonly isHeld?: boolean;
}

/** Why nodes change. */
export interface Causes {
  /** The variables, secrets and versions with their old and new values. */
  readonly values: readonly Phrase[];
  /** The variables and secrets that explain a diff, with the nodes that get it. */
  readonly reach: readonly { readonly cause: PlanCause; readonly nodes: readonly string[] }[];
  /** Edits come before new files. */
  readonly diffs: readonly ShownDiff[];
  /** The remaining changes, in one line for each unit. */
  readonly others: readonly Phrase[];
}

export function causesOf(causes: readonly PlanCause[], units: readonly PlannedUnit[]): Causes {
  const effects = units.flatMap(ownEffects).filter(({ item }) => item.verb !== "noop");
  const explained = new Map(effects.map((effect) => [effect, causesOfDiff(diffOf(effect.item), causes)]));

  // The versions of a downgrade are among the dangers.
  const resources = new Set(effects.flatMap(({ item }) => (item.params.downgrade === true ? [] : item.resource)));
  const shown = causes.filter((cause) =>
    cause.kind === "field" ? isOwnField(cause, causes, resources) : units.length > 0,
  );
  const named = new Set(shown.flatMap(({ kind, places }) => (kind === "variable" ? [] : places)));
  const rest = effects.filter((effect) => explained.get(effect)?.length === 0);

  const explainedBy = (cause: PlanCause): readonly Effect[] =>
    effects.filter((effect) => explained.get(effect)?.includes(cause));
  const reach = causes.slice(0, MAX_EXPLAINING).map((cause) => ({ cause, nodes: nodesOf(explainedBy(cause)) }));
  return {
    values: shown.map((cause) => valueLine(cause, explainedBy(cause))),
    reach: reach.filter(({ nodes }) => nodes.length > 0),
    diffs: shownDiffs(rest.filter(isShownAsDiff)),
    others: units.flatMap((unit) =>
      otherLines(
        unit,
        rest.filter((effect) => effect.unit === unit && !isShownAsDiff(effect) && !named.has(effect.item.resource)),
      ),
    ),
  };
}

/** Leaves out the nodes that also get an earlier change, unless no other node shows this one. */
function ownEffects(unit: PlannedUnit): readonly Effect[] {
  const alone = unit.groups.filter(({ nodes }) => !includesEarlierChange(unit, nodes));
  return effectsOf(unit, alone.length > 0 ? alone : unit.groups);
}

export function includesEarlierChange({ carries, stages = [] }: PlannedUnit, nodes: readonly string[]): boolean {
  if (carries === undefined) return false;
  const later = stages.slice(stages.findIndex(({ name }) => name === carries.stage));
  const behind = new Set(later.flatMap((stage) => stage.nodes));
  return nodes.some((node) => behind.has(node));
}

/** A whole new role is summarized instead, and a cron job is shown as the command that it runs. */
function isShownAsDiff({ item }: Effect): boolean {
  const isEdit = diffOf(item) !== null && item.kind !== "remove" && item.basis !== "unknown";
  return (
    isEdit &&
    (item.verb === "run" ? !item.reasons.includes("has-not-run") : item.runs.every(({ step }) => step !== "apply"))
  );
}

function diffOf({ content }: PlannedItem): string | null {
  return content?.status === "text" ? content.diff : null;
}

/** Comparing more values with every diff would be slow, and no reader follows that many. */
const MAX_EXPLAINING = 50;

/** Returns the values that explain a diff completely: replacing them in its old lines gives its new lines. */
function causesOfDiff(diff: string | null, causes: readonly PlanCause[]): readonly PlanCause[] {
  if (diff === null || causes.length === 0) return [];

  const before = linesWithSign(diff, "-");
  const after = linesWithSign(diff, "+");
  if (before.length !== after.length) return [];

  const used = new Set<PlanCause>();
  const replaced = before.map((line, index) =>
    causes.slice(0, MAX_EXPLAINING).reduce((text, cause) => {
      const { kind, from, to } = cause;
      if (kind === "field" || !from || to === null || text === after[index]) return text;
      if (!text.includes(from) || !after[index]?.includes(to)) return text;
      used.add(cause);
      return text.split(from).join(to);
    }, line),
  );
  return replaced.every((line, index) => line === after[index]) ? [...used] : [];
}

/** A version that a variable sets is named once, as that variable. */
function isOwnField(
  { places, from, to }: PlanCause,
  causes: readonly PlanCause[],
  planned: ReadonlySet<string>,
): boolean {
  const isSetBy = (cause: PlanCause): boolean =>
    cause.kind === "variable" && !!cause.from && from?.split(cause.from).join(cause.to ?? "") === to;
  return places.some((place) => planned.has(place)) && !causes.some(isSetBy);
}

function valueLine({ kind, name, places, from, to }: PlanCause, explained: readonly Effect[]): Phrase {
  const where = list(places.map(code), 3);
  const change = phrase`${from === null ? "not set" : code(from)} → ${to === null ? "not set" : code(to)}`;
  if (kind === "field") return phrase`${where} ${name}: ${change}`;
  const files = distinct(explained.map(({ item }) => item.resource));
  const what = files.length > 2 ? phrase`${plural(files.length, "file")}` : list(files.map(code));
  const reach = files.length === 0 ? [] : phrase`. It changes ${what} of ${unitsOfEffects(explained)}`;
  if (kind === "variable") return phrase`${strong("Variable")} ${code(name)}: ${change} in ${where}${reach}.`;
  const uses = files.length < places.length ? phrase`. It is used by ${list(places.map(code), places.length)}` : reach;
  return phrase`${strong("Secret")} ${code(name)} gets a new value (revision ${change})${uses}.`;
}

function shownDiffs(effects: readonly Effect[]): readonly ShownDiff[] {
  const keyOf = ({ item }: Effect): string => changeKey(item.resource, diffOf(item) ?? "");
  const alike = groupAlike(effects, keyOf);
  const variants = new Map(
    groupAlike(alike, ([{ item }]) => item.resource).map((all) => [all[0][0].item.resource, all.length]),
  );

  return alike
    .toSorted((a, b) => Number(a[0].item.kind === "create") - Number(b[0].item.kind === "create"))
    .flatMap((those) => {
      const { item, unit, nodes } = those[0];
      const example = item.example === undefined ? [] : phrase`, as on ${code(item.example.name)}`;
      const on = (variants.get(item.resource) ?? 0) > 1 ? phrase` on ${nodeNames(nodesOf(those))}` : example;
      const origin = unit.unrelated
        ? ""
        : includesEarlierChange(unit, nodes)
          ? ", together with the earlier change"
          : "";

      const state = item.kind === "create" ? "new, " : "";
      const diff = {
        title: phrase`${code(item.resource.replace(/^file:/, ""))} (${state}${unitsOfEffects(those)})${on}${origin}`,
        lines: shortDiff(diffOf(item) ?? ""),
        key: keyOf(those[0]),
      };
      return separateHeldLines(diff, those[0]);
    })
    .toSorted((a, b) => Number(a.isHeld === true) - Number(b.isHeld === true));
}

/** Shows the lines of the planned change apart from those that a rollback holds. */
function separateHeldLines(diff: ShownDiff, { unit: { held }, item }: Effect): readonly ShownDiff[] {
  if (held?.own_lines === undefined) return [diff];

  const own = new Set(held.own_lines.find(({ resource }) => resource === item.resource)?.lines);
  const isChanged = (line: string): boolean => /^[-+]/.test(line);
  const [mine, others] = [true, false].map((isOwn) =>
    diff.lines.filter((line) => isChanged(line) && own.has(line) === isOwn),
  );
  const ofChange = { ...diff, title: phrase`${diff.title}, from this change` };
  const ofHold = { ...diff, title: phrase`${diff.title}, held with ${nameRoleChanges(held.changes)}`, isHeld: true };
  if (!mine?.length || !others?.length) return [mine?.length ? ofChange : ofHold];

  return [
    { ...ofChange, lines: mine },
    { ...ofHold, lines: others },
  ];
}

function isCommand({ verb, runs }: PlannedItem): boolean {
  return verb === "run" && runs.length > 0;
}

function otherLines(unit: PlannedUnit, effects: readonly Effect[]): readonly Phrase[] {
  // Restarts are in the headline, and commands and removals are among the dangers.
  const rest = effects.filter(({ item }) => item.kind !== "restart" && !isCommand(item) && !isDestructive(item));
  const items = groupAlike(rest, ({ item }) => itemPhrase(item)).map(([{ item }]) => itemPhrase(item));
  const name = unitNames([unit.unit]);
  if (!isNewUnit(unit)) {
    const isWhole = effects.every(({ item }) => item.basis === "unknown") && effects.length > 1;
    return items.length === 0 ? [] : [phrase`${isWhole ? "Applies" : "Changes in"} ${name}: ${list(items)}`];
  }

  const title = unit.title === "" ? [] : phrase` (${unit.title.replace(/\.$/, "")})`;
  return [phrase`${strong("New")} ${name}${title}${items.length === 0 ? [] : phrase`: ${list(items)}`}`];
}

function itemPhrase(item: PlannedItem): Phrase {
  const facts = itemFacts(item);
  return facts.length === 0 ? code(item.resource) : phrase`${code(item.resource)} (${facts.join(", ")})`;
}

/** Returns what an item changes, such as its versions or its mode. */
export function itemFacts({ params, detail, content, kind, verb, reasons }: PlannedItem): readonly string[] {
  const text = (key: string): readonly string[] => (typeof params[key] === "string" ? [params[key]] : []);
  return [
    ...(kind === "create" ? ["new"] : []),
    [...text("from"), ...text("version").filter((version) => version !== "present")].join(" → "),
    ...(verb === "run" ? text("run") : []),
    ...(verb === "chmod" ? text("mode") : []),
    ...(verb === "chown" ? [[...text("owner"), ...text("group")].join(":")] : []),
    ...(verb === "start" || verb === "enable" ? [verb] : []),
    ...(detail === undefined ? [] : [detail]),
    ...(reasons.includes("missing") || content === null || content.status === "text"
      ? []
      : [content.status === "changed" ? content.message : describeNonTextComparison(content)]),
  ].filter((fact) => fact !== "");
}
