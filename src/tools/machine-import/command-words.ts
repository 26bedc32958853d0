/** An argument of a command, without its quotes. `start` is its offset in the file. */
export interface CommandWord {
  readonly text: string;
  readonly start: number;
}

/** The quotes of a shell may be escaped for YAML, as `''` or `\"`. */
const WORD = /(?:''[^']+''|'[^']*'|"[^"]*"|\S)+/g;
const OPENING_QUOTES = /^(\\?["'])*/;
const CLOSING_QUOTES = /(\\?["']){0,3}$/;

export function splitWords({ text, start }: CommandWord): readonly CommandWord[] {
  const words = Array.from(text.matchAll(WORD), ({ 0: word, index }) => ({ text: word, start: start + index }));
  return words.filter((word) => word.text !== "\\").map(unquoteWord);
}

/** Returns the part of a word that follows its first `length` characters. */
export function restOfWord({ text, start }: CommandWord, length: number): CommandWord {
  return unquoteWord({ text: text.slice(length), start: start + length });
}

function unquoteWord(word: CommandWord): CommandWord {
  const [opening = ""] = OPENING_QUOTES.exec(word.text) ?? [];
  if (opening === "") return word;
  return { text: word.text.slice(opening.length).replace(CLOSING_QUOTES, ""), start: word.start + opening.length };
}
