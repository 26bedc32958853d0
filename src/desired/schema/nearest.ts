/**
 * Returns the candidate closest to a misspelled name, or undefined if each differs in more than a third of its letters.
 */
export function findClosestName(written: string, candidates: readonly string[]): string | undefined {
  let best: string | undefined;
  let bestDistance = Number.POSITIVE_INFINITY;
  const plain = (name: string) => name.toLowerCase().replaceAll("-", "_");
  for (const candidate of candidates) {
    if (areOpposites(plain(written), plain(candidate))) continue;
    const distance = editDistance(plain(written), plain(candidate));
    if (distance < bestDistance && distance <= Math.max(1, Math.floor(candidate.length / 3))) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}

const OPPOSITE_PREFIXES = [
  ["in", "ex"],
  ["en", "dis"],
  ["", "un"],
  ["min", "max"],
] as const;

/** Words such as `include` and `exclude` are close in spelling, but neither is a misspelling of the other. */
function areOpposites(first: string, second: string): boolean {
  const becomesSecond = (from: string, to: string): boolean =>
    first.startsWith(from) && to + first.slice(from.length) === second;
  return OPPOSITE_PREFIXES.some(([left, right]) => becomesSecond(left, right) || becomesSecond(right, left));
}

/** Returns a "Did you mean …?" hint, or `otherwise` if no candidate is close. */
export function didYouMean(written: string, candidates: readonly string[], otherwise: string): string {
  const near = findClosestName(written, candidates);
  return near === undefined ? otherwise : `Did you mean ${near}?`;
}

/**
 * Computes the edit distance, counting insertions, deletions, substitutions and adjacent swaps. Returns infinity if the
 * lengths differ greatly.
 */
function editDistance(a: string, b: string): number {
  if (Math.abs(a.length - b.length) > 20) return Number.POSITIVE_INFINITY;

  let before: number[] = [];
  let previous = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (let i = 1; i <= a.length; i++) {
    const current = [i];
    for (let j = 1; j <= b.length; j++) {
      const change = (previous[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      let distance = Math.min((previous[j] ?? 0) + 1, (current[j - 1] ?? 0) + 1, change);
      const swapped = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      if (swapped) distance = Math.min(distance, (before[j - 2] ?? 0) + 1);
      current.push(distance);
    }

    before = previous;
    previous = current;
  }
  return previous[b.length] ?? 0;
}
