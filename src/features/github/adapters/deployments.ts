import { FLEET_ENVIRONMENT } from "../../../model/github/forge.ts";
import type { DeploymentState, Forge, ReportedState } from "../../../ports/forge.ts";
import { callGitHub } from "./call-github.ts";
import type { GitHubRepo } from "./repo.ts";

/** The maximum length of a status description that GitHub accepts. */
const DESCRIPTION_LIMIT = 140;

const STAGE_TASK = "rollcall";

type Deployments = Pick<Forge, "setCommitStatus" | "setDeployment" | "setStageDeployment">;

export function gitHubDeploymentsApi({ client, place }: GitHubRepo): Deployments {
  const { repos } = client.rest;
  async function create(deployment: Record<"ref" | "task" | "environment" | "description", string>): Promise<number> {
    // GitHub would take an environment named production for one whose deployments never replace each other.
    const options = { auto_merge: false, required_contexts: [], production_environment: false };
    const { data } = await repos.createDeployment({ ...place, ...deployment, ...options });
    if (!("id" in data)) throw new Error("no deployment was created");
    return Number(data.id);
  }

  const setState = (
    id: number | bigint,
    { state, description, url }: ReportedState<DeploymentState>,
    replaces: boolean,
  ) =>
    repos.createDeploymentStatus({
      ...place,
      deployment_id: Number(id),
      state,
      description: description.slice(0, DESCRIPTION_LIMIT),
      log_url: url ?? "",
      auto_inactive: replaces,
    });

  return {
    setCommitStatus: (sha, { context, state, description, url }) =>
      callGitHub(() =>
        repos.createCommitStatus({
          ...place,
          sha,
          state,
          context,
          description: description.slice(0, DESCRIPTION_LIMIT),
          target_url: url,
          // Retrying is safe, because only the newest status of a context counts.
          request: { retries: 3 },
        }),
      ),
    setDeployment: (sha, task, status) =>
      callGitHub(async () => {
        const wanted = { task, environment: FLEET_ENVIRONMENT };
        const [existing] = (await repos.listDeployments({ ...place, ...wanted, sha })).data;
        // Deploying one unit must not mark the deployments of other units as inactive.
        return setState(existing?.id ?? (await create({ ...wanted, ref: sha, description: task })), status, false);
      }),
    setStageDeployment: ({ environment, commit, description, replacesEarlier }, status) =>
      callGitHub(async () => {
        const wanted = { task: STAGE_TASK, environment };
        const [newest] = (await repos.listDeployments({ ...place, ...wanted, per_page: 1 })).data;
        const isSame = newest?.sha === commit && newest.description === description;
        const id = isSame ? newest.id : await create({ ...wanted, ref: commit, description });
        return setState(id, status, replacesEarlier);
      }),
  };
}
