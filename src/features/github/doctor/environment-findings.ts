import type { RepositorySettings } from "../../../model/github/forge.ts";
import type { Forge } from "../../../ports/forge.ts";
import type { RepoFinding } from "./repo-finding.ts";
import { type ConditionResult, evaluateForgeCondition, ruleFinding, SSH_KEY_ENVIRONMENT } from "./repo-findings.ts";

export const COMMENT_ENVIRONMENT = "rollcall-record";

/**
 * The GitHub environments that hold rollcall's secrets. The second is for jobs that write observed state but contact no
 * node.
 */
export const GITHUB_ENVIRONMENTS = [SSH_KEY_ENVIRONMENT, COMMENT_ENVIRONMENT];
export const PUSH_SECRET = "ROLLCALL_PUSH_KEY";
export const SIGNING_SECRET = "ROLLCALL_SIGNING_KEY";
export const PARCEL_SECRET = "ROLLCALL_PARCEL_KEY";

/** The secrets to check besides the SSH key, which has its own finding. */
const OTHER_KEYS = ["ROLLCALL_AGE_KEY", SIGNING_SECRET, PUSH_SECRET, PARCEL_SECRET];

/** Checks that only the default branch can read the keys. */
export async function environmentFindings(
  forge: Pick<Forge, "environmentBranches">,
  { environments, secrets }: RepositorySettings,
  defaultBranch: string,
): Promise<readonly RepoFinding[]> {
  const findings: RepoFinding[] = [];
  for (const name of GITHUB_ENVIRONMENTS) {
    const { holds, found } = await admitsOnly(forge, environments, name, defaultBranch);
    const rule = {
      code: "environment-branches",
      about: `only the default branch deploys to ${name}`,
      change: `Settings → Environments → ${name} → Deployment branches → Selected branches, and only the branch ${defaultBranch}`,
    };
    findings.push(ruleFinding(rule, holds, found, defaultBranch));
  }

  for (const name of OTHER_KEYS) {
    const rule = {
      code: "secret-everywhere",
      about: `${name} is not a repository secret`,
      change: `Settings → Secrets and variables → Actions → move ${name} from Repository secrets to the environments that need it`,
    };
    const holds = evaluateForgeCondition(secrets, (names) => !names.includes(name));
    findings.push(ruleFinding(rule, holds, "it is: a workflow on any branch can read it"));
  }
  return findings;
}

async function admitsOnly(
  forge: Pick<Forge, "environmentBranches">,
  environments: RepositorySettings["environments"],
  name: string,
  branch: string,
): Promise<{ readonly holds: ConditionResult; readonly found: string }> {
  if (environments.kind === "failed") return { holds: evaluateForgeCondition(environments, () => false), found: "" };

  // GitHub creates a missing environment at its first use, for all branches.
  const policy = environments.value.find((environment) => environment.name === name)?.branches ?? "all";
  if (policy === "all")
    return { holds: false, found: "any branch can: everyone who can push one can read its secrets" };
  if (policy === "protected")
    return {
      holds: false,
      found: "any protected branch can, and every branch while no classic protection rule exists",
    };

  const patterns = await forge.environmentBranches(name);
  const others = patterns.kind === "ok" ? patterns.value.filter((pattern) => pattern !== branch) : [];
  return {
    holds: evaluateForgeCondition(patterns, (all) => all.includes(branch) && others.length === 0),
    found: others.length > 0 ? `it is open to ${others.join(", ")}` : `${branch} cannot, so its jobs fail`,
  };
}
