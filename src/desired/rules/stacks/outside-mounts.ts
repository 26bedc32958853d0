import { isWithin } from "../../../kit/paths.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { isUnshippedFile } from "../../../resources/compose/data/mounted-files.ts";
import type { Mount } from "../../../resources/compose/project/stack-model.ts";
import { resourceProvides } from "../../../resources/index.ts";
import { declaredPath } from "../../../resources/paths/declared-path.ts";
import type { NodeDeclarations, PlacedService, StackProblem } from "./placed-service.ts";
import { findTrackedPath } from "./tracked-paths.ts";

/**
 * Finds mounts such as `../shared/app.conf`, which look like files of the repository but are not shipped. Another role of
 * the node may provide them, and a writable directory is data unless git tracks files in it.
 */
export function findMissingMounts({ resources, services, files }: NodeDeclarations): readonly StackProblem[] {
  const isData = (mount: Mount): boolean => mount.isWritable && !isUnshippedFile(mount);
  const isDeclared = (source: string): boolean =>
    resources.some(({ declared }) => {
      const path = declaredPath(declared);
      // A checkout, an archive or a link also provides what is below it.
      return (
        path !== null &&
        (isWithin(path, source) || (!resourceProvides(declared.spec, "directory") && isWithin(source, path)))
      );
    });
  const isWritten = (source: string): boolean =>
    services.some(({ model }) => model.mounts.some((mount) => isData(mount) && isWithin(source, mount.source)));

  return services.flatMap((service) =>
    service.claims.outsideMounts
      .filter(({ source }) => !isDeclared(source))
      .flatMap(
        ({ source }) =>
          describeTrackedMount(service, source, files) ?? (isWritten(source) ? [] : describeMount(service, source)),
      ),
  );
}

function describeMount({ at, label }: PlacedService, path: string): StackProblem {
  return {
    at,
    code: "mount-missing",
    message: `${label} mounts ${path} from outside its source directory, and nothing provides it`,
    hint: "Move it into source, or declare it in a role. If the node has it otherwise, write its absolute path.",
  };
}

function describeTrackedMount({ at, label }: PlacedService, path: string, files: DesiredFiles): StackProblem | null {
  const tracked = findTrackedPath(at, path, files);
  if (tracked === null || tracked.source === "") return null;
  return {
    at,
    code: "mount-unshipped",
    message: `${label} mounts ${tracked.source}, whose edits in git reach no node`,
    hint: `Declare it above the stack: ${tracked.entry}`,
  };
}
