import {
  type BranchProtection,
  type BranchRules,
  type ForgeEnvironment,
  MERGE_METHODS,
  type MergeMethod,
} from "../../../model/github/forge.ts";
import type { Forge } from "../../../ports/forge.ts";
import { callGitHub } from "./call-github.ts";
import type { GitHubResponseData } from "./client.ts";
import { ACTIONS_APP, readExecutionPolicies } from "./execution-policies.ts";
import { type GitHubRepo, PAGE_SIZE } from "./repo.ts";

type Settings = Pick<
  Forge,
  "settings" | "environmentSecrets" | "organizationSecrets" | "guard" | "executionPolicies" | "checkRetentionDays"
>;

export function gitHubSettingsApi(repo: GitHubRepo): Settings {
  const { client, place } = repo;
  const { actions, repos } = client.rest;
  return {
    async settings() {
      return {
        repository: await callGitHub(async () => {
          const { data } = await repos.get(place);
          const actionsApp = data.html_url.startsWith("https://github.com/") ? ACTIONS_APP : null;
          return {
            name: data.full_name,
            defaultBranch: data.default_branch,
            private: data.private,
            mergeMethods: mergeMethodsOf(data),
            actionsApp,
          };
        }),
        actions: await callGitHub(async () => {
          const { data } = await actions.getGithubActionsPermissionsRepository(place);
          const allowed = data.allowed_actions === "local_only" ? "local-only" : (data.allowed_actions ?? null);
          return { enabled: data.enabled, allowed, pinned: data.sha_pinning_required ?? null };
        }),
        workflowToken: await callGitHub(async () => {
          const { data } = await actions.getGithubActionsDefaultWorkflowPermissionsRepository(place);
          return { default: data.default_workflow_permissions, mayApprove: data.can_approve_pull_request_reviews };
        }),
        secrets: await callGitHub(async () =>
          names(await client.paginate(actions.listRepoSecrets, { ...place, ...PAGE_SIZE })),
        ),
        environments: await callGitHub(async () =>
          ((await repos.getAllEnvironments({ ...place, ...PAGE_SIZE })).data.environments ?? []).map(environment),
        ),
      };
    },

    environmentSecrets: (name) =>
      callGitHub(async () =>
        names(
          await client.paginate(actions.listEnvironmentSecrets, { ...place, ...PAGE_SIZE, environment_name: name }),
        ),
      ),

    organizationSecrets: () =>
      callGitHub(async () =>
        names(await client.paginate(actions.listRepoOrganizationSecrets, { ...place, ...PAGE_SIZE })),
      ),

    executionPolicies: () => readExecutionPolicies(repo),

    checkRetentionDays: () =>
      callGitHub(async () => {
        const route = "GET /repos/{owner}/{repo}/actions/permissions/artifact-and-log-retention";
        return (await client.request(route, place)).data.days;
      }),

    async guard(branch, without = []) {
      const protection = await callGitHub(async () =>
        protectionOf((await repos.getBranchProtection({ ...place, branch })).data),
      );

      // GitHub returns 404 for an unprotected, missing or hidden branch. Only the message tells them apart.
      const none = protection.kind === "failed" && /Branch not protected/i.test(protection.message);
      return {
        branch,
        protection: none ? { kind: "ok", value: null } : protection,
        rules: await callGitHub(async () => {
          const rules = await client.paginate(repos.getBranchRules, { ...place, ...PAGE_SIZE, branch });
          return rulesOf(rules.filter(({ ruleset_id: id = 0 }) => !without.includes(id)));
        }),
      };
    },
  };
}

/** GitHub shows these settings only to a token that may write. */
function mergeMethodsOf(raw: GitHubResponseData<"repos", "get">): readonly MergeMethod[] | null {
  const allowed = { merge: raw.allow_merge_commit, squash: raw.allow_squash_merge, rebase: raw.allow_rebase_merge };
  return typeof allowed.squash === "boolean" ? MERGE_METHODS.filter((method) => allowed[method]) : null;
}

