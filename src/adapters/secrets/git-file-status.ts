import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { gitEnvironment } from "../git/git-environment.ts";
import { runGitSync } from "../git/start-git.ts";

/** What git makes of a file: `kept-out` is one that it ignores, or that is in no work tree. */
export type GitFileStatus =
  | { readonly kind: "tracked" }
  | { readonly kind: "not-ignored" }
  | { readonly kind: "kept-out" }
  /** It is in a work tree, and git does not say more. */
  | { readonly kind: "unknown"; readonly message: string };

/** Asked in the file's own folder, so that a work tree other than the fleet's counts too. `path` holds no links. */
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
