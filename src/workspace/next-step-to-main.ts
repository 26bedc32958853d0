import { quote } from "../kit/quote.ts";
import { isInDesiredDirectory } from "../model/desired-paths.ts";
import { formatCommand } from "../model/next-step.ts";
import type { RepositoryStatus } from "../ports/repository.ts";

/** Returns the next command towards getting this checkout's changes onto main, or null if it already matches main. */
export function howToReachMainHint(status: RepositoryStatus): string | null {
  const { dirty, merged, mainBranch, unpushed, behind, byHand } = status;
  // `rollcall plan` checks that the changes can be merged, and then suggests how.
  if (dirty.length > 0) return formatCommand("plan");
  if (unpushed) return mainBranch === null ? "git push -u origin HEAD" : "git push";
  if (merged) return behind ? catchUpCommand(status) : null;
  const [, remote, main] = /^(origin\/)?(.+)$/.exec(mainBranch ?? "main") ?? [];
  const merge = `git switch ${main} && git merge -`;
  if (remote === undefined) return merge;
  if (byHand?.isOnMain) return "git pull --rebase && git push";
  return `${byHand === undefined ? "open a pull request, or: " : ""}${merge} && git push`;
}

/** Returns the command that brings main's newer commits into this checkout, and keeps its own changes. */
export function catchUpCommand(status: RepositoryStatus): string {
  const { merged, mainBranch, isOffMain } = status;
  const commit = commitCommand(status);
  const pull = merged && commit === null ? "git pull" : "git pull --rebase";
  // A rebase would drop a branch's increment of the generation if main has the same one.
  const update = isOffMain ? `git merge ${mainBranch}` : pull;
  return commit === null ? update : `${commit} && ${update}`;
}

export function hasRemoteMain({ mainBranch }: RepositoryStatus): boolean {
  return mainBranch?.startsWith("origin/") ?? false;
}

/** Returns the commands that apply a new commit of this checkout, or none if it has to be merged first. */
export function deployCommands(status: RepositoryStatus): readonly string[] {
  const { byHand, merged, unpushed, behind } = status;
  if (!byHand?.isOnMain || behind !== null || !(merged || unpushed)) return [];
  return [...(hasRemoteMain(status) ? ["git push"] : []), formatCommand("reconcile")];
}

/** Returns the git command that commits the changed files, or null if there are none. */
export function commitCommand({ dirty, listUnstaged }: RepositoryStatus): string | null {
  if (dirty.length === 0) return null;

  // git refuses the name of a file whose deletion is staged already.
  const paths = dirty.filter((path) => isInDesiredDirectory(path) || (listUnstaged?.().has(path) ?? true));
  return [...stageCommands(paths), "git commit"].join(" && ");
}

/** Returns the commands that stage real paths. Outside the fleet's directories, any other file may be a decrypted secret. */
export function stageCommands(paths: readonly string[]): readonly string[] {
  const directories = new Set(paths.filter(isInDesiredDirectory).map((path) => path.split("/", 1)[0]));
  const referenced = paths.filter((path) => !isInDesiredDirectory(path));
  return [
    ...(directories.size === 0 ? [] : [`git add -A ${[...directories].join(" ")}`]),
    ...(referenced.length === 0 ? [] : [`git add -u -- ${referenced.map(quote).join(" ")}`]),
  ];
}
