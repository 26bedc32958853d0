import { cached } from "../../../../src/kit/cached.ts";
import { type Redactor, redactor } from "../../../../src/kit/masking/redact.ts";
import type { Secrets } from "../../../../src/ports/secrets.ts";
import { SECRET_VALUE } from "./secret-values.ts";
import type { World } from "./world.ts";

/**
 * Provides the fleet's secret to one run. Like the real sources, it can redact only what it has resolved, and it finds
 * earlier values only for `age:` secrets, whose files hold the value in plain text here.
 */
export function secretsOfRun({ secret, history }: Pick<World, "secret" | "history">): Secrets {
  const known = new Set<string>();
  const redact = (text: string): string => cachedRedactor([...known])(text);
  return {
    async resolve(_reference, _reach, committed) {
      if (!secret.isGiven) return { kind: "absent", why: "not given" };
      const value = committed === undefined ? secret.value : SECRET_VALUE.exec(new TextDecoder().decode(committed))[0];
      known.add(value);
      return { kind: "value", value };
    },
    async recallEarlier() {
      const values = secret.isGiven ? history.flatMap(({ encrypted }) => encrypted ?? []) : [];
      for (const value of values) known.add(value);
      return values;
    },
    hash: (value) => `hash of ${value.length}`,
    redact,
    redactAnswer: redact,
    allow: () => {},
  };
}

/** A search starts thousands of runs with the same few values. Each redactor takes half a megabyte. */
const MAX_REDACTORS = 50;
const redactors = new Map<string, Redactor>();

function cachedRedactor(values: readonly string[]): Redactor {
  if (redactors.size > MAX_REDACTORS) redactors.clear();
  return cached(redactors, values.join(" "), () => redactor(values));
}
