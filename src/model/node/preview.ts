/** What a resource would do on a node, according to a trial there that changes nothing. */
export interface Preview {
  readonly changes: readonly string[];
  /** The parts about which the trial says nothing, each with the reason. */
  readonly unknown: readonly string[];
  /** Why the trial did not reach its end, or null if it did. */
  readonly failure: string | null;
}

export interface ResourcePreview extends Preview {
  readonly node: string;
  readonly role: string;
  readonly resource: string;
}
