import type { ExecutionPolicy, ExecutionRules, ForgeResponse } from "../../../model/github/forge.ts";
import { callGitHub } from "./call-github.ts";
import { type GitHubRepo, PAGE_SIZE } from "./repo.ts";

/** The app ID of GitHub Actions on github.com. */
export const ACTIONS_APP = 15_368;
/** The user ID of github-actions[bot] there. */
const ACTIONS_BOT = 41_898_282;

interface Actor {
  readonly id: number;
  readonly type: string;
}

/** Octokit's types do not include policies yet. */
interface Policy {
  readonly id: number;
  readonly name: string;
  readonly source: string;
  readonly enforcement: string;
  readonly conditions?: { readonly workflow_path?: Pick<ExecutionRules, "include" | "exclude"> } | null;
  readonly rules?: readonly {
    readonly parameters?: { readonly allowed_events?: readonly string[]; readonly allowed_actors?: readonly Actor[] };
  }[];
}

/** Lists the active policies, including those of the organization and the enterprise. */
export async function readExecutionPolicies({ client, place }: GitHubRepo): ForgeResponse<readonly ExecutionPolicy[]> {
  const path: string = "/repos/{owner}/{repo}/actions/policies";
  const listed = await callGitHub(async (): Promise<readonly Policy[]> => {
    return (await client.request(`GET ${path}`, { ...place, ...PAGE_SIZE })).data.policies;
  });
  // Older servers and private repositories on the Free and Pro plans have no policies.
  if (listed.kind === "failed")
    return listed.code === "not-found" || listed.isPlanLimit ? { kind: "ok", value: [] } : listed;

  const policies: ExecutionPolicy[] = [];
  for (const { id, name, source } of listed.value.filter(({ enforcement }) => enforcement === "active")) {
    const rules = await callGitHub(async () =>
      rulesOf((await client.request(`GET ${path}/{policy_id}`, { ...place, policy_id: id })).data),
    );
    policies.push({ name, source, rules: rules.kind === "ok" ? rules.value : null });
  }
  return { kind: "ok", value: policies };
}

function rulesOf({ conditions, rules = [] }: Policy): ExecutionRules {
  const { include = [], exclude = [] } = conditions?.workflow_path ?? {};
  const events = rules.find(({ parameters }) => parameters?.allowed_events)?.parameters?.allowed_events;
  const actors = rules.find(({ parameters }) => parameters?.allowed_actors)?.parameters?.allowed_actors;
  return {
    include: include.length === 0 || include.includes("~ALL") ? ["*"] : include,
    exclude,
    events: events ?? null,
    admitsJobs: actors === undefined || admitsJobs(actors),
  };
}

function admitsJobs(actors: readonly Actor[]): boolean | null {
  const programs = actors.filter(({ type }) => ["Bot", "App", "IntegrationInstallation"].includes(type));
  if (programs.some(({ id, type }) => id === (type === "Bot" ? ACTIONS_BOT : ACTIONS_APP))) return true;
  return programs.length > 0 ? null : false;
}
