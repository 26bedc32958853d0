import type { NodeTraits, WaveCandidate } from "./contract.ts";

/** A placeholder for `observedAt` of a node that has never answered and that the run reads before it plans. */
export const READ_FIRST_PLACEHOLDER = "the run reads it first";

/**
 * Ranks a node by how likely it is to answer, lowest first. It ignores the age of an answer, so that waves stay the
 * same over time.
 */
export function unreachableRank({ missedLastContact, observedAt }: WaveCandidate): number {
  if (observedAt === null) return 2;
  return missedLastContact ? 1 : 0;
}

export function describeLastAnswer({ observedAt }: WaveCandidate): string {
  if (observedAt === READ_FIRST_PLACEHOLDER) return READ_FIRST_PLACEHOLDER;
  const at = observedAt === null ? Number.NaN : Date.parse(observedAt);
  if (Number.isNaN(at)) return "never answered";
  return `last answered ${new Date(at).toISOString().slice(0, 16).replace("T", " ")} UTC`;
}

export function compareByNodeName(a: { readonly node: string }, b: { readonly node: string }): number {
  return a.node < b.node ? -1 : a.node > b.node ? 1 : 0;
}

export function candidateNames(candidates: readonly WaveCandidate[]): readonly string[] {
  return candidates.map(({ node }) => node);
}

export function hasSameClassAndOs(a: NodeTraits, b: NodeTraits): boolean {
  return a.class === b.class && a.os === b.os;
}

export function describeClass(candidate: NodeTraits): string {
  return `${candidate.class} on ${candidate.os}`;
}

export function distinctClassesAndOses(candidates: readonly NodeTraits[]): readonly string[] {
  return [...new Set(candidates.map(describeClass))];
}

/** Warns in advance about a canary that will probably not answer. */
export function unreachableWarning(canary: WaveCandidate): readonly string[] {
  if (unreachableRank(canary) === 0) return [];
  return [`${warningStart(canary.node)}${describeLastAnswer(canary).replace("never", "has never")}`];
}

/** Drops the warnings about canaries that have answered since. A rollout stores its warnings only as text. */
export function withoutDisprovedWarnings(warnings: readonly string[], answered: readonly string[]): readonly string[] {
  const starts = answered.flatMap((node) => [`${warningStart(node)}has never`, `${warningStart(node)}last answered`]);
  return warnings.filter((warning) => !starts.some((start) => warning.startsWith(start)));
}

function warningStart(node: string): string {
  return `the canary ${node} `;
}
