import type { ConfigProblem } from "../../../ports/file-converter.ts";

/**
 * A template in the simple syntax of version 2, which has two kinds of tag, each on one line. `{{ node.vars.workers }}`
 * inserts a variable, and `{{ "{{" }}` inserts the quoted text. All other text is kept byte for byte.
 */
export interface SimpleTemplate {
  readonly parts: readonly (string | SimpleTag)[];
  readonly problems: readonly ConfigProblem[];
}

export type SimpleTag = Place & { readonly written: string } & (
    | { readonly name: string }
    | { readonly quoted: string }
  );

/** Both count from 1. Columns count UTF-16 code units, as editors do. */
interface Place {
  readonly line: number;
  readonly column: number;
}

const TAG = /\{\{[ \t]*(?:([A-Za-z0-9_][A-Za-z0-9_.-]*)|"([^"\r\n]*)"|'([^'\r\n]*)')[ \t]*\}\}/y;

/** Parses a simple template in linear time, and reports every malformed tag. */
export function parseSimpleTemplate(text: string): SimpleTemplate {
  const parts: (string | SimpleTag)[] = [];
  const problems: ConfigProblem[] = [];

  for (const [index, line] of text.split(/(?<=\n)/).entries()) {
    let done = 0;
    for (let at = line.indexOf("{{"); at !== -1; at = line.indexOf("{{", done)) {
      const place = { line: index + 1, column: at + 1 };
      parts.push(line.slice(done, at));

      TAG.lastIndex = at;
      const [written, name, double, single] = TAG.exec(line) ?? [];
      if (written === undefined) {
        const { end, ...fault } = malformed(line, at);
        problems.push({ ...place, ...fault });
        done = end;
      } else {
        parts.push({ ...place, written, ...(name === undefined ? { quoted: double ?? single ?? "" } : { name }) });
        done = at + written.length;
      }
    }
    parts.push(line.slice(done));
  }
  return { parts, problems };
}

const LITERAL_HINT = 'Write {{ "{{" }} where the file itself needs two braces.';

/** Describes the malformed tag at `at`, and returns the offset at which parsing resumes. */
function malformed(
  line: string,
  at: number,
): Pick<ConfigProblem, "code" | "message" | "hint"> & { readonly end: number } {
  const close = line.indexOf("}}", at);
  if (close === -1) {
    const message = "{{ is not closed by }} on its line";
    return { code: "unclosed-tag", message, hint: LITERAL_HINT, end: line.length };
  }

  const inside = line.slice(at + 2, close).trim();
  const message =
    inside === "" ? "{{ }} names no variable" : `{{ ${shortened(inside)} }} is not the name of a variable`;
  const hint = `A tag holds one name such as node.vars.workers: no filters, conditions or calls. ${LITERAL_HINT}`;
  return { code: "malformed-tag", message, hint, end: close + 2 };
}

function shortened(text: string): string {
  return text.length > 60 ? `${text.slice(0, 59)}…` : text;
}
