/** The range of a match in the searched text. `end` is exclusive. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/**
 * Builds an Aho–Corasick matcher that finds many patterns in linear time. It reports the longest match ending at each
 * position, so the spans cover every occurrence.
 */
export function multiSearch(patterns: Iterable<string>): (text: string) => readonly Span[] {
  const root = trieOf(patterns);
  linkSuffixes(root);
  return (text) => {
    const spans: Span[] = [];
    let state = root;
    for (let index = 0; index < text.length; index++) {
      state = advance(state, text.charCodeAt(index));
      if (state.found > 0) spans.push({ start: index + 1 - state.found, end: index + 1 });
    }
    return spans;
  };
}

/** A node of the trie, representing a prefix of some pattern. */
interface State {
  readonly next: Map<number, State>;
  /** The state for the longest proper suffix of this prefix. The root points to itself. */
  suffix: State;
  /** The length of the longest pattern that ends here, or 0 if there is none. */
  found: number;
}

function newState(): State {
  const state = { next: new Map<number, State>(), found: 0 } as State;
  state.suffix = state;
  return state;
}

function trieOf(patterns: Iterable<string>): State {
  const root = newState();
  for (const pattern of patterns) {
    let state = root;
    for (let index = 0; index < pattern.length; index++) {
      const unit = pattern.charCodeAt(index);
      const next = state.next.get(unit) ?? newState();
      state.next.set(unit, next);
      state = next;
    }
    state.found = pattern.length;
  }
  return root;
}

/** Computes the suffix links breadth first, so that shorter prefixes are linked before longer ones. */
function linkSuffixes(root: State): void {
  const queue = [...root.next.values()];
  for (const state of queue) state.suffix = root;
  for (const state of queue) {
    for (const [unit, next] of state.next) {
      next.suffix = advance(state.suffix, unit);
      if (next.found === 0) next.found = next.suffix.found;
      queue.push(next);
    }
  }
}

function advance(from: State, unit: number): State {
  let state = from;
  for (;;) {
    const next = state.next.get(unit);
    if (next !== undefined) return next;
    // Only the root is its own suffix.
    if (state.suffix === state) return state;
    state = state.suffix;
  }
}
