import type { Unit } from "../../units/contract.ts";
import { type ReadyUnitPlan, readyUnitPlans } from "../fleet/attempts.ts";
import { predecessorsOf, shareSecret } from "../fleet/companions.ts";
import type { UnitPlan } from "../fleet/fleet-plan.ts";
import type { Witness } from "./witness.ts";

/** The units after whose wave a check has begun to fail. */
export interface Suspects {
  readonly units: readonly Unit[];
  /** The units that have been applied as cures. Each may need a cure of its own. */
  readonly followers?: ReadonlySet<string>;
  readonly stage: number;
  readonly stageOf: (node: string) => number;
}

/** Returns whether a change of this role may be the other half of the suspects' change. */
export function mayCure(
  role: Unit,
  witness: Witness,
  { units, followers }: Pick<Suspects, "units" | "followers">,
): boolean {
  if (role.kind !== "role" || units.some(({ id }) => id === role.id)) return false;
  if (predecessorsOf(role).some((id) => followers?.has(id))) return true;
  return role.id === witness.unit || units.some((unit) => shareSecret(unit, role) || follows(role, unit));
}

function follows(role: Unit, { id }: Unit): boolean {
  return predecessorsOf(role).includes(id);
}

/** Returns the cures that the run can apply. A failing check never takes one to a stage that has its own suspect to come. */
export function findDueCures(witness: Witness, suspects: Suspects, plans: readonly UnitPlan[]): ReadyUnitPlan[] {
  const { units, stage, stageOf } = suspects;
  const hasSuspect = (other: number): boolean =>
    units.some(({ targets }) => targets.some(({ node }) => stageOf(node) === other));

  return readyUnitPlans(plans).filter((plan) => {
    if (!mayCure(plan.unit, witness, suspects)) return false;

    const next = stageOfNextWave(plan, suspects);
    return next <= stage || (next <= witness.stage && !hasSuspect(next));
  });
}

/** Returns whether the cures of another role's check are all on other nodes, so that none can join the visit to its node. */
export function hasOnlyRemoteCures(witness: Witness, suspects: Suspects, plans: readonly UnitPlan[]): boolean {
  if (suspects.units.some(({ id }) => id === witness.unit)) return false;

  const cures = listComingCures(witness, suspects, plans);
  return cures.length > 0 && !cures.some(({ unit }) => unit.targets.some(({ node }) => node === witness.node));
}

/** Lists the cures that follow the running wave. Until that has a result, a role with `after` waits for it. */
export function listComingCures(witness: Witness, suspects: Suspects, plans: readonly UnitPlan[]): readonly UnitPlan[] {
  const isSuspect = ({ name }: { readonly name: string }): boolean => suspects.units.some(({ id }) => id === name);
  const waitsForSuspects = ({ unit, next }: UnitPlan): boolean =>
    next.kind === "waiting" && next.on.some(isSuspect) && mayCure(unit, witness, suspects);
  return [...findDueCures(witness, suspects, plans), ...plans.filter(waitsForSuspects)];
}

/** Selects the next wave while checks wait for these cures: the suspects finish their stage, and `after` keeps its order. */
export function selectBeforeVerdict(
  cures: readonly UnitPlan[],
  suspects: Suspects,
  plans: readonly UnitPlan[],
): ReadyUnitPlan | undefined {
  const ready = readyUnitPlans(plans);
  const unfinished = ready.find(
    (plan) =>
      suspects.units.some(({ id }) => id === plan.unit.id) && stageOfNextWave(plan, suspects) === suspects.stage,
  );
  if (unfinished !== undefined) return unfinished;

  // A set is iterated up to its last addition, so this follows the whole chain.
  const needed = new Set(cures.map(({ unit }) => unit.id));
  for (const id of needed)
    for (const { unit } of plans) if (unit.id === id) for (const earlier of predecessorsOf(unit)) needed.add(earlier);
  for (const { id } of suspects.units) needed.delete(id);
  return ready.find(({ unit }) => needed.has(unit.id));
}

function stageOfNextWave({ next }: ReadyUnitPlan, { stageOf }: Suspects): number {
  return stageOf(next.waves[0]?.[0] ?? "");
}

/** Returns a cure that only waits for its promotion to the stage of the check. */
export function findUnpromotedCure(
  witness: Witness,
  suspects: Suspects,
  plans: readonly UnitPlan[],
): UnitPlan | undefined {
  const isClosed = ({ stages }: UnitPlan): boolean =>
    stages[witness.stage] !== undefined && !["open", "skipped"].includes(stages[witness.stage]?.state ?? "");
  const isOwnRole = ({ unit }: UnitPlan): boolean => unit.id === witness.unit;
  return plans.find((plan) => isOwnRole(plan) && isClosed(plan) && mayCure(plan.unit, witness, suspects));
}
