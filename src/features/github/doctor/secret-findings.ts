import type { DesiredState } from "../../../desired/desired-state.ts";
import type { ForgeAnswer, RepositorySettings } from "../../../model/github/forge.ts";
import { formatCommand } from "../../../model/next-step.ts";
import type { Forge } from "../../../ports/forge.ts";
import { secretUses } from "../../secrets/secret.ts";
import type { RepoFinding } from "./repo-finding.ts";
import { eitherCondition, evaluateForgeCondition, ruleFinding, SSH_KEY_ENVIRONMENT } from "./repo-findings.ts";

export const AGE_SECRET = "ROLLCALL_AGE_KEY";

export const AGE_KEY_RECIPE = `make a key for CI with ${formatCommand("secret keygen", "--output", "FILE")} and ${formatCommand("secret rekey")}, merge that, and run ${formatCommand("github setup", "--age-key", "FILE", "--apply")}`;

/** Checks that a run gets the age key and each variable under `secrets.env`. `workflow` is the text of reconcile.yml. */
export async function secretFindings(
  forge: Pick<Forge, "organizationSecrets">,
  settings: RepositorySettings,
  /** Null if the repository cannot have environments. */
  inEnvironment: ForgeAnswer<readonly string[]> | null,
  state: DesiredState,
  workflow: string,
): Promise<readonly RepoFinding[]> {
  const used = secretUses(state).flatMap(({ references }) => references);
  const hasAge = used.some((reference) => reference.startsWith("age:"));
  const findings: RepoFinding[] = [];
  for (const name of [...(hasAge ? [AGE_SECRET] : []), ...state.fleet.secrets.env]) {
    const isAge = name === AGE_SECRET;
    const rule = { code: "fleet-secret", about: `runs get ${name}`, advice: !isAge && !used.includes(`env:${name}`) };
    if (!new RegExp(`\\b${name}\\b`).test(workflow)) {
      const change = `run ${formatCommand("workflows", "--write")}, and merge the result`;
      findings.push(ruleFinding({ ...rule, change }, false, `reconcile.yml does not pass ${name}`));
    }

    // An edited workflow may take the value from elsewhere.
    if (!new RegExp(`secrets\\.${name}\\b`).test(workflow)) continue;
    const isIn = (answer: ForgeAnswer<readonly string[]>) =>
      evaluateForgeCondition(answer, (names) => names.includes(name.toUpperCase()));
    const isOwn = eitherCondition(inEnvironment !== null && isIn(inEnvironment), isIn(settings.secrets));
    // GitHub refuses that list for a repository without an organization.
    const holds = isOwn !== true && isIn(await forge.organizationSecrets()) === true ? true : isOwn;

    const inOwnPlace = isAge ? AGE_KEY_RECIPE : `run gh secret set ${name} --env ${SSH_KEY_ENVIRONMENT}`;
    const change = inEnvironment === null ? `run gh secret set ${name}` : inOwnPlace;
    findings.push(ruleFinding({ ...rule, change }, holds, `the fleet needs ${name}, which GitHub does not have`));
  }
  return findings;
}
