import { roleFilesDirectory } from "../../../desired/layout.ts";
import { readVendorFile } from "../../../desired/vendor/vendor-file.ts";
import { baseName, isWithin } from "../../../kit/paths.ts";
import type { FileContent } from "../../../model/file-content.ts";
import { formatCommand } from "../../../model/next-step.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { CheckoutOrigin } from "../../../shell/queries/checkout-origin.ts";
import { ancestorsOf } from "../machine/proposed-role.ts";
import type { TrackedSource } from "./proposed-stack.ts";
import type { ReadProject } from "./read-project.ts";

// A project that builds from a checkout of its own follows that repository through `vendor`.

/** Returns the directories of a project at which the checkout of a build could start. */
export function possibleCheckoutsOf({ builds, running }: ReadProject): readonly string[] {
  const paths = builds.flatMap(({ path }) => [...ancestorsOf(path), path]);
  return [...new Set(paths)].filter((path) => isWithin(path, running.directory));
}

/** Returns the command that vendors what the node has checked out, and the one that fetches a later commit. */
export function vendorCommandsOf(
  { path, url, commit, branch }: CheckoutOrigin,
  { running: { name, directory } }: ReadProject,
  role: string,
): { readonly add: string; readonly update: string } {
  const tree = roleFilesDirectory(role) + name + path.slice(directory.length);
  return {
    add: formatCommand("vendor add", url, "--ref", commit, "--into", tree),
    update: formatCommand("vendor update", path === directory ? baseName(tree) : tree, "--ref", branch ?? "TAG"),
  };
}

/** Returns the files of a stack that were vendored before its import, or undefined if there are none. */
export function findVendoredSource(files: DesiredFiles, role: string, stack: string): TrackedSource | undefined {
  const directory = roleFilesDirectory(role) + stack;
  const found = new Map<string, FileContent>();
  for (const path of listVendoredPaths(files).filter((vendored) => isWithin(vendored, directory))) {
    const content = files.read(path);
    if (content !== undefined) found.set(path.slice(directory.length + 1), content);
  }
  return found.size === 0 ? undefined : { source: stack, ship: [], files: found, outer: new Map(), omitted: [] };
}

export function listVendoredPaths(files: DesiredFiles): readonly string[] {
  const trees = readVendorFile(files).entries.filter(({ section }) => section === "trees");
  return files.paths.filter((path) => trees.some(({ name }) => isWithin(path, name)));
}
