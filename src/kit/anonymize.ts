const WORD_CHARACTER = /[A-Za-z0-9]/;

/** Replaces a node's name and address with placeholders, so that texts that differ only in those compare as equal. */
export function anonymize(
  text: string,
  { name, address }: { readonly name: string; readonly address: string },
): string {
  return replaceWord(replaceWord(text, address, "\u0001"), name, "\u0002");
}

function replaceWord(text: string, word: string, replacement: string): string {
  return text.replaceAll(word, (found, offset: number) =>
    WORD_CHARACTER.test(`${text[offset - 1] ?? ""}${text[offset + word.length] ?? ""}`) ? found : replacement,
  );
}
