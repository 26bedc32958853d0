import { execFileSync } from "node:child_process";
import { BARE_ENVIRONMENT } from "./git-in.ts";

/** File contents by path. A null value deletes the file. */
export type Files = Readonly<Record<string, string | Uint8Array | null>>;

export interface PushedCommit {
  /** The full name of the ref to point at this commit, regardless of its previous value. */
  readonly ref: string;
  readonly message: string;
  /** Commit ids, where `:1` means the first commit of the same call. */
  readonly parents: readonly string[];
  /** The changes relative to the first parent. */
  readonly files: Files;
}

/**
 * Creates commits in a bare repository as if they had been pushed, and returns their ids. This takes one process
 * instead of the ten or more that a checkout needs.
 */
export function pushedCommits(repository: string, commits: readonly PushedCommit[]): readonly string[] {
  const commands = commits.flatMap(({ ref, message, parents, files }, index) => [
    `commit ${ref}\nmark :${index + 1}\ncommitter Test <test@example.org> now\n${data(message)}`,
    ...parents.map((parent, place) => `${place === 0 ? "from" : "merge"} ${parent}\n`),
    ...Object.entries(files).map(([path, text]) =>
      text === null ? `D ${latin1(path)}\n` : `M 100644 inline ${latin1(path)}\n${data(text)}`,
    ),
    `\nget-mark :${index + 1}\n`,
  ]);
  const words = ["-c", "fastimport.unpackLimit=0", "fast-import", "--quiet", "--force", "--date-format=now"];
  const options = {
    cwd: repository,
    env: BARE_ENVIRONMENT,
    input: Buffer.from(commands.join(""), "latin1"),
    encoding: "utf8",
  } as const;
  return execFileSync("git", words, options).trim().split("\n");
}

/** The stream is built as Latin-1, in which each character is one byte. */
function data(content: string | Uint8Array): string {
  return `data ${Buffer.byteLength(content)}\n${latin1(content)}\n`;
}

function latin1(content: string | Uint8Array): string {
  return Buffer.from(content).toString("latin1");
}
