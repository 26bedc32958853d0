/**
 * A parsed template in the simple syntax, which has two kinds of tag, each on one line. `{{ node.vars.workers }}`
 * inserts a variable, and `{{ "{{" }}` inserts the quoted text. All other text is kept byte for byte. See
 * docs/decisions/005-template-syntax.md.
 */
export interface SimpleTemplate {
  readonly parts: readonly Part[];
  readonly problems: readonly TemplateProblem[];
}

export interface TemplateVariable {
  readonly name: string;
  readonly line: number;
  readonly column: number;
}

export interface TemplateProblem {
  readonly code: "undefined-variable" | "malformed-tag" | "unclosed-tag" | "not-text";
  /** The 1-based line number. Columns are also 1-based, and count UTF-16 code units as editors do. */
  readonly line: number;
  readonly column: number;
  readonly message: string;
  /** The name that is undefined. */
  readonly variable?: string;
  /** Advice on how to fix the problem. */
  readonly hint: string;
}

const TAG = /\{\{[ \t]*(?:([A-Za-z0-9_][A-Za-z0-9_.-]*)|"([^"\r\n]*)"|'([^'\r\n]*)')[ \t]*\}\}/y;

type Part = string | TemplateVariable;
type Fault = Pick<TemplateProblem, "code" | "message" | "hint">;

/** Parses a simple template in linear time, and reports every malformed tag. */
export function parseTemplate(text: string): SimpleTemplate {
  const parts: Part[] = [];
  const problems: TemplateProblem[] = [];
  for (const [index, line] of text.split(/(?<=\n)/).entries()) parseLine(line, index + 1, parts, problems);
  return { parts, problems };
}

function parseLine(text: string, line: number, parts: Part[], problems: TemplateProblem[]): void {
  let done = 0;
  for (let at = text.indexOf("{{"); at !== -1; at = text.indexOf("{{", done)) {
    const place = { line, column: at + 1 };
    parts.push(text.slice(done, at));
    TAG.lastIndex = at;

    const tag = TAG.exec(text);
    if (tag === null) {
      const { end, ...fault } = malformed(text, at);
      problems.push({ ...place, ...fault });
      done = end;
    } else {
      const [, name, double, single] = tag;
      parts.push(name === undefined ? (double ?? single ?? "") : { name, ...place });
      done = TAG.lastIndex;
    }
  }
  parts.push(text.slice(done));
}

const LITERAL_HINT = 'Write {{ "{{" }} where the file itself needs two braces.';

/** Describes the malformed tag at `at`, and returns the offset at which parsing resumes. */
function malformed(line: string, at: number): Fault & { readonly end: number } {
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
