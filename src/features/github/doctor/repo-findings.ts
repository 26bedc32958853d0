import type {
  BranchProtection,
  BranchRules,
  EffectiveBranchProtection,
  ForgeAnswer,
  RepositorySettings,
} from "../../../model/github/forge.ts";
import { formatCommand } from "../../../model/next-step.ts";
import type { RepoFinding } from "./repo-finding.ts";

/** The name of the job in pull-request.yml that must be a required status check. */
export const REQUIRED_CHECK = "rollcall";
/** The GitHub environment that holds the SSH key for the nodes. */
export const SSH_KEY_ENVIRONMENT = "rollcall";
export const KEY_SECRET = "ROLLCALL_SSH_KEY";

/** Whether a condition holds, or the reason why that could not be determined. */
export type ConditionResult = boolean | { readonly unknown: string };

interface Rule {
  readonly code: string;
  readonly about: string;
  readonly change: string;
  /** True if the rule is only a recommendation. */
  readonly advice?: boolean;
}

/** Builds the finding for one rule. `found` describes the problem if the rule does not hold. */
export function ruleFinding(rule: Rule, holds: ConditionResult, found: string, fine: string = "ok"): RepoFinding {
  const { code, about, change } = rule;
  if (holds === true) return { code, level: "fine", about, found: fine, change: "" };
  if (holds === false) return { code, level: rule.advice === true ? "advice" : "problem", about, found, change };

  return {
    code,
    level: "unknown",
    about,
    found: holds.unknown,
    change: `use a token that can read this setting; expected: ${change}`,
  };
}

export function evaluateForgeCondition<T>(answer: ForgeAnswer<T>, holds: (value: T) => boolean): ConditionResult {
  return answer.kind === "ok" ? holds(answer.value) : { unknown: `${answer.code}: ${answer.message}` };
}

/** Combines two conditions with OR. The result is unknown if one is unknown and the other is false. */
export function eitherCondition(a: ConditionResult, b: ConditionResult): ConditionResult {
  if (a === true || b === true) return true;
  if (typeof a === "object") return a;
  return b;
}

export const RULES_SETTINGS_PATH = "Settings → Rules → Rulesets (or Branches)";

/** Checks the protection rules of the default branch. */
export function defaultBranchFindings({
  branch,
  protection,
  rules,
}: EffectiveBranchProtection): readonly RepoFinding[] {
  const queue = evaluateForgeCondition(rules, ({ mergeQueue }) => mergeQueue);
  const inOne = (a: (classic: BranchProtection) => boolean, b: (rulesets: BranchRules) => boolean) =>
    eitherCondition(
      evaluateForgeCondition(protection, (value) => value !== null && a(value)),
      evaluateForgeCondition(rules, b),
    );

  return [
    ruleFinding(
      {
        code: "required-check",
        about: `${branch} requires the check ${REQUIRED_CHECK}`,
        change: `${RULES_SETTINGS_PATH} → ${branch} → Require status checks to pass → add ${REQUIRED_CHECK}`,
      },
      inOne(
        ({ checks }) => checks.includes(REQUIRED_CHECK),
        ({ checks }) => checks.includes(REQUIRED_CHECK),
      ),
      "a pull request can be merged while its plan is blocked",
    ),
    ruleFinding(
      {
        code: "up-to-date",
        about: `pull requests must be up to date with ${branch} to merge`,
        change: `${RULES_SETTINGS_PATH} → ${branch} → Require branches to be up to date before merging, or Require merge queue`,
        advice: true,
      },
      eitherCondition(
        queue,
        inOne(
          ({ upToDate }) => upToDate,
          ({ upToDate }) => upToDate,
        ),
      ),
      "two pull requests that alter the same unit are stopped only after the merge",
    ),
    ruleFinding(
      {
        code: "pull-request-required",
        about: `${branch} requires pull requests`,
        change: `${RULES_SETTINGS_PATH} → ${branch} → Require a pull request before merging, with at least one approval`,
      },
      inOne(
        ({ reviews }) => reviews > 0,
        ({ pullRequest }) => pullRequest,
      ),
      "anyone with write permission can push to it without review",
    ),
    ruleFinding(
      {
        code: "stale-approvals",
        about: "a push to a pull request ends its approvals",
        change: `${RULES_SETTINGS_PATH} → ${branch} → Require a pull request before merging → Dismiss stale approvals when new commits are pushed`,
      },
      inOne(
        ({ dismissesStale }) => dismissesStale,
        ({ dismissesStale }) => dismissesStale,
      ),
      "what is merged may be another plan than the one that was approved",
    ),
    ruleFinding(
      {
        code: "no-force-push",
        about: `${branch} blocks force pushes and deletion`,
        change: `${RULES_SETTINGS_PATH} → ${branch} → Block force pushes, Restrict deletions`,
      },
      inOne(
        ({ forcePush, deletion }) => !forcePush && !deletion,
        ({ noForcePush, noDeletion }) => noForcePush && noDeletion,
      ),
      `it can be overwritten or deleted; ${formatCommand("reconcile")} refuses a rewritten history`,
    ),
    ruleFinding(
      {
        code: "admin-bypass",
        about: `administrators cannot bypass the rules of ${branch}`,
        change: `${RULES_SETTINGS_PATH} → ${branch} → Do not allow bypassing the above settings`,
        advice: true,
      },
      // Only classic protection is checked, because GitHub does not reveal the bypass list of a ruleset.
      evaluateForgeCondition(protection, (value) => value === null || value.admins),
      "an administrator can merge a blocked pull request",
    ),
  ];
}

