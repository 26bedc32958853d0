/** Names, and how many more there are: `a, b, c and 4 more`. */
export function abbreviateList(names: readonly string[], max = 3, between = ", "): string {
  const shown = names.slice(0, max).join(between);
  return names.length > max ? `${shown} and ${names.length - max} more` : shown;
}

/** `1 node`, `2 nodes`. */
export function plural(count: number, word: string): string {
  return `${count} ${word}${count === 1 ? "" : "s"}`;
}

/** undefined: these bytes are no UTF-8. */
export function utf8(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}
