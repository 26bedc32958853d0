import { execFileSync } from "node:child_process";
import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import { gitEach } from "../git-remote/git-in.ts";

/** A real repository in a temporary directory, which is removed when the test finishes. */
export interface GitFleet {
  readonly root: string;
  write(files: Readonly<Record<string, string | Uint8Array | null>>): void;
  git(...words: string[]): string;
  /** Writes the files, commits all changes and returns the commit id. */
  commit(files?: Readonly<Record<string, string | Uint8Array | null>>): string;
}

export function temporaryDirectory(): string {
  const root = mkdtempSync(join(tmpdir(), "rollcall-desired-"));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  return root;
}

export function gitFleet(directory = "."): GitFleet {
  const top = temporaryDirectory();
  const root = join(top, directory);
  const env = { ...process.env, GIT_CONFIG_GLOBAL: "/dev/null" };
  const git = (...words: string[]) => execFileSync("git", words, { cwd: root, env, encoding: "utf8" });
  const write: GitFleet["write"] = (files) => {
    for (const [path, data] of Object.entries(files)) {
      const target = join(root, path);
      mkdirSync(dirname(target), { recursive: true });
      if (data === null) rmSync(target);
      else writeFileSync(target, data);
    }
  };
  mkdirSync(root, { recursive: true });
  execFileSync("git", ["init", "--quiet", "--initial-branch=main"], { cwd: top, env });
  appendFileSync(join(top, ".git/config"), "[user]\n\tname = Test\n\temail = test@example.org\n");
  return {
    root,
    write,
    git,
    commit(files = {}) {
      write(files);
      const commit = ["commit", "--quiet", "--allow-empty", "--message", "test"];
      return gitEach(root, ["add", "--all", "."], commit, ["rev-parse", "HEAD"]);
    },
  };
}
