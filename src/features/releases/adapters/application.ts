import { posix } from "node:path";
import { gitDirectoryOf, repositoryPrefixOf, workTreeOf } from "../../../adapters/git/git-directory.ts";
import { gitHistory } from "../../../adapters/git/git-history.ts";
import { isAncestor, lacksHistory } from "../../../adapters/git/git-lineage.ts";
import { hasCommit, listTree, readBlobs, resolveCommit } from "../../../adapters/git/git-objects.ts";
import { gitLine, runGitOrThrow, tryGit } from "../../../adapters/git/git-process.ts";
import { fetchRefs } from "../../../adapters/git/git-remote.ts";
import { readOrigin } from "../../../adapters/git/remote-origin.ts";
import { cached } from "../../../kit/cached.ts";
import { withExecutableBit } from "../../../model/file-content.ts";
import { ReleaseError } from "../../../model/release-error.ts";
import type { Application, ApplicationCommit, CommitOrder, JobTrigger } from "../application.ts";

/** Opens the checkout of an application. Both it and the fleet's checkout need their whole history. */
export async function openApplication(
  directory: string,
  fleetDirectory: string,
  trigger: JobTrigger = "push",
): Promise<Application> {
  const root = workTreeOf(directory);
  const areTwoCheckouts =
    gitDirectoryOf(root) !== null && gitDirectoryOf(fleetDirectory) !== null && root !== workTreeOf(fleetDirectory);
  const commit = areTwoCheckouts ? await resolveCommit(root, "HEAD") : undefined;
  const origin = commit === undefined ? null : await readOrigin(root);
  if (commit === undefined || origin === null)
    throw new ReleaseError("this needs a clone of the application, and one of the fleet", {
      code: "no-application",
      hint: "run it in the application's clone, and name the fleet's clone with -C DIR",
    });

  await refuseShallowClone(root, "application");
  await refuseShallowClone(fleetDirectory, "fleet");

  const name = nameApplication(origin.names[0]);
  const fleetOrigin = await readOrigin(fleetDirectory);
  const sharesRepository = fleetOrigin !== null && nameApplication(fleetOrigin.names[0]) === name;
  const fleet = {
    prefix: repositoryPrefixOf(fleetDirectory),
    trigger,
    listCommits: () => listCommits(root, commit),
  };

  const described = await gitLine(root, "rev-list", "--max-count=1", "--no-commit-header", "--format=%cI%n%s", commit);
  const [date = "", title = ""] = described.split("\n");
  return {
    name,
    commit,
    title,
    committedAt: new Date(date),
    fleet: sharesRepository ? fleet : undefined,
    compare: createComparison(root),
    readFiles: (path) => readFiles(root, commit, path),
  };
}

/** Returns the last two parts of a remote's path, in a form that is safe as the path of a file. */
function nameApplication(remote: string): string {
  const parts = posix.resolve("/", remote).split("/").filter(Boolean);
  const name = parts.slice(-2).join("/").toLowerCase();
  return name.replace(/[^\w./-]/g, "-");
}

async function refuseShallowClone(directory: string, owner: string): Promise<void> {
  if (await lacksHistory(directory, "HEAD"))
    throw new ReleaseError(`the clone of the ${owner} is shallow, and a release needs its history`, {
      code: "shallow-clone",
      hint: `add fetch-depth: 0 to the checkout of the ${owner}, or run git fetch --unshallow there`,
    });
}

async function* listCommits(root: string, head: string): AsyncIterable<ApplicationCommit> {
  const history = gitHistory(root);
  let found = await history.commit(head);
  while (found !== undefined) {
    const { id, firstParent, subject = "" } = found;
    const range = firstParent === null ? ["--root", "--no-commit-id", id] : [firstParent, id];
    const names = await runGitOrThrow(root, ["diff-tree", "-r", "-z", "--name-only", ...range]);
    yield { commit: id, title: subject, paths: names.toString().split("\0").filter(Boolean) };

    found = firstParent === null ? undefined : await history.commit(firstParent);
  }
}

/** A job compares every earlier build with its own, so the ancestors of `other` are listed once. */
function createComparison(root: string): Application["compare"] {
  const fetched = new Map<string, Promise<unknown>>();
  const ancestors = new Map<string, Promise<string | undefined>>();
  const orders = new Map<string, Promise<CommitOrder>>();

  // A slow build was checked out before the commit that has overtaken it was pushed.
  const fetch = (commit: string): Promise<unknown> =>
    cached(fetched, commit, async () => (await hasCommit(root, commit)) || fetchRefs(root, [commit]));

  const compare = async (commit: string, other: string): Promise<CommitOrder> => {
    await fetch(other);
    const listed = await cached(ancestors, other, () => tryGit(root, "rev-list", other, "--"));
    if (listed?.includes(commit)) return "older";

    await fetch(commit);
    return (await isAncestor(root, other, commit)) ? "newer" : "diverged";
  };
  return async (commit, other) =>
    commit === other ? "same" : cached(orders, `${commit} ${other}`, () => compare(commit, other));
}

async function readFiles(root: string, commit: string, directory: string): ReturnType<Application["readFiles"]> {
  const prefix = posix.normalize(`./${directory}/`).replace(/^\.\//, "");
  const listed = await listTree(root, commit, prefix === "" ? undefined : [prefix.slice(0, -1)], "top");
  const entries = listed.filter(({ path }) => path.startsWith(prefix));

  const ids = entries.filter(({ mode }) => mode.startsWith("100")).map(({ id }) => id);
  const blobs = await readBlobs(root, ids);
  return new Map(
    entries.map(({ path, mode, id }) => {
      const content = mode.startsWith("100") ? blobs.get(id) : undefined;
      return [path.slice(prefix.length), content && withExecutableBit(content, mode === "100755")];
    }),
  );
}
