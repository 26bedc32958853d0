import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { OwnedChange, OwnedResource } from "../../model/node/owned-resource.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import type { ApplicableUnit } from "../../units/contract.ts";
import type { DriftEntry } from "./drift.ts";
import type { ReleasedResourceComparison } from "./release-drift.ts";
import { isPreexistingLogin, type OwnedClassification, ownedResource, preexistingLoginEntry } from "./released.ts";

type After = OwnedChange["after"];

/** The parts of a run's plan that affect the node's list of managed resources. */
export interface OwnershipPlan {
  /** The node's facts from before the run's steps. */
  readonly facts: NodeFacts;
  readonly reading: OwnedClassification;
  readonly release: ReleasedResourceComparison;
  /** The index of the last step for each drift entry that the run acts on. */
  readonly lastOf: ReadonlyMap<DriftEntry, number>;
  /** All roles of the node, in apply order. */
  readonly roles: readonly ApplicableUnit[];
  /** The names of the selected roles, or null for all. */
  readonly only: ReadonlySet<string> | null;
}

/**
 * Computes the update to a node's list of managed resources. Only resources that an enforced role successfully creates
 * are added, never existing ones. All candidates are written before the first step, so an interrupted run loses none
 * (docs/decisions/011).
 */
export function ownedChange(plan: OwnershipPlan): OwnedChange {
  const { reading, release } = plan;
  const settled = new Set(release.settled);
  const stepOf = new Map(
    [...plan.lastOf].map(([entry, step]) => [entry.release?.owned ?? keyOf(entry.resource), step] as const),
  );
  const leaving: After = reading.released
    .filter(({ owned, isUnlisted }) => !settled.has(owned) && !isUnlisted)
    .map(({ owned }) => ({ resource: owned, only: until(stepOf.get(owned)) }));

  const needed: After = reading.needed.map(({ owned }) => ({ resource: owned, only: null }));
  const after = [...leaving, ...needed, ...declaredEntries(plan, stepOf)];
  return {
    before: [...release.settled, ...after.map(({ resource }) => resource)],
    after,
    ...(plan.facts.owned.rejected + reading.rejected > 0 && { hasUnreadable: true }),
  };
}

function until(step: number | undefined): After[number]["only"] {
  return step === undefined ? null : { step, done: false };
}

function declaredEntries(plan: OwnershipPlan, stepOf: ReadonlyMap<string | OwnedResource, number>): After {
  const known = new Map(plan.reading.declared.map(({ entry, by }) => [keyOf(by), entry.owned]));
  return plan.roles.flatMap((role) => {
    const inScope = role.mode === "enforce" && (plan.only === null || plan.only.has(role.name));
    return role.resources.flatMap((resource): After => {
      const own = ownedResource(resource, role);
      const before = known.get(keyOf(resource));
      if (own === null) return [];
      if (before !== undefined)
        return [{ resource: inScope && !isPreexistingLogin(before) ? own : before, only: null }];
      return inScope ? newEntry(resource, own, stepOf.get(keyOf(resource)), plan.facts) : [];
    });
  });
}

function newEntry(resource: DeclaredResource, own: OwnedResource, step: number | undefined, facts: NodeFacts): After {
  if (!resourceType(resource.spec.type).stands(resource, facts))
    return step === undefined ? [] : [{ resource: own, only: { step, done: true } }];
  const watched = preexistingLoginEntry(resource, own, facts);
  return watched === null ? [] : [{ resource: watched, only: null }];
}

function keyOf({ role, spec }: DeclaredResource): string {
  return `${role} ${spec.id}`;
}
