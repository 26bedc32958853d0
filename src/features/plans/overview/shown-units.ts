import type { PlanDocument, PlannedUnit, PlannedWork } from "../../../model/document/plan-document.ts";
import type { PlanPart, PlanStatement } from "../../../model/document/plan-statement.ts";
import { changesNode, isPerformed, isUnderway } from "../parts/performed-work.ts";

/** A unit as readers see it. Its waves and stages have only the nodes that the merge concerns. */
export interface ShownUnit extends PlannedUnit {
  /** The items that nodes get, now or after a wait. */
  readonly groups: PlannedWork[];
  /** All of its work, also without items. */
  readonly works: readonly PlannedWork[];
  readonly statements: readonly PlanStatement[];
}

/**
 * Returns the units that a reviewer must see. One that is due anyway stays in, because this plan counts as its review.
 * A round of a recurring parcel was reviewed with its schedule.
 */
export function shownUnits(document: PlanDocument): readonly ShownUnit[] {
  const works = Map.groupBy(document.parts ?? [], ({ unit }) => unit);
  const statements = Map.groupBy(document.statements ?? [], ({ unit }) => unit);
  const showsAll = document.base?.source !== "asked" && document.units.every(({ unrelated }) => unrelated);

  return document.units.flatMap((unit) => {
    const all = works.get(unit.unit) ?? [];
    const own = all.filter((work) => isShownWork(work, unit));
    // A unit has no work if it only observes, or if no run can apply it.
    const isShown = own.length > 0 || (all.length === 0 && (showsAll || !unit.unrelated));
    return isShown ? narrow(unit, own, statements.get(unit.unit) ?? [], all) : [];
  });
}

export function isShownWork({ part, when }: PlannedWork, { round }: Pick<PlannedUnit, "round">): boolean {
  return part !== "not-now" && when !== "in-place" && (round === undefined || part !== "due-anyway");
}

/** Narrows units to some of their work, and leaves out those that have none of it. */
export function narrowUnits(
  units: readonly ShownUnit[],
  isWanted: (work: Pick<PlannedWork, "part" | "when">) => boolean,
): readonly ShownUnit[] {
  return units.flatMap((unit) => {
    const works = unit.works.filter(isWanted);
    return works.length === 0 ? [] : narrow(unit, works, unit.statements.filter(isWanted), unit.works);
  });
}

/** Returns the part under which a reader looks for what concerns the whole unit. */
export function mainPartOf({ works }: ShownUnit): PlanPart {
  return (works.find(({ items }) => items.some(changesNode)) ?? works[0])?.part ?? "this-change";
}

function narrow(
  unit: PlannedUnit,
  works: readonly PlannedWork[],
  statements: readonly PlanStatement[],
  all: readonly PlannedWork[],
): ShownUnit {
  const nodesOf = (those: readonly PlannedWork[]): Set<string> => new Set(those.flatMap(({ nodes }) => nodes));
  const now = nodesOf(works.filter(({ when }) => when === "now"));
  const underway = nodesOf(works.filter(isUnderway));
  const held = nodesOf(works.filter(({ when }) => when === "held"));
  const placed = nodesOf(all);

  // Repairs run outside the waves of the version that waits.
  const inWaves = new Set(unit.waves.flatMap(({ nodes }) => nodes));
  const repaired = { nodes: [...now].filter((node) => !inWaves.has(node)), restarts: [] };
  const waves = [
    ...unit.waves.map((wave) => ({ ...wave, nodes: wave.nodes.filter((node) => now.has(node)) })),
    repaired,
  ];

  // Beside the earlier work that includes them, combined items would count twice.
  const isAlone = works.every(({ part }) => part === "this-change");
  return {
    ...unit,
    works,
    statements,
    groups: works.filter((work) => (isAlone || isPerformed(work)) && work.items.length > 0),
    waves: waves.filter(({ nodes }) => nodes.length > 0),
    stages: unit.stages?.map((stage) => ({ ...stage, nodes: stage.nodes.filter((node) => underway.has(node)) })),
    repairs: undefined,
    pending: unit.pending.filter(({ node }) => held.has(node) || !(placed.has(node) || unit.unrelated)),
  };
}
