/** A word of a command or a setting, without its quotes. `start` is its offset in the file. */
export interface Word {
  readonly text: string;
  readonly start: number;
  readonly isQuoted?: boolean;
}

/** The quotes of a shell may be escaped for YAML, as `''` or `\"`. A quoted item of a list ends at its comma. */
const WORD = /(?:''[^']+''|'[^']*'|"[^"]*"|(?!(?<=["']),)\S)+/g;
/** These only arrange words, as in `["a"]` and `f('a');`. */
const LEADING_BRACKETS = /^[\w.$]*[[({]+(?=["'])/;
/** Python marks bytes with `b`. Backticks run a command if they hold several words, and are quotes otherwise. */
const OPENING_QUOTES = /^b?(\\?["'])+|^`(?=[^\s`"]+`)/;
const CLOSING_QUOTES = /(\\?["'`]){1,3}([\])}]*[;,]?|(?=[:=]$).)$/;

/** Splits text in any syntax at spaces and between quoted items, so that a list reads like a command line. */
export function splitWords({ text, start }: Word): readonly Word[] {
  const words = Array.from(text.matchAll(WORD), ({ 0: word, index }) => ({ text: word, start: start + index }));
  return words
    .filter((word) => !/^([\\[\]]|\);)$/.test(word.text))
    .map((word) => restOfWord(word, LEADING_BRACKETS.exec(word.text)?.[0].length ?? 0));
}

/** Splits a word that holds several, such as the command after `sh -c` or the value in `NAME="a b"`. */
export function splitQuotedLine(line: Word): readonly Word[] {
  const [name = ""] = /^[\w.-]+=(?=("[^"]*"|'[^']*')\S*$)/.exec(line.text) ?? [];
  return splitWords(name === "" ? line : restOfWord(line, name.length));
}

/** Returns the part of a word that follows its first `length` characters. */
export function restOfWord(word: Word, length: number): Word {
  const rest = word.text.slice(length);
  const [opening = ""] = OPENING_QUOTES.exec(rest) ?? [];
  const start = word.start + length + opening.length;
  if (opening === "") return { ...word, text: rest, start };
  return { text: rest.slice(opening.length).replace(CLOSING_QUOTES, ""), start, isQuoted: true };
}
