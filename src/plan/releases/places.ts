import type { ResourceText } from "../../units/node-digest.ts";

/** Splitting by it puts the words at odd indexes, and what separates them at even ones. */
const WORD = /([\p{L}\p{N}_.-]+)/u;

interface Versions {
  readonly earlier: ResourceText;
  /** The places are the words in which these differ from `earlier`, if they differ in nothing else. */
  readonly releases: readonly ResourceText[];
  /** Further versions whose values are no correction. */
  readonly rejected: readonly ResourceText[];
}

/** Returns whether a resource is as before, except for new values in the places that the releases changed. */
export function hasOnlyOtherValues(main: ResourceText, { earlier, releases, rejected }: Versions): boolean {
  const before = earlier.text.split(WORD);
  const now = main.text.split(WORD);
  if (main.binary !== earlier.binary || !haveSameShape(before, now)) return false;

  const released = releases.map(({ text }) => text.split(WORD));
  const shaped = released.filter((parts) => haveSameShape(before, parts));
  const isChangedPlace = (index: number): boolean => shaped.some((parts) => parts[index] !== before[index]);

  const badVersions = [...released, ...rejected.map(({ text }) => text.split(WORD))];
  const tests = badVersions.map((parts) => valueTest(before, parts));
  const isRejected = (word: string, index: number): boolean => tests.some((test) => test(word, index));

  return now.every((word, index) => word === before[index] || (isChangedPlace(index) && !isRejected(word, index)));
}

function haveSameShape(one: readonly string[], other: readonly string[]): boolean {
  return one.length === other.length && one.every((part, index) => index % 2 === 1 || part === other[index]);
}

/** In a version of another shape the places cannot be found, so every word that it adds counts in each of them. */
function valueTest(before: readonly string[], version: readonly string[]): (word: string, index: number) => boolean {
  if (haveSameShape(before, version)) return (word, index) => version[index]?.toLowerCase() === word.toLowerCase();
  const count = (parts: readonly string[], word: string): number => parts.filter((part) => part === word).length;
  return (word) => count(version, word) > count(before, word);
}
