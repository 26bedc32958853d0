import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";

/** What the choice of test files needs to know from git. */
export interface Checkout {
  readonly commit: string;
  /** Identifies the content of the working tree, including what is not committed. */
  readonly tree: string;
  /** Returns the paths that have changed since this branch left `base`. */
  changedPaths(base: string): readonly string[];
  /** Returns the paths that are not committed, or that one of the latest commits has changed. */
  recentPaths(): readonly string[];
}

/** A push to main has no base to compare with, so this many commits count as its change. */
const RECENT_COMMITS = 20;

export function readCheckout(directory: string): Checkout {
  const git = (...words: string[]): string =>
    execFileSync("git", words, { cwd: directory, encoding: "utf8", maxBuffer: 2 ** 28 });
  const listPaths = (...words: string[]): string[] =>
    git(...words)
      .split("\0")
      .filter(Boolean);

  const untracked = listPaths("ls-files", "-z", "--others", "--exclude-standard");
  const content = [
    git("rev-parse", "HEAD^{tree}"),
    git("diff", "--binary", "HEAD"),
    // A nested repository is listed as a directory, which has no hash.
    git("hash-object", "--", ...untracked.filter((path) => !path.endsWith("/"))),
    ...untracked,
  ];

  return {
    commit: git("rev-parse", "HEAD").trim(),
    tree: createHash("sha256").update(content.join("\0")).digest("hex"),
    changedPaths: (base) => [
      ...listPaths("diff", "-z", "--name-only", "--no-renames", "--merge-base", base),
      ...untracked,
    ],
    recentPaths: () => [
      ...listPaths("log", "-z", `-${RECENT_COMMITS}`, "--format=", "--name-only", "--no-renames"),
      ...listPaths("diff", "-z", "--name-only", "--no-renames", "HEAD"),
      ...untracked,
    ],
  };
}
