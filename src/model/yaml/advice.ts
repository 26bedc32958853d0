import { falseSpaceHint } from "../../kit/yaml-text.ts";
import type { LexicalFinding } from "./tokens.ts";
import type { ValueFinding } from "./values.ts";

/** The diagnostic for a piece of YAML syntax that fleet files do not support. */
interface Advice {
  readonly code: string;
  readonly severity: "error" | "warning";
  readonly message: (what: string) => string;
  readonly hint: string;
}

const QUOTE =
  "If it belongs to the text, quote the value or write it as a block: key: | and the text on the next line.";

export const LEXICAL_ADVICE: Readonly<Record<LexicalFinding["kind"], Advice>> = {
  tag: {
    code: "yaml-tag",
    severity: "error",
    message: (what) => `${what} is a YAML tag here, not text: YAML silently removes it from a shell line`,
    hint: QUOTE,
  },
  anchor: {
    code: "yaml-anchor",
    severity: "error",
    message: (what) => `${what} is a YAML anchor here, not text; no alias uses it`,
    hint: QUOTE,
  },
  alias: {
    code: "yaml-alias",
    severity: "error",
    message: (what) => `${what} is a YAML alias here, not text; there is no such anchor above it`,
    hint: QUOTE,
  },
  directive: {
    code: "yaml-directive",
    severity: "error",
    message: (what) => `${what.trimEnd()} is a YAML directive; directives are not used in these files`,
    hint: "Remove the line.",
  },
};

export const VALUE_ADVICE: Readonly<Record<ValueFinding["code"], Advice>> = {
  "complex-key": {
    code: "complex-key",
    severity: "error",
    message: () => "a key must be plain text, not a list or a map",
    hint: QUOTE,
  },
  "cut-by-comment": {
    code: "cut-by-comment",
    severity: "warning",
    message: (what) => `the comment after ${what} is not part of the shell line: YAML cuts the line at " #"`,
    hint: "Quote the line or write it as a block with |, and put the comment on a line of its own.",
  },
  "duplicate-key": {
    code: "duplicate-key",
    severity: "error",
    message: (what) => `${what} is defined twice`,
    hint: "Keep one. A merge of two branches can leave both.",
  },
  "reserved-key": {
    code: "reserved-key",
    severity: "error",
    message: (what) => `${what} cannot be a key`,
    hint: "Choose another name.",
  },
  "unquoted-mode": {
    code: "unquoted-mode",
    severity: "error",
    message: () => "a mode without quotes or a leading zero is a number, which YAML tools read differently",
    hint: 'Modes are quoted octal: mode: "0644".',
  },
  "yaml-merge-key": {
    code: "yaml-merge-key",
    severity: "error",
    message: () => "<< is a YAML merge key; it needs a map or a list of maps",
    hint: "Write <<: *NAME with the anchor of a map.",
  },
};

/** Returns a hint for a YAML syntax error, based on the offending line. The usual cause is unquoted shell text. */
export function syntaxHint(code: string, line: string): string {
  const space = falseSpaceHint(line);
  if (space !== undefined) return space;
  if (code === "TAB_AS_INDENT") return "Indent with spaces.";
  if (code === "BAD_DQ_ESCAPE") return "Inside double quotes write \\\\ for a backslash, or use single quotes.";
  const value = /^\s*(?:- +)*[\w.-]+: +(\S.*)$/.exec(line)?.[1];
  if (value !== undefined && /^[[{%@`&*!|>"']|: | #/.test(value)) return QUOTE;
  if (code === "BAD_INDENT" || code === "MULTILINE_IMPLICIT_KEY") return "Keys of one map start in the same column.";
  return "Fix the syntax; the rest of the file is checked after that.";
}
