import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { DeclaredAccess } from "../../model/node/owned-resource.ts";
import type { ResourceFinding } from "../contract.ts";

/** For a resource that grants access. Plans ask it for trust changes, and rollbacks so that they restore no revoked right. */
export interface AccessCapability<Spec> {
  /** Returns one line for each access right that the resource grants. Plans show changes to these in full. */
  grants(spec: Spec): readonly string[];
  /** Returns the declaration with only those of its grants that are listed. */
  withGrants(spec: Spec, grants: ReadonlySet<string>): Spec;
  /** Returns whether applying the declaration revokes a grant that it does not list. */
  revokes(spec: Spec, grant: string): boolean;
  readonly login?: LoginCapability<Spec>;
}

/** For an account, whose keys and groups are withdrawn when they leave its declaration. */
export interface LoginCapability<Spec> {
  /** Returns what a node records of the declaration. */
  declared(spec: Spec): DeclaredAccess;
  /** Returns what the declaration removes by itself, because it lists all groups or all keys. */
  manages(spec: Spec): Readonly<Record<keyof DeclaredAccess, boolean>>;
  /** Returns whether a line of `grants` is withdrawn once it is no longer declared. */
  withdraws(grant: string): boolean;
  /** Returns the finding that withdraws this access, or null if the account has none of it. */
  withdraw(spec: Spec, access: DeclaredAccess, facts: NodeFacts): ResourceFinding | null;
  /** Returns whether the account exists, and has a login shell or a key. */
  isOpen(spec: Spec, facts: NodeFacts): boolean;
  /** Returns whether a key or a password lets someone in, apart from this access. */
  admitsLogin(spec: Spec, apartFrom: DeclaredAccess, facts: NodeFacts): boolean;
}
