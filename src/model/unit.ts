/** The three kinds of unit, in the order in which a run applies them. */
export const UNIT_KINDS = ["role", "parcel", "agent"] as const;
export type UnitKindName = (typeof UNIT_KINDS)[number];

/** The id of a unit, such as `role:edge` or `parcel:2026-11-timeout-30`. Only this file builds and parses ids. */
export type UnitId = `${UnitKindName}:${string}`;

export function unitId(kind: UnitKindName, name: string): UnitId {
  return `${kind}:${name}`;
}

/**
 * Returns the name under which drift items and node state refer to a unit: the bare name for a role, and the full id
 * otherwise.
 */
export function ownerOf(unit: string): string {
  const parts = parseUnit(unit);
  return parts?.kind === "role" ? parts.name : unit;
}

/** Converts an owner name back to a unit id. It is the inverse of {@link ownerOf}. */
export function unitOfOwner(owner: string): UnitId {
  return parseUnit(owner) === undefined ? unitId("role", owner) : (owner as UnitId);
}

/** Splits a unit id such as `role:edge` into its kind and name, or returns undefined if it is invalid. */
export function parseUnit(unit: string): { readonly kind: UnitKindName; readonly name: string } | undefined {
  const kind = UNIT_KINDS.find((known) => unit[known.length] === ":" && unit.startsWith(known));
  return kind === undefined || unit.length === kind.length + 1
    ? undefined
    : { kind, name: unit.slice(kind.length + 1) };
}

/** Returns a rollout's id: the unit id, `@`, and the first 12 digits of the digest. */
export function rolloutId(unit: string, digest: string): string {
  return `${unit}@${digest.slice(0, 12)}`;
}
