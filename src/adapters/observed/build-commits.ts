import { runGit } from "../git/git-process.ts";
import { classifyGitFailure, type GitRefusal } from "../git/git-remote.ts";

/** A commit to create. No ref will point to it. */
export interface NewCommit {
  /** The commit message. For a lock commit, this is the lock record as JSON. */
  readonly message: string;
  readonly at: Date;
  /** The committer's address. By default it belongs to no account. */
  readonly email?: string;
  readonly parent: string | null;
  /** The tree to start from: a tree ID, the parent's tree, or an empty tree. */
  readonly tree: string | "parent" | "empty";
  readonly writes: ReadonlyMap<string, string | Uint8Array | null>;
  /** The paths among the writes that are executable. */
  readonly executables?: ReadonlySet<string>;
}

/** rollcall commits under its own name, so `user.name` need not be set. The events record the actual user. */
const NO_ACCOUNT = "rollcall@users.noreply.invalid";

/** The IDs of the new commits in order, or the git failure. */
export type BuiltCommits = { readonly kind: "built"; readonly ids: readonly string[] } | GitRefusal;

/**
 * Creates commits with one `git fast-import`, which reuses unchanged trees. It does not touch the index, the working
 * tree or any ref.
 */
export async function buildCommits(directory: string, commits: readonly NewCommit[]): Promise<BuiltCommits> {
  const commands = commits.flatMap((commit, index) => commitCommands(commit, index + 1));
  const input = Buffer.concat(["feature done\n", ...commands, "done\n"].map((part) => Buffer.from(part)));
  const answer = await runGit(directory, ["fast-import", "--quiet", "--done"], { input });
  const ids = answer.out.toString("latin1").split("\n").filter(Boolean);
  if (answer.code === 0 && ids.length === commits.length) return { kind: "built", ids };
  const refusal = classifyGitFailure(answer);
  return { ...refusal, message: `git cannot store the observed state: ${refusal.message}` };
}

function commitCommands(commit: NewCommit, mark: number): (string | Uint8Array)[] {
  const { message, at, email = NO_ACCOUNT, parent, tree, writes, executables } = commit;
  const name = `refs/rollcall/building/${mark}`;
  const seconds = Math.floor(at.getTime() / 1000);

  // Deletions come first, because a write may replace a directory with a file.
  const removals = [...writes].flatMap(([path, text]) => (text === null ? `D ${checkedPath(path)}\n` : []));
  return [
    `commit ${name}\nmark :${mark}\ncommitter rollcall <${email}> ${seconds} +0000\n`,
    ...data(message),
    parent === null ? "" : `from ${parent}\n`,
    tree === "parent" ? "" : tree === "empty" ? "deleteall\n" : `M 040000 ${tree} \n`,
    ...removals,
    ...[...writes].flatMap(([path, text]) =>
      text === null
        ? []
        : [`M ${executables?.has(path) ? 100755 : 100644} inline ${checkedPath(path)}\n`, ...data(text)],
    ),
    // fast-import requires a ref name. Resetting it prevents the ref from being created.
    `\nget-mark :${mark}\nreset ${name}\n\n`,
  ];
}

function data(content: string | Uint8Array): (string | Uint8Array)[] {
  return [`data ${Buffer.byteLength(content)}\n`, content, "\n"];
}

/** Throws if a path could inject a fast-import command. Paths come from validated names, so that would be a bug. */
function checkedPath(path: string): string {
  const parts = path.split("/");
  const odd = parts.some((part) => ["", ".", ".."].includes(part) || part.toLowerCase() === ".git");
  // biome-ignore lint/suspicious/noControlCharactersInRegex: control characters are what is refused
  if (odd || path.startsWith('"') || /[\u0000-\u001f\u007f]/.test(path))
    throw new Error(`not a path of the observed state: ${path}`);
  return path;
}
