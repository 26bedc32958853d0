import type { Secrets } from "../../../src/ports/secrets.ts";
import type { SecretValues } from "../../../src/resources/contract.ts";

/** Provides these secrets by reference. All others are absent. */
export function givenSecrets(values: Readonly<Record<string, string>> = {}): Secrets & SecretValues {
  const given = (reference: string): string | null => values[reference] ?? null;
  const redact = (text: string) => Object.values(values).reduce((shown, value) => shown.replaceAll(value, "***"), text);
  return {
    resolve: async (reference) => {
      const value = given(reference);
      return value === null ? { kind: "absent", why: "not given" } : { kind: "value", value };
    },
    valueOf: given,
    hash: (value) => `hash of ${value.length}`,
    redact,
    redactAnswer: redact,
    allow: () => {},
  };
}
