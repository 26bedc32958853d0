/** Splits text where one of `separators` stands outside quotes and brackets; undefined: a quote or bracket is open. */
export function splitText(text: string, separators: readonly string[]): string[] | undefined {
  const parts: string[] = [];
  let depth = 0;
  let start = 0;
  for (let at = 0; at < text.length; at += 1) {
    const letter = text.charAt(at);
    if (letter === "'" || letter === '"') {
      at = quoteEnd(text, at);
      if (at < 0) return undefined;
    } else if ("({[".includes(letter)) depth += 1;
    else if (")}]".includes(letter)) {
      depth -= 1;
      if (depth < 0) return undefined;
    } else if (depth === 0) {
      const separator = separators.find((one) => text.startsWith(one, at));
      if (separator === undefined) continue;
      parts.push(text.slice(start, at));
      start = at + separator.length;
      at = start - 1;
    }
  }
  return depth === 0 ? [...parts, text.slice(start)] : undefined;
}

/** Where the quote that begins at `from` ends, or -1. A back-tick takes the meaning from the next letter. */
function quoteEnd(text: string, from: number): number {
  const quote = text.charAt(from);
  for (let at = from + 1; at < text.length; at += 1) {
    if (text.charAt(at) === quote) return at;
    if (quote === '"' && text.charAt(at) === "`") at += 1;
  }
  return -1;
}

export interface Block {
  readonly inside: string;
  readonly after: string;
}

/** The text in the brackets with which `text` begins, and what follows them. */
export function leadingBlock(text: string): Block | undefined {
  const start = text.search(/\S/);
  if (start < 0 || !"({".includes(text.charAt(start))) return undefined;
  let depth = 0;
  for (let at = start; at < text.length; at += 1) {
    const letter = text.charAt(at);
    if (letter === "'" || letter === '"') {
      at = quoteEnd(text, at);
      if (at < 0) return undefined;
    } else if ("({".includes(letter)) depth += 1;
    else if (")}".includes(letter)) {
      depth -= 1;
      if (depth === 0) return { inside: text.slice(start + 1, at), after: text.slice(at + 1) };
    }
  }
  return undefined;
}
