/** For the resource that {@link IssuedCapability.order} returns. It is applied after those of all roles of a visit. */
export interface OrderCapability {
  /** A rehearsal leaves the resource out, and says this. */
  readonly rehearsalNote: string;
}
