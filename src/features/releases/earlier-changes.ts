import { roleOfFile } from "../../desired/layout.ts";
import { ALL_COMMITS } from "../../ports/history.ts";
import type { Build, BuildBase } from "./build.ts";
import { MERGED_BY_RELEASE } from "./build-records.ts";
import { findEndedRun } from "./judge-build.ts";
import { type ReleasePorts, readObserved, requireAnswer } from "./release-ports.ts";

interface EarlierChange {
  readonly commit: string;
  /** Whether `release` has merged it. */
  readonly isBuild: boolean;
}

/** Lists the changes of a build's role that are on main, and that no merge run has judged. */
export async function listEarlierChanges(
  ports: ReleasePorts,
  { role }: Build,
  main: BuildBase,
): Promise<readonly EarlierChange[]> {
  const { history } = ports;
  const changesRole = async (since: string, head: string): Promise<boolean> =>
    (await history.changedPaths(since, head))?.some((path) => roleOfFile(path) === role) === true;

  const since = (await readObserved(ports, main)).reconciled?.commit ?? main.commit;
  if (!(await changesRole(since, main.commit))) return [];

  const changes: EarlierChange[] = [];
  for (const commit of await history.changes(since, main.commit, ALL_COMMITS)) {
    const found = await history.commit(commit);
    if (await changesRole(found?.firstParent ?? since, commit))
      changes.push({ commit, isBuild: found?.body === MERGED_BY_RELEASE });
  }
  return changes;
}

/** Decides whether a build may be merged on top of those changes. */
export async function awaitEarlierChanges(
  ports: ReleasePorts,
  build: Build,
  main: BuildBase & { readonly branch: string },
): Promise<"wait" | "held" | "merge"> {
  if ((await listEarlierChanges(ports, build, main)).length === 0) return "merge";

  // The last run may also be one that a comment has started, which succeeds without judging anything.
  const run = await findEndedRun(ports, main);
  if (run === null || (run.isBusy && !run.hasFailed)) return "wait";

  // What is left has lost its run, and the next one judges it. That would take a push's restart for this build's.
  const changes = await listEarlierChanges(ports, build, main);
  for (const { commit } of changes.filter(({ isBuild }) => !isBuild)) {
    const pulls = await requireAnswer(ports.openForge().pullRequestsOf(commit), "Pull requests: write");
    if (!pulls.some(({ state }) => state === "merged")) return "held";
  }
  return "merge";
}
