import { spawnSync } from "node:child_process";
import { DESIRED_FOLDERS } from "../../model/desired-folders.ts";
import { gitProcessEnvironment } from "../git/git-environment.ts";

/** Tells whether git would store a file with LF in place of CRLF. git is asked once, at the first question. */
export function lineEndConversion(root: string): (path: string) => boolean {
  let converted: ReadonlySet<string> | undefined;
  return (path) => {
    converted ??= convertedPaths(root);
    return converted.has(path);
  };
}

function convertedPaths(root: string): ReadonlySet<string> {
  const options = { cwd: root, env: gitProcessEnvironment(), encoding: "utf8", maxBuffer: Infinity } as const;
  const git = (...words: string[]): string =>
    spawnSync("git", ["-c", "core.fsmonitor=false", ...words], options).stdout ?? "";
  const isAutomatic = /^(true|yes|on|1|input|)\n$/i.test(git("config", "core.autocrlf"));
  const rows = git("ls-files", "-z", "--eol", "--cached", "--others", "--", ...DESIRED_FOLDERS).split("\0");
  return new Set(
    rows.flatMap((row) => {
      const [, index = "", tree, attribute = "", path = ""] =
        /^i\/(\S*) +w\/(\S*) +attr\/(\S*)[^\t]*\t(.*)$/s.exec(row) ?? [];
      const isDetected = attribute === "text=auto" || (attribute === "" && isAutomatic);
      // Detection leaves alone binary files, and files that were committed with CRLF.
      return attribute === "text" || (isDetected && tree !== "-text" && !/crlf|mixed/.test(index)) ? path : [];
    }),
  );
}
