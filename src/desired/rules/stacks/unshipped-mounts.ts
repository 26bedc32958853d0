import { isWithin } from "../../../kit/paths.ts";
import { abbreviateList } from "../../../kit/text.ts";
import {
  keepsEmptyDirectory,
  listedPathsOf,
  readReferences,
  type SourceReference,
} from "../../../model/desired-paths.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { type ComposeSpec, modelOf } from "../../../resources/compose/compose-spec.ts";
import { presentStack } from "../../../resources/compose/find-stack.ts";
import { REFUSED_IF_NEW } from "../../../resources/compose/project/compose-value.ts";
import { declaredPath } from "../../../resources/paths/declared-path.ts";
import { roleManifestPath } from "../../layout.ts";
import type { IndexedResource } from "../../roles/read-role.ts";
import { diagnosticAtEntry, type ValidationRule } from "../rule.ts";

/**
 * Refuses a `ship` that leaves out a tracked file which a container would read in a checkout. That file is no desired
 * state, so once it is on main it only causes a warning.
 */
export const checkUnshippedMounts: ValidationRule = ({ roles, files }) =>
  roles.flatMap((role) => {
    if (!files.storedAs?.size) return [];
    const manifest = roleManifestPath(role.stem);
    const { resources } = role.value;
    const partial = readReferences(manifest, files.read(manifest)).filter(
      ({ source, shipped }) => !shipped.includes(source),
    );

    return partial.flatMap((reference) => {
      const parts = resources.filter(({ index }) => index === reference.index);
      const stacks = parts.map(({ declared }) => presentStack(declared)).filter((stack) => stack !== undefined);
      const names = stacks.flatMap((stack) => listUnshippedFiles(stack, reference, resources, files));
      if (names.length === 0) return [];

      const diagnostic = diagnosticAtEntry(role, ["resources", reference.index, "ship"], {
        code: "mount-missing",
        message: `a service reads ${abbreviateList(names)}, which git tracks and ship leaves out`,
        hint: "Add each file or its directory to ship.",
      });
      return { ...diagnostic, ...REFUSED_IF_NEW, occurrences: names.length };
    });
  });

function listUnshippedFiles(
  stack: ComposeSpec,
  reference: SourceReference,
  resources: readonly IndexedResource[],
  { repository }: DesiredFiles,
): readonly string[] {
  const { services, variableFiles } = modelOf(stack);
  const mounts = services.flatMap((service) => service.mounts).filter(({ kind }) => kind === "path");
  const read = [...mounts.map(({ source }) => source), ...variableFiles].filter((path) =>
    isWithin(path, stack.directory),
  );
  if (read.length === 0 || repository === undefined) return [];

  const declared = new Set(resources.map((resource) => declaredPath(resource.declared)));
  const isMissed = (path: string): boolean => !declared.has(path) && read.some((root) => isWithin(path, root));
  const directory = reference.source === "" ? "" : `${reference.source}/`;
  return repository
    .listTracked()
    .filter((path) => path.startsWith(directory))
    .map((path) => path.slice(directory.length))
    .filter((name) => isMissed(`${stack.directory}/${name}`) && !keepsEmptyDirectory(name))
    .filter((name) => listedPathsOf([reference], directory + name).length === 0);
}
