import { isWithin } from "../../../kit/paths.ts";
import { isUnpublished } from "../../../model/node/rebuild-needs.ts";
import { parseDockerIgnore } from "../../../resources/compose/build/docker-ignore.ts";
import {
  asText,
  type ComposeMap,
  isComposeMap,
  resolvePath,
} from "../../../resources/compose/project/compose-value.ts";
import { mountsOf, type Project } from "../../../resources/compose/project/service-inputs.ts";
import { type Copies, readCopies, type Uncopied } from "./mounted-paths.ts";
import type { NodeFiles } from "./node-files.ts";

/** The files that a service's image is built from, or why they cannot be copied. */
export interface BuildContext {
  readonly service: string;
  readonly path: string;
  /** Whether the service also names an image, and so can run without a build. */
  readonly hasImage: boolean;
  readonly files: Copies | Uncopied;
  /** What Docker would send, and a repository cannot hold: empty directories, and git's own files. */
  readonly omitted: readonly string[];
}

/** Returns whether a context could not be copied from the node, although a repository that has its files can build it. */
export function needsOnlyItsFiles({ files }: BuildContext): boolean {
  return "reason" in files && files.reason !== "outside" && files.reason !== "missing";
}

interface Surroundings {
  readonly project: Project;
  /** The active services. */
  readonly services: readonly (readonly [name: string, definition: ComposeMap])[];
  /** The files that are imported anyway. */
  readonly sources: ReadonlySet<string>;
  readonly unpublishedImages: readonly string[];
}

/**
 * Reads the contexts of the images that were built on the node. A service that also names an image can do without
 * one, so it is built only if that image came from no registry, and its context can be copied.
 */
export function readBuildContexts(surroundings: Surroundings, node: NodeFiles): readonly BuildContext[] {
  const { project, services, unpublishedImages } = surroundings;
  return services.flatMap(([service, { build, image }]) => {
    if (build === undefined || (image !== undefined && !isUnpublished(asText(image), unpublishedImages))) return [];

    const keys: ComposeMap = isComposeMap(build) ? build : { context: build };
    const written = asText(keys.context) || ".";
    const path = written.includes(":") ? written : resolvePath(written, project.directory);
    const dockerfile = resolvePath(asText(keys.dockerfile) || "Dockerfile", path);
    const read = readContext(path, keys.dockerfile_inline === undefined ? dockerfile : null, surroundings, node);

    return {
      service,
      path,
      hasImage: image !== undefined,
      ...("reason" in read ? { files: read, omitted: [] } : read),
    };
  });
}

function readContext(
  context: string,
  dockerfile: string | null,
  { project, services, sources }: Surroundings,
  node: NodeFiles,
): Pick<BuildContext, "files" | "omitted"> | Uncopied {
  const { directory } = project;
  const top = node.stat(context, directory);
  const entries = typeof top === "string" ? top : node.list(context);
  if (typeof entries === "string") return { reason: entries, path: context };

  const lists = [...(dockerfile === null ? [] : [`${dockerfile}.dockerignore`]), `${context}/.dockerignore`];
  const list = lists.find((path) => entries.includes(path));
  const patterns = list === undefined ? { text: "" } : node.read(list, directory);
  if (typeof patterns === "string") return { reason: patterns, path: list ?? context };

  const isIgnored = parseDockerIgnore(patterns.text);
  const sent = entries.filter((path) => !isIgnored(path.slice(context.length + 1)));
  const ofGit = sent.filter(
    (path) => GIT_PATH.test(path.slice(context.length)) && !isPlaceholder(path, entries, directory, node),
  );
  const used = sent.filter((path) => !ofGit.includes(path));

  const mounts = services.flatMap(([, service]) => mountsOf(service, project));
  const data = mounts.filter(
    ({ kind, source, isWritable }) => kind === "path" && isWritable && isWithin(source, directory),
  );
  const mount = data.find(({ source }) => used.some((path) => isWithin(path, source)));
  if (mount !== undefined) return { reason: "writable", path: mount.source };

  const files = readCopies(
    context,
    [...new Set([...used, dockerfile ?? [], list ?? []].flat())],
    directory,
    sources,
    node,
  );
  if ("reason" in files) return files;

  const shipped = [...files.keys(), ...sources];
  const omitted = sent.filter((path) => !shipped.some((file) => isWithin(file, path)));
  return {
    files,
    omitted: omitted.filter((path) => !omitted.some((other) => other !== path && isWithin(path, other))),
  };
}

/** In the fleet's repository, these would decide which of the other files git stores, and how. */
const GIT_PATH = /\/\.git(ignore|attributes|modules)?(\/|$)/i;

/** Returns whether a `.gitignore` only keeps its directory in git. It then hides neither a neighbor nor itself. */
function isPlaceholder(path: string, entries: readonly string[], directory: string, node: NodeFiles): boolean {
  const parent = path.replace(/\.gitignore$/, "");
  if (parent === path || entries.some((other) => other !== path && other.startsWith(parent))) return false;
  const read = node.read(path, directory);
  if (typeof read === "string") return false;
  const patterns = read.text.split(/\r?\n/).filter((line) => line !== "" && !line.startsWith("#"));
  return patterns.length === 0 || patterns.at(-1) === "!.gitignore";
}
