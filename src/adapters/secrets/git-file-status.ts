import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { gitEnvironment } from "../git/git-environment.ts";
import { runGitSync } from "../git/start-git.ts";

/** The git status of a secret file. `kept-out` means that it is ignored or outside any working tree. */
export type GitFileStatus =
  | { readonly kind: "tracked" }
  | { readonly kind: "not-ignored" }
  | { readonly kind: "kept-out" }
  /** The file is in a working tree, but git failed to report its status. */
  | { readonly kind: "unknown"; readonly message: string };

/** Returns a file's status in whichever git repository contains it. `path` must not contain symlinks. */
export function gitFileStatus(path: string, environment: NodeJS.ProcessEnv): GitFileStatus {
  const directory = dirname(path);
  if (!inWorkTree(directory)) return { kind: "kept-out" };

  const options = ["--literal-pathspecs", "ls-files", "-t", "-z", "--cached", "--others", "--exclude-standard"];
  const { code, out, err } = runGitSync(directory, [...options, "--", basename(path)], {
    env: gitEnvironment(environment),
  });
  if (code !== 0) return { kind: "unknown", message: err.trim().split("\n")[0] ?? "" };

  const output = out.toString("utf8");
  if (output === "") return { kind: "kept-out" };
  return { kind: output.startsWith("? ") ? "not-ignored" : "tracked" };
}

function inWorkTree(directory: string): boolean {
  return existsSync(join(directory, ".git")) || (dirname(directory) !== directory && inWorkTree(dirname(directory)));
}
