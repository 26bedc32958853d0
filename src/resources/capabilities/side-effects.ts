/**
 * For a resource whose change does more than its declaration lists. Comparisons and visits ask it, because what they
 * have read from a node may no longer hold afterwards.
 */
export interface SideEffectsCapability<Spec> {
  /** If true, it may create or overwrite anything, so later resources are compared again afterwards. */
  readonly mayCreateAnything?: true;
  /** If true, a plan cannot list what it does, so it may interrupt any service of the node. */
  readonly areUnknown?: true;
  /** Returns whether it may bring a program that a later resource of its role needs, other than as a package. */
  mayInstall?(spec: Spec): boolean;
}
