import { plural } from "../../../kit/text.ts";
import { affectedNodes } from "../../../model/document/affected-nodes.ts";
import type { PlanCause, PlannedItem, PlannedUnit } from "../../../model/document/plan-document.ts";
import { describeNonTextComparison } from "../../../output/text/content-diff.ts";
import { code, list, nodeNames, type Phrase, phrase, strong } from "../../../output/text/phrase.ts";
import { isOverwriting } from "../../../plan/document/planned-item.ts";
import { appliesOnce } from "../../../resources/index.ts";
import { isDestructive } from "../comment/words.ts";
import { changeKey, diffTitleOf, linesWithSign, MIXED_TITLE, shortDiff } from "../document/diff-lines.ts";
import { changesNode } from "../parts/performed-work.ts";
import { distinct, groupAlike, isNewUnit, nodesOf, unitNames, unitsOfEffects, type WorkItem } from "./effects.ts";

/** A change of a file's content that no changed value explains. */
export interface ShownDiff {
  readonly title: Phrase;
  readonly lines: readonly string[];
  /** The {@link changeKey} of the diff. */
  readonly key: string;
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

/** Explains the items of one part of a plan by these causes. `units` are those that the part introduces or changes. */
export function causesOf(
  causes: readonly PlanCause[],
  items: readonly WorkItem[],
  units: readonly PlannedUnit[],
): Causes {
  const effects = items.filter(({ item }) => item.verb !== "noop");
  const explained = new Map(effects.map((effect) => [effect, causesOfDiff(diffOf(effect.item), causes)]));

  // The versions of a downgrade are among the dangers, and the keys of what is removed no longer matter.
  const resources = new Set(
    effects.flatMap(({ item }) => (item.params.downgrade === true || item.kind === "remove" ? [] : item.resource)),
  );
  const shown = causes.filter((cause) => cause.kind !== "field" || isOwnField(cause, causes, resources));
  const named = new Set(shown.flatMap(({ kind, places }) => (kind === "variable" ? [] : places)));
  const rest = effects.filter((effect) => explained.get(effect)?.length === 0);

  const explainedBy = (cause: PlanCause): readonly WorkItem[] =>
    effects.filter((effect) => explained.get(effect)?.includes(cause));
  const reach = causes.slice(0, MAX_EXPLAINING).map((cause) => ({ cause, nodes: nodesOf(explainedBy(cause)) }));
  return {
    values: withMovedVariables(shown).map((cause) => valueLine(cause, explainedBy(cause))),
    reach: reach.filter(({ nodes }) => nodes.length > 0),
    diffs: shownDiffs(rest.filter(isShownAsDiff)),
    others: distinct([...units, ...rest.map(({ unit }) => unit)].map(({ unit }) => unit)).flatMap((id) =>
      otherLines(
        id,
        units.find(({ unit }) => unit === id),
        rest.filter((effect) => effect.unit.unit === id && !isShownAsDiff(effect) && !named.has(effect.item.resource)),
      ),
    ),
  };
}

/** Joins the removal of a variable from some files and its addition to others, if its value stays. */
function withMovedVariables(
  causes: readonly PlanCause[],
): readonly (PlanCause & { readonly left?: readonly string[] })[] {
  const isMove = (old: PlanCause, now: PlanCause): boolean =>
    old.kind === "variable" && old.name === now.name && old.to === null && now.from === null && old.from === now.to;

  return causes.flatMap((cause) => {
    if (causes.some((other) => isMove(cause, other))) return [];
    const old = causes.find((other) => isMove(other, cause));
    return old === undefined ? cause : { ...cause, left: old.places };
  });
}

/** A whole new role is summarized instead, and a cron job is shown as the command that it runs. */
function isShownAsDiff({ item }: WorkItem): boolean {
  // An upgrade is always new, and its configs are compared with their text in git.
  const hasKnownText = item.basis !== "unknown" || appliesOnce(item);
  const isEdit = diffOf(item) !== null && item.kind !== "remove" && hasKnownText;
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
      if (kind === "field" || kind === "setting" || !from || to === null || text === after[index]) return text;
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

function valueLine(cause: PlanCause & { readonly left?: readonly string[] }, explained: readonly WorkItem[]): Phrase {
  const { kind, name, places, from, to, left } = cause;
  const where = list(places.map(code), 3);
  const change = phrase`${from === null ? "not set" : code(from)} → ${to === null ? "not set" : code(to)}`;
  if (kind === "field") return phrase`${where} ${name}: ${change}`;
  if (kind === "setting") return phrase`${strong("Setting")} ${code(name)} of ${unitNames(places)}: ${change}.`;
  if (left !== undefined)
    return phrase`${strong("Variable")} ${code(name)} moves from ${list(left.map(code), 3)} to ${where}, and stays ${code(to ?? "")}.`;

  const files = distinct(explained.map(({ item }) => item.resource));
  const what = files.length > 2 ? phrase`${plural(files.length, "file")}` : list(files.map(code));
  const reach = files.length === 0 ? [] : phrase`. It changes ${what} of ${unitsOfEffects(explained)}`;
  if (kind === "variable") return phrase`${strong("Variable")} ${code(name)}: ${change} in ${where}${reach}.`;

  // A new use is a trust change, so a long list of the old ones would only repeat earlier reviews.
  const users = places.length > 3 ? phrase`the same ${places.length} resources as before` : list(places.map(code));
  const uses = files.length < places.length ? phrase`. It is used by ${users}` : reach;
  return phrase`${strong("Secret")} ${code(name)} gets a new value (revision ${change})${uses}.`;
}

function shownDiffs(effects: readonly WorkItem[]): readonly ShownDiff[] {
  const keyOf = ({ item }: WorkItem): string => changeKey(item.resource, diffOf(item) ?? "");
  const alike = groupAlike(effects, keyOf);
  const variants = new Map(
    groupAlike(alike, ([{ item }]) => item.resource).map((all) => [all[0][0].item.resource, all.length]),
  );

  return alike
    .toSorted((a, b) => Number(a[0].item.kind === "create") - Number(b[0].item.kind === "create"))
    .map((those) => {
      const { item } = those[0];
      const example = item.example === undefined ? [] : phrase`, as on ${code(item.example.name)}`;
      const on = (variants.get(item.resource) ?? 0) > 1 ? phrase` on ${nodeNames(nodesOf(those))}` : example;
      const mixed = diffTitleOf(diffOf(item) ?? "") === MIXED_TITLE ? ", together with this change" : "";

      const state = item.kind === "create" ? "new, " : "";
      return {
        title: phrase`${code(item.resource.replace(/^file:/, ""))} (${state}${unitsOfEffects(those)})${on}${mixed}${describeInPlace(those)}`,
        lines: shortDiff(diffOf(item) ?? ""),
        key: keyOf(those[0]),
      };
    });
}

function describeInPlace(effects: readonly WorkItem[]): string {
  return effects.every(({ when }) => when === "in-place") ? ". Nodes already have this" : "";
}

function isCommand({ verb, runs }: PlannedItem): boolean {
  return verb === "run" && runs.length > 0;
}

function otherLines(id: string, unit: PlannedUnit | undefined, effects: readonly WorkItem[]): readonly Phrase[] {
  // Restarts are in the headline, and commands and the author's removals and overwrites are among the dangers.
  const isSaid = ({ item, part, when }: WorkItem): boolean =>
    item.kind === "restart" ||
    isCommand(item) ||
    ((isDestructive(item) || isOverwriting(item)) && part === "this-change" && when !== "in-place");
  const rest = effects.filter((effect) => !isSaid(effect));
  const items = groupAlike(rest, ({ item }) => itemPhrase(item)).map(([{ item }]) => itemPhrase(item));
  const name = unitNames([id]);
  const title = unit === undefined || unit.title === "" ? [] : phrase` (${unit.title.replace(/\.$/, "")})`;

  if (unit?.library !== undefined && isNewUnit(unit))
    return [phrase`${strong("New")} ${name}${title}, unedited from rollcall's library`];
  const takesOver = unit?.kind === "role" && unit.groups.length === 0 && affectedNodes(unit).length > 0;
  if (unit !== undefined && isNewUnit(unit) && takesOver)
    return [phrase`${strong("New")} ${name}${title}. The nodes already have its resources.`];
  if (unit !== undefined && isNewUnit(unit))
    return [phrase`${strong("New")} ${name}${title}${items.length === 0 ? [] : phrase`: ${list(items)}`}`];
  if (items.length === 0) return [];

  // The resources of a role that only reaches further nodes were reviewed with the role.
  const isWhole = effects.every(({ item }) => item.basis === "unknown" || !changesNode(item)) && items.length > 1;
  if (isWhole) return [phrase`Applies all of ${name} to ${nodeNames(nodesOf(rest))}`];
  return [phrase`Changes in ${name}: ${list(items)}${describeInPlace(rest)}`];
}

function itemPhrase(item: PlannedItem): Phrase {
  const facts = [...(item.kind === "remove" ? ["removed"] : []), ...itemFacts(item)];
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
    ...(verb === "chown" ? [[text("owner").join(), ...text("group")].join(":")] : []),
    ...(verb === "start" || verb === "enable" ? [verb] : []),
    ...(detail === undefined ? [] : [detail]),
    ...(reasons.includes("missing") || content === null || content.status === "text"
      ? []
      : [content.status === "changed" ? content.message : describeNonTextComparison(content)]),
  ].filter((fact) => fact !== "");
}
