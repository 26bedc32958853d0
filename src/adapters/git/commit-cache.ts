import { createHash } from "node:crypto";
import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { CommitLog } from "../../ports/commit-log.ts";
import { gitDirectoryOf, repositoryPrefixOf } from "./git-directory.ts";

/**
 * Caches one text for each commit in the git directory. A checksum rejects partial and misplaced files, and write
 * errors are ignored, so a read-only clone is only slower.
 */
export function commitCache(root: string, name: string): CommitLog["cache"] {
  // One repository can hold several fleets.
  const fleet = () => checksum(repositoryPrefixOf(root)).slice(0, 12);
  const directory = () => join(gitDirectoryOf(root) ?? root, "rollcall", `${name}-${fleet()}`);
  return {
    commits: async () => new Set(await readdir(directory()).catch(() => [])),
    async read(commit) {
      const stored = await readFile(join(directory(), commit), "utf8").catch(() => "");
      const text = stored.slice(stored.indexOf("\n") + 1);
      return stored.startsWith(`${checksum(commit + text)}\n`) ? text : undefined;
    },
    async write(commit, text) {
      await mkdir(directory(), { recursive: true })
        .then(() => writeFile(join(directory(), commit), `${checksum(commit + text)}\n${text}`))
        .catch(() => {});
    },
  };
}

function checksum(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}
