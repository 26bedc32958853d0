import type { Span } from "./multi-search.ts";

/** Few words are longer, but generated passwords of letters alone are. */
const MAX_WORD_LENGTH = 14;
/** Abbreviations such as `https` need no vowel. */
const MAX_ABBREVIATION_LENGTH = 5;
/** A shorter word is too likely to occur in random text. */
const MIN_TELLING_LENGTH = 4;

const TOKEN = /[\p{L}\p{N}]+/gu;
/** A word in small letters, in capitals, or with a capital first. */
const ONE_CASE = /\p{Lu}?\p{Ll}+|\p{Lu}+(?!\p{Ll})/gu;
const CAMEL_CASE = /^\p{Lu}?\p{Ll}{2,}(?:\p{Lu}\p{Ll}{2,})+$/u;
const SHORT_NUMBER = /^\d{1,5}$/;
/** What stands between the words of a sentence, an address, a path or a setting. */
const JOINER = /^[-_./:@=?&,;()[\]{}<>"'\s]+$/;
const ADDRESS_OR_DATE = /\b(?:\d{1,3}(?:\.\d{1,3}){3}|\d{4}-\d\d-\d\d(?:T\d\d:\d\d:\d\d(?:\.\d{1,9})?Z?)?)\b/g;

/**
 * Finds the stretches of a line that consist of words, short numbers and punctuation, such as
 * `postgres://shop@localhost:5432`. Words are recognized by their spelling, so no dictionary is needed.
 */
export function findOrdinaryText(line: string): Span[] {
  const stretches: { start: number; end: number; hasWord: boolean }[] = [];
  const withoutNumbers = line.replace(ADDRESS_OR_DATE, (match) => "date".padEnd(match.length - 1, "-").concat("0"));

  for (const { 0: token, index: start } of withoutNumbers.matchAll(TOKEN)) {
    const letters = token.replace(/(?<=\p{L})\d{1,3}$/u, "");
    const isNumber = SHORT_NUMBER.test(token);
    if (!isNumber && !isName(letters)) continue;

    const end = start + token.length;
    const hasWord = !isNumber && letters.length >= MIN_TELLING_LENGTH;
    const last = stretches.at(-1);
    if (last !== undefined && JOINER.test(withoutNumbers.slice(last.end, start))) {
      last.end = end;
      last.hasWord ||= hasWord;
    } else {
      stretches.push({ start, end, hasWord });
    }
  }
  return stretches.filter(({ hasWord }) => hasWord);
}

/** Finds the words inside other text, such as `password` in `x9password2031`. */
export function findWords(text: string): Span[] {
  return [...text.matchAll(ONE_CASE)]
    .filter(([letters]) => isPronounceable(letters))
    .map(({ 0: letters, index }) => ({ start: index, end: index + letters.length }));
}

/** Returns true for a word, and for words in camel case. */
function isName(token: string): boolean {
  const words = token.match(ONE_CASE) ?? [];
  const hasUsualCase = words[0] === token || CAMEL_CASE.test(token);
  return hasUsualCase && words.every(isPronounceable);
}

function isPronounceable(word: string): boolean {
  if (word.length <= MAX_ABBREVIATION_LENGTH) return true;
  if (word.length > MAX_WORD_LENGTH) return false;

  const sounds = word.toLowerCase().replace(/[cpstg]h|ck/g, "k");
  const vowels = sounds.match(/[aeiouyà-ÿ]/g)?.length ?? 0;
  return 5 * vowels >= sounds.length && !/[^aeiouyà-ÿ]{5}|[jq][^aeiouyl]|(.)\1\1/.test(sounds);
}
