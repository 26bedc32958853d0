import type { DesiredState } from "../../../desired/desired-state.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { PlannedItem } from "../../../model/document/plan-document.ts";
import { ownerOf } from "../../../model/unit.ts";
import type { Companion } from "../../../plan/fleet/companions.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";

interface Context {
  readonly state: DesiredState;
  /** The planned items, by unit and then by node. */
  readonly items: ReadonlyMap<string, ReadonlyMap<string, readonly PlannedItem[]>>;
}

/** Says when companions follow a change at once, and how long a check can fail otherwise. */
export function companionNotes(first: UnitPlan, companions: readonly Companion[], context: Context): readonly string[] {
  const notes = companions.flatMap((companion) =>
    notesOn(first, companion, context).map((note) => ({ ...note, unit: companion.plan.unit.id })),
  );
  return [...Map.groupBy(notes, ({ before, after }) => `${before}\n${after}`)].map(([words, same]) => {
    const units = same.map(({ unit }) => unit);
    const names = units.length > MAX_NAMES ? `one of ${abbreviateList(units, MAX_NAMES)}` : units.join(" or ");
    return words.replace("\n", ` ${names} `);
  });
}

const MAX_NAMES = 4;

/** The words around a companion's name. */
interface Note {
  readonly before: string;
  readonly after: string;
}

function notesOn(first: UnitPlan, companion: Companion, context: Context): readonly Note[] {
  const { plan, nodes, isRelated, sharesSecret, hasChecks } = companion;
  const where = abbreviateList([...nodes].sort());
  const mayFollow = first.unit.reboot === "never" && isReversible(plan, context);
  const followsOwnCheck = mayFollow && hasChecks && isReversible(first, context);
  const reasons = [
    ...(mayFollow && sharesSecret ? ["a secret of both changes"] : []),
    ...(followsOwnCheck ? ["this breaks its health check"] : []),
  ];

  const early = {
    before: `on ${where},`,
    after: `follows at once if ${reasons.join(" or ")}, and both are judged and rolled back together`,
  };

  const late = {
    before: `if this breaks ${followsOwnCheck ? "another" : "a"} health check on ${where},`,
    after: `follows after up to ${gapSeconds([first, plan], context)} s, during which that check fails`,
  };
  const mayCure = isRelated && (sharesSecret || isReversible(plan, context));
  return [...(reasons.length > 0 ? [early] : []), ...(mayCure || (hasChecks && !followsOwnCheck) ? [late] : [])];
}

function isReversible({ unit }: UnitPlan, { items }: Context): boolean {
  const own = [...(items.get(unit.id)?.values() ?? [])].flat();
  return unit.onFailure === "rollback" && own.every(({ irreversible }) => irreversible === undefined);
}

function gapSeconds(plans: readonly UnitPlan[], { state: { roles, fleet } }: Context): number {
  const settings = plans.map(({ unit }) => ({ ...fleet.rollout, ...roles.get(ownerOf(unit.id))?.rollout }));
  const timeoutMs = Math.max(...settings.map(({ healthTimeoutMs }) => healthTimeoutMs));
  return Math.ceil((timeoutMs + (settings[0]?.healthWaitMs ?? 0)) / 1000);
}
