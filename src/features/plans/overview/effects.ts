import type { PlannedItem, PlannedUnit, PlannedWork } from "../../../model/document/plan-document.ts";
import { ownerOf, parseUnit } from "../../../model/unit.ts";
import { code, list, type Phrase, phrase } from "../../../output/text/phrase.ts";
import { belongsToTmuxServer } from "../../../units/agents/unmanaged-sessions.ts";
import type { ShownUnit } from "./shown-units.ts";

/** A planned item with the nodes and the origin of its work. */
export interface WorkItem extends Pick<PlannedWork, "nodes" | "part" | "when"> {
  readonly unit: Pick<PlannedUnit, "unit">;
  readonly item: PlannedItem;
}

/** An item that nodes get. */
export interface Effect extends WorkItem {
  readonly unit: ShownUnit;
}

export function effectsOf(unit: ShownUnit, works: readonly PlannedWork[] = unit.groups): readonly Effect[] {
  return works.flatMap(({ nodes, items, part, when }) => items.map((item) => ({ unit, item, nodes, part, when })));
}

export function itemsOfWork({ unit, nodes, items, part, when }: PlannedWork): readonly WorkItem[] {
  return items.map((item) => ({ unit: { unit }, item, nodes, part, when }));
}

export function nodesOf(those: readonly { readonly nodes: readonly string[] }[]): readonly string[] {
  return distinct(those.flatMap(({ nodes }) => nodes)).toSorted();
}

export function distinct<Value>(values: readonly Value[]): readonly Value[] {
  return [...new Set(values)];
}

/** Groups the members that have an equal key. No group is empty. */
export function groupAlike<Member>(
  members: readonly Member[],
  keyOf: (member: Member) => unknown,
): readonly (readonly [Member, ...Member[]])[] {
  return [...Map.groupBy(members, (member) => JSON.stringify(keyOf(member))).values()] as [Member, ...Member[]][];
}

/** Names a command by its id, and any other resource by what it manages. */
export function itemLabel({ id, resource }: Pick<PlannedItem, "id" | "resource">): string {
  return id === undefined ? resource : `command:${id}`;
}

/** Names units, as in `role web` or `roles api, web`. */
export function unitNames(ids: readonly string[]): Phrase {
  const units = distinct(ids).map((id) => parseUnit(id) ?? { kind: "unit", name: id });
  const kinds = groupAlike(units, ({ kind }) => kind).map((those) => {
    const names = list(those.map(({ name }) => code(name)));
    return phrase`${those[0].kind}${those.length === 1 ? "" : "s"} ${names}`;
  });
  return list(kinds);
}

export function unitsOfEffects(effects: readonly WorkItem[]): Phrase {
  return unitNames(effects.map(({ unit }) => unit.unit));
}

/** Returns whether a unit reaches its nodes for the first time. */
export function isNewUnit({ version, kind, next }: PlannedUnit): boolean {
  return kind === "parcel" ? next.because !== "leaving" : version?.from === null;
}

/** Returns whether a unit is taken off every node on which it has work. */
export function isLeavingUnit({ works, targets }: ShownUnit): boolean {
  const affected = new Set(nodesOf(works));
  const own = targets.filter(({ node }) => affected.has(node));
  return own.length > 0 && own.every(({ action }) => action === "release");
}

/** Nobody has written the resources of an agent, so an overview names the agent in their place. */
export function isLeavingAgent(unit: ShownUnit): boolean {
  return unit.kind === "agent" && isLeavingUnit(unit);
}

export function isTmuxServer({ unit }: ShownUnit): boolean {
  return belongsToTmuxServer({ role: ownerOf(unit) });
}
