import { posix } from "node:path";
import { withExecutableBit } from "../../model/file-content.ts";
import { ReleaseError } from "../../model/release-error.ts";
import type { Application, CommitOrder } from "../../ports/application.ts";
import { gitDirectoryOf, workTreeOf } from "./git-directory.ts";
import { isAncestor, lacksHistory } from "./git-lineage.ts";
import { hasCommit, listTree, readBlobs, resolveCommit } from "./git-objects.ts";
import { gitLine } from "./git-process.ts";
import { fetchRefs } from "./git-remote.ts";
import { readOrigin } from "./remote-origin.ts";

/** Opens the checkout of an application. Both it and the fleet's checkout need their whole history. */
export async function openApplication(directory: string, fleetDirectory: string): Promise<Application> {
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

  const described = await gitLine(root, "rev-list", "--max-count=1", "--no-commit-header", "--format=%cI%n%s", commit);
  const [date = "", title = ""] = described.split("\n");
  return {
    name: nameApplication(origin.names[0]),
    commit,
    title,
    committedAt: new Date(date),
    orderOf: (other) => compareCommits(root, commit, other),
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

async function compareCommits(root: string, own: string, other: string): Promise<CommitOrder> {
  if (other === own) return "same";

  // A slow build was checked out before the commit that has overtaken it was pushed.
  if (!(await hasCommit(root, other))) await fetchRefs(root, [other]);

  if (await isAncestor(root, other, own)) return "older";
  return (await isAncestor(root, own, other)) ? "newer" : "diverged";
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
