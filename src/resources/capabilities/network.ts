/** For a resource that makes its node fetch something. A rehearsal asks it, to let its machines reach those hosts. */
export interface NetworkCapability<Spec> {
  /** Returns the addresses of the servers and proxies. */
  urls(spec: Spec): readonly (string | undefined)[];
}
