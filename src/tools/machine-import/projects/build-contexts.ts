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
import { type MountObstacle, readCopies } from "./mounted-paths.ts";
import type { NodeFiles } from "./node-files.ts";

/** The files that a service's image is built from, or why they cannot be copied. */
export interface BuildContext {
  readonly service: string;
  readonly path: string;
  readonly files: ReadonlyMap<string, string> | MountObstacle;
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
    const files = readContext(path, keys.dockerfile_inline === undefined ? dockerfile : null, surroundings, node);
    return image !== undefined && typeof files === "string" ? [] : { service, path, files };
  });
}

function readContext(
  context: string,
  dockerfile: string | null,
  { project, services, sources }: Surroundings,
  node: NodeFiles,
): BuildContext["files"] {
  const { directory } = project;
  const top = node.stat(context, directory);
  const entries = typeof top === "string" ? top : node.list(context);
  if (typeof entries === "string") return entries;
  const lists = [...(dockerfile === null ? [] : [`${dockerfile}.dockerignore`]), `${context}/.dockerignore`];
  const list = lists.find((path) => entries.includes(path));
  const patterns = list === undefined ? { text: "" } : node.read(list, directory);
  if (typeof patterns === "string") return patterns;
  const isIgnored = parseDockerIgnore(patterns.text);
  const used = entries.filter((path) => {
    const name = path.slice(context.length + 1);
    // A repository cannot hold the files of another, and an image rarely needs them.
    return !isIgnored(name) && !/(^|\/)\.git/.test(name);
  });
  const mounts = services.flatMap(([, service]) => mountsOf(service, project));
  const data = mounts.filter(
    ({ kind, source, isWritable }) => kind === "path" && isWritable && isWithin(source, directory),
  );
  if (used.some((path) => data.some(({ source }) => isWithin(path, source)))) return "writable";
  return readCopies([...new Set([...used, dockerfile ?? [], list ?? []].flat())], directory, sources, node);
}
