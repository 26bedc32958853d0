/** A service whose sockets the node records before a visit. */
export interface ListenerRecord {
  /** Set for a unit that does not run yet. The node records its sockets after the start, so that an audit can miss them. */
  readonly isNew?: true;
  readonly key: string;
  /** The digest of its role. Another one replaces the record. */
  readonly digest: string;
  /** The names of its units, or the ids of its containers. `part` is the service of a stack, and empty for a unit. */
  readonly groups: readonly { readonly part: string; readonly name: string }[];
}

export interface Listeners {
  /** What a unit has listened on, if it no longer has a process that can be read. */
  readonly withoutProcess: readonly string[];
  /** The id of the baseline of the visit that wrote the record. */
  readonly visit: string;
  readonly parts: readonly PartListeners[];
}

/** Each address is written as `80/tcp`, as `127.0.0.1:80/tcp` if it is on loopback, or as the path of a socket. */
export interface PartListeners {
  readonly part: string;
  readonly was: readonly string[];
  readonly now: readonly string[];
  /** The TCP ports on which anything listens in a container's network, which it may share with others. */
  readonly open: readonly string[];
}
