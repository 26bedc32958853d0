import { baseName, isWithin } from "../../../kit/paths.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { PlannedItem } from "../../../model/document/plan-document.ts";
import { plannedContainers, untouchedServices } from "../../../model/node/planned-container.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { restartKindOf } from "../../../plan/document/blast-radius.ts";
import { resourceProvides } from "../../../resources/index.ts";
import { itemFacts } from "../overview/causes.ts";
import { distinct, groupAlike, nodesOf, type WorkItem } from "../overview/effects.ts";
import { contentLines } from "./render-plan.ts";

/** Returns ` on NODES`, or nothing for all the nodes of a unit's heading. */
export type PlaceFormatter = (nodes: readonly string[]) => string;

const MAX_NAMES = 12;

/** Lists the ordinary changes of a unit, in one line for each action. */
export function itemLines(effects: readonly WorkItem[], placeOf: PlaceFormatter): readonly string[] {
  const paths = effects.map(({ item }) => nameOf(item));
  const isImplied = (item: PlannedItem): boolean =>
    item.verb === "install" &&
    resourceProvides(item, "directory") &&
    paths.some((path) => path !== nameOf(item) && isWithin(path, nameOf(item)));

  const ordinary = effects.filter(({ item }) => actionOf(item) !== null && !isImplied(item));
  const entries = groupAlike(ordinary, ({ item }) => [actionOf(item), item.resource, factsOf(item)]).map((those) => ({
    item: those[0].item,
    place: placeOf(nodesOf(those)),
  }));
  return groupAlike(entries, ({ item, place }) => [actionOf(item), place]).map((those) => {
    const { item, place } = those[0];
    return escapeUnprintable(`${actionOf(item)} ${listItems(those.map((entry) => entry.item))}${place}`);
  });
}

/** Shows how each file changes. */
export function diffLines(effects: readonly WorkItem[], placeOf: PlaceFormatter, paint: Paint): readonly string[] {
  const changing = effects.filter(({ item }) => item.content !== null);
  return groupAlike(changing, ({ item }) => [item.resource, item.content]).flatMap((those) => {
    const { item } = those[0];
    return [`${escapeUnprintable(item.resource)}${placeOf(nodesOf(those))}:`, ...contentLines(item, paint)];
  });
}

const ACTIONS: Partial<Record<PlannedItem["verb"], string>> = {
  upgrade: "Upgrades",
  write: "Writes",
  chmod: "Sets the mode of",
  chown: "Sets the owner of",
  start: "Starts",
  enable: "Enables",
  run: "Runs",
};

/** Returns null for an item that the lines about stacks, commands or dangers describe. */
function actionOf(item: PlannedItem): string | null {
  const { kind, verb, runs, params } = item;
  const isDanger = ["remove", "keep", "obstacle"].includes(kind) || params.downgrade === true;
  const isCommand = verb === "run" && runs.length > 0;
  if (isDanger || isCommand || [...plannedContainers(item), ...untouchedServices(item)].length > 0) return null;

  const restart = restartKindOf(item);
  const action = verb === "install" ? (resourceProvides(item, "package") ? "Installs" : "Creates") : ACTIONS[verb];
  if (restart === null) return action ?? null;
  if (action !== undefined && verb !== "start" && kind !== "restart") return `${action} and ${restart}s`;
  return restart === "reload" ? "Reloads" : "Restarts";
}

/** Paths, packages and services need no type beside their name. */
function nameOf(item: PlannedItem): string {
  const name = item.resource.replace(`${item.type}:`, "");
  const isClear = name.startsWith("/") || /\.(service|timer|socket)$/.test(name) || resourceProvides(item, "package");
  return isClear ? name : item.resource;
}

function factsOf(item: PlannedItem): string {
  const facts = itemFacts({ ...item, content: null }).filter((fact) => fact !== item.verb && fact !== "new");
  return facts.length === 0 ? "" : ` (${facts.join(", ")})`;
}

/** Names the directory once if all items are files in it. */
function listItems(items: readonly PlannedItem[]): string {
  const [directory = "", ...others] = distinct(items.map((item) => /^\/.*(?=\/)/s.exec(nameOf(item))?.[0] ?? ""));
  const sharesDirectory = items.length > 1 && directory !== "" && others.length === 0;
  const names = items.map((item) => (sharesDirectory ? baseName(nameOf(item)) : nameOf(item)) + factsOf(item));

  const rest = names.length > MAX_NAMES ? " (--verbose lists all)" : "";
  return `${abbreviateList(names, MAX_NAMES)}${sharesDirectory ? ` in ${directory}` : ""}${rest}`;
}
