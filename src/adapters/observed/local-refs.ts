import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { gitDirectoryOf } from "../git/git-directory.ts";
import { demandGit, runGit } from "../git/git-process.ts";
import { readerOf } from "../git/open-reader.ts";
import { meaningOf, NO_TIPS, type RefChange, type RefHome, type RefNames, type Tips } from "./observed-refs.ts";

/** Without a remote the refs live in the local repository (DESIGN §4). */
export function localRefs(directory: string, names: RefNames): RefHome {
  return {
    fetch: async () => ({ kind: "fetched", tips: await tipsOf(directory, names) }),
    swap: (changes) => swap(directory, names, changes),
  };
}

async function swap(directory: string, names: RefNames, changes: readonly RefChange[]) {
  const checkedOut = await checkedOutRef(directory, names, changes);
  if (checkedOut !== null) return checkedOut;
  const lines = changes.map(({ ref, from, to }) => `update ${names[ref]} ${to} ${from ?? "0".repeat(to.length)}`);
  // A reflog would keep every heartbeat that ever was.
  const words = ["-c", "core.logAllRefUpdates=false", "update-ref", "--stdin"];
  const answer = await runGit(directory, words, { input: ["start", ...lines, "prepare", "commit", ""].join("\n") });
  if (answer.code === 0) return { kind: "swapped" } as const;
  return meaningOf(changes, answer, await tipsOf(directory, names), "");
}

export async function tipsOf(directory: string, names: RefNames): Promise<Tips> {
  const reader = readerOf(directory);
  const ids = Object.entries(names).map(
    async ([ref, name]) => [ref, (await reader.ask("info", name))?.id ?? null] as const,
  );
  return { ...NO_TIPS, ...Object.fromEntries(await Promise.all(ids)) };
}

/** To move a branch under a working tree would make that tree look as if somebody had undone the record in it. */
async function checkedOutRef(directory: string, names: RefNames, changes: readonly RefChange[]) {
  if (await isElsewhere(directory, Object.values(names))) return null;
  const words = ["for-each-ref", "--format=%(refname) %(worktreepath)", ...Object.values(names)];
  const lines = (await demandGit(directory, words)).toString("utf8").split("\n");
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

/** The only working tree is at none of these: most repositories tell by a file, which costs no process to read. */
async function isElsewhere(directory: string, refs: readonly string[]): Promise<boolean> {
  const git = gitDirectoryOf(directory);
  // The one is there in a repository with further work trees, the other in those.
  if (git === null || ["worktrees", "commondir"].some((name) => existsSync(join(git, name)))) return false;
  const head = await readFile(join(git, "HEAD"), "utf8").catch(() => "");
  const [, ref = ""] = /^ref: (refs\/heads\/[^.\s]\S*)\n$/.exec(head) ?? [];
  return ref !== "" && !refs.includes(ref);
}
