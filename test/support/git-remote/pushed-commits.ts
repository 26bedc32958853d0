import { execFileSync } from "node:child_process";
import { BARE_ENVIRONMENT } from "./git-in.ts";

/** Path → text; null: it goes. */
export type Files = Readonly<Record<string, string | null>>;

export interface PushedCommit {
  /** The full name of the ref that it becomes, whatever that was before. */
  readonly ref: string;
  readonly message: string;
  /** Ids; `:1` is the first commit of the same call. */
  readonly parents: readonly string[];
  /** What it changes in the files of its first parent. */
  readonly files: Files;
}

/** Commits in a bare repository as if somebody had pushed them, and their ids: one process, where a checkout takes ten or more. */
export function pushedCommits(repository: string, commits: readonly PushedCommit[]): readonly string[] {
  const commands = commits.flatMap(({ ref, message, parents, files }, index) => [
    `commit ${ref}\nmark :${index + 1}\ncommitter Test <test@example.org> now\n${data(message)}`,
    ...parents.map((parent, place) => `${place === 0 ? "from" : "merge"} ${parent}\n`),
    ...Object.entries(files).map(([path, text]) =>
      text === null ? `D ${path}\n` : `M 100644 inline ${path}\n${data(text)}`,
    ),
    `\nget-mark :${index + 1}\n`,
  ]);
  const words = ["-c", "fastimport.unpackLimit=0", "fast-import", "--quiet", "--force", "--date-format=now"];
  const options = { cwd: repository, env: BARE_ENVIRONMENT, input: commands.join(""), encoding: "utf8" } as const;
  return execFileSync("git", words, options).trim().split("\n");
}

function data(text: string): string {
  return `data ${Buffer.byteLength(text)}\n${text}\n`;
}
