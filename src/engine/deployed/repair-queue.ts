import type { DesiredState } from "../../desired/desired-state.ts";
import { rolesOf } from "../../desired/roles/roles-of.ts";
import { withBackupsFirst } from "../../plan/data/backups-first.ts";
import { isReturning } from "../../plan/deployed/deployed-version.ts";
import { attemptedWaves, followsAny } from "../../plan/fleet/attempts.ts";
import type { UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import { visitKey } from "../../plan/waves/purpose.ts";
import { nodeIn } from "../../units/assignment-in.ts";
import { isParcel } from "../../units/unit-predicates.ts";

/** Decides when a run restores deployed versions, and makes sure that it tries each node and unit once. */
export class RepairQueue {
  readonly #finished: Set<string>;

  /**
   * `planned` is the plan that reviewers saw, or empty for an `apply`, which has none. A repair that it could not show is
   * left to the next run: that of a node which was to get the newest version, and any further one of a parcel.
   */
  constructor(planned: readonly UnitPlan[]) {
    this.#finished = new Set(
      planned.flatMap((plan) => {
        const { unit, repairs, deployed } = plan;
        const shown = new Set(repairs.map(({ node }) => node));
        const attempted = deployed.length === 0 ? [] : attemptedWaves(plan).flat();
        const unshown = isParcel(unit)
          ? unit.targets.map(({ node }) => node).filter((node) => !shown.has(node))
          : attempted;
        return unshown.map((node) => visitKey(unit.id, node));
      }),
    );
  }

  /** Returns the units with repairs to run now: one, or consecutive roles that one machine lacks and that do not wait for each other. */
  next(plans: readonly UnitPlan[], state: DesiredState): readonly UnitPlan[] {
    const first = this.#findFirst(plans, new Set());
    if (first === undefined) return [];

    const node = findInstalledNode(first, state);
    const selected = [first];
    while (node !== null) {
      const ids = new Set(selected.map(({ unit }) => unit.id));
      const plan = this.#findFirst(plans, ids);
      if (plan === undefined || findInstalledNode(plan, state) !== node || followsAny(plan.unit, ids)) break;
      selected.push(plan);
    }
    return selected;
  }

  /** Rollbacks come first. On each node, units keep their order. */
  #findFirst(plans: readonly UnitPlan[], selected: ReadonlySet<string>): UnitPlan | undefined {
    if (plans.every(({ repairs }) => repairs.length === 0)) return undefined;

    for (const plan of plans.toReversed()) {
      const repairs = plan.repairs.filter(
        (version) => isReturning(version) && !this.#finished.has(rollbackKey(plan, version.node)),
      );
      if (repairs.length > 0) return { ...plan, repairs };
    }

    const busy = new Set<string>();
    const coming = new Set<string>();
    for (const plan of withBackupsFirst(plans)) {
      const follows = plan.unit.policy.after?.some((unit) => coming.has(unit)) === true;
      const repairs = plan.repairs.filter((version) => {
        const wasTried = selected.has(plan.unit.id) || this.#finished.has(visitKey(plan.unit.id, version.node));
        const waitsForEarlierUnit = version.isInstall && (follows || busy.has(version.node));
        return !isReturning(version) && !wasTried && !waitsForEarlierUnit;
      });
      if (repairs.length > 0) return { ...plan, repairs };

      const waves = attemptedWaves(plan);
      if (waves.length === 0) continue;

      coming.add(plan.unit.id);
      for (const node of plan.asked?.attempt ?? waves.flat()) busy.add(node);
    }
    return undefined;
  }

  /** Returns whether the run still has to install a deployed version on this node, other than that of `unit`. */
  hasInstall(plans: readonly UnitPlan[], node: string, unit: string): boolean {
    return plans.some(
      (plan) =>
        !this.#finished.has(visitKey(plan.unit.id, node)) &&
        plan.repairs.some((version) => version.isInstall && version.node === node && version.unit !== unit),
    );
  }

  finish(plan: UnitPlan, nodes: readonly string[]): void {
    for (const node of nodes) this.#finished.add(visitKey(plan.unit.id, node)).add(rollbackKey(plan, node));
  }
}

/** Returns the one node that gets the role for the first time, or null. A node with a drain returns to service after its last install, so it gets them one by one. */
function findInstalledNode({ unit, repairs }: UnitPlan, state: DesiredState): string | null {
  const [version] = repairs;
  if (repairs.length > 1 || version?.condition !== "missing" || isReturning(version)) return null;

  const node = nodeIn(state, version.node);
  const isUndrained = node !== undefined && rolesOf(node, state).every(({ drain }) => drain === undefined);
  return unit.kind === "role" && unit.reboot === "never" && isUndrained ? version.node : null;
}

/** Each request gets its own attempt, also on a node that this run has just changed. */
function rollbackKey({ unit, rollback }: UnitPlan, node: string): string {
  return `${visitKey(unit.id, node)} ${rollback?.request.number}`;
}
