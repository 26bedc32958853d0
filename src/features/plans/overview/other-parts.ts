import type { PlanDocument } from "../../../model/document/plan-document.ts";
import type { WorkTime } from "../../../model/document/plan-statement.ts";
import { joinPhrases, nodeNames, type Phrase, phrase } from "../../../output/text/phrase.ts";
import { changesNode } from "../parts/performed-work.ts";
import { type Causes, causesOf } from "./causes.ts";
import { changedNodes, clausesOf } from "./clauses.ts";
import { effectsOf, groupAlike, nodesOf, unitNames } from "./effects.ts";
import { type EarlierChanges, nameOrigins } from "./other-changes.ts";
import { isShownWork, narrowUnits, type ShownUnit } from "./shown-units.ts";

/** Earlier work that this merge lets reach nodes. */
export interface ReleasedWork {
  /** Such as "#41: role `cart` on `web-01`". */
  readonly summary: Phrase;
  readonly causes: Causes;
}

export function releasedWork(units: readonly ShownUnit[], earlier: EarlierChanges): ReleasedWork | null {
  const released = narrowUnits(units, ({ part }) => part === "released").filter(
    (unit) => changedNodes([unit]).length > 0,
  );
  if (released.length === 0) return null;

  const works = released.flatMap(({ groups }) => groups);
  const origins = nameOrigins(works, earlier) ?? phrase`earlier work`;
  const isAll = (time: WorkTime): boolean => works.every(({ when }) => when === time);
  const time = isAll("later") ? ", when the stage opens" : isAll("down") ? ", when the down mark ends" : "";
  return {
    summary: phrase`${origins}: ${unitNames(released.map(({ unit }) => unit))} on ${nodeNames(nodesOf(works))}${time}`,
    causes: causesOf(
      [],
      released.flatMap((unit) => effectsOf(unit)),
      [],
    ),
  };
}

/** Describes the work that main would do just as soon, in one line for each unit. */
export function dueLines(
  document: PlanDocument,
  units: readonly ShownUnit[],
  earlier: EarlierChanges,
): readonly Phrase[] {
  const rounds = document.units
    .filter((unit) =>
      document.parts?.some((work) => work.unit === unit.unit && work.part === "due-anyway" && !isShownWork(work, unit)),
    )
    .map(({ unit, round = 1 }) => phrase`${unitNames([unit])}: round ${round} is due`);

  const due = narrowUnits(units, ({ part }) => part === "due-anyway").map((unit) => {
    const origins = nameOrigins(unit.works, earlier);
    const source =
      unit.next.because === "heal" ? ", to repair drift" : origins === null ? "" : phrase`, from ${origins}`;
    const clauses = clausesOf([unit]).map(({ verb, object }) => phrase`${verb} ${object}`);
    const changing = unit.works.filter(({ items }) => items.some(changesNode));
    const nodes = nodesOf(changing.length > 0 ? changing : unit.works);
    return phrase`${unitNames([unit.unit])} on ${nodeNames(nodes)}${source}: ${clauses.length === 0 ? "is checked again" : joinPhrases(clauses, ", ")}`;
  });
  return [...due, ...rounds];
}

/** Describes the older backlog of nodes that wait, in one line for each thing that they wait for. */
export function backlogLines({ parts = [] }: PlanDocument, earlier: EarlierChanges): readonly Phrase[] {
  const backlog = parts.filter(({ part }) => part === "not-now");
  return groupAlike(backlog, ({ waits }) => waits).map((those) => {
    const origins = nameOrigins(those, earlier);
    const units = unitNames(those.map(({ unit }) => unit));
    return phrase`${units}${origins === null ? "" : phrase`, from ${origins},`} on ${nodeNames(nodesOf(those))}: ${those[0].waits ?? "waits"}`;
  });
}
