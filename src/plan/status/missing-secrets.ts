import { type Advice, recommendCommand } from "../../model/next-step.ts";
import { managedSecret } from "../../model/secret/managed-secret.ts";

/** Matches `age:` secrets that are stored in the repository, for which a run can lack only the key. */
const ENCRYPTED = /^age:.*(@\w+|\.age)$/;

export function missingSecretsText(references: readonly string[]): string {
  const encrypted = references.filter((reference) => ENCRYPTED.test(reference)).join(", ");
  const unset = references.filter((reference) => !ENCRYPTED.test(reference)).join(", ");
  const parts: string[] = [];
  if (unset !== "") parts.push(`the secret ${unset} was not set in the last run; set it for the next one`);
  if (encrypted !== "")
    parts.push(
      `the last run could not decrypt ${encrypted}; set ROLLCALL_AGE_KEY_FILE or ROLLCALL_AGE_KEY to a recipient's key`,
    );
  return parts.join("; ");
}

/** Returns the commands for the secrets that belong in the repository, and have no value there. */
export function adviseSettingSecrets(references: readonly string[]): Advice {
  return references
    .map(managedSecret)
    .filter((secret) => secret !== null)
    .filter(({ revision }) => revision === undefined)
    .map(({ name }) => ({ ...recommendCommand("secret set", name), after: ", and merge that" }));
}
