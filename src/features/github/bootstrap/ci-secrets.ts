import type { ForgeResponse } from "../../../model/github/forge.ts";
import { formatCommand } from "../../../model/next-step.ts";
import type { Forge } from "../../../ports/forge.ts";
import { GITHUB_ENVIRONMENTS, PUSH_SECRET, SIGNING_SECRET } from "../doctor/environment-findings.ts";
import { KEY_SECRET, SSH_KEY_ENVIRONMENT } from "../doctor/repo-findings.ts";
import { AGE_SECRET } from "../doctor/secret-findings.ts";
import { type DeployKeyState, deployKeyProblem } from "../setup/deploy-key.ts";
import { addDeployKeyStep } from "../setup/setup-observed.ts";
import { refuseSetup, requireReadable, type SetupStep } from "../setup/setup-step.ts";
import type { BootstrapStep, CiKey, KeyDirectory, KeyKind } from "./bootstrap-ports.ts";
import type { BootstrapTarget } from "./preconditions.ts";

interface CiSecret {
  readonly name: string;
  readonly title: string;
  readonly environments: readonly string[];
}

export const CI_SECRETS: Readonly<Record<KeyKind, CiSecret>> = {
  ssh: { name: KEY_SECRET, title: "SSH key", environments: [SSH_KEY_ENVIRONMENT] },
  age: { name: AGE_SECRET, title: "age key", environments: [SSH_KEY_ENVIRONMENT] },
  signing: { name: SIGNING_SECRET, title: "signing key", environments: GITHUB_ENVIRONMENTS },
  deploy: { name: PUSH_SECRET, title: "deploy key", environments: GITHUB_ENVIRONMENTS },
};

/** The secrets that GitHub has before any change. Their values cannot be read, so a name is never written twice. */
export class StoredSecrets {
  readonly #forge: Forge;
  readonly #shared: readonly string[];
  /** Null on the free plan. */
  readonly #byEnvironment: ReadonlyMap<string, readonly string[]> | null;

  private constructor(
    forge: Forge,
    shared: readonly string[],
    byEnvironment: ReadonlyMap<string, readonly string[]> | null,
  ) {
    this.#forge = forge;
    this.#shared = shared;
    this.#byEnvironment = byEnvironment;
  }

  static async read(forge: Forge, { settings, isFree }: BootstrapTarget): Promise<StoredSecrets> {
    const own = requireReadable(settings.secrets);
    if (isFree) return new StoredSecrets(forge, own, null);

    // GitHub refuses that list for a repository without an organization. On the free plan, a private one gets none of them.
    const answer = await forge.organizationSecrets();
    const hasNone = answer.kind === "failed" && ["validation", "not-found"].includes(answer.code);
    const shared = [...own, ...(hasNone ? [] : requireReadable(answer))];

    const byEnvironment = new Map<string, readonly string[]>();
    for (const { name } of requireReadable(settings.environments))
      if (GITHUB_ENVIRONMENTS.includes(name))
        byEnvironment.set(name, requireReadable(await forge.environmentSecrets(name)));
    return new StoredSecrets(forge, shared, byEnvironment);
  }

  /** Returns whether any job gets this key. */
  has(kind: KeyKind): boolean {
    const { name, environments } = CI_SECRETS[kind];
    return this.#shared.includes(name) || environments.some((environment) => this.#isIn(environment, name));
  }

  /** Lists the environments whose jobs do not get this key. */
  lacking(kind: KeyKind): readonly string[] {
    const { name, environments } = CI_SECRETS[kind];
    return this.#shared.includes(name) ? [] : environments.filter((environment) => !this.#isIn(environment, name));
  }

  /** Returns the steps that store the key wherever it is missing. */
  storeSteps({ kind, private: value }: CiKey): readonly SetupStep[] {
    const { name, title } = CI_SECRETS[kind];
    const lacking = this.lacking(kind);
    if (this.#byEnvironment === null && lacking.length > 0) {
      const what = `store the ${title} as the repository secret ${name}`;
      return [{ what, run: () => this.#forge.setRepositorySecret(name, value) }];
    }

    return lacking.map((environment) => ({
      what: `store the ${title} as the secret ${name} in ${environment}`,
      run: () => this.#forge.setSecret(environment, name, value),
    }));
  }

  /** Continues with the saved deploy key after an interruption, where `github setup` would add a second one. */
  deployKeySteps(keys: KeyDirectory, key: CiKey, present: DeployKeyState): readonly SetupStep[] {
    const isAdded = present.keys.some(({ publicKey }) => publicKey === key.public);
    if (!isAdded && this.has("deploy"))
      refuseSetup(
        `GitHub has the secret ${PUSH_SECRET}, but ${deployKeyProblem(present)}`,
        `run ${formatCommand("github setup", "--apply")}, which replaces both`,
      );

    const save = saveSteps(keys, key).map(({ what, run }) => ({
      what,
      run: async (): ForgeResponse<unknown> => ({ kind: "ok", value: await run() }),
    }));
    return [...save, ...(isAdded ? [] : [addDeployKeyStep(this.#forge, key.public)]), ...this.storeSteps(key)];
  }

  #isIn(environment: string, name: string): boolean {
    return this.#byEnvironment?.get(environment)?.includes(name) === true;
  }
}

/** A key is saved before anything trusts it, so that a repetition continues with the same one. */
export function saveSteps(keys: KeyDirectory, key: CiKey | null): readonly BootstrapStep[] {
  if (key === null || key.isSaved) return [];
  const what = `save a new ${CI_SECRETS[key.kind].title} for CI as ${key.file}`;
  return [{ what, run: () => keys.save(key).then(() => null) }];
}
