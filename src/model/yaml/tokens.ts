import { CST, Lexer, Parser } from "yaml";
import { MAX_DEPTH } from "../../kit/yaml-text.ts";

/** Tokenizing stops after this many errors or findings of one kind, because each is costly and only the first few are shown. */
const MAX_ERROR_TOKENS = 100;
export const MAX_OCCURRENCES = { tag: 1000, directive: 1000, anchor: 1000, alias: 20_000 } as const;

/** The occurrence of a YAML tag, anchor, alias or directive, with its position. */
export interface LexicalFinding {
  readonly kind: "tag" | "anchor" | "alias" | "directive";
  readonly source: string;
  readonly offset: number;
}

export interface YamlTokens {
  readonly tokens: readonly CST.Token[];
  readonly findings: readonly LexicalFinding[];
  /** False if tokenizing stopped before the end of the text. */
  readonly whole: boolean;
  /** The finding that exceeded `MAX_OCCURRENCES`, if tokenizing stopped there. */
  readonly excessive?: LexicalFinding;
  /** The offset at which nesting exceeded `MAX_DEPTH`, or null if it did not. */
  readonly tooDeepAt: number | null;
}

/** Maps the character code that starts a lexeme to its kind. Numeric keys keep this frequent lookup fast. */
const KINDS = new Map<number, LexicalFinding["kind"]>([
  [33, "tag"],
  [37, "directive"],
  [38, "anchor"],
  [42, "alias"],
]);
const { SCALAR } = CST;

/**
 * Splits YAML text into syntax tokens. The parser's stack depth is checked after each lexeme, so that deeply nested
 * input cannot overflow the call stack later.
 */
export function tokenizeYaml(text: string): YamlTokens {
  const parser = new Parser();
  const tokens: CST.Token[] = [];
  const findings: LexicalFinding[] = [];

  // The lexer emits a `SCALAR` marker before each scalar, so the next lexeme is content regardless of its first
  // character.
  let content = false;
  let errors = 0;
  const counts = { tag: 0, directive: 0, anchor: 0, alias: 0 };
  for (const lexeme of new Lexer().lex(text)) {
    const kind = content ? undefined : KINDS.get(lexeme.charCodeAt(0));
    if (kind !== undefined) {
      const finding = { kind, source: lexeme, offset: parser.offset };
      findings.push(finding);
      if (++counts[kind] > MAX_OCCURRENCES[kind])
        return { tokens, findings, whole: false, tooDeepAt: null, excessive: finding };
    }

    content = !content && lexeme === SCALAR;
    for (const token of parser.next(lexeme)) {
      if (token.type === "error") errors++;
      tokens.push(token);
    }

    if (errors > MAX_ERROR_TOKENS) return { tokens, findings, whole: false, tooDeepAt: null };
    if (parser.stack.length > MAX_DEPTH) return { tokens, findings, whole: false, tooDeepAt: parser.offset };
  }

  for (const token of parser.end()) tokens.push(token);
  return { tokens, findings, whole: true, tooDeepAt: null };
}
