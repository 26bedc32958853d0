import type { Candidate, Kin } from "./contract.ts";

/** A placeholder for `observedAt` of a node that has never answered and that the run reads before it plans. */
export const READ_FIRST = "the run reads it first";

/**
 * Ranks a node by how likely it is to answer, lowest first. It ignores the age of an answer, so that waves stay the
 * same over time.
 */
export function unreachableRank({ missedLastContact, observedAt }: Candidate): number {
  if (observedAt === null) return 2;
  return missedLastContact ? 1 : 0;
}

export function lastAnswered({ observedAt }: Candidate): string {
  if (observedAt === READ_FIRST) return READ_FIRST;
  const at = observedAt === null ? Number.NaN : Date.parse(observedAt);
  if (Number.isNaN(at)) return "never answered";
  return `last answered ${new Date(at).toISOString().slice(0, 16).replace("T", " ")} UTC`;
}

export function byName(a: { readonly node: string }, b: { readonly node: string }): number {
  return a.node < b.node ? -1 : a.node > b.node ? 1 : 0;
}

export function names(candidates: readonly Candidate[]): readonly string[] {
  return candidates.map(({ node }) => node);
}

export function isAlike(a: Kin, b: Kin): boolean {
  return a.class === b.class && a.os === b.os;
}

export function describeClass(candidate: Kin): string {
  return `${candidate.class} on ${candidate.os}`;
}

export function kindsOf(candidates: readonly Kin[]): readonly string[] {
  return [...new Set(candidates.map(describeClass))];
}
