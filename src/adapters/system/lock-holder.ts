import { hostname } from "node:os";

/** Returns a one-line description of this lock holder: the user with the workflow run's URL, or `user@host`. */
export function describeThisHolder(actor: string, environment: NodeJS.ProcessEnv): string {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: repository, GITHUB_RUN_ID: run } = environment;
  const isWorkflow = server !== undefined && repository !== undefined && run !== undefined;
  const where = isWorkflow ? `${server}/${repository}/actions/runs/${run}` : hostname();
  return `${actor}${isWorkflow ? ", " : "@"}${where}`.replace(/\p{Cc}+/gu, " ").slice(0, 200);
}
