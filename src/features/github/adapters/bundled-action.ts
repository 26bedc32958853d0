import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { classifyGitFailure, REMOTE, runRemoteGit } from "../../../adapters/git/git-remote.ts";
import { buildCommits } from "../../../adapters/observed/build-commits.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";

/** Maps each file of the GitHub action to its name in the installed package. */
const FILES = {
  "action.yml": "action.yml",
  "main.mjs": "action.mjs",
  "program.mjs": "program.mjs",
  "licenses.txt": "licenses.txt",
};

/** Stores the action of this installation as a commit. It has no parent and a fixed date, so one build always gives the same id. */
export async function commitBundledAction(directory: string, installation: string, version: string): Promise<string> {
  const writes = new Map<string, string>();
  for (const [name, source] of Object.entries(FILES))
    writes.set(name, await readFile(join(installation, source), "utf8"));
  const message = `The action of rollcall ${version}\n`;
  const built = await buildCommits(directory, [
    { message, at: new Date("2000-01-01T00:00:00Z"), parent: null, tree: "empty", writes },
  ]);
  if (built.kind === "failed") throw new ExpectedError(built.message, built);
  return built.ids[0] as string;
}

/** Each build gets its own tag, so that the pins in older branches stay reachable. */
export async function pushBundledAction(directory: string, commit: string): Promise<string> {
  const tag = `rollcall-action/${commit.slice(0, 12)}`;
  const pushed = await runRemoteGit(directory, [
    "push",
    "--quiet",
    "--no-follow-tags",
    REMOTE,
    `${commit}:refs/tags/${tag}`,
  ]);
  if (pushed.code === 0) return tag;

  const refusal = classifyGitFailure(pushed);
  throw new ExpectedError(`the action could not be pushed, so no workflow was written: ${refusal.message}`, refusal);
}
