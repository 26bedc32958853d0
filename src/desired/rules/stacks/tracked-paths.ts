import { isWithin, relativePath } from "../../../kit/paths.ts";
import { keepsEmptyDirectory, readReferences } from "../../../model/desired-paths.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { ComposeSpec } from "../../../resources/compose/compose-spec.ts";
import { resolvePath } from "../../../resources/compose/project/compose-value.ts";
import { roleManifestPath } from "../../layout.ts";
import type { PlacedResource } from "./placed-service.ts";

/** What a checkout of the repository has in the place of a path on the node. */
export interface TrackedPath {
  /** The path in the form of a `source`. */
  readonly source: string;
  /** The paths on the node that its tracked files would have. */
  readonly paths: readonly string[];
  /** The entry that ships it, for pasting into the role. */
  readonly entry: string;
}

/** Returns null unless a referenced stack would find tracked files at this path in a checkout. */
export function findTrackedPath(stack: PlacedResource, path: string, files: DesiredFiles): TrackedPath | null {
  const manifest = roleManifestPath(stack.role.stem);
  const reference = readReferences(manifest, files.read(manifest)).find(({ index }) => index === stack.index);
  if (reference === undefined || files.repository === undefined) return null;

  // The repository gets a directory of its own, so that a path which leaves it matches no file.
  const top = "/repository";
  const { directory } = stack.declared.spec as ComposeSpec;
  const target = resolvePath(relativePath(`${directory}/`, `${path}/`), `${top}/${reference.source}`);
  if (!isWithin(target, top)) return null;

  const source = target.slice(top.length);
  const paths = files.repository
    .listTracked()
    .filter((file) => isWithin(`/${file}`, source) && !keepsEmptyDirectory(file))
    .map((file) => path + `/${file}`.slice(source.length));
  if (paths.length === 0) return null;

  const type = paths[0] === path ? "file" : "directory";
  return {
    source,
    paths,
    entry: `{ type: ${type}, path: ${JSON.stringify(path)}, source: ${JSON.stringify(source)} }`,
  };
}
