import { escapeUnprintable } from "../../../output/text/printable.ts";

/** The words that follow the command's name in a comment. */
export interface CommentArguments {
  readonly operands: readonly string[];
  /** The names of the options that were given, without dashes. */
  readonly flags: readonly string[];
  readonly reason: string | null;
  readonly until: string | null;
  readonly stage: string | null;
  readonly to: string | null;
  readonly service: string | null;
  /** The number of operands that precede `--except` or `--without`, or all of them if both are absent. */
  readonly beforeExcept: number;
}

/** Matches an option. En and em dashes are accepted because phones substitute them for `--`. */
const OPTION = /^(?:--|[\u2013\u2014])([^\s=]*)(?:=(.*))?$/s;

const VALUE_OPTIONS = ["reason", "until", "stage", "to", "service"];

/** Separates operands from options, or returns what is wrong. Only the options in `VALUE_OPTIONS` take a value. */
export function readCommentArguments(
  words: readonly Token[],
  allowed: readonly string[],
): CommentArguments | { readonly problem: string } {
  const operands: string[] = [];
  const flags: string[] = [];
  const values = new Map<string, string>();

  let beforeExcept: number | null = null;
  for (let index = 0; index < words.length; index++) {
    const { text, quoted } = words[index] as Token;
    const option = quoted ? null : OPTION.exec(text);
    if (option === null) {
      operands.push(text);
      continue;
    }

    const [, flag = "", inline] = option;
    const takesValue = VALUE_OPTIONS.includes(flag);
    if (!allowed.includes(flag) || flags.includes(flag) || (!takesValue && inline !== undefined))
      return { problem: `${quoteInMessage(text)} cannot be used here` };

    flags.push(flag);
    if (["except", "without"].includes(flag)) beforeExcept = operands.length;
    if (!takesValue) continue;

    const value = inline ?? optionValue(words[++index]);
    const problem = valueProblem(flag, value, words.slice(index));
    if (problem !== null) return { problem };
    values.set(flag, value);
  }

  const [reason = null, until = null] = [values.get("reason"), values.get("until")];
  return {
    operands,
    flags,
    reason,
    until,
    stage: values.get("stage") ?? null,
    to: values.get("to") ?? null,
    service: values.get("service") ?? null,
    beforeExcept: beforeExcept ?? operands.length,
  };
}

/** In `--reason new kernel`, the second word must not be taken for a node. */
function valueProblem(flag: string, value: string, [own, next]: readonly Token[]): string | null {
  if (value.trim() === "") return `--${flag} has no text`;
  const isOneWord = own?.quoted === false && !/\s/.test(value);
  return isOneWord && optionValue(next) !== "" ? `put the text of --${flag} in quotes` : null;
}

/** Another option is never taken as a value, because it would then have no effect. */
function optionValue(word: Token | undefined): string {
  return word === undefined || (!word.quoted && OPTION.test(word.text)) ? "" : word.text;
}

/** Escapes and truncates user input for use in an error message. */
export function quoteInMessage(text: string): string {
  const seen = escapeUnprintable(text);
  return seen.length > 60 ? `${seen.slice(0, 60)}…` : seen;
}

export interface Token {
  readonly text: string;
  /** True if the token starts with a quote, in which case it is never an option. */
  readonly quoted: boolean;
}

const CLOSES: ReadonlyMap<string, string> = new Map([
  ['"', '"'],
  ["\u201c", "\u201d"],
  ["\u201d", "\u201d"],
  ["\u201e", "\u201c"],
]);

/** These are also apostrophes, so they count only at the start and the end of a word. */
const SINGLE_CLOSES: ReadonlyMap<string, string> = new Map([
  ["'", "'"],
  ["\u2018", "\u2019"],
]);

/** Splits a line into words, honouring quotes and `\"`. Returns null if a quote is not closed. */
export function tokenize(line: string): readonly Token[] | null {
  const words: Token[] = [];
  let text: string | null = null;
  let quoted = false;
  for (let at = 0; at < line.length; at++) {
    const character = line.charAt(at);
    const close = closingQuote(character, text);
    if (close !== undefined) {
      quoted ||= text === null;
      const inner = quotation(line, at + 1, close);
      if (inner === null) return null;
      text = (text ?? "") + inner.text;
      at = inner.end;
    } else if (/\s/.test(character)) {
      if (text !== null) words.push({ text, quoted });
      text = null;
      quoted = false;
    } else text = (text ?? "") + character;
  }

  if (text !== null) words.push({ text, quoted });
  return words;
}

function closingQuote(character: string, before: string | null): string | undefined {
  return CLOSES.get(character) ?? (before === null || before.endsWith("=") ? SINGLE_CLOSES.get(character) : undefined);
}

function quotation(line: string, from: number, close: string): { readonly text: string; readonly end: number } | null {
  let text = "";
  for (let at = from; at < line.length; at++) {
    const character = line.charAt(at);
    const next = line.charAt(at + 1);
    const isApostrophe = /['\u2019]/.test(character) && /\S/.test(next);
    if (character === close && !isApostrophe) return { text, end: at };
    if (character === "\\" && (next === close || next === "\\")) at += 1;
    text += line.charAt(at);
  }
  return null;
}
