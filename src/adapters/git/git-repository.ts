import { existsSync, readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { once } from "../../kit/cached.ts";
import { parseJson } from "../../kit/parse-json.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { Lineage, Repository, RepositoryStatus } from "../../ports/repository.ts";
import { type WorkingTree, workingTreeFiles } from "../files/desired-files.ts";
import { listDeletedFiles } from "./deleted-files.ts";
import { DesiredCommits } from "./desired-commits.ts";
import { gitDirectoryOf, workTreeOf } from "./git-directory.ts";
import { fetchMainBranch, fleetFileEdits, lineageOf } from "./git-lineage.ts";
import { listTree, readBlobs, resolveCommit } from "./git-objects.ts";
import { gitLine, runGit, tryGit } from "./git-process.ts";
import { deepenOnce, hasRemote, REMOTE } from "./git-remote.ts";
import { readGitSetting } from "./git-settings.ts";
import { desiredPathspecsAt, listUnstagedFiles } from "./referenced-paths.ts";
import { readOrigin } from "./remote-origin.ts";

/**
 * Opens the git repository of a fleet, which may be a subdirectory of a larger repository. Commits are read through one
 * shared git process, plus one for every 16 MiB that exceeds the memory budget.
 */
export function gitRepository(directory: string, converter?: DesiredFiles["converter"]): Repository {
  const root = resolve(directory);
  const commits = new DesiredCommits(root, converter);
  const lineages = new Map<string, Lineage>();
  let tree: WorkingTree | undefined;
  const workingTree = async () => {
    tree = await workingTreeFiles(root, converter);
    return tree;
  };

  const at = async (ref: string) => {
    const commit = inGit(root) ? await resolveCommit(root, ref) : undefined;
    return commit === undefined ? undefined : commits.at(commit, ref, tree);
  };

  const origin = async () => (inGit(root) ? readOrigin(root) : null);
  return {
    workingTree,
    at,
    readCommitted: (ref, path) => readCommitted(root, ref, path),
    status: async (files) => {
      if (!inGit(root)) return OUTSIDE;
      const here = files ?? (await workingTree());
      return readStatus(root, here, (head) => commits.differing(head, here));
    },
    main: async (options) =>
      inGit(root) ? fetchMainBranch(root, () => mainBranchOf(root), options?.isOptional) : null,
    remote: async () => (await origin())?.names[0] ?? null,
    origin,
    deletedFiles: (head, directories) => listDeletedFiles(root, head, directories),
    deepen: deepenOnce(root),
    fleetFileEdits: (since, head) => fleetFileEdits(root, since, head, at),
    firstParents: async (head, count) =>
      (await tryGit(root, "rev-list", "--first-parent", `--max-count=${count}`, head, "--"))
        ?.split("\n")
        .filter(Boolean) ?? [],
    lastReconciled: (branch) => lastReconciled(root, branch),
    convertsLineEndings: async (path) => inGit(root) && convertsLineEndings(root, path),
    lineage: async (head, recorded) => {
      const query = `${head} ${recorded}`;
      const known = lineages.get(query) ?? (await lineageOf(root, head, recorded, at));
      // The result can be cached unless history was missing, because only a deeper fetch could change it.
      if (!known.shallow) lineages.set(query, known);
      return known;
    },
  };
}

const OUTSIDE: RepositoryStatus = {
  git: false,
  head: null,
  dirty: [],
  mainBranch: null,
  merged: false,
  behind: null,
  unpushed: false,
};

async function readCommitted(root: string, ref: string, path: string): Promise<ReadonlyMap<string, FileContent>> {
  const commit = await resolveCommit(root, ref);
  const entries = commit === undefined ? [] : await listTree(root, commit, [path]);

  const files = new Map<string, FileContent>();
  for (const entry of entries.filter(({ type }) => type === "blob"))
    for (const content of (await readBlobs(root, [entry.id])).values()) files.set(entry.path, content);
  return files;
}

async function convertsLineEndings(root: string, path: string): Promise<boolean> {
  const [, , text, , , eol] = (await gitLine(root, "check-attr", "-z", "text", "eol", "--", path)).split("\0");
  if (text !== "unspecified") return text !== "unset";
  return (
    eol !== "unspecified" || /^(true|yes|on|1|input)$/i.test((await tryGit(root, "config", "core.autocrlf")) ?? "")
  );
}

function hasReconcileWorkflow(root: string): boolean {
  return existsSync(join(workTreeOf(root), ".github/workflows/reconcile.yml"));
}

/** It serves only advice, so it reads a file instead of starting git. */
function isOnBranch(root: string, branch: string | null): boolean {
  const head = readFileSync(join(gitDirectoryOf(root) ?? "", "HEAD"), "utf8").trim();
  return head === `ref: refs/heads/${branch?.replace(/^origin\//, "")}`;
}

function inGit(directory: string): boolean {
  return gitDirectoryOf(directory) !== null;
}

/** Reads the status of the working tree. `differing` lazily lists the desired-state files that differ from a commit. */
async function readStatus(
  root: string,
  tree: DesiredFiles,
  differing: (head: string) => Promise<() => readonly string[]>,
): Promise<RepositoryStatus> {
  const head = (await resolveCommit(root, "HEAD")) ?? null;
  const main = await mainBranchOf(root);
  const none = async (...range: readonly string[]) =>
    (await gitLine(root, "rev-list", "--max-count=1", ...range)) === "";
  const apart = head !== null && main !== null && head !== main.commit;
  const merged = head !== null && main !== null && (!apart || (await none(head, "--not", main.ref)));

  // HEAD is behind if the main branch has desired-state changes that it lacks.
  const isBehind =
    apart && !(await none(main.ref, "--not", head, "--", ...(await desiredPathspecsAt(root, main.commit))));
  // Unrelated histories have no merge base, so the tip of main is used instead.
  const behind = isBehind ? ((await tryGit(root, "merge-base", head, main.ref)) ?? main.commit) : null;

  // `unpushed` requires a fast-forward, because git rejects a push from a branch that lacks remote commits.
  const isLocalMain = async () =>
    main?.ref === `refs/remotes/origin/${await gitLine(root, "branch", "--show-current")}`;
  const unpushed =
    main === null
      ? head !== null && (await hasRemote(root))
      : apart && !merged && (await isLocalMain()) && (await none(main.ref, "--not", head));

  const dirty = head === null ? () => tree.paths : await differing(head);
  const mainBranch = main === null ? null : main.ref.replace(/^refs\/(remotes|heads)\//, "");
  return {
    git: true,
    head,
    mainBranch,
    merged,
    behind,
    ...(isBehind && !isOnBranch(root, mainBranch) && { isOffMain: true }),
    unpushed,
    ...(!hasReconcileWorkflow(root) && { byHand: { isOnMain: isOnBranch(root, mainBranch) } }),
    listUnstaged: once(() => new Set(listUnstagedFiles(root))),
    get dirty() {
      return dirty();
    },
  };
}

/**
 * Returns the default branch of `origin`, or the local one if there is no remote. Returns null if `origin` was never
 * fetched.
 */
export async function mainBranchOf(root: string): Promise<{ readonly ref: string; readonly commit: string } | null> {
  const isRemote = await hasRemote(root);
  const heads = isRemote ? `refs/remotes/${REMOTE}` : "refs/heads";
  const chosen =
    isRemote && (await resolveCommit(root, `${heads}/HEAD`)) !== undefined ? await targetOf(root, `${heads}/HEAD`) : "";
  for (const ref of [chosen, `${heads}/main`, `${heads}/master`]) {
    const commit = await resolveCommit(root, ref);
    if (commit !== undefined) return { ref, commit };
  }

  const ref = await otherDefaultBranch(root, isRemote);
  const commit = ref === null ? undefined : await resolveCommit(root, ref);
  return ref === null || commit === undefined ? null : { ref, commit };
}

/** Reads a file from the main branch as it was last fetched. */
export async function readFileFromMain(directory: string, path: string): Promise<FileContent | undefined> {
  const main = gitDirectoryOf(directory) === null ? null : await mainBranchOf(directory);
  return main === null ? undefined : fileAt(directory, main.commit, path);
}

/** Reads a file from a branch as it was last fetched, or from the local branch in a repository without a remote. */
export async function readLastFetchedFile(
  directory: string,
  branch: string,
  path: string,
): Promise<FileContent | undefined> {
  if (gitDirectoryOf(directory) === null) return undefined;
  const commit =
    (await resolveCommit(directory, `refs/remotes/${REMOTE}/${branch}`)) ??
    (await resolveCommit(directory, `refs/heads/${branch}`));
  return commit === undefined ? undefined : fileAt(directory, commit, path, "top");
}

/** Returns the target of a symbolic ref. It tries the ref's file first to avoid starting a git process. */
async function targetOf(root: string, ref: string): Promise<string> {
  const kept = await readFile(join(gitDirectoryOf(root) ?? root, ref), "utf8").catch(() => "");
  return /^ref: (refs\/\S+)\n$/.exec(kept)?.[1] ?? gitLine(root, "for-each-ref", "--format=%(symref)", ref);
}

/** Reads fleet.yaml at the merge base of HEAD and the default branch. */
export async function branchPointFleetFile(directory: string): Promise<FileContent | undefined> {
  const main = inGit(directory) ? await mainBranchOf(directory) : null;
  const base = main === null ? undefined : await tryGit(directory, "merge-base", "HEAD", main.commit);
  return base === undefined ? undefined : fileAt(directory, base, "roster/fleet.yaml");
}

async function fileAt(
  directory: string,
  commit: string,
  path: string,
  from: "folder" | "top" = "folder",
): Promise<FileContent | undefined> {
  const [entry] = await listTree(directory, commit, [path, path.replace(/\.yaml$/, ".yml")], from);
  return entry?.mode.startsWith("100") ? (await readBlobs(directory, [entry.id])).get(entry.id) : undefined;
}

async function lastReconciled(root: string, branch: string): Promise<string | null> {
  const tip =
    (await resolveCommit(root, `refs/remotes/${REMOTE}/${branch}`)) ??
    (await resolveCommit(root, `refs/heads/${branch}`));
  const file = tip === undefined ? undefined : await fileAt(root, tip, "fleet.json", "top");
  const { commit } = Object(parseJson(file && new TextDecoder().decode(file.bytes()))) as { commit?: unknown };
  return typeof commit === "string" && /^[0-9a-f]{40,64}$/.test(commit) ? commit : null;
}

/** Finds a default branch that is called neither main nor master. The remote is asked once, and its answer is stored in `origin/HEAD`. */
async function otherDefaultBranch(root: string, isRemote: boolean): Promise<string | null> {
  if (!isRemote) return `refs/heads/${(await readGitSetting(root, "init.defaultbranch")) ?? "main"}`;
  if ((await gitLine(root, "for-each-ref", "--count=1", `refs/remotes/${REMOTE}`)) === "") return null;
  await runGit(root, ["remote", "set-head", REMOTE, "--auto"]);
  return (await tryGit(root, "symbolic-ref", "--quiet", `refs/remotes/${REMOTE}/HEAD`)) ?? null;
}
