import { addToGroup } from "../../kit/add-to-group.ts";
import { cached } from "../../kit/cached.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { ResourceSpec, WrittenResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { watchedLists } from "../../resources/watched-resources.ts";
import { roleFilesDirectory } from "../layout.ts";
import type { ProblemText } from "../problem-at.ts";
import { suggestReference } from "../shipped-content.ts";

/**
 * Expands composite resources, such as a package list or a directory tree, into individual resources. The parts keep
 * the position and common keys, and a reference to the composite's id refers to all parts.
 */
export function expandComposites<Placed extends { readonly spec: ResourceSpec }>(
  resources: readonly Placed[],
  role: string,
  files: Pick<DesiredFiles, "paths" | "repository">,
  report: (resource: Placed, problem: ProblemText) => void,
): readonly Placed[] {
  const partsOf = new Map<string, string[]>();
  const expanded = resources.flatMap((resource) => {
    const list = (source: string): readonly string[] => {
      const directory = `${roleFilesDirectory(role)}${source}/`;
      const found = files.paths
        .filter((path) => path.startsWith(directory))
        .map((path) => path.slice(directory.length));
      if (found.length === 0)
        report(resource, {
          code: "source-missing",
          message: `there are no files in ${directory}`,
          hint: suggestReference(source, files) ?? "Add them, or fix the directory's name.",
        });
      return found.sort();
    };
    const parts = resourceType(resource.spec.type).composite?.expand(resource.spec, list) ?? null;
    if (parts === null) return resource;

    return parts.flatMap((part) => {
      const spec = parsePart(part, resource.spec);
      if (typeof spec === "string") {
        report(resource, {
          code: "invalid-value",
          message: `${JSON.stringify(part.path)} ${spec}`,
          hint: "Rename it.",
        });
        return [];
      }

      addToGroup(partsOf, resource.spec.id, spec.id);
      return { ...resource, spec };
    });
  });
  if (partsOf.size === 0) return expanded;

  return expanded.map((resource) => {
    const lists = watchedLists(resource.spec);
    if (lists.length === 0) return resource;
    const references = lists.map(([key, ids]) => [key, ids.flatMap((id) => partsOf.get(id) ?? id)]);
    return { ...resource, spec: { ...resource.spec, ...Object.fromEntries(references) } };
  });
}

const MAX_PARSED_PARTS = 50_000;

/** Two versions of a large tree have nearly the same parts. Sharing them also shares all that is derived from them. */
const parsedParts = new Map<string, ResourceSpec | string>();

/** Returns the declaration of a part, or why it is invalid. */
function parsePart(part: WrittenResource, { confirm, restarts, reloads }: ResourceSpec): ResourceSpec | string {
  if (parsedParts.size > MAX_PARSED_PARTS) parsedParts.clear();
  const common = { confirm, restarts, reloads };
  return cached(parsedParts, JSON.stringify([part, common]), () => {
    const { data, error } = resourceType(part.type).schema.safeParse(stated(part));
    return data === undefined ? String(error?.issues[0]?.message) : { ...data, ...stated(common) };
  });
}

function stated(fields: object): object {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}
