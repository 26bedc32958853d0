import type { RepositoryStatus } from "../ports/repository.ts";

/** The next step until the desired files of this folder are main's, which alone is applied (DESIGN §3.6); null: they are. */
export function wayToMain({ dirty, merged, mainBranch, unpushed, behind }: RepositoryStatus): string | null {
  // It says whether they can be merged, and then how.
  if (dirty.length > 0) return "rollcall plan";
  if (unpushed) return mainBranch === null ? "git push -u origin HEAD" : "git push";
  if (merged) return behind ? "git pull" : null;
  const [, remote, main] = /^(origin\/)?(.+)$/.exec(mainBranch ?? "main") ?? [];
  const merge = `git switch ${main} && git merge -`;
  return remote === undefined ? merge : `open a pull request, or: ${merge} && git push`;
}

/** What commits them; null: nothing is to be committed. */
export function commitCommand({ dirty }: Pick<RepositoryStatus, "dirty">): string | null {
  const directories = new Set(dirty.map((path) => path.split("/", 1)[0]));
  return directories.size === 0 ? null : `git add -A ${[...directories].join(" ")} && git commit`;
}
