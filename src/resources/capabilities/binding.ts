import type { BoundResource, ResourceBinding, ResourceFinding, ResourceSpec } from "../contract.ts";

/**
 * For a resource that needs values which only a run has, such as secrets. `marked-secrets.ts` asks it to fill them in,
 * and to tell which secrets a run needs and which ones a node holds.
 */
export interface BindingCapability<Spec extends ResourceSpec> {
  /** Fills in those values before the resource is compared. */
  bind(resource: BoundResource<Spec>, binding: ResourceBinding): BoundResource<Spec>;
  /** Returns the secret references in the declaration. A plan never shows what a node has in the file of such a type. */
  secretRefs?(spec: Spec): readonly string[];
  /** Returns those of them whose values stay on the node, if some are only used in passing. */
  heldSecretRefs?(spec: Spec): readonly string[];
  /**
   * Corrects the type's own `secret-rotated` where the node's history shows no new value. `unrecorded` are the references
   * of which the history knows nothing, as in a file that rollcall has never written.
   */
  confirmRotation?(spec: Spec, finding: ResourceFinding, unrecorded: readonly string[]): ResourceFinding;
}
