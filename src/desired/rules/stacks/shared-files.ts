import { isWithin } from "../../../kit/paths.ts";
import { abbreviateList } from "../../../kit/text.ts";
import { parseDockerIgnore } from "../../../resources/compose/build/docker-ignore.ts";
import { describeMissingSources } from "../../../resources/compose/build/missing-sources.ts";
import { modelOf } from "../../../resources/compose/compose-spec.ts";
import { isQuotedForSystemd } from "../../../resources/compose/outer-files.ts";
import { declaredPath } from "../../../resources/paths/declared-path.ts";
import type { NodeDeclarations, PlacedResource, PlacedService, StackProblem } from "./placed-service.ts";
import { findTrackedPath } from "./tracked-paths.ts";

/** Checks every declaration of the files that Compose reads outside a stack's source. */
export function findSharedFileProblems({ resources, services }: NodeDeclarations): readonly StackProblem[] {
  return services.flatMap((service) => {
    const { outerPaths, sources, shipped } = modelOf(service.stack);
    if (outerPaths.length === 0) return [];

    const built = service.model.build?.paths.filter((path) => !shipped.includes(path)) ?? [];
    const read = new Set([...sources.filter((path) => outerPaths.includes(path)), ...built]);
    return resources
      .filter(({ declared }) => read.has(declaredPath(declared) ?? ""))
      .flatMap((resource) => checkDeclaration(resource, service) ?? []);
  });
}

function checkDeclaration(resource: PlacedResource, { at, stack }: PlacedService): StackProblem | null {
  const { role, declared } = resource;
  const reads = `${stack.name} reads ${declaredPath(declared)}`;
  if (role.stem !== at.role.stem)
    return {
      at,
      code: "conflicting-resources",
      message: `${reads}, which the role ${role.stem} declares too, so a bad edit could not be rolled back in both`,
      hint: "Declare the file and all stacks that read it in one role.",
      isErrorIfNew: true,
    };

  if (!isQuotedForSystemd(declared.spec)) return null;
  return {
    at: resource,
    code: "compose-variable",
    message: `${reads}, whose values are quoted for systemd, so Compose may read some of them differently`,
    hint: "Give it format: compose.",
  };
}

/** Finds the tracked files that a build would get in a checkout, from outside the stack's directory, and does not get. */
export function findIncompleteContexts({ services, files }: NodeDeclarations): readonly StackProblem[] {
  return services.flatMap(({ at, label, stack, model: { build } }): readonly StackProblem[] => {
    if (build === null || isWithin(build.context.path, stack.directory)) return [];

    const { path: context, ignoreList } = build.context;
    const isIgnored = parseDockerIgnore(ignoreList);
    const nameOf = (path: string): string => path.slice(context.length + 1);
    const tracked = findTrackedPath(at, context, files)?.paths ?? [];
    const missed = tracked.filter(
      (path) => !isWithin(path, stack.directory) && !build.paths.includes(path) && !isIgnored(nameOf(path)),
    );
    if (missed[0] === undefined) return [];

    const names = missed.map(nameOf);
    const message = `the build of ${label} lacks ${abbreviateList(names)}, which git tracks in its context${describeMissingSources(build, names)}`;
    const hint = `List each in a declared .dockerignore, or declare it or its directory above the stack: ${findTrackedPath(at, missed[0], files)?.entry}`;
    return [{ at, code: "mount-unshipped", message, hint }];
  });
}
