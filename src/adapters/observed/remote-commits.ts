import type { ObservedConverter } from "../../ports/observed-converter.ts";
import type { RemoteCommits } from "../../ports/remote-commits.ts";
import { gitHistory } from "../git/git-history.ts";
import { hasCommit } from "../git/git-objects.ts";
import { runGitOrThrow } from "../git/git-process.ts";
import { classifyGitFailure, fetchRefs, fetchTip, hasRemote, REMOTE } from "../git/git-remote.ts";
import { CommitFiles } from "./commit-files.ts";
import { SignedBranches, type StateSigning } from "./signed-branches.ts";

const FULL_ID = /^[0-9a-f]{40}([0-9a-f]{24})?$/;

/** Fetches individual commits from the remote without creating local branches, tags or FETCH_HEAD. */
export function remoteCommits(directory: string, signing: StateSigning, convert?: ObservedConverter): RemoteCommits {
  const record = new SignedBranches(directory, signing);
  const files = new CommitFiles(directory, convert);

  async function fetched(commit: string, fetch: () => Promise<unknown>): Promise<boolean> {
    if (!FULL_ID.test(commit)) return false;
    if (await hasCommit(directory, commit)) return true;
    if (!(await hasRemote(directory))) return false;
    await fetch();
    return hasCommit(directory, commit);
  }

  return {
    fetch: (commit) => fetched(commit, () => fetchRefs(directory, [commit])),

    async pullRequest({ headSha: head, baseBranch }) {
      const ref = `refs/remotes/${REMOTE}/${baseBranch}`;
      const answer = await fetchRefs(directory, [`+refs/heads/${baseBranch}:${ref}`]);
      if (answer.code !== 0)
        return { problem: `${baseBranch} cannot be fetched: ${classifyGitFailure(answer).message}` };
      if (!(await fetched(head, () => fetchRefs(directory, [head]))))
        return { problem: "its newest commit cannot be fetched" };
      const base = (await runGitOrThrow(directory, ["rev-parse", ref])).toString().trim();
      const merge = await gitHistory(directory).merged(base, head);
      return merge === null ? { problem: `it conflicts with ${baseBranch}` } : { merge, base, head };
    },

    async observed(commit) {
      const isHereNow = await fetched(commit, () => fetchTip(directory, [commit], commit));
      return isHereNow && (await record.counts(commit)) ? files.at(commit) : undefined;
    },
  };
}
