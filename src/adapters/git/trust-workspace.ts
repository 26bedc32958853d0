import { realpathSync } from "node:fs";
import { sep } from "node:path";
import { workTreeOf } from "./git-directory.ts";

/**
 * Lets this process's git commands use a workflow's checkout that belongs to another user, as it does in a container job.
 * actions/checkout makes the same exception, but only for its own step. Repositories outside the workspace get none.
 */
export function trustWorkspace(directory: string, environment: NodeJS.ProcessEnv): void {
  const { GITHUB_ACTIONS, GITHUB_WORKSPACE, GIT_CONFIG_COUNT } = environment;
  if (GITHUB_ACTIONS !== "true" || !GITHUB_WORKSPACE) return;
  const workTree = realPathOf(workTreeOf(directory));
  if (!`${workTree}${sep}`.startsWith(`${realPathOf(GITHUB_WORKSPACE)}${sep}`)) return;
  const index = Number(GIT_CONFIG_COUNT || 0);
  environment[`GIT_CONFIG_KEY_${index}`] = "safe.directory";
  environment[`GIT_CONFIG_VALUE_${index}`] = workTree;
  environment.GIT_CONFIG_COUNT = String(index + 1);
}

function realPathOf(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return path;
  }
}
