/** What happens, and what to write instead: one plain sentence each. */
export interface Advice {
  readonly reason: string;
  readonly hint: string;
}
