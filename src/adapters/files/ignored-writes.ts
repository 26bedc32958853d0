import { dirname, join, relative, resolve } from "node:path";
import { RefusedError } from "../../kit/expected-error.ts";
import { abbreviateList } from "../../kit/text.ts";
import { isInDesiredDirectory } from "../../model/desired-paths.ts";
import { gitDirectoryOf, workTreeOf } from "../git/git-directory.ts";
import { runGit } from "../git/git-process.ts";
import { runGitSync } from "../git/start-git.ts";

interface IgnoredPath {
  /** Relative to the fleet. That of a directory ends with a slash. */
  readonly path: string;
  /** The file with the rule, as git names it. */
  readonly source: string;
  readonly line: string;
  readonly pattern: string;
}

/** Refuses files of desired state that git ignores, because they would be in no commit, and no command would see them. */
export async function refuseIgnoredWrites(root: string, paths: readonly string[]): Promise<void> {
  const files = paths.filter(isInDesiredDirectory);
  if (files.length === 0 || gitDirectoryOf(root) === null) return;

  const ignored = await findIgnored(root, files);
  const [first] = ignored;
  if (first === undefined || (await isScratchDirectory(root))) return;

  const hidden = ignored.filter(({ source }) => source === first.source);
  const hiddenFiles = hidden.map(({ path }) => path);
  const rules = new Set(hidden.map(({ line, pattern }) => `${pattern} (line ${line})`));
  const { file, lines } = await findExceptions(root, first.source, hiddenFiles);
  throw new RefusedError({
    code: "ignored-by-git",
    message: `nothing was written, because git would ignore ${abbreviateList(hiddenFiles)}: ${first.source} has ${abbreviateList([...rules])}`,
    hint: `add these lines to the end of the fleet's ${file}, and run the command again: ${lines.join(" ")}`,
  });
}

export function findIgnoreRule(root: string, path: string): string | null {
  if (gitDirectoryOf(root) === null) return null;

  const { out } = runGitSync(root, ["-c", "core.fsmonitor=false", "check-ignore", "--verbose", "--", path]);
  const [, source, line, pattern] = /^(.*?):(\d+):([^!].*)\t/.exec(out.toString("utf8")) ?? [];
  return pattern === undefined ? null : `${source} has ${pattern} (line ${line})`;
}

/** A fleet whose own directory is ignored is no part of the repository around it. */
async function isScratchDirectory(root: string): Promise<boolean> {
  const top = workTreeOf(root);
  const path = relative(top, root);
  return path !== "" && (await findIgnored(top, [path])).length > 0;
}

/** The deepest `.gitignore` wins, and git does not look for exceptions below a directory that it ignores. */
async function findExceptions(
  root: string,
  source: string,
  files: readonly string[],
): Promise<{ readonly file: string; readonly lines: readonly string[] }> {
  const sourceDirectory = relative(root, dirname(resolve(workTreeOf(root), source)));
  const base = files.every((file) => file.startsWith(`${sourceDirectory}/`)) ? `${sourceDirectory}/` : "";
  const parents = [...new Set(files.flatMap(listParents))].filter((path) => path.length > base.length);
  const directories = (await findIgnored(root, parents)).map(({ path }) => path);

  const causes = new Set(files.map((file) => directories.find((directory) => file.startsWith(directory)) ?? file));
  const lines = [...causes]
    .map((path) => `!/${path.slice(base.length).replace(/[\\*?[ ]/g, "\\$&")}`)
    .flatMap((line) => (line.endsWith("/") ? [line, `${line}**`] : [line]));
  return { file: join(base, ".gitignore"), lines };
}

function listParents(file: string): readonly string[] {
  return [...file.matchAll(/\//g)].map(({ index }) => file.slice(0, index + 1));
}

/** git leaves tracked files out, and also prints the paths that match an exception. */
async function findIgnored(directory: string, paths: readonly string[]): Promise<readonly IgnoredPath[]> {
  const words = ["-c", "core.fsmonitor=false", "check-ignore", "--verbose", "-z", "--stdin"];
  const { out } = await runGit(directory, words, { input: paths.join("\0") });
  return [...out.toString("utf8").matchAll(/(.*?)\0(.*?)\0(.*?)\0(.*?)\0/gs)]
    .map(([, source = "", line = "", pattern = "", path = ""]) => ({ source, line, pattern, path }))
    .filter(({ pattern }) => !pattern.startsWith("!"));
}
