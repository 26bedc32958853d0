import type { DeployKey, ForgeAnswer, ForgeEnvironment } from "../../../model/github/forge.ts";
import { formatCommand } from "../../../model/next-step.ts";
import type { Forge } from "../../../ports/forge.ts";
import { GITHUB_ENVIRONMENTS, PUSH_SECRET } from "../doctor/environment-findings.ts";
import type { RepoFinding } from "../doctor/repo-finding.ts";
import { evaluateForgeCondition, ruleFinding } from "../doctor/repo-findings.ts";

export const DEPLOY_KEY_TITLE = "rollcall: observed state";

export const ORGANIZATION_SETTING =
  "an organization must allow deploy keys under its Settings → Member privileges → Deploy keys; new organizations do not";

export const TOKEN_WARNING =
  "GitHub deletes the deploy key when the token that created it is revoked or deleted, and the workflows then fail; run github setup again to replace it";

/** The deploy key with which the workflows push, and the secrets that hold its private half. */
export interface DeployKeyState {
  readonly keys: readonly DeployKey[];
  /** The environments that lack the secret. */
  readonly withoutSecret: readonly string[];
}

export async function readDeployKeyState(
  forge: Pick<Forge, "deployKeys" | "environmentSecrets">,
  environments: readonly ForgeEnvironment[],
): Promise<ForgeAnswer<DeployKeyState>> {
  const keys = await forge.deployKeys();
  if (keys.kind === "failed") return keys;

  const withoutSecret: string[] = [];
  for (const name of GITHUB_ENVIRONMENTS) {
    const secrets = environments.some((environment) => environment.name === name)
      ? await forge.environmentSecrets(name)
      : null;
    if (secrets?.kind === "failed") return secrets;
    if (!secrets?.value.includes(PUSH_SECRET)) withoutSecret.push(name);
  }
  return { kind: "ok", value: { keys: keys.value.filter(({ canWrite }) => canWrite), withoutSecret } };
}

/**
 * Returns true if the workflows cannot push without the key. A checkout always prefers the secret. Without the secret it
 * uses the job's token, which a ruleset locks out, unless the workflow passes the token of an app.
 */
export function needsDeployKey({ withoutSecret }: DeployKeyState, isProtected: boolean, workflow: string): boolean {
  return withoutSecret.length < GITHUB_ENVIRONMENTS.length || (isProtected && !/^\s+token:/m.test(workflow));
}

/** Describes what is wrong with the key that `github setup` creates, or returns null if it works. */
export function deployKeyProblem({ keys, withoutSecret }: DeployKeyState): string | null {
  const own = keys.filter(({ title }) => title === DEPLOY_KEY_TITLE);
  if (own.length === 0)
    return `no deploy key "${DEPLOY_KEY_TITLE}" can write; GitHub deletes it with the token that created it`;
  if (isDisabled(own)) return "the deploy key is disabled";
  return withoutSecret.length > 0 ? `${PUSH_SECRET} is missing in ${withoutSecret.join(" and ")}` : null;
}

/** An organization that forbids deploy keys also disables the existing ones. */
export function isDisabled(keys: readonly DeployKey[]): boolean {
  return keys.length > 0 && keys.every(({ isEnabled }) => !isEnabled);
}

export function deployKeyFindings(
  answer: ForgeAnswer<DeployKeyState>,
  isProtected: boolean,
  workflow: string,
): readonly RepoFinding[] {
  const state = answer.kind === "ok" ? answer.value : null;
  if (state !== null && !needsDeployKey(state, isProtected, workflow)) return [];

  const rule = {
    code: "deploy-key",
    about: "the workflows have a deploy key that can push",
    change: `run ${formatCommand("github setup", "--apply")} with a token that will not be revoked; ${ORGANIZATION_SETTING}`,
    // A key that an administrator added under another title may be the one in the secret.
    advice: state?.withoutSecret.length === 0 && state.keys.some(({ isEnabled }) => isEnabled),
  };

  const problem = state && deployKeyProblem(state);
  const holds = evaluateForgeCondition(answer, () => problem === null);
  return [ruleFinding(rule, holds, problem ?? "", "ok, until the token that created it is revoked")];
}
