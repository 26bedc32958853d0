import { ExpectedError } from "../../kit/expected-error.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { FleetFileEdit, Lineage } from "../../ports/repository.ts";
import { hasCommit, listTree, parentsOf, readBlobs, resolveCommit } from "./git-objects.ts";
import { runGitOrThrow, tryGit } from "./git-process.ts";
import { classifyGitFailure, fetchRefs, hasRemote, probeRemote, REMOTE, runRemoteGit } from "./git-remote.ts";
import { desiredPathspecsAt } from "./referenced-paths.ts";

const FLEET_FILE = "roster/fleet.yaml";
const STORED_NAMES = [FLEET_FILE, "roster/fleet.yml"];

/** Returns the desired-state files of a commit, with symlinks resolved. */
type FilesAt = (commit: string) => Promise<DesiredFiles | undefined>;

/**
 * Fetches the default branch and returns its tip. The remote is asked for the name, which may have changed since
 * cloning.
 */
export async function fetchMainBranch(
  directory: string,
  localMain: () => Promise<{ readonly ref: string; readonly commit: string } | null>,
  isOptional = false,
): Promise<{ branch: string; commit: string } | null> {
  if (!(await hasRemote(directory))) {
    const main = await localMain();
    return main && { branch: main.ref.replace(/^refs\/(heads|remotes)\//, ""), commit: main.commit };
  }

  const main = await remoteMain(directory, isOptional);
  if (main === null) return null;

  const tracking = `refs/remotes/${REMOTE}/${main.branch}`;
  if ((await resolveCommit(directory, tracking)) !== main.commit) {
    const answer = await fetchRefs(directory, [`+refs/heads/${main.branch}:${tracking}`]);
    if (answer.code !== 0) throw trouble(classifyGitFailure(answer));
  }

  const commit = await resolveCommit(directory, tracking);
  if (commit === undefined) throw new Error(`git fetched ${tracking} and does not have it`);

  await setOriginHead(directory, main.branch);
  return { branch: `${REMOTE}/${main.branch}`, commit };
}

function trouble({ code, message, hint }: { code: string; message: string; hint: string }): ExpectedError {
  return new ExpectedError(message, { code, hint });
}

/** Returns the remote's default branch. If the remote's HEAD is unborn, it falls back to `main` or `master`. */
async function remoteMain(
  directory: string,
  isOptional: boolean,
): Promise<{ readonly branch: string; readonly commit: string } | null> {
  const names = ["HEAD", "refs/heads/main", "refs/heads/master"];
  const answer = await (isOptional ? probeRemote : runRemoteGit)(directory, [
    "ls-remote",
    "--quiet",
    "--symref",
    REMOTE,
    ...names,
  ]);
  if (answer.code !== 0) throw trouble(classifyGitFailure(answer));

  const lines = answer.out.toString("utf8").split("\n");
  const head = lines.flatMap((line) => /^ref: refs\/heads\/(\S+)\tHEAD$/.exec(line)?.[1] ?? [])[0];
  const tips = new Map(lines.map((line) => line.split("\t", 2).reverse() as [string, string]));
  for (const [branch, name] of [
    [head, "HEAD"],
    ["main", "refs/heads/main"],
    ["master", "refs/heads/master"],
  ] as const) {
    const commit = tips.get(name);
    if (branch !== undefined && commit !== undefined) return { branch, commit };
  }
  return null;
}

/**
 * Compares `head` with the last reconciled commit, `recorded`. The clone is reported as shallow only if the comparison
 * needs history that is missing.
 */
export async function lineageOf(
  directory: string,
  head: string,
  recorded: string | null,
  filesAt: FilesAt,
): Promise<Lineage> {
  if (recorded === head)
    return { shallow: false, descends: true, same: true, newest: null, recordedFleetFile: undefined };

  const known = recorded === null || (await hasCommit(directory, recorded));
  const descends = recorded === null || (known && (await isAncestor(directory, recorded, head)));
  const paths = await desiredPathspecsAt(directory, head);
  const same =
    recorded !== null &&
    known &&
    (await tryGit(directory, "diff-tree", "-r", "--quiet", recorded, head, "--", ...paths)) !== undefined;

  const newest = await newestChange(directory, head, paths, filesAt);
  const shallow = (!descends && (await lacksHistory(directory, head))) || (!same && newest === "cut");
  const recordedFleetFile =
    recorded !== null && known && !same ? await fleetFileAt(directory, recorded, filesAt) : undefined;
  return { shallow, descends, same, newest: newest === "cut" ? null : newest, recordedFleetFile };
}

export async function isAncestor(directory: string, older: string, newer: string): Promise<boolean> {
  return (await tryGit(directory, "merge-base", "--is-ancestor", older, newer)) !== undefined;
}

/** Returns the newest commit that changed the desired state, or "cut" if a shallow clone ends before that commit. */
async function newestChange(
  directory: string,
  head: string,
  paths: readonly string[],
  filesAt: FilesAt,
): Promise<Lineage["newest"] | "cut"> {
  const words = ["rev-list", "--first-parent", "--max-count=1", head, "--", ...paths];
  const commit = (await runGitOrThrow(directory, words)).toString().trim();
  if (commit === "") return (await lacksHistory(directory, head)) ? "cut" : null;

  const [parent] = await parentsOf(directory, commit);
  // The oldest commit of a shallow clone appears to add every file, so it cannot be trusted as the newest change.
  if (parent !== undefined && !(await hasCommit(directory, parent))) return "cut";

  return {
    commit,
    fleetFile: await fleetFileAt(directory, commit, filesAt),
    parentFleetFile: parent === undefined ? undefined : await fleetFileAt(directory, parent, filesAt),
  };
}

/**
 * Returns true if some history of `head` is missing. `--is-shallow-repository` is not used, because it is also true
 * when only another branch is shallow.
 */
export async function lacksHistory(directory: string, head: string): Promise<boolean> {
  const ends = (await runGitOrThrow(directory, ["rev-list", "--max-parents=0", head]))
    .toString()
    .split("\n")
    .filter(Boolean);
  for (const end of ends) if ((await parentsOf(directory, end)).length > 0) return true;
  return false;
}

async function fleetFileAt(directory: string, commit: string, filesAt: FilesAt): Promise<FileContent | undefined> {
  const [entry] = await listTree(directory, commit, STORED_NAMES);
  if (entry === undefined || !STORED_NAMES.includes(entry.path)) return undefined;
  // Resolving a symlink requires the listing of all desired-state files.
  if (entry.mode === "120000") return (await filesAt(commit))?.read(FLEET_FILE);
  return (await readBlobs(directory, [entry.id])).get(entry.id);
}

const MAX_EDITS = 100;

export async function fleetFileEdits(
  directory: string,
  since: string,
  head: string,
  filesAt: FilesAt,
): Promise<readonly FleetFileEdit[]> {
  // Without --full-history, git skips a merged branch whose fleet.yaml equals that of main.
  const options = ["--full-history", `--max-count=${MAX_EDITS}`, "--end-of-options"];
  const listed = await tryGit(directory, "rev-list", ...options, `${since}..${head}`, "--", ...STORED_NAMES);
  const edits: FleetFileEdit[] = [];
  for (const commit of (listed ?? "").split("\n").filter(Boolean)) {
    const commits = [commit, ...(await parentsOf(directory, commit))];
    const [after, ...parents] = await Promise.all(commits.map((commit) => fleetFileAt(directory, commit, filesAt)));
    if (parents.length > 0 && !parents.includes(undefined)) edits.push({ after, parents });
  }
  return edits;
}

/** Sets `origin/HEAD`, which a runner's checkout and `git remote add` leave unset. Without it, only `main` is found offline. */
export async function setOriginHead(directory: string, branch: string): Promise<void> {
  const tracking = `refs/remotes/${REMOTE}/${branch}`;
  if (branch !== "main" && (await resolveCommit(directory, tracking)) !== undefined)
    await tryGit(directory, "symbolic-ref", `refs/remotes/${REMOTE}/HEAD`, tracking);
}