function methodsUnder(needsLinearHistory: boolean): readonly MergeMethod[] {
  return MERGE_METHODS.filter((method) => method !== "merge" || !needsLinearHistory);
}

function names(secrets: readonly { readonly name: string }[]): readonly string[] {
  return secrets.map(({ name }) => name).sort();
}

function environment(
  raw: NonNullable<GitHubResponseData<"repos", "getAllEnvironments">["environments"]>[number],
): ForgeEnvironment {
  return {
    name: raw.name,
    branches: branchesOf(raw.deployment_branch_policy ?? null),
  };
}

function branchesOf(policy: { protected_branches: boolean } | null): ForgeEnvironment["branches"] {
  if (policy === null) return "all";
  return policy.protected_branches ? "protected" : "named";
}

function protectionOf(raw: GitHubResponseData<"repos", "getBranchProtection">): BranchProtection {
  const { restrictions } = raw;
  return {
    checks: raw.required_status_checks?.contexts ?? [],
    // Both null and -1 mean that any app may report the check.
    boundChecks: (raw.required_status_checks?.checks ?? []).flatMap(({ context, app_id }) =>
      (app_id ?? 0) > 0 ? context : [],
    ),
    upToDate: raw.required_status_checks?.strict ?? false,
    reviews: raw.required_pull_request_reviews?.required_approving_review_count ?? 0,
    dismissesStale: raw.required_pull_request_reviews?.dismiss_stale_reviews ?? false,
    lastPushApproval: raw.required_pull_request_reviews?.require_last_push_approval ?? false,
    codeOwnerReview: raw.required_pull_request_reviews?.require_code_owner_reviews ?? false,
    signatures: raw.required_signatures?.enabled ?? false,
    mergeMethods: methodsUnder(raw.required_linear_history?.enabled ?? false),
    admins: raw.enforce_admins?.enabled ?? false,
    forcePush: raw.allow_force_pushes?.enabled ?? false,
    deletion: raw.allow_deletions?.enabled ?? false,
    pushers:
      restrictions === undefined
        ? null
        : [
            ...restrictions.users.flatMap((user) => user.login ?? []),
            ...restrictions.teams.map((team) => `team ${team.slug}`),
            ...restrictions.apps.map((app) => `app ${app.slug ?? app.name}`),
          ],
  };
}

type Rule = GitHubResponseData<"repos", "getBranchRules">[number];

function rulesOf(rules: readonly Rule[]): BranchRules {
  const of = <Type extends string>(type: Type) =>
    rules.filter((rule): rule is Extract<Rule, { type: Type }> => rule.type === type);
  const checks = of("required_status_checks").flatMap((rule) => rule.parameters ?? []);
  const required = checks.flatMap((check) => check.required_status_checks);
  const pullRequests = of("pull_request").flatMap((rule) => rule.parameters ?? []);
  const has = (type: Rule["type"]) => rules.some((rule) => rule.type === type);

  return {
    checks: [...new Set(required.map(({ context }) => context))].sort(),
    boundChecks: required.flatMap(({ context, integration_id }) => (integration_id ? context : [])),
    upToDate: checks.some((check) => check.strict_required_status_checks_policy),
    pullRequest: has("pull_request"),
    reviews: Math.max(0, ...pullRequests.map((request) => request.required_approving_review_count)),
    dismissesStale: pullRequests.some((request) => request.dismiss_stale_reviews_on_push),
    lastPushApproval: pullRequests.some((request) => request.require_last_push_approval),
    codeOwnerReview: pullRequests.some((request) => request.require_code_owner_review),
    signatures: has("required_signatures"),
    mergeMethods: methodsUnder(has("required_linear_history")).filter((method) =>
      pullRequests.every((request) => request.allowed_merge_methods?.includes(method) ?? true),
    ),
    mergeQueue: has("merge_queue"),
    noUpdate: has("update"),
    noDeletion: has("deletion"),
    noForcePush: has("non_fast_forward"),
  };
}
