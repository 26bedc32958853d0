import { readFile } from "node:fs/promises";
import type { Forge } from "../../../ports/forge.ts";
import { callGitHub } from "./call-github.ts";
import { gitHubChecksApi } from "./checks.ts";
import { type ClientOptions, gitHubClient } from "./client.ts";
import { gitHubCommentsApi } from "./comments.ts";
import { gitHubDeploymentsApi } from "./deployments.ts";
import { gitHubIssuesApi } from "./issues.ts";
import { gitHubPullRequestsApi } from "./pull-requests.ts";
import { gitHubReleasesApi } from "./releases.ts";
import { type GitHubRepo, userLogin } from "./repo.ts";
import { repositoryAdmin } from "./repository-admin.ts";
import { gitHubSettingsApi } from "./settings.ts";

export interface GitHubForgeOptions
  extends ClientOptions,
    Pick<GitHubRepo, "place">,
    Partial<Pick<GitHubRepo, "now" | "settleMs">> {
  /** The login of the token's owner. It must be given for a custom GitHub App, whose token cannot look it up. */
  readonly login: string | undefined;
}

/** Implements the `Forge` port with the GitHub API. It opens no connection until a method is called. */
export function gitHubForge(options: GitHubForgeOptions): Forge {
  const { place, login, now = Date.now, settleMs = 1000 } = options;
  const client = gitHubClient(options);
  const repo: GitHubRepo = { client, place, me: login ? async () => login : userLogin(client), now, settleMs };
  let requestsLeft = Number.POSITIVE_INFINITY;
  client.hook.after("request", ({ headers }) => {
    requestsLeft = Number(headers["x-ratelimit-remaining"] ?? requestsLeft);
  });

  return {
    requestsLeft: () => requestsLeft,
    ...gitHubCommentsApi(repo),
    ...gitHubChecksApi(repo),
    ...gitHubIssuesApi(repo),
    ...gitHubPullRequestsApi(repo),
    ...gitHubReleasesApi(repo),
    ...gitHubSettingsApi(repo),
    ...repositoryAdmin(repo),
    ...gitHubDeploymentsApi(repo),
    dispatch: (workflow, ref, inputs) =>
      callGitHub(async () => {
        // `return_run_details` makes GitHub return the new run's ID. Octokit's types do not include it yet.
        const parameters = { ...place, workflow_id: workflow, ref, inputs: { ...inputs }, return_run_details: true };
        const { data } = await client.rest.actions.createWorkflowDispatch(parameters);
        return { run: (data as { workflow_run_id?: number } | undefined)?.workflow_run_id ?? null };
      }),
  };
}

export type ForgeSetup =
  | { readonly kind: "ready"; readonly forge: Forge }
  | { readonly kind: "problem"; readonly code: string; readonly message: string; readonly hint: string };

/**
 * Creates the GitHub client from GITHUB_REPOSITORY, GITHUB_API_URL and GITHUB_TOKEN. Runs that outlive a token use
 * GITHUB_TOKEN_FILE. ROLLCALL_GITHUB_LOGIN names the account behind a custom app's token.
 */
export function forgeFromEnvironment(environment: NodeJS.ProcessEnv): ForgeSetup {
  const { GITHUB_REPOSITORY = "", GITHUB_TOKEN: token = "", GITHUB_TOKEN_FILE: file = "" } = environment;
  const apiUrl = environment.GITHUB_API_URL || "https://api.github.com";
  const [, owner, repo] = /^([\w-]+)\/((?!\.\.?$)[\w.-]+)$/.exec(GITHUB_REPOSITORY) ?? [];
  if (owner === undefined || repo === undefined)
    return problem(
      "no-repository",
      "GITHUB_REPOSITORY names no repository",
      "Set it to OWNER/NAME. For a host other than github.com, also set GITHUB_API_URL.",
    );

  if (!/^(https:\/\/|http:\/\/(127\.0\.0\.1|localhost)(:|$))/.test(apiUrl))
    return problem(
      "api-url",
      "GITHUB_API_URL is not an https URL",
      "A token is sent there: set it to the API's https URL.",
    );
  if (token.trim() === "" && file === "")
    return problem("no-token", "there is no token", "Set GITHUB_TOKEN, in a workflow from `github.token`.");

  const source = async () => (file === "" ? token : await readFile(file, "utf8").catch(() => "")).trim() || undefined;
  const login = environment.ROLLCALL_GITHUB_LOGIN;
  return { kind: "ready", forge: gitHubForge({ apiUrl, place: { owner, repo }, token: source, login }) };
}

function problem(code: string, message: string, hint: string): ForgeSetup {
  return { kind: "problem", code, message, hint };
}
