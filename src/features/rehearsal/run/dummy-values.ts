import type { DesiredState } from "../../../desired/desired-state.ts";
import { fleetSecretReferences } from "../../../engine/node/secret-values.ts";
import { sha256Hex } from "../../../kit/digest.ts";
import type { RehearsalSettings } from "../../../model/rehearsal/settings.ts";
import { withoutRevision } from "../../../model/secret/managed-secret.ts";
import type { Secrets } from "../../../ports/secrets.ts";
import type { SecretValues } from "../../../resources/contract.ts";
import type { DummySecrets } from "./machine-provider.ts";

/**
 * Returns a dummy value for each secret of a fleet. A reference includes the revision of its encrypted file, so a
 * rotation changes the dummy too.
 */
export async function dummyValuesOf(
  state: DesiredState,
  shapes: RehearsalSettings["secrets"],
  dummyOf: DummySecrets,
): Promise<ReadonlyMap<string, string>> {
  const values = new Map<string, string>();
  for (const reference of fleetSecretReferences(state))
    values.set(reference, await dummyOf(reference, shapes[withoutRevision(reference)] ?? "password"));
  return values;
}

/** Gives a run the dummy values. They are no secrets, so error messages may show them. */
export function dummyRunSecrets(
  values: ReadonlyMap<string, string>,
  earlier: readonly string[],
): Secrets & SecretValues {
  return {
    earlier: { known: [...new Set([...earlier, ...values.values()])], unknown: new Map() },
    valueOf: (reference) => values.get(reference) ?? null,
    resolve: async (reference) => {
      const value = values.get(reference);
      return value === undefined ? { kind: "absent", why: "no role uses it" } : { kind: "value", value };
    },
    mayRestore: () => true,
    hash: (value) => sha256Hex(value),
    redact: (text) => text,
    redactAnswer: (text) => text,
    allow: () => {},
  };
}