/** Checks that write permission is not enough to push to an observed-state branch. */
export function observedBranchFinding({ branch, protection, rules }: EffectiveBranchProtection): RepoFinding {
  const pushers = protection.kind === "ok" ? (protection.value?.pushers ?? null) : null;
  const people = (pushers ?? []).filter((pusher) => !pusher.startsWith("app "));
  const holds = eitherCondition(
    evaluateForgeCondition(protection, (value) => value !== null && value.pushers !== null && people.length === 0),
    evaluateForgeCondition(rules, ({ noUpdate, noDeletion }) => noUpdate && noDeletion),
  );

  const who =
    people.length > 0 ? `${people.join(", ")} can push to it` : "everyone with write permission can push to it";
  return ruleFinding(
    {
      code: "record-protected",
      about: `only the bypass list can push to ${branch}`,
      change: `Settings → Rules → Rulesets → a ruleset for ${branch} with Restrict updates and Restrict deletions, and on its bypass list only deploy keys and administrators; or run ${formatCommand("github setup")}`,
    },
    holds,
    who,
  );
}

/** Recommends the ruleset that keeps those who may push to the observed branch from rewriting it. */
export function observedHistoryFinding({ branch, protection, rules }: EffectiveBranchProtection): RepoFinding {
  return ruleFinding(
    {
      code: "record-history",
      about: `${branch} blocks force pushes`,
      change: `run ${formatCommand("github setup", "--apply")}, which also lets administrators roll back and freeze from a clone`,
      advice: true,
    },
    eitherCondition(
      evaluateForgeCondition(rules, ({ noForcePush }) => noForcePush),
      protection.kind === "ok" && protection.value?.forcePush === false,
    ),
    "whoever can push to it can erase its history",
  );
}

/** Recommends signing the observed state, because otherwise anyone who can push could falsify it or block runs. */
export function signedStateFinding(isSigned: boolean): RepoFinding {
  return ruleFinding(
    {
      code: "record-signed",
      about: "the observed state is signed",
      change:
        'add the public key of ROLLCALL_SIGNING_KEY to roster/allowed_signers: record namespaces="git" ssh-ed25519 …',
      advice: true,
    },
    isSigned,
    "everyone who can push to the observed state can make it say that a node is fine",
  );
}

