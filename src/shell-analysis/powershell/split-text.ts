/** Splits text at separators outside quotes and brackets. Returns undefined if a quote or bracket is unbalanced. */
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
      const separator = separators.find((candidate) => text.startsWith(candidate, at));
      if (separator === undefined) continue;
      parts.push(text.slice(start, at));
      start = at + separator.length;
      at = start - 1;
    }
  }
  return depth === 0 ? [...parts, text.slice(start)] : undefined;
}

/** Returns the index of the quote that closes the quote at `from`, or -1. A backtick escapes the next character. */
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

/** Splits text that starts with a bracket into the bracket's content and the rest. */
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
