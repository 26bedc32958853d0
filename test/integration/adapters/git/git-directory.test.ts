import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { gitDirectoryOf } from "../../../../src/adapters/git/git-directory.ts";
import { gitFleet, temporaryDirectory } from "../../../support/desired/git-fleet.ts";

it("gitDirectoryOf agrees with git rev-parse in subdirectories and linked worktrees", () => {
  const { root, git, commit } = gitFleet();
  commit({ "fleet/roster/a": "1" });
  const linked = temporaryDirectory();
  git("worktree", "add", "--quiet", "--detach", linked);
  // An empty .git directory is not a repository.
  mkdirSync(join(root, "fleet/.git"));
  for (const directory of [root, join(root, "fleet"), linked, join(linked, "fleet")])
    expect(gitDirectoryOf(directory)).toBe(git("-C", directory, "rev-parse", "--absolute-git-dir").trim());
  expect(gitDirectoryOf(temporaryDirectory())).toBeNull();
});
