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
  let text = "";
  let at = 0;
  for (let dollar = written.indexOf("$"); dollar !== -1; dollar = written.indexOf("$", at)) {
    const reference = depth > MAX_DEPTH ? null : readReference(written, dollar);
    const replaced = reference && substitute(reference, lookUp, depth);
    if (reference === null || replaced === null || replaced.isMalformed)
      return { text: written, missing, isMalformed: true };
    text += written.slice(at, dollar) + replaced.text;
    missing.push(...replaced.missing);
    at = reference.end;
  }
  return { text: text + written.slice(at), missing, isMalformed: false };
}

interface Reference {
  /** Empty for a dollar sign that stands for itself. */
  readonly name: string;
  readonly operator: string;
  readonly operand: string;
  /** The index after its last character. */
  readonly end: number;
}

/** Reads what starts at a dollar sign, or returns null if it is malformed. */
export function readReference(text: string, dollar: number): Reference | null {
  if (text[dollar + 1] !== "{") {
    const name = matchAt(NAME, text, dollar + 1);
    return { name, operator: "", operand: "", end: dollar + 1 + (text[dollar + 1] === "$" ? 1 : name.length) };
  }

  const name = matchAt(NAME, text, dollar + 2);
  const afterName = dollar + 2 + name.length;
  const operator = matchAt(OPERATOR, text, afterName);
  const brace = closingBrace(text, afterName);
  if (name === "" || operator === "" || brace === -1) return null;
  return { name, operator, operand: text.slice(afterName + operator.length, brace), end: brace + 1 };
}

function substitute({ name, operator, operand }: Reference, lookUp: VariableLookup, depth: number): Interpolation {
  const value = name === "" ? "$" : lookUp(name);
  const isSet = value !== undefined && (value !== "" || !operator.startsWith(":"));
  if (operator.endsWith(isSet ? "+" : "-")) return interpolate(operand, lookUp, depth + 1);
  return { text: isSet ? value : "", missing: isSet || operator.endsWith("+") ? [] : [name], isMalformed: false };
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
