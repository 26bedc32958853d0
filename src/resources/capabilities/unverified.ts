import type { NodeFacts } from "../../model/node/node-facts.ts";

/** For a resource that a node may be unable to verify. Its unit is then claimed there, and not applied. */
export interface UnverifiedCapability<Resource> {
  /** Returns why the node cannot verify the resource, or null if it can. */
  why(resource: Resource, facts: NodeFacts): string | null;
  /** Predicts {@link why} from the declaration, for plans. */
  predict(resource: Resource): string | null;
}
