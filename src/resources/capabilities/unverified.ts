import type { NodeFacts } from "../../model/node/node-facts.ts";

/** For a resource that a node may be unable to verify. Visits and plans ask it, because its unit is then only claimed. */
export interface UnverifiedCapability<Resource> {
  /** Returns why the node cannot verify the resource, or null if it can. */
  why(resource: Resource, facts: NodeFacts): string | null;
  /** Predicts {@link why} from the declaration, for plans. */
  predict(resource: Resource): string | null;
}
