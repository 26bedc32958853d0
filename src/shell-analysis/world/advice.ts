/** An explanation of a problem with a step and a hint for fixing it, one sentence each. */
export interface Advice {
  readonly reason: string;
  readonly hint: string;
}
