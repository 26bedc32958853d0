import { TemplateError } from "./template-error.ts";
import type { TemplateValue } from "./value.ts";

// A template never sees a secret's value. It sees a mark, `OPEN Secret:REFERENCE CLOSE`, and a filter that is allowed on
// secrets wraps its input in another mark, `OPEN Filter NAME ARGUMENT…:INPUT CLOSE`. Digests contain these marks, so
// their form is a stored format.
const OPEN = "\uE000";
const CLOSE = "\uE001";
const INNERMOST = /\uE000(?:Secret|Filter ([\w ]+)):([^\uE000\uE001]*)\uE001/g;

export function secretMark(reference: string): string {
  return `${OPEN}Secret:${reference}${CLOSE}`;
}

export function filterMark(call: readonly TemplateValue[], input: string): string {
  return `${OPEN}Filter ${call.join(" ")}:${input}${CLOSE}`;
}

const cache = new WeakMap<object, boolean>();

export function containsSecret(value: TemplateValue): boolean {
  if (typeof value === "string") return value.includes(`${OPEN}Secret:`);
  if (typeof value !== "object" || value === null) return false;
  const found = cache.get(value) ?? Object.entries(value).flat().some(containsSecret);
  cache.set(value, found);
  return found;
}

/** Replaces the secret and filter placeholders in a text, innermost first. */
export function replaceMarks(
  text: string,
  secret: (reference: string) => string,
  filter: (call: readonly string[], input: string) => string,
): string {
  const replaced = text.replace(INNERMOST, (_, call: string | undefined, inner: string) =>
    call === undefined ? secret(inner) : filter(call.split(" "), inner),
  );
  return replaced === text ? text : replaceMarks(replaced, secret, filter);
}

export function secretReferences(text: string): readonly string[] {
  return [...new Set([...text.matchAll(/\uE000Secret:([^\uE001]*)/g)].map(([, reference = ""]) => reference))].sort();
}

/** Replaces secret placeholders with the form that plans show, `<secret NAME>`. */
export function displaySecretMarks(text: string): string {
  return replaceMarks(
    text,
    (reference) => `<secret ${reference}>`,
    ([name], input) => `<${input} | ${name}>`,
  );
}

/** Returns whether a text has a mark or a piece of one, as after it was split. */
export function hasSecretTraces(text: string): boolean {
  return text.includes(OPEN) || text.includes(CLOSE);
}

export function assertIntactSecrets(text: string): void {
  if (hasSecretTraces(displaySecretMarks(text))) throw secretMisuseError("changed by this template");
}

export function secretMisuseError(what: string): TemplateError {
  return new TemplateError({
    code: "secret-misuse",
    message: `a secret cannot be ${what}`,
    hint: "Its value is inserted after rendering. Print it into a file, optionally through quote, to_json, urlencode, b64encode, b64decode, indent or trim.",
  });
}
