import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { UnitName } from "../../model/node/node-query.ts";
import type { PatchResult } from "../../model/observed/patch-result.ts";

/**
 * For the resources that parcels generate, which are applied once rather than enforced. Visits ask it to adapt them to a
 * canary or a rollback, and for what a marker stores.
 */
export interface ParcelCapability<Spec, Resource> {
  /** If true, the output of the resource's check appears in reports, and is withheld when it may contain a secret. */
  readonly reportsOutput?: true;
  /** If true, the type needs neither systemd nor GNU tools, and so works on macOS. */
  readonly runsOnMacos?: true;
  /** Returns the profile whose service the resource upgrades. */
  profile?(spec: Spec): string;
  /** Returns the systemd units and files that a node must already have before it can get this resource. */
  presupposes?(spec: Spec): { readonly units: readonly UnitName[]; readonly files: readonly string[] };
  /**
   * Adapts the declaration to one visit, such as a rollback or a canary. Without this hook, all visits use the same
   * declaration.
   */
  forVisit?(spec: Spec, visit: VisitOptions): Spec;
  /**
   * Returns the evidence to store in the marker after a successful check. By default the marker only notes that the
   * state was read back.
   */
  evidence?(resource: Resource, facts: NodeFacts): string;
  /** Returns the package lists to store in the marker after a successful check, or null if there are none. */
  patchResult?(resource: Resource, facts: NodeFacts): PatchResult | null;
}

export interface VisitOptions {
  /**
   * True if the visit is a rollback. Types without {@link ParcelCapability.forVisit} roll back by applying an earlier
   * commit.
   */
  readonly undoes: boolean;
  /** True if the node is a canary, which is monitored twice as long. */
  readonly isCanary: boolean;
  /** True if an operator has allowed a rollback to overwrite files that were edited after the parcel. */
  readonly overwritesEdits?: boolean;
  /** For a rollback, whether the parcel is known to have changed this machine. A plan assumes that it has. */
  readonly hasChanged?: boolean;
  /** What a patch with `only_tested` did in the stages before the node's own. */
  readonly earlierResults?: readonly PatchResult[];
  /** True if an earlier attempt at the same change began, and no run has seen its end. */
  readonly isResumed?: boolean;
  /** True if the same version has been verified on this machine before. */
  readonly isRepair?: boolean;
}
