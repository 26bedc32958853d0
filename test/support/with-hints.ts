import { formatAdvice } from "../../src/model/next-step.ts";

/** Copies a value, and replaces each `advice` in it with the `hint` that a terminal shows. */
export function withHints(value) {
  if (Array.isArray(value)) return value.map(withHints);
  if (value?.constructor !== Object) return value;
  const entries = Object.entries(value).map(([key, inner]) =>
    key === "advice" ? ["hint", formatAdvice(inner)] : [key, withHints(inner)],
  );
  return Object.fromEntries(entries);
}
