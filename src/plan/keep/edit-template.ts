import { diffArrays } from "diff";

/** Comparing is quadratic, and the node controls one side. */
const MAX_CHANGES = 1000;

/** Matches a template's tags, which may span lines, and its raw sections. */
const TAGS =
  /\{%[-+]?\s*raw\s*[-+]?%\}[\s\S]*?endraw\s*[-+]?%\}|\{\{[\s\S]*?\}\}|\{%[\s\S]*?%\}|(?<!\$)\{#[\s\S]*?#\}/g;

interface TemplateEdit {
  readonly template: string;
  /** What the template gives on the node, and what the node has instead. */
  readonly rendered: string;
  readonly wanted: string;
}

/**
 * Makes the same line edits in a template that turn its rendering into `wanted`. Returns null if an edit touches a line
 * that the template computes. New lines enter as literal text. The caller must verify the result by rendering it.
 */
export function editTemplate({ template, rendered, wanted }: TemplateEdit): string | null {
  const lines = splitLines(template);
  const output = splitLines(rendered);
  const origins = findOrigins(template, output);
  const changes = diffArrays(output, splitLines(wanted), { maxEditLength: MAX_CHANGES });
  if (origins === null || changes === undefined) return null;

  const removed = new Set<number>();
  const inserted = new Map<number, readonly string[]>();
  let at = 0;
  for (const { added, removed: isRemoved, value } of changes) {
    if (added) {
      const place = insertionPoint(origins, at, lines.length);
      if (place === undefined) return null;
      inserted.set(place, [...(inserted.get(place) ?? []), ...value.map(asLiteral)]);
      continue;
    }

    const own = origins.slice(at, at + value.length);
    if (isRemoved && own.some((origin) => origin?.isLiteral !== true)) return null;

    for (const origin of isRemoved ? own : []) removed.add(origin?.line ?? -1);
    at += value.length;
  }

  return [...lines, ""]
    .flatMap((line, index) => [...(inserted.get(index) ?? []), removed.has(index) ? "" : line])
    .join("");
}

/** The line of the template from which a rendered line comes. */
interface Origin {
  readonly line: number;
  readonly isLiteral: boolean;
}

function findOrigins(template: string, output: readonly string[]): readonly (Origin | undefined)[] | null {
  // Tags are blanked out with a character that no output has, so that only literal lines can match.
  const masked = splitLines(template.replace(TAGS, (tag) => tag.replace(/[^\n]+|(?<=\n)(?=\n)/g, "\0")));
  const changes = diffArrays(masked, [...output], { maxEditLength: MAX_CHANGES });
  if (changes === undefined) return null;

  const origins: (Origin | undefined)[] = [];
  let line = 0;
  for (const [index, { added, removed, value }] of changes.entries()) {
    const before = changes[index - 1];
    // Lines that only substitute values correspond one to one, so new lines can go between them.
    const isSubstituted = before?.removed === true && before.value.length === value.length;
    if (added)
      origins.push(
        ...value.map((_, offset) =>
          isSubstituted ? { line: line - value.length + offset, isLiteral: false } : undefined,
        ),
      );
    else if (!removed) origins.push(...value.map((_, offset) => ({ line: line + offset, isLiteral: true })));
    if (!added) line += value.length;
  }
  return origins;
}

/** Returns the index of the template line before which new lines go, for the rendered position `at`. */
function insertionPoint(origins: readonly (Origin | undefined)[], at: number, length: number): number | undefined {
  const previous = origins[at - 1];
  const next = origins[at];
  if (previous?.isLiteral) return previous.line + 1;
  if (next?.isLiteral) return next.line;
  if (at === origins.length) return length;
  return previous === undefined ? (at === 0 ? 0 : undefined) : previous.line + 1;
}

function asLiteral(line: string): string {
  return line.replace(/\{+[{%#]/g, (start) => `{{ '${start}' }}`);
}

function splitLines(text: string): string[] {
  return text.match(/[^\n]*\n|[^\n]+/g) ?? [];
}
