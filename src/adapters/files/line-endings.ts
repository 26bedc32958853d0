import { runGitSync } from "../git/start-git.ts";

/**
 * Returns a predicate for whether git would store a file with LF instead of CRLF. git runs once, on the first call.
 * `selection` has the arguments with which `git ls-files` finds the files.
 */
export function lineEndConversion(root: string, selection: readonly string[]): (path: string) => boolean {
  let converted: ReadonlySet<string> | undefined;
  return (path) => {
    converted ??= convertedPaths(root, selection);
    return converted.has(path);
  };
}

function convertedPaths(root: string, selection: readonly string[]): ReadonlySet<string> {
  const git = (...words: string[]): string =>
    runGitSync(root, ["-c", "core.fsmonitor=false", ...words]).out.toString("utf8");
  const isAutomatic = /^(true|yes|on|1|input|)\n$/i.test(git("config", "core.autocrlf"));
  const rows = git("ls-files", "-z", "--eol", "--cached", ...selection).split("\0");

  return new Set(
    rows.flatMap((row) => {
      const [, index = "", tree, attribute = "", path = ""] =
        /^i\/(\S*) +w\/(\S*) +attr\/(\S*)[^\t]*\t(.*)$/s.exec(row) ?? [];
      const isDetected = attribute === "text=auto" || (attribute === "" && isAutomatic);
      // git's automatic detection does not convert binary files or files that were committed with CRLF.
      return attribute === "text" || (isDetected && tree !== "-text" && !/crlf|mixed/.test(index)) ? path : [];
    }),
  );
}
