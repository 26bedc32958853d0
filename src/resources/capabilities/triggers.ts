import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { DeclaredResource, ResourceSpec, RestartTrigger } from "../contract.ts";

/**
 * For a resource that reacts to changes of others. Plans and rollbacks ask it to record pending restarts, and the loader
 * asks it to replace the id of a composite or a loop with the ids of its parts.
 */
export interface TriggersCapability<Spec extends ResourceSpec> {
  /** The keys that list the ids of the resources that it watches. */
  readonly keys?: readonly string[];
  /**
   * Returns the restart or reload that a change to `other` causes for this resource's service, or null. `other` may belong
   * to any role, and `siblings` are the resources of this role.
   */
  causedBy(
    resource: DeclaredResource<Spec>,
    other: DeclaredResource,
    facts: NodeFacts,
    siblings: readonly DeclaredResource[],
  ): RestartTrigger | null;
}
