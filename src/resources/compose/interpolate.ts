/** Returns a variable's value, or undefined if it is not set. */
export type VariableLookup = (name: string) => string | undefined;

export interface Interpolation {
  readonly text: string;
  /** The variables without a default that are not set. */
  readonly missing: readonly string[];
  readonly isMalformed: boolean;
}

const NAME = /[A-Za-z_]\w*/y;
const OPERATOR = /:?[-?+]|\}/y;
const MAX_DEPTH = 20;

/** Replaces `$NAME`, `${NAME}` and the forms with `-`, `?` and `+` as Compose does. `$$` is a dollar sign. */
export function interpolate(written: string, lookUp: VariableLookup, depth = 0): Interpolation {
  const missing: string[] = [];
  let [text, at] = ["", 0];
  const malformed = (): Interpolation => ({ text: written, missing, isMalformed: true });
  for (let dollar = written.indexOf("$"); dollar !== -1; dollar = written.indexOf("$", at)) {
    text += written.slice(at, dollar);
    const isBraced = written[dollar + 1] === "{";
    const name = matchAt(NAME, written, dollar + (isBraced ? 2 : 1));
    if (name === "") {
      if (isBraced) return malformed();
      text += "$";
      at = dollar + (written[dollar + 1] === "$" ? 2 : 1);
      continue;
    }
    const afterName = dollar + (isBraced ? 2 : 1) + name.length;
    const operator = isBraced ? matchAt(OPERATOR, written, afterName) : "}";
    const end = isBraced ? closingBrace(written, afterName) : afterName - 1;
    if (operator === "" || end === -1 || depth > MAX_DEPTH) return malformed();
    const value = lookUp(name);
    const isSet = value !== undefined && (value !== "" || !operator.startsWith(":"));
    if (operator.endsWith(isSet ? "+" : "-")) {
      const inner = interpolate(written.slice(afterName + operator.length, end), lookUp, depth + 1);
      if (inner.isMalformed) return malformed();
      missing.push(...inner.missing);
      text += inner.text;
    } else if (isSet) text += value;
    else if (!operator.endsWith("+")) missing.push(name);
    at = end + 1;
  }
  return { text: text + written.slice(at), missing, isMalformed: false };
}

function matchAt(pattern: RegExp, text: string, index: number): string {
  pattern.lastIndex = index;
  return pattern.exec(text)?.[0] ?? "";
}

function closingBrace(text: string, from: number): number {
  let open = 1;
  for (let at = from; at < text.length; at++) {
    if (text[at] === "{") open++;
    if (text[at] === "}" && --open === 0) return at;
  }
  return -1;
}
