import type { NodeFacts } from "../../model/node/node-facts.ts";

/** For a resource that grants access. Plans ask it for trust changes, and rollbacks so that they restore no revoked right. */
export interface AccessCapability<Spec> {
  /** Returns one line for each access right that the resource grants. Plans show changes to these in full. */
  grants(spec: Spec): readonly string[];
  /** Returns the declaration with only those of its grants that are listed. */
  withGrants(spec: Spec, grants: ReadonlySet<string>): Spec;
  /** Returns whether applying the declaration revokes a grant that it does not list. */
  revokes(spec: Spec, grant: string): boolean;
  /**
   * Returns whether the resource lets someone log in. Such a resource is still reported after it is undeclared, until
   * it is removed.
   */
  admitsLogin(spec: Spec, facts: NodeFacts): boolean;
}
