/** The range of a match in the searched text. `end` is exclusive. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/** The lengths of the patterns that are at least `size` long, and less than twice that. */
interface LengthClass {
  readonly size: Width;
  readonly lengths: readonly Width[];
}

/**
 * Builds a Rabin–Karp matcher that finds many patterns in time linear in the text. It reports each match that is not inside
 * another, so the spans cover every occurrence. It keeps a few hashes of each pattern, and not the
 * pattern. A collision of 53 bits could add a match, but never hide one.
 */
export function multiSearch(patterns: Iterable<string>): (text: string) => readonly Span[] {
  const index = indexPatterns(patterns);
  return (text) => {
    const hashes = new SliceHashes(text);
    const spans: Span[] = [];
    let covered = 0;
    for (let start = 0; start < text.length; start++) {
      const end = start + longestMatch(index, hashes, start);
      if (end <= Math.max(start, covered)) continue;
      spans.push({ start, end });
      covered = end;
    }
    return spans;
  };
}

interface PatternIndex {
  /** The long hash of each pattern. */
  readonly patterns: HashSet;
  /** Each pattern and its prefixes of 1, 2, 4… units, which let the search leave a position early. */
  readonly prefixes: HashFilter;
  readonly classes: readonly LengthClass[];
}

function indexPatterns(all: Iterable<string>): PatternIndex {
  const patterns = new HashSet();
  const prefixes = new HashFilter();
  const lengths = new Set<number>();
  for (const pattern of all) {
    patterns.add(hashPattern(pattern, prefixes));
    lengths.add(pattern.length);
  }
  return { patterns, prefixes, classes: classifyLengths([...lengths].sort((a, b) => a - b)) };
}

function longestMatch({ patterns, prefixes, classes }: PatternIndex, text: SliceHashes, start: number): number {
  const mayMatch = (width: Width): boolean =>
    start + width.length <= text.length && prefixes.mayHave(text.short(start, width));
  let longest = 0;
  for (const { size, lengths } of classes) {
    if (!mayMatch(size)) break;
    for (const width of lengths) {
      if (mayMatch(width) && patterns.has(text.long(start, width))) longest = width.length;
    }
  }
  return longest;
}

function classifyLengths(sorted: readonly number[]): LengthClass[] {
  const classes: LengthClass[] = [];
  for (let size = 1; size <= (sorted.at(-1) ?? 0); size *= 2) {
    const lengths = sorted.filter((length) => length >= size && length < 2 * size);
    if (lengths.length > 0) classes.push({ size: widthOf(size), lengths: lengths.map(widthOf) });
  }
  return classes;
}

/** The bases of two polynomial hashes modulo 2³². */
const FIRST_BASE = 0x01000193;
const SECOND_BASE = 0x5bd1e995;

/** Adds one to each unit, because leading zeros would not change a hash. */
const extendHash = (hash: number, base: number, unit: number): number => (Math.imul(hash, base) + unit + 1) | 0;

const longHash = (first: number, second: number): number => (first >>> 0) * 2 ** 21 + (second >>> 11);

/** Returns the long hash of a pattern, and adds it and its prefixes to the filter. */
function hashPattern(pattern: string, prefixes: HashFilter): number {
  let first = 0;
  let second = 0;
  for (let length = 1; length <= pattern.length; length++) {
    first = extendHash(first, FIRST_BASE, pattern.charCodeAt(length - 1));
    second = extendHash(second, SECOND_BASE, pattern.charCodeAt(length - 1));
    if ((length & (length - 1)) === 0 || length === pattern.length) prefixes.add(first);
  }
  return longHash(first, second);
}

/** A set of long hashes. A `Set` takes several times the memory, and holds too few for the pieces of large secrets. */
class HashSet {
  /** Each slot holds a hash plus one, or zero if it is free. */
  #slots = new Float64Array(1024);
  #size = 0;

  add(hash: number): void {
    const slot = this.#findSlot(hash);
    if (this.#slots[slot] !== 0) return;
    this.#slots[slot] = hash + 1;
    if (4 * ++this.#size > 3 * this.#slots.length) this.#grow();
  }

  has(hash: number): boolean {
    return this.#slots[this.#findSlot(hash)] !== 0;
  }

  #findSlot(hash: number): number {
    const last = this.#slots.length - 1;
    let slot = Math.imul(hash / 2 ** 21, 0x9e3779b1) >>> Math.clz32(last);
    while (this.#slots[slot] !== 0 && this.#slots[slot] !== hash + 1) slot = (slot + 1) & last;
    return slot;
  }

  #grow(): void {
    const stored = this.#slots;
    this.#slots = new Float64Array(2 * stored.length);
    for (const value of stored) if (value !== 0) this.#slots[this.#findSlot(value - 1)] = value;
  }
}

const FILTER_BITS = 22;

/** A Bloom filter of 512 KiB. It may have a hash that was not added, but never lacks one that was. */
class HashFilter {
  readonly #words = new Int32Array(2 ** FILTER_BITS / 32);

  add(hash: number): void {
    const bit = filterBit(hash);
    this.#words[bit >> 5] = (this.#words[bit >> 5] ?? 0) | (1 << (bit & 31));
  }

  mayHave(hash: number): boolean {
    const bit = filterBit(hash);
    return ((this.#words[bit >> 5] ?? 0) & (1 << (bit & 31))) !== 0;
  }
}

/** Mixes the hash, because a text's last unit changes only its lowest bits. */
const filterBit = (hash: number): number => Math.imul(hash, 0x9e3779b1) >>> (32 - FILTER_BITS);

/** A length, with both bases raised to it. */
interface Width {
  readonly length: number;
  readonly first: number;
  readonly second: number;
}

function widthOf(length: number): Width {
  return { length, first: raise(FIRST_BASE, length), second: raise(SECOND_BASE, length) };
}

function raise(base: number, exponent: number): number {
  if (exponent === 0) return 1;
  return Math.imul(raise(Math.imul(base, base), exponent >> 1), exponent % 2 === 1 ? base : 1);
}

/** Gives the hash of any slice of a text in constant time, from the hashes of its prefixes. */
class SliceHashes {
  readonly length: number;
  readonly #first: Int32Array;
  readonly #second: Int32Array;

  constructor(text: string) {
    this.length = text.length;
    this.#first = hashPrefixes(text, FIRST_BASE);
    this.#second = hashPrefixes(text, SECOND_BASE);
  }

  short(start: number, { length, first }: Width): number {
    return hashSlice(this.#first, start, length, first);
  }

  long(start: number, { length, first, second }: Width): number {
    return longHash(hashSlice(this.#first, start, length, first), hashSlice(this.#second, start, length, second));
  }
}

function hashPrefixes(text: string, base: number): Int32Array {
  const hashes = new Int32Array(text.length + 1);
  for (let index = 0; index < text.length; index++) {
    hashes[index + 1] = extendHash(hashes[index] ?? 0, base, text.charCodeAt(index));
  }
  return hashes;
}

function hashSlice(prefixes: Int32Array, start: number, length: number, power: number): number {
  return ((prefixes[start + length] ?? 0) - Math.imul(prefixes[start] ?? 0, power)) | 0;
}
