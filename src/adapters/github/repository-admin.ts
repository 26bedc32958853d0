import type { RepositoryAdmin, RequiredCheck } from "../../ports/repository-admin.ts";
import { callGitHub } from "./call-github.ts";
import type { GitHubResponseData } from "./client.ts";
import type { GitHubRepo } from "./repo.ts";
import { PAGE_SIZE } from "./repo.ts";
import { sealedBox } from "./sealed-box.ts";

export function repositoryAdmin({ client, place }: GitHubRepo): RepositoryAdmin {
  const { actions, repos } = client.rest;
  const ruleset = { ...place, target: "branch", enforcement: "active" } as const;
  const addDefaultBranchRules = (name: string, rules: Rule[]) =>
    callGitHub(() =>
      repos.createRepoRuleset({
        ...ruleset,
        name: `rollcall: ${name}`,
        conditions: { ref_name: { include: ["~DEFAULT_BRANCH"], exclude: [] } },
        rules,
      }),
    );
  return {
    environmentBranches: (environment_name) =>
      callGitHub(async () => {
        const { data } = await repos.listDeploymentBranchPolicies({ ...place, ...PAGE_SIZE, environment_name });
        return data.branch_policies.map(({ name = "", type }) => (type === "tag" ? `tag:${name}` : name));
      }),
    restrictEnvironment: (environment_name, branch) =>
      callGitHub(async () => {
        const { data } = await repos.getAllEnvironments({ ...place, ...PAGE_SIZE });
        const rules = data.environments?.find(({ name }) => name === environment_name)?.protection_rules ?? [];
        await repos.createOrUpdateEnvironment({
          ...place,
          ...Object.assign({}, ...rules.map(asParameters)),
          environment_name,
          deployment_branch_policy: { protected_branches: false, custom_branch_policies: true },
        });
        return repos.createDeploymentBranchPolicy({ ...place, environment_name, name: branch, type: "branch" });
      }),
    setSecret: (environment_name, secret_name, value) =>
      callGitHub(async () => {
        const { key, key_id } = (await actions.getEnvironmentPublicKey({ ...place, environment_name })).data;
        return actions.createOrUpdateEnvironmentSecret({
          ...place,
          environment_name,
          secret_name,
          key_id,
          encrypted_value: sealedBox(value, key),
        });
      }),
    deployKeys: () =>
      callGitHub(async () => {
        const keys = await client.paginate(repos.listDeployKeys, { ...place, ...PAGE_SIZE });
        return keys.map(({ title, read_only, enabled }) => ({
          title,
          canWrite: !read_only,
          isEnabled: enabled ?? true,
        }));
      }),
    addDeployKey: (title, key) => callGitHub(() => repos.createDeployKey({ ...place, title, key, read_only: false })),
    protectDefaultBranch: (check, approvals) =>
      addDefaultBranchRules("default branch", [
        { type: "deletion" },
        { type: "non_fast_forward" },
        checkRule(check),
        pullRequestRule(approvals),
      ]),
    bindCheck: (check) => addDefaultBranchRules("source of the check", [checkRule(check)]),
    tightenApprovals: (approvals) => addDefaultBranchRules("approvals", [pullRequestRule(approvals)]),
    protectObservedBranches: (branches) =>
      callGitHub(() =>
        repos.createRepoRuleset({
          ...ruleset,
          name: `rollcall: ${branches[0]}`,
          bypass_actors: [{ actor_type: "DeployKey", actor_id: null, bypass_mode: "always" }],
          conditions: { ref_name: { include: branches.map((branch) => `refs/heads/${branch}`), exclude: [] } },
          rules: [{ type: "update" }, { type: "deletion" }],
        }),
      ),
    makeTokensReadOnly: () =>
      callGitHub(() =>
        actions.setGithubActionsDefaultWorkflowPermissionsRepository({
          ...place,
          default_workflow_permissions: "read",
        }),
      ),
  };
}

type Rule = NonNullable<GitHubResponseData<"repos", "createRepoRuleset">["rules"]>[number];

function checkRule({ name, app }: RequiredCheck): Rule {
  return {
    type: "required_status_checks",
    parameters: {
      required_status_checks: [{ context: name, ...(app !== null && { integration_id: app }) }],
      strict_required_status_checks_policy: false,
    },
  };
}

function pullRequestRule(approvals: number): Rule {
  // Both settings need a second person, so they would lock out someone who works alone.
  const isReviewed = approvals > 0;
  return {
    type: "pull_request",
    parameters: {
      required_approving_review_count: approvals,
      dismiss_stale_reviews_on_push: true,
      require_code_owner_review: isReviewed,
      require_last_push_approval: isReviewed,
      required_review_thread_resolution: false,
    },
  };
}

type ProtectionRule = NonNullable<GitHubResponseData<"repos", "getEnvironment">["protection_rules"]>[number];

/** An update replaces an environment's protection rules, so the existing ones are sent again. */
function asParameters(rule: ProtectionRule): object {
  if ("wait_timer" in rule) return { wait_timer: rule.wait_timer };
  if (!("reviewers" in rule)) return {};
  const reviewers = rule.reviewers?.map(({ type, reviewer }) => ({ type, id: reviewer?.id }));
  return { reviewers, prevent_self_review: rule.prevent_self_review };
}
