import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { gitDirectoryOf } from "../git/git-directory.ts";
import { runGit, runGitOrThrow } from "../git/git-process.ts";
import { objectReaderFor } from "../git/object-reader.ts";
import {
  interpretFailedSwap,
  NO_TIPS,
  type RefChange,
  type RefNames,
  type RefStorage,
  type RefTips,
} from "./observed-refs.ts";

/** Stores the observed-state refs in the local repository, for a fleet without a remote. */
export function localRefs(directory: string, names: RefNames): RefStorage {
  return {
    fetch: async () => ({ kind: "fetched", tips: await readRefTips(directory, names) }),
    swap: (changes) => swap(directory, names, changes),
  };
}

async function swap(directory: string, names: RefNames, changes: readonly RefChange[]) {
  const checkedOut = await checkedOutRef(directory, names, changes);
  if (checkedOut !== null) return checkedOut;
  const lines = changes.map(({ ref, from, to }) => `update ${names[ref]} ${to} ${from ?? "0".repeat(to.length)}`);
  // The reflog is disabled because it would retain every past heartbeat commit.
  const words = ["-c", "core.logAllRefUpdates=false", "update-ref", "--stdin"];
  const answer = await runGit(directory, words, { input: ["start", ...lines, "prepare", "commit", ""].join("\n") });
  if (answer.code === 0) return { kind: "swapped" } as const;
  return interpretFailedSwap(changes, answer, await readRefTips(directory, names), "");
}

export async function readRefTips(directory: string, names: RefNames): Promise<RefTips> {
  const reader = objectReaderFor(directory);
  const ids = Object.entries(names).map(
    async ([ref, name]) => [ref, (await reader.ask("info", name))?.id ?? null] as const,
  );
  return { ...NO_TIPS, ...Object.fromEntries(await Promise.all(ids)) };
}

/** Refuses to move a branch that is checked out, because its working tree would then appear to revert the change. */
async function checkedOutRef(directory: string, names: RefNames, changes: readonly RefChange[]) {
  if (await isElsewhere(directory, Object.values(names))) return null;

  const words = ["for-each-ref", "--format=%(refname) %(worktreepath)", ...Object.values(names)];
  const lines = (await runGitOrThrow(directory, words)).toString("utf8").split("\n");
  const trees = new Map(lines.map((line) => [line.split(" ", 1)[0] ?? "", line.slice(line.indexOf(" ") + 1)]));
  const moving = changes.flatMap(({ ref, from, to }) => (from === to ? [] : names[ref]));
  const ref = moving.find((name) => (trees.get(name) ?? "") !== "");
  if (ref === undefined) return null;

  return {
    kind: "failed",
    code: "branch-checked-out",
    message: `${ref} is checked out in ${trees.get(ref)}`,
    hint: "switch that working tree to another branch",
  } as const;
}

/**
 * Returns true if none of `refs` is checked out. It reads HEAD directly to avoid starting git, and returns false if
 * unsure.
 */
async function isElsewhere(directory: string, refs: readonly string[]): Promise<boolean> {
  const git = gitDirectoryOf(directory);
  // `worktrees` exists in a repository that has linked worktrees, and `commondir` exists in each of those.
  if (git === null || ["worktrees", "commondir"].some((name) => existsSync(join(git, name)))) return false;
  const head = await readFile(join(git, "HEAD"), "utf8").catch(() => "");
  const [, ref = ""] = /^ref: (refs\/heads\/[^.\s]\S*)\n$/.exec(head) ?? [];
  return ref !== "" && !refs.includes(ref);
}
