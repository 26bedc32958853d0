import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "../../../support/desired/git-fleet.ts";

/** Returns the git commands that `work` starts, according to git's trace. */
export async function countGit(work: () => Promise<void>): Promise<string[]> {
  const trace = join(temporaryDirectory(), "trace");
  process.env.GIT_TRACE = trace;
  try {
    await work();
  } finally {
    delete process.env.GIT_TRACE;
  }
  return trees(trace).flatMap((line) => /trace: built-in: git (\S+)/.exec(line)?.[1] ?? []);
}

function trees(trace: string): string[] {
  try {
    return readFileSync(trace, "utf8").split("\n");
  } catch {
    return [];
  } finally {
    rmSync(trace, { force: true });
  }
}
