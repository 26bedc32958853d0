import { ExpectedError } from "../../kit/expected-error.ts";
import { groupBy } from "../../kit/group-by.ts";
import { parseUnit } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { newestFirst, versionHistory } from "../../plan/rollback/version-history.ts";
import type { NodeFinding } from "../../plan/status/excluded-findings.ts";
import { isUnhealthy, type Suspect } from "../../render/audit/suspects.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import type { MergeHistory } from "./status/merge-history.ts";

/** Finds the last change of each unhealthy role on its nodes, newest first. A first version is none to go back from. */
export async function findSuspects(
  merges: MergeHistory,
  { rollouts }: ObservedState,
  findings: readonly NodeFinding[],
): Promise<readonly Suspect[]> {
  const unhealthy = findings.filter((one) => isUnhealthy(one) && parseUnit(one.unit)?.kind === "role");
  const suspects: Suspect[] = [];
  for (const [unit, own] of groupBy(unhealthy, (one) => one.unit)) {
    const history = versionHistory(rollouts, unit);
    const arrivals = [...new Set(own.map(({ node }) => node))].flatMap((node) => {
      const versions = newestFirst(history.get(node) ?? []);
      // Repairs repeat a version, so its arrival is the oldest of the newest equal entries.
      const arrival = versions[versions.findIndex(({ digest }) => digest !== versions[0]?.digest) - 1];
      return arrival === undefined ? [] : { ...arrival, node };
    });
    for (const [applied, those] of groupBy(arrivals, ({ commit }) => commit)) {
      const nodes = those.map(({ node }) => node);
      const [at = ""] = those.map((one) => one.at).sort();
      suspects.push({ unit, nodes, at, change: await findLastChange(merges, unit, nodes, applied) });
    }
  }
  return suspects.sort((a, b) => Date.parse(b.at) - Date.parse(a.at));
}

/** A run applies the tip of main, which may be a later merge. If GitHub does not answer, the commit stands for its pull request. */
async function findLastChange(
  merges: MergeHistory,
  unit: string,
  nodes: readonly string[],
  applied: string,
): Promise<Suspect["change"]> {
  const digestsAt = async (commit: string | null): Promise<string | undefined> => {
    const state = commit === null ? null : await merges.stateAt(commit);
    return state === null ? undefined : nodes.map((node) => assignmentIn(state, unit, node)?.digest).join();
  };
  let commit = applied;
  try {
    const running = await digestsAt(applied);
    for await (const { id } of merges.commits(applied)) {
      const digests = await digestsAt(id);
      if (digests === running) commit = id;
      else if (digests !== undefined) break;
    }
    return await merges.changeOf(commit);
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;
    return { commit, pullRequest: null };
  }
}
