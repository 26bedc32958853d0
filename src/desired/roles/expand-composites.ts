import { addToGroup } from "../../kit/group-by.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { ResourceSpec } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { roleFilesDirectory } from "../layout.ts";
import type { ProblemText } from "../problem-at.ts";

const REFERENCES = ["restart_on", "reload_on", "run_on"];

/**
 * Expands composite resources, such as a package list or a directory tree, into individual resources. The parts keep
 * the position and common keys, and a reference to the composite's id refers to all parts.
 */
export function expandComposites<Placed extends { readonly spec: ResourceSpec }>(
  resources: readonly Placed[],
  role: string,
  files: Pick<DesiredFiles, "paths">,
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
          hint: "Add them, or fix the directory's name.",
        });
      return found.sort();
    };
    const parts = resourceType(resource.spec.type).expand?.(resource.spec, list) ?? null;
    if (parts === null) return resource;
    return parts.flatMap((part) => {
      const { data, error } = resourceType(part.type).schema.safeParse(stated(part));
      if (data === undefined) {
        report(resource, {
          code: "invalid-value",
          message: `${JSON.stringify(part.path)} ${error?.issues[0]?.message}`,
          hint: "Rename it.",
        });
        return [];
      }
      const { id, confirm, restarts, reloads } = resource.spec;
      addToGroup(partsOf, id, data.id);
      return { ...resource, spec: { ...data, ...stated({ confirm, restarts, reloads }) } };
    });
  });
  if (partsOf.size === 0) return expanded;
  return expanded.map((resource) => {
    const references = Object.entries(resource.spec)
      .filter(([key]) => REFERENCES.includes(key))
      .map(([key, ids]) => [key, (ids as readonly string[]).flatMap((id) => partsOf.get(id) ?? id)]);
    return { ...resource, spec: { ...resource.spec, ...Object.fromEntries(references) } };
  });
}

function stated(fields: object): object {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}
