import { MergeHistory, pullRequestInSubject, WITHOUT_GITHUB } from "../../engine/releases/merge-history.ts";
import type { MainCommits } from "../../engine/releases/release-changes.ts";
import { cached } from "../../kit/cached.ts";
import { ExpectedError } from "../../kit/expected-error.ts";
import type { PullRequest } from "../../model/github/forge.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Ports } from "../../workspace/ports.ts";
import { revertRange } from "./prepare/revert-range.ts";
import { describeReturnsBelowData } from "./revert-remarks.ts";

export type MainCommitPorts = Pick<Ports, "repository"> & {
  readonly history: Pick<Ports["history"], "before" | "commit" | "newestChange" | "merge">;
} & Partial<Pick<Ports, "forge">>;

/** Reads the commits of main. Without an answer from GitHub, their pull requests come from git and from the logs of runs. */
export function readMainCommits(
  { repository, history, forge }: MainCommitPorts,
  main: { readonly branch: string; readonly commit: string },
  observedState: ObservedState,
): MainCommits {
  const merges = new MergeHistory({ repository, history, forge: forge ?? WITHOUT_GITHUB }, main);
  const numbers = new Map<string, Promise<number | null>>();
  const askGitHub = async (commit: string): Promise<PullRequest | null | undefined> => {
    try {
      return forge ? await merges.pullRequestOf(commit) : undefined;
    } catch (error) {
      if (!(error instanceof ExpectedError)) throw error;
      return undefined;
    }
  };

  const findPullRequest = async (commit: string): Promise<number | null> => {
    const pull = await askGitHub(commit);
    if (pull !== undefined) return pull?.number ?? null;
    return pullRequestInSubject((await history.commit(commit))?.subject) ?? reviewedAlone(commit, observedState);
  };

  return {
    head: main.commit,
    changes: (unit, head, until) => merges.commits({ head, until, units: [unit] }),
    pullRequestOf: (commit) => cached(numbers, commit, () => findPullRequest(commit)),
    async titleOf(commit) {
      const pull = await askGitHub(commit);
      const { subject = "", body = "" } = pull ? {} : ((await history.commit(commit)) ?? {});
      // GitHub's merge commit has the title below its subject, and a squashed one has the number behind it.
      return pull?.title ?? (subject.startsWith("Merge pull request #") ? body : subject.replace(/ \(#\d+\)$/, ""));
    },
    async tryRevert(commit) {
      const parent = (await history.commit(commit))?.firstParent;
      const now = await repository.at(main.commit);
      const after = await repository.at(commit);
      const before = parent ? await repository.at(parent) : undefined;
      const revert = now && after && before && (await revertRange(history, now, { before, after }, null));
      if (!now || !revert || "conflicts" in revert || revert.writes.length === 0) return "impossible";

      const warnings = await describeReturnsBelowData(
        { repository, history },
        { now, writes: revert.writes },
        observedState,
      );
      return warnings.length > 0 ? "below-data" : "allowed";
    },
    async resolve(name) {
      const id = (await history.commit(name))?.id;
      return id !== undefined && (await repository.lineage(main.commit, id)).descends ? id : null;
    },
  };
}

/** Returns the pull request that a run first applied at this commit, if it was the only new one. */
function reviewedAlone(commit: string, { rollouts }: ObservedState): number | null {
  const rounds = [...rollouts.values()].flatMap((events) =>
    events.flatMap((event, index) => {
      const created = events[index - 1];
      if (event.event !== "reviewed" || created?.event !== "created") return [];
      return event.pull_requests.map(({ number }) => ({ number, created }));
    }),
  );
  const own = rounds.filter(({ created }) => created.commit === commit);

  const isNew = ({ number, created }: (typeof rounds)[number]): boolean =>
    !rounds.some((round) => round.number === number && round.created.generation < created.generation);
  const [first = null, other] = new Set(own.filter(isNew).map(({ number }) => number));
  return other === undefined ? first : null;
}
