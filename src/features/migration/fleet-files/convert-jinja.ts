import { printsAllVariables } from "../../../templates/jinja/rewrite.ts";
import { TemplateError } from "../../../templates/jinja/template-error.ts";
import { JinjaTagTokens } from "../../../templates/jinja/tokens.ts";

const MAY_DIFFER = /\$\{#|\{\{[-+]?\s*(node|vars)\s*-?\}\}/;
const END_OF_RAW = /\{%[-+]?\s*endraw\s*[-+]?%\}/g;

/**
 * Converts the Jinja of version 2, in which `${#` started a comment, and `{{ node }}` and `{{ vars }}` printed a map.
 * Text that was no valid template stays as it is. With `keepsType`, a single tag gives a value and prints nothing.
 */
export function convertJinja(text: string, keepsType: boolean): string {
  if (!MAY_DIFFER.test(text)) return text;

  try {
    return insertAll(text, findInsertions(text, keepsType));
  } catch (error) {
    if (error instanceof TemplateError) return text;
    throw error;
  }
}

type Insertion = readonly [offset: number, text: string];

function findInsertions(text: string, keepsType: boolean): readonly Insertion[] {
  const insertions: Insertion[] = [];
  const openings = /\{[{%#][-+]?/g;

  for (let found = openings.exec(text); found !== null; found = openings.exec(text)) {
    const { index, 0: opening } = found;
    if (opening.startsWith("{#")) {
      const end = text.indexOf("#}", index + 2);
      if (end === -1) return [];
      if (text[index - 1] === "$") insertions.push([index, "{{ '' }}"]);
      openings.lastIndex = end + 2;
      continue;
    }

    const tokens = new JinjaTagTokens(text, index + opening.length, { file: "", line: 1 });
    const isWhole = keepsType && index === 0 && /^\n?$/.test(text.slice(tokens.end));
    if (opening.startsWith("{{") && !isWhole && printsAllVariables(tokens, text))
      insertions.push([text.indexOf(tokens.peek().text, index) + tokens.peek().text.length, " | string"]);

    const isRaw = opening.startsWith("{%") && tokens.peek().text === "raw";
    END_OF_RAW.lastIndex = tokens.end;
    openings.lastIndex = isRaw ? (END_OF_RAW.exec(text)?.index ?? text.length) : tokens.end;
  }
  return insertions;
}

function insertAll(text: string, insertions: readonly Insertion[]): string {
  const pieces = insertions.map(
    ([offset, added], index) => text.slice(insertions[index - 1]?.[0] ?? 0, offset) + added,
  );
  return pieces.join("") + text.slice(insertions.at(-1)?.[0] ?? 0);
}
