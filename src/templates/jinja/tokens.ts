import { syntaxError, type TemplatePlace } from "./template-error.ts";

export interface JinjaToken {
  readonly kind: "name" | "number" | "string" | "operator" | "end";
  readonly text: string;
  readonly line: number;
}

const TOKEN =
  /(?<name>[A-Za-z_]\w*)|(?<number>(?<=\.)\d+|0[xo][\da-f]+|\d[\d_]*(?:\.\d+)?(?:e[-+]?\d+)?)|(?<string>"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*')|(?<operator>\*\*|\/\/|[=!<>]=|[-+*/%~|.,:=<>()[\]{}])/sy;
const END = /[-+]?%\}|-?\}\}/y;
const KINDS = ["name", "number", "string", "operator"] as const;

/** A cursor over the tokens of one Jinja tag, between its opening and closing delimiters. */
export class JinjaTagTokens {
  readonly file: string;
  readonly closing: JinjaToken;
  /** The offset in the source just after the closing delimiter. */
  readonly end: number;
  readonly #tokens: JinjaToken[] = [];
  position = 0;

  constructor(source: string, start: number, place: TemplatePlace) {
    this.file = place.file;
    let { line } = place;
    let offset = start;

    let braces = 0;
    for (;;) {
      for (; /\s/.test(source[offset] ?? ""); offset++) if (source[offset] === "\n") line++;
      END.lastIndex = offset;

      const closing = braces <= 0 ? END.exec(source)?.[0] : undefined;
      if (closing !== undefined) {
        this.closing = { kind: "end", text: closing, line };
        this.end = offset + closing.length;
        return;
      }

      const token = readToken(source, offset, line, place);
      this.#tokens.push(token);
      braces += Number(token.text === "{") - Number(token.text === "}");
      line += token.text.split("\n").length - 1;
      offset += token.text.length;
    }
  }

  get place(): TemplatePlace {
    return { file: this.file, line: this.peek().line };
  }

  get isDone(): boolean {
    return this.peek().kind === "end";
  }

  peek(ahead = 0): JinjaToken {
    return this.#tokens[this.position + ahead] ?? this.closing;
  }

  next(): JinjaToken {
    if (this.isDone) throw this.unexpected();
    this.position++;
    return this.peek(-1);
  }

  /** Consumes and returns the next token if its text is one of `texts`, and otherwise returns null. */
  accept(...texts: readonly string[]): string | null {
    return texts.includes(this.peek().text) ? this.next().text : null;
  }

  expect(text: string): void {
    if (this.accept(text) === null) throw this.unexpected(`, expected ${text}`);
  }

  name(): string {
    if (this.peek().kind !== "name") throw this.unexpected(", expected a name");
    return this.next().text;
  }

  textSince(position: number): string {
    return this.#tokens
      .slice(position, this.position)
      .map(({ text }) => text)
      .join("");
  }

  unexpected(more = ""): Error {
    return syntaxError(`unexpected ${this.peek().text}${more}`, this.place);
  }
}

function readToken(source: string, offset: number, line: number, tag: TemplatePlace): JinjaToken {
  TOKEN.lastIndex = offset;
  const match = TOKEN.exec(source);
  const kind = KINDS.find((candidate) => match?.groups?.[candidate] !== undefined);
  if (match !== null && kind !== undefined) return { kind, text: match[0], line };
  throw syntaxError(
    offset >= source.length ? "this tag is not closed" : `unexpected ${source[offset]} in this tag`,
    tag,
  );
}

const ESCAPES: Readonly<Record<string, string>> = {
  n: "\n",
  r: "\r",
  t: "\t",
  b: "\b",
  f: "\f",
  v: "\v",
  a: "\x07",
  "\\": "\\",
  "'": "'",
  '"': '"',
  "\n": "",
};

/** Decodes a string literal. As in Python, an unknown escape such as `\d` keeps its backslash. */
export function decodeStringLiteral(literal: string): string {
  return literal.slice(1, -1).replace(/\\(x[\da-fA-F]{2}|u[\da-fA-F]{4}|[0-7]{1,3}|.)/gs, (whole, code: string) => {
    if (/^[0-7]/.test(code)) return String.fromCharCode(Number.parseInt(code, 8));
    return code.length > 1 ? String.fromCharCode(Number.parseInt(code.slice(1), 16)) : (ESCAPES[code] ?? whole);
  });
}
