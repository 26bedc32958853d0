/** Joins the first `max` names and counts the rest, as in `a, b, c and 4 more`. */
export function abbreviateList(names: readonly string[], max = 3, between = ", "): string {
  const shown = names.slice(0, max).join(between);
  return names.length > max ? `${shown} and ${names.length - max} more` : shown;
}

/** Formats a count with its noun, as in `1 node` or `2 nodes`. */
export function plural(count: number, word: string): string {
  return `${count} ${word}${count === 1 ? "" : "s"}`;
}

/** Decodes UTF-8, or returns undefined if the bytes are not valid UTF-8. A byte order mark is kept. */
export function decodeUtf8(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

/** Decodes UTF-8 like {@link decodeUtf8}, but also returns undefined for a NUL, which no text file has. */
export function decodePlainText(bytes: Uint8Array): string | undefined {
  return bytes.includes(0) ? undefined : decodeUtf8(bytes);
}

export function withoutByteOrderMark(text: string): string {
  return text.replace(/^\uFEFF/, "");
}

/** Adds a period, unless the text ends with punctuation or with code. */
export function endSentence(text: string): string {
  return /[.!?`]$/.test(text) ? text : `${text}.`;
}
