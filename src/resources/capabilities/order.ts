/**
 * For the resource that `IssuedCapability.order` returns. It is applied after those of all roles of a visit. Rehearsals
 * and listings ask it to leave the resource out.
 */
export interface OrderCapability {
  /** A rehearsal leaves the resource out, and says this. */
  readonly rehearsalNote: string;
}
