import { type Diagnostic, ERROR_IF_NEW } from "../../../kit/diagnostic.ts";
import { isWithin } from "../../../kit/paths.ts";
import { abbreviateList } from "../../../kit/text.ts";
import {
  keepsEmptyDirectory,
  listedPathsOf,
  readReferences,
  type SourceReference,
} from "../../../model/desired-paths.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { parseDockerIgnore } from "../../../resources/compose/build/docker-ignore.ts";
import { describeMissingSources } from "../../../resources/compose/build/missing-sources.ts";
import { type ComposeSpec, modelOf } from "../../../resources/compose/compose-spec.ts";
import { presentStack } from "../../../resources/compose/find-stack.ts";
import { declaredPath } from "../../../resources/paths/declared-path.ts";
import { roleManifestPath } from "../../layout.ts";
import type { IndexedResource } from "../../roles/read-resource.ts";
import { diagnosticAtEntry, type ResourceRule } from "../rule.ts";

/**
 * Refuses a `ship` that leaves out a tracked file which a container would read in a checkout. That file is no desired
 * state, so once it is on main it only causes a warning. So does one that a build would get, which may not need it.
 */
export const checkUnshippedMounts: ResourceRule = ({ roles, files }) =>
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
      const report = (readersOf: typeof mountReaders, who: string, hint: string): readonly Diagnostic[] => {
        const names = stacks.flatMap((stack) =>
          listUnshippedFiles(stack, readersOf(stack), reference, resources, files),
        );
        if (names.length === 0) return [];

        const effect = readersOf === buildReaders ? describeBuilds(stacks, names) : "";
        const message = `${who} reads ${abbreviateList(names)}, which git tracks and ship leaves out${effect}`;
        const problem = { code: "mount-unshipped", severity: "warning", message, hint } as const;
        return [
          { ...diagnosticAtEntry(role, ["resources", reference.index, "ship"], problem), occurrences: names.length },
        ];
      };

      const mounted = report(
        mountReaders,
        "a service",
        "Add each file or its directory to ship. For a submodule, declare a git resource at its path, above the stack.",
      );
      const built = report(buildReaders, "a build", "Add each file to ship, or to a shipped .dockerignore.");
      return [...mounted.map((diagnostic) => ({ ...diagnostic, ...ERROR_IF_NEW })), ...built];
    });
  });

/** Returns whether a mount or a build would read a path on the node. */
type Reader = (path: string) => boolean;

function mountReaders(stack: ComposeSpec): readonly Reader[] {
  const { services, variableFiles } = modelOf(stack);
  const mounts = services.flatMap((service) => service.mounts).filter(({ kind }) => kind === "path");
  return [...mounts.map(({ source }) => source), ...variableFiles]
    .filter((root) => isWithin(root, stack.directory))
    .map((root) => (path) => isWithin(path, root));
}

function buildReaders(stack: ComposeSpec): readonly Reader[] {
  const builds = modelOf(stack)
    .services.map(({ build }) => build)
    .filter((build) => build !== null);
  return builds.map(({ context }) => {
    const isIgnored = parseDockerIgnore(context.ignoreList);
    return (path) => isWithin(path, context.path) && !isIgnored(path.slice(context.path.length + 1));
  });
}

/** Says what the first affected build does without these files, which are named within the stack's directory. */
function describeBuilds(stacks: readonly ComposeSpec[], names: readonly string[]): string {
  const effects = stacks.flatMap((stack) =>
    modelOf(stack).services.map(({ build }) => {
      if (build === null) return "";

      const { path: context } = build.context;
      const paths = names.map((name) => `${stack.directory}/${name}`).filter((path) => isWithin(path, context));
      return describeMissingSources(
        build,
        paths.map((path) => path.slice(context.length + 1)),
      );
    }),
  );
  return effects.find((effect) => effect !== "") ?? "";
}

function listUnshippedFiles(
  stack: ComposeSpec,
  readers: readonly Reader[],
  reference: SourceReference,
  resources: readonly IndexedResource[],
  { repository }: DesiredFiles,
): readonly string[] {
  if (readers.length === 0 || repository === undefined) return [];

  const declared = new Set(resources.map((resource) => declaredPath(resource.declared)));
  const isMissed = (path: string): boolean => !declared.has(path) && readers.some((reads) => reads(path));
  const directory = reference.source === "" ? "" : `${reference.source}/`;
  return repository
    .listTracked()
    .filter((path) => path.startsWith(directory))
    .map((path) => path.slice(directory.length))
    .filter((name) => isMissed(`${stack.directory}/${name}`) && !keepsEmptyDirectory(name))
    .filter((name) => listedPathsOf([reference], directory + name).length === 0);
}
