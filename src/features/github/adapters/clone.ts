import { posix } from "node:path";
import { branchWriter } from "../../../adapters/git/branch-editor.ts";
import { repositoryPrefixOf } from "../../../adapters/git/git-directory.ts";
import { resolveCommit } from "../../../adapters/git/git-objects.ts";
import { gitLine, runGitOrThrow, tryGit } from "../../../adapters/git/git-process.ts";
import { classifyGitFailure, fetchRefs, REMOTE, runRemoteGit } from "../../../adapters/git/git-remote.ts";
import type { GitResult } from "../../../adapters/git/start-git.ts";
import { CommitFiles } from "../../../adapters/observed/commit-files.ts";
import { ExpectedError, RefusedError } from "../../../kit/expected-error.ts";
import type { Clock } from "../../../ports/clock.ts";
import type { ObservedConverter } from "../../../ports/observed-converter.ts";
import type { Repository } from "../../../ports/repository.ts";
import type { Clone } from "../bootstrap/bootstrap-ports.ts";

/** GitHub's words for a login of git that may not push workflows, which need not be the token in GITHUB_TOKEN. */
const WORKFLOW_REFUSAL = /refusing to allow .* to create or update workflow/;

export function gitClone(
  directory: string,
  repository: Pick<Repository, "at">,
  clock: Clock,
  convert: ObservedConverter,
): Clone {
  const currentBranch = async (): Promise<string | null> =>
    (await gitLine(directory, "branch", "--show-current")) || null;
  const isAncestor = async (commit: string, of: string): Promise<boolean> =>
    (await tryGit(directory, "merge-base", "--is-ancestor", commit, of)) !== undefined;

  return {
    isAncestor,

    async status() {
      const head = await resolveCommit(directory, "HEAD");
      if (head === undefined) return null;
      const words = ["status", "--porcelain", "-z", "--no-renames", "--untracked-files=normal"];
      const entries = (await runGitOrThrow(directory, words)).toString("utf8").split("\0").filter(Boolean);
      return { head, branch: await currentBranch(), changed: entries.map((entry) => entry.slice(3)) };
    },

    async readLocalState(branch) {
      const ref = `refs/heads/${branch}`;
      const local = await resolveCommit(directory, ref);
      if (local === undefined) return null;

      const listed = succeeded(await runRemoteGit(directory, ["ls-remote", "--quiet", REMOTE, ref]));
      if (listed.out.length === 0) {
        const live = (await resolveCommit(directory, `${ref}-live`)) ?? null;
        const files = new CommitFiles(directory, convert);
        return { observed: await files.at(local), live: await files.at(live) };
      }

      const tracking = `refs/remotes/${REMOTE}/${branch}`;
      succeeded(await fetchRefs(directory, [`+${ref}:${tracking}`]));
      if (await isAncestor(local, tracking)) return null;
      throw new RefusedError({
        code: "diverged-clone",
        message: `this clone has observed state that the branch ${branch} on origin lacks; nothing was changed`,
        hint: `keep one of them: git push --force origin ${branch} ${branch}-live ${branch}-lock, or git branch -D ${branch}`,
      });
    },

    async commit(parent, writes, workflows, message) {
      const toWorkflows = posix.relative(`/${repositoryPrefixOf(directory)}`, "/.github/workflows");
      const all = [...writes, ...workflows.map(({ file, text }) => ({ path: posix.join(toWorkflows, file), text }))];
      const email = (await tryGit(directory, "config", "user.email")) || "rollcall@users.noreply.invalid";
      const commit = await branchWriter(directory, repository, email).commit(parent, all, message, clock.now());
      await runGitOrThrow(directory, ["merge", "--quiet", "--ff-only", "--no-verify-signatures", commit]);
    },

    async reword(from, to) {
      if ((await tryGit(directory, "log", "-1", "--format=%s")) !== from) return;
      const [name, email] = ((await tryGit(directory, "log", "-1", "--format=%cn%n%ce")) ?? "").split("\n");
      const identity = ["-c", `user.name=${name}`, "-c", `user.email=${email}`];
      await runGitOrThrow(directory, [...identity, "commit", "--quiet", "--amend", "--only", "--no-verify", "-m", to]);
    },

    async push(name) {
      const branch = await currentBranch();
      const flags = ["--quiet", "--no-follow-tags", ...(name === branch ? ["--set-upstream"] : [])];
      const pushed = await runRemoteGit(directory, [
        "push",
        ...flags,
        REMOTE,
        `refs/heads/${branch}:refs/heads/${name}`,
      ]);
      if (pushed.code === 0) return null;

      if (WORKFLOW_REFUSAL.test(pushed.err))
        return {
          code: "token-scope",
          message: "the login that git uses may not push workflows",
          hint: "run gh auth refresh --scopes workflow and gh auth setup-git without GITHUB_TOKEN set, or reach origin over SSH",
        };
      const { code, message, hint } = classifyGitFailure(pushed);
      const ruleHint = `let yourself bypass the rule that refuses ${name}, under Settings → Rules`;
      return {
        code,
        message: `${name} could not be pushed: ${message}`,
        hint: code === "push-protected" ? ruleHint : hint,
      };
    },
  };
}

function succeeded(result: GitResult): GitResult {
  if (result.code === 0) return result;
  const failure = classifyGitFailure(result);
  throw new ExpectedError(failure.message, failure);
}
