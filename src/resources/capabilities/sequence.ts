/** For a resource whose step depends on the other steps of its unit. `plan/drift/` asks it to stop or to split a visit. */
export interface SequenceCapability<Spec> {
  /** If true, an error on such a resource keeps its whole unit from starting on that node. */
  readonly guards?: true;
  /**
   * Returns whether the operations depend on the node's current state, so the node must be read again after an earlier
   * package or command.
   */
  readsEarlier?(spec: Spec): boolean;
}
