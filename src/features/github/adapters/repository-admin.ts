import type { RepositoryAdmin } from "../../../ports/repository-admin.ts";
import { callGitHub } from "./call-github.ts";
import type { GitHubResponseData } from "./client.ts";
import type { GitHubRepo } from "./repo.ts";
import { PAGE_SIZE } from "./repo.ts";
import { gitHubRulesetsApi } from "./rulesets.ts";
import { sealedBox } from "./sealed-box.ts";

export function repositoryAdmin(repo: GitHubRepo): RepositoryAdmin {
  const { client, place } = repo;
  const { actions, repos } = client.rest;
  return {
    ...gitHubRulesetsApi(repo),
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
    makeTokensReadOnly: () =>
      callGitHub(() =>
        actions.setGithubActionsDefaultWorkflowPermissionsRepository({
          ...place,
          default_workflow_permissions: "read",
        }),
      ),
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
