import { formatCommand } from "../model/next-step.ts";
import type { RepositoryStatus } from "../ports/repository.ts";

/** Returns the next command towards getting this checkout's changes onto main, or null if it already matches main. */
export function howToReachMainHint({ dirty, merged, mainBranch, unpushed, behind }: RepositoryStatus): string | null {
  // `rollcall plan` checks that the changes can be merged, and then suggests how.
  if (dirty.length > 0) return formatCommand("plan");
  if (unpushed) return mainBranch === null ? "git push -u origin HEAD" : "git push";
  if (merged) return behind ? "git pull" : null;
  const [, remote, main] = /^(origin\/)?(.+)$/.exec(mainBranch ?? "main") ?? [];
  const merge = `git switch ${main} && git merge -`;
  return remote === undefined ? merge : `open a pull request, or: ${merge} && git push`;
}

/** Returns the git command that commits the changed files, or null if there are none. */
export function commitCommand({ dirty }: Pick<RepositoryStatus, "dirty">): string | null {
  const directories = new Set(dirty.map((path) => path.split("/", 1)[0]));
  return directories.size === 0 ? null : `git add -A ${[...directories].join(" ")} && git commit`;
}