/** Checks where the SSH key is stored. With `isSigned`, each run gets a certificate, so that no key should be stored. */
export function keyFindings(
  { secrets, environments }: RepositorySettings,
  environmentSecrets: ForgeAnswer<readonly string[]>,
  isSigned: boolean,
): readonly RepoFinding[] {
  const place = `Settings → Environments → ${SSH_KEY_ENVIRONMENT}`;
  const environment =
    environments.kind === "ok" ? environments.value.find(({ name }) => name === SSH_KEY_ENVIRONMENT) : undefined;
  return [
    ruleFinding(
      {
        code: "environment",
        about: `the environment ${SSH_KEY_ENVIRONMENT} exists`,
        change: `Settings → Environments → New environment → ${SSH_KEY_ENVIRONMENT}`,
      },
      evaluateForgeCondition(environments, () => environment !== undefined),
      "it is missing: every workflow could read the key to the nodes",
    ),
    ruleFinding(
      {
        code: "ssh-key",
        about: `${KEY_SECRET} is ${isSigned ? "no" : "a"} secret of that environment`,
        change: `${place} → Environment secrets → ${isSigned ? "Delete" : "Add"} secret ${KEY_SECRET}`,
      },
      environmentSecrets.kind === "failed" &&
        environmentSecrets.code === "not-found" &&
        environments.kind === "ok" &&
        environment === undefined
        ? false
        : evaluateForgeCondition(environmentSecrets, (names) => names.includes(KEY_SECRET) !== isSigned),
      describeWrongKey(isSigned),
    ),
    ruleFinding(
      {
        code: "ssh-key-everywhere",
        about: `${KEY_SECRET} is not a repository secret`,
        change: `Settings → Secrets and variables → Actions → Repository secrets → remove ${KEY_SECRET}`,
      },
      evaluateForgeCondition(secrets, (names) => !names.includes(KEY_SECRET)),
      "it is: a workflow on any branch can read it",
    ),
  ];
}

export function isFreePlan({ rules }: EffectiveBranchProtection): boolean {
  return rules.kind === "failed" && rules.isPlanLimit === true;
}

/** Replaces the checks of rules and environments, which a private repository on the free plan cannot have. */
export function freePlanFindings({ secrets }: RepositorySettings, isSigned: boolean): readonly RepoFinding[] {
  return [
    ruleFinding(
      {
        code: "free-plan",
        about: "the repository's plan has rulesets and environments",
        change: "upgrade the plan to require reviews and to protect the keys",
        advice: true,
      },
      false,
      "it has none: everyone who can push can read the secrets, and change nodes without review",
    ),
    ruleFinding(
      {
        code: "ssh-key",
        about: `${KEY_SECRET} is ${isSigned ? "no" : "a"} repository secret`,
        change: `run gh secret ${isSigned ? "delete" : "set"} ${KEY_SECRET}`,
      },
      evaluateForgeCondition(secrets, (names) => names.includes(KEY_SECRET) !== isSigned),
      describeWrongKey(isSigned),
    ),
  ];
}

function describeWrongKey(isSigned: boolean): string {
  return isSigned ? "it is: a key that nobody needs opens the fleet" : "it is missing: no node can be reached";
}

export function visibilityFinding(isPrivate: boolean): RepoFinding {
  return ruleFinding(
    {
      code: "public-repository",
      about: "the repository is private",
      change: "make it private under Settings → General → Change repository visibility",
      advice: true,
    },
    isPrivate,
    "the repository is public, so anyone can read the nodes' addresses, and their missing security updates in the observed branches",
  );
}

/** Checks the repository-wide settings for Actions, and lists the findings about the SSH key among them. */
export function settingsFindings(
  { actions, workflowToken }: RepositorySettings,
  ofKey: readonly RepoFinding[],
): readonly RepoFinding[] {
  return [
    ruleFinding(
      {
        code: "actions-enabled",
        about: "workflows can run and use the actions they need",
        change: "Settings → Actions → General → allow actions created by GitHub, and the one of rollcall",
      },
      evaluateForgeCondition(actions, ({ enabled, allowed }) => enabled && allowed !== "local-only"),
      actions.kind === "ok" && actions.value.enabled
        ? "only actions of this repository may be used"
        : "GitHub Actions is disabled for this repository",
    ),
    ...ofKey,
    ruleFinding(
      {
        code: "token-default",
        about: "workflow tokens are read-only by default",
        change: "Settings → Actions → General → Workflow permissions → Read repository contents",
      },
      evaluateForgeCondition(workflowToken, (value) => value.default === "read"),
      "they can write",
    ),
    ruleFinding(
      {
        code: "token-approves",
        about: "workflows cannot approve pull requests",
        change:
          "Settings → Actions → General → Workflow permissions → clear Allow GitHub Actions to create and approve pull requests",
        advice: true,
      },
      evaluateForgeCondition(workflowToken, ({ mayApprove }) => !mayApprove),
      "they can: an approval may come from a workflow",
    ),
    ruleFinding(
      {
        code: "actions-pinned",
        about: "actions must be pinned by commit",
        change: "Settings → Actions → General → Require actions to be pinned to a full-length commit SHA",
        advice: true,
      },
      evaluateForgeCondition(actions, ({ pinned }) => pinned === true),
      "not required",
    ),
  ];
}
