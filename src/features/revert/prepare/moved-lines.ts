import { diffArrays } from "diff";

/** How many lines before and after a change have to match, from the most to the least. */
const CONTEXTS = [
  [3, 3],
  [1, 1],
  [1, 0],
  [0, 1],
  [0, 0],
] as const;

/**
 * Undoes the change from `before` to `after` in the files to which its lines have moved. Returns the new text of each edited
 * file, or null unless every changed place is found exactly once.
 */
export function revertMovedLines(
  { before, after }: { readonly before: string; readonly after: string },
  candidates: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> | null {
  const files = new Map([...candidates].map(([path, text]) => [path, text.split("\n")]));
  const lines = after.split("\n");
  const edited = new Map<string, string>();
  for (const hunk of hunksOf(lines, before.split("\n")).toReversed()) {
    const place = locate(hunk, lines, files);
    const own = place && files.get(place.path);
    if (!place || !own) return null;

    own.splice(place.start, hunk.length, ...hunk.restored);
    edited.set(place.path, own.join("\n"));

    // The context of the next hunk may reach into this one.
    lines.splice(hunk.start, hunk.length, ...hunk.restored);
  }
  return edited;
}

/** The lines from `start` that are replaced by `restored`. */
interface Hunk {
  readonly start: number;
  length: number;
  readonly restored: string[];
}

function hunksOf(from: string[], to: string[]): readonly Hunk[] {
  const hunks: Hunk[] = [];
  let position = 0;
  for (const { added, removed, value } of diffArrays(from, to)) {
    const last = hunks.at(-1);
    const hunk = last && last.start + last.length === position ? last : { start: position, length: 0, restored: [] };
    if (added) hunk.restored.push(...value);
    else position += value.length;
    if (removed) hunk.length += value.length;
    if ((added || removed) && hunk !== last) hunks.push(hunk);
  }
  return hunks;
}

function locate(
  { start, length }: Hunk,
  lines: readonly string[],
  files: ReadonlyMap<string, readonly string[]>,
): { readonly path: string; readonly start: number } | null {
  for (const [above, below] of CONTEXTS) {
    const first = Math.max(0, start - above);
    const wanted = lines.slice(first, start + length + below);
    if (wanted.every((line) => line.trim() === "")) continue;

    const found = [...files].flatMap(([path, own]) =>
      own.flatMap((_, index) =>
        wanted.every((line, offset) => own[index + offset] === line) ? { path, start: index + start - first } : [],
      ),
    );
    if (found.length > 1) return null;
    if (found[0] !== undefined) return found[0];
  }
  return null;
}
