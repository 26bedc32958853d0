import type { DesiredState } from "../../desired/desired-state.ts";
import { managedSecret, secretFile } from "../../model/secret/managed-secret.ts";
import type { Secrets } from "../../ports/secrets.ts";
import type { SecretValues } from "../../resources/contract.ts";
import { secretRefsOf } from "../../resources/marked-secrets.ts";
import type { LoadedVersion } from "./deployed-fleet.ts";

/**
 * Adds the secrets that only the deployed versions refer to, as far as main allows their sources. One that cannot be
 * resolved counts as missing, because nobody has to keep an earlier secret usable.
 */
export async function withDeployedSecrets(
  current: SecretValues,
  loaded: readonly LoadedVersion[],
  { fleet }: DesiredState,
  secrets: Secrets,
): Promise<SecretValues> {
  const values = new Map<string, string | null>();
  for (const { assignment, source } of loaded) {
    for (const reference of assignment.resources.flatMap(secretRefsOf)) {
      if (values.has(reference) || current.valueOf(reference) !== null) continue;
      const name = managedSecret(reference)?.name;
      const committed = name === undefined ? undefined : source.secretFiles.get(secretFile(name));
      const resolution = await secrets.resolve(reference, fleet.secrets, committed?.bytes());
      values.set(reference, resolution.kind === "value" ? resolution.value : null);
    }
  }
  return { ...current, valueOf: (reference) => values.get(reference) ?? current.valueOf(reference) };
}
