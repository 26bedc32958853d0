import { isWithin } from "../../../kit/paths.ts";
import { isUnshippedFile } from "../../../resources/compose/data/mounted-files.ts";
import type { Mount } from "../../../resources/compose/project/stack-model.ts";
import { resourceProvides } from "../../../resources/index.ts";
import { declaredPath } from "../../../resources/paths/declared-path.ts";
import type { NodeDeclarations, StackProblem } from "./placed-service.ts";

/**
 * Finds mounts such as `../shared/app.conf`, which look like files of the repository but are not shipped. Another role of
 * the node may provide them, and a writable directory is data.
 */
export function findMissingMounts({ resources, services }: NodeDeclarations): readonly StackProblem[] {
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
    services.some(({ model }) => model.mounts.some((one) => isData(one) && isWithin(source, one.source)));
  return services.flatMap(({ at, label, claims }) =>
    claims.outsideMounts
      .filter(({ source }) => !isDeclared(source) && !isWritten(source))
      .map(({ source }) => ({
        at,
        code: "mount-missing",
        message: `${label} mounts ${source} by a path that leaves source, and nothing provides it`,
        hint: "Move it into source, or declare it in a role. If the node has it otherwise, write its absolute path.",
      })),
  );
}
