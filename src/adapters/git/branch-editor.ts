import { randomBytes } from "node:crypto";
import { posix } from "node:path";
import { ExpectedError } from "../../kit/expected-error.ts";
import type { Clock } from "../../ports/clock.ts";
import type { BranchEditor, BranchWriter } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { Repository } from "../../ports/repository.ts";
import { withStoredPaths } from "../files/desired-entries.ts";
import { buildCommits } from "../observed/build-commits.ts";
import { repositoryPrefixOf } from "./git-directory.ts";
import { gitHistory } from "./git-history.ts";
import { classifyGitFailure, REMOTE, runRemoteGit } from "./git-remote.ts";
import { WORKFLOW_EMAIL } from "./workflow-email.ts";

/**
 * Returns an editor that commits to a remote branch, and fails if the branch has moved meanwhile. The branch is never
 * checked out, so its content need not be trusted.
 */
export function branchEditor(
  directory: string,
  repository: Pick<Repository, "at" | "lineage">,
  clock: Clock,
): BranchEditor {
  const { merged } = gitHistory(directory);
  const writer = branchWriter(directory, repository);

  return ({ name, head }, main, alike, message) => {
    async function withMain(): Promise<string> {
      if (main === null || (await repository.lineage(head, main.commit)).descends) return head;
      const plain = await merged(head, main.commit);
      if (plain !== null) return plain;
      const writes = alike(await filesAt(repository, main.commit), await filesAt(repository, head));
      const evened = await writer.commit(head, writes, `chore: take the numbers of ${main.branch}\n`, clock.now());
      const again = await merged(evened, main.commit);
      if (again !== null) return again;
      const hint = `merge ${main.branch} into ${name} and resolve the conflicts`;
      throw new ExpectedError(`${name} conflicts with ${main.branch}`, { code: "merge-conflict", hint });
    }

    return {
      async exclusively(edit) {
        const start = await withMain();
        const { writes, result } = edit(await filesAt(repository, start), randomBytes(16).toString("hex"));
        if (writes.length === 0) return { kind: "done", result };
        const refusal = await writer.push(name, await writer.commit(start, writes, message, clock.now()));
        if (refusal === null) return { kind: "done", result };
        throw new ExpectedError(`${name} could not be pushed: ${refusal.message}`, refusal);
      },
    };
  };
}

export function branchWriter(
  directory: string,
  repository: Pick<Repository, "at">,
  email = WORKFLOW_EMAIL,
): BranchWriter {
  return {
    async commit(parent, writes, message, at) {
      const files = await filesAt(repository, parent);
      const fromRoot = withStoredPaths(writes, files).map(({ path, text, isExecutable }) => ({
        path: posix.join(repositoryPrefixOf(directory), path),
        text,
        isExecutable: isExecutable ?? files.read(path)?.isExecutable,
      }));

      const commit = {
        message,
        at,
        email,
        parent,
        tree: "parent" as const,
        writes: new Map(fromRoot.map(({ path, text }) => [path, text])),
        executables: new Set(fromRoot.flatMap(({ path, isExecutable }) => (isExecutable ? path : []))),
      };
      const built = await buildCommits(directory, [commit]);
      if (built.kind === "failed") throw new ExpectedError(built.message, built);
      return built.ids[0] as string;
    },

    async push(branch, commit) {
      const pushed = await runRemoteGit(directory, ["push", "--quiet", REMOTE, `${commit ?? ""}:refs/heads/${branch}`]);
      return pushed.code === 0 ? null : classifyGitFailure(pushed);
    },
  };
}

async function filesAt(repository: Pick<Repository, "at">, commit: string): Promise<DesiredFiles> {
  const files = await repository.at(commit);
  if (files === undefined)
    throw new ExpectedError(`commit ${commit} is not here`, { code: "git-failed", hint: "fetch it" });
  return files;
}
