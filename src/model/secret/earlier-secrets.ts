/** What one run knows about the values that secrets had before. */
export interface EarlierSecrets {
  /** Every current or earlier value that the run can redact. */
  readonly known: readonly string[];
  /** By node. An entry is added when the node is read, and lasts for the run, because an apply changes the evidence. */
  readonly unknown: Map<string, UnknownValues>;
}

/** Values that a node was given, and that the run does not have. */
export interface UnknownValues {
  /** Why the node may still hold one of them, as a clause; null if all were replaced. */
  readonly whyHeld: string | null;
  /** One of them is the last value that a resource was given, so the node certainly holds it. */
  readonly isInUse: boolean;
  /** The node's short hashes of the values, by their salt. */
  readonly hashes: ReadonlyMap<string, ReadonlySet<string>>;
}
