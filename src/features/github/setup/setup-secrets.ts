import type { Fleet } from "../../../desired/desired-state.ts";
import type { ForgeEnvironment } from "../../../model/github/forge.ts";
import { formatCommand } from "../../../model/next-step.ts";
import { RECIPIENTS_FILE } from "../../../model/secret/managed-secret.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { Forge } from "../../../ports/forge.ts";
import { recipientsOf } from "../../secrets/secret.ts";
import { KEY_SECRET, SSH_KEY_ENVIRONMENT } from "../doctor/repo-findings.ts";
import { AGE_KEY_RECIPE, AGE_SECRET } from "../doctor/secret-findings.ts";
import { refuseSetup, requireReadable, type SetupStep } from "./setup-step.ts";

/** How to get a key without a passphrase that the nodes accept. */
export const SSH_KEY_RECIPE = `make one for CI with ssh-keygen -t ed25519 -N "" -f ~/.ssh/fleet-ci, and let the nodes accept it; ${formatCommand("github bootstrap")} does both`;

export interface AgeKey {
  readonly text: string;
  /** The public halves of the identities in it. */
  readonly recipients: readonly string[];
}

/** Lists the secrets of the environment that has the keys, which may not exist yet. */
export async function storedSecrets(
  forge: Forge,
  environments: readonly ForgeEnvironment[],
): Promise<readonly string[]> {
  if (!environments.some(({ name }) => name === SSH_KEY_ENVIRONMENT)) return [];
  return requireReadable(await forge.environmentSecrets(SSH_KEY_ENVIRONMENT));
}

export function sshKeySteps(
  forge: Forge,
  stored: readonly string[],
  fleet: Fleet,
  key: string | null,
): readonly SetupStep[] {
  if (fleet.sshSigner !== null)
    return key === null ? [] : refuseSetup("a fleet with ssh_signer stores no key", "leave out --ssh-key");
  if (key !== null) return [storeStep(forge, stored, KEY_SECRET, key)];
  if (stored.includes(KEY_SECRET)) return [];
  refuseSetup(
    `the secret ${KEY_SECRET} is missing`,
    `name the nodes' private key with --ssh-key FILE, or ${SSH_KEY_RECIPE}`,
  );
}

export function ageKeySteps(
  forge: Forge,
  stored: readonly string[],
  files: DesiredFiles,
  key: AgeKey | null,
): readonly SetupStep[] {
  if (key === null) return [];
  if (!recipientsOf(files).some((recipient) => key.recipients.includes(recipient)))
    refuseSetup(`${RECIPIENTS_FILE} does not list this age key, so it cannot read the secrets`, AGE_KEY_RECIPE);
  return [storeStep(forge, stored, AGE_SECRET, key.text)];
}

function storeStep(forge: Forge, stored: readonly string[], name: string, value: string): SetupStep {
  return {
    what: `${stored.includes(name) ? "replace" : "store"} the secret ${name} in ${SSH_KEY_ENVIRONMENT}`,
    run: () => forge.setSecret(SSH_KEY_ENVIRONMENT, name, value),
  };
}
