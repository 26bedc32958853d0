import type { parseCached as real } from "../../../../src/observed/read-cache.ts";

// The text is the outer key because simulated fleets share the same string, whose hash is already computed.
const known = new Map<string | undefined, Map<string, unknown>>();

export const parseCached: typeof real = <Made>(
  _: unknown,
  path: string,
  text: string | undefined,
  make: (text: string | undefined) => Made,
) => {
  const byPath = known.get(text) ?? new Map<string, unknown>();
  if (byPath.size === 0) known.set(text, byPath);
  const made = byPath.has(path) ? (byPath.get(path) as Made) : make(text);
  if (known.size > 100_000) known.clear();
  byPath.set(path, made);
  return made;
};
