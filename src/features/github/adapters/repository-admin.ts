import type { ForgeResponse, TokenAccess } from "../../../model/github/forge.ts";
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
    setRepositorySecret: (secret_name, value) =>
      callGitHub(async () => {
        const { key, key_id } = (await actions.getRepoPublicKey(place)).data;
        const encrypted_value = sealedBox(value, key);
        return actions.createOrUpdateRepoSecret({ ...place, secret_name, key_id, encrypted_value });
      }),
    tokenAccess: () => readTokenAccess(repo),
    deployKeys: () =>
      callGitHub(async () => {
        const keys = await client.paginate(repos.listDeployKeys, { ...place, ...PAGE_SIZE });
        return keys.map(({ title, key, read_only, enabled }) => ({
          title,
          publicKey: key.split(" ", 2).join(" "),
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

/** The scopes are read from the user, because a token without `repo` does not find a private repository. */
async function readTokenAccess({ client, place }: GitHubRepo): ForgeResponse<TokenAccess> {
  const user = await callGitHub(() => client.rest.users.getAuthenticated());
  const isApp = user.kind === "failed" && user.code === "forbidden";
  if (isApp) return { kind: "ok", value: { scopes: null, isAdministrator: null } };
  if (user.kind === "failed") return user;

  // Tokens without scopes lack the header, or have an empty one.
  const scopes = user.value.headers["x-oauth-scopes"]?.match(/[^\s,]+/g) ?? null;
  const repository = await callGitHub(() => client.rest.repos.get(place));
  const isAdministrator = repository.kind === "ok" ? (repository.value.data.permissions?.admin ?? null) : null;
  return { kind: "ok", value: { scopes, isAdministrator } };
}

type ProtectionRule = NonNullable<GitHubResponseData<"repos", "getEnvironment">["protection_rules"]>[number];

/** An update replaces an environment's protection rules, so the existing ones are sent again. */
function asParameters(rule: ProtectionRule): object {
  if ("wait_timer" in rule) return { wait_timer: rule.wait_timer };
  if (!("reviewers" in rule)) return {};
  const reviewers = rule.reviewers?.map(({ type, reviewer }) => ({ type, id: reviewer?.id }));
  return { reviewers, prevent_self_review: rule.prevent_self_review };
}
