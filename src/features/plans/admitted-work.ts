import type { PlanDocument } from "../../model/document/plan-document.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { planOfUnits } from "../../plan/document/reviewed-plan.ts";
import { type RecomputePorts, recomputePlan } from "./recomputed-plan.ts";

/** What merge runs have let pass. Main itself is no measure of that, because it may contain held changes. */
export interface AdmittedWork {
  /** The last reconciled commit, and for held units the commit before their hold. */
  readonly commits: readonly { readonly commit: string; readonly covers: (unit: string) => boolean }[];
  /** The work of those commits that is still due, as on a later stage or an offline node. */
  readonly plans: readonly PlanDocument[];
}

export async function readAdmittedWork(
  ports: RecomputePorts,
  { reconciled, commit: observed }: ObservedState,
  main: string,
): Promise<AdmittedWork> {
  if (reconciled === null) return { commits: [], plans: [] };

  const held = reconciled.unreviewed;
  const isHeld = (unit: string): boolean => held?.units.includes(unit) === true;
  const commits = [{ commit: reconciled.commit, covers: (unit: string): boolean => !isHeld(unit) }];
  if (held !== undefined && (await ports.repository.lineage(main, held.since)).descends)
    commits.push({ commit: held.since, covers: isHeld });

  const plans: PlanDocument[] = [];
  for (const [index, { commit, covers }] of commits.entries()) {
    const plan = await recomputePlan(ports, { merge: commit, base: index === 0 ? null : commit, observed });
    if (!("gone" in plan)) plans.push(planOfUnits(plan, covers));
  }
  return { commits, plans };
}
