/** Compares strings by UTF-16 code units, which gives the same order in every locale. */
export function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Returns true if the RFC 3339 timestamp `a` is later than `b`. Two UTC timestamps are compared as text for speed. */
export function isLater(a: string, b: string): boolean {
  const isAlike = a.length === b.length && a.endsWith("Z") && b.endsWith("Z");
  return isAlike ? a > b : Date.parse(a) > Date.parse(b);
}

/** Returns the later of two timestamps, or `b` if they are equal. */
export function laterOf(a: string, b: string): string {
  return isLater(a, b) ? a : b;
}
