import { type Advice, formatAdvice } from "../../model/next-step.ts";
/** A part of the `--json` output. Its field names are a stable public interface, unlike internal property names. */
export type JsonObject = { readonly [field: string]: unknown };

type KeyOfAny<Value> = Value extends unknown ? keyof Value : never;
type Picked<Value, Name> = Value extends unknown ? Pick<Value, Name & keyof Value> : never;

/**
 * Copies the named properties of an internal value into a document. A property that is added later stays private, and renaming a
 * listed one fails to compile. Of a union, each variant contributes the properties that it has.
 */
export function pickJsonFields<Value extends object, Name extends KeyOfAny<Value>>(
  value: Value,
  ...names: readonly Name[]
): Picked<Value, Name> {
  const present = names.filter((name) => name in value);
  return Object.fromEntries(present.map((name) => [name, value[name as keyof Value]])) as Picked<Value, Name>;
}

/** Replaces the `advice` of a value with the text that documents call `hint`, in the same position. */
export function withHint<Value extends { readonly advice: Advice }>(
  value: Value,
): Omit<Value, "advice"> & { readonly hint: string } {
  const fields = Object.entries(value).map((field) =>
    field[0] === "advice" ? ["hint", formatAdvice(value.advice)] : field,
  );
  return Object.fromEntries(fields);
}
