import { isWithin } from "../../../kit/paths.ts";
import type { DeclaredResource, ResourceProblem } from "../../contract.ts";
import { type ComposeSpec, modelOf } from "../compose-spec.ts";
import { isInSource, type StackFiles } from "../project/stack-files.ts";
import type { Mount } from "../project/stack-model.ts";
import { isSystemPath } from "./moved-data.ts";

/** Compose does not say whether a mount is a file, so only its name can. */
const FILE_NAME =
  /(\.(conf|cfg|cnf|ini|toml|ya?ml|json|xml|properties|env|txt|html|sh|py|php|sql|rules|pem|crt|key|sock)|\/(Caddyfile|Corefile|\.?htpasswd))$/;

/** Returns whether a mount is meant to be a file, which something other than the stack has to provide. */
export function isUnshippedFile({ kind, source, target }: Mount): boolean {
  return kind === "path" && (FILE_NAME.test(source) || FILE_NAME.test(target));
}

/** Returns whether a mount can hold data. A directory with shipped files holds settings, which a repair brings back. */
export function isStorage(mount: Mount, shipped: StackFiles): boolean {
  const { kind, source, target, isWritable } = mount;
  // A record has one line for each source.
  if (!isWritable || isSystemPath(source) || isSystemPath(target) || /\p{Cc}| $/u.test(source)) return false;
  if (kind !== "path") return kind === "volume";
  return (
    !isUnshippedFile(mount) && ![...shipped.keys()].some((path) => isWithin(path, source) && isInSource(path, shipped))
  );
}

/** Warns about mounts in the stack's directory that nothing seems to fill. A command or a person still may. */
export function missingMountProblems(
  { spec }: DeclaredResource<ComposeSpec>,
  siblings: readonly DeclaredResource[],
): readonly ResourceProblem[] {
  const { services, storage } = modelOf(spec);
  // Besides `path`, keys such as `creates` and `webroot` name what a resource provides.
  const declared = siblings
    .filter(({ isImplied }) => !isImplied)
    .flatMap(({ spec }) => Object.values(spec))
    .filter((value) => typeof value === "string" && value.startsWith("/"));

  const written = services.flatMap(({ mounts }) =>
    mounts.filter((mount) => mount.isWritable && !isUnshippedFile(mount)),
  );
  const isInStack = (path: string): boolean => isWithin(path, spec.directory);
  const declaredParents = declared.filter((path) => path !== spec.directory && isInStack(path));
  const writtenPaths = written.map(({ source }) => source).filter(isInStack);
  const isFilled = ({ source }: Mount): boolean =>
    storage.some(({ nodeKey, stated }) => nodeKey === source && stated === "include") ||
    [...declared, ...writtenPaths].some((path) => isWithin(path, source)) ||
    [...declaredParents, ...writtenPaths].some((path) => isWithin(source, path));

  return services.flatMap(({ name, mounts }) =>
    mounts
      .filter((mount) => mount.kind === "path" && isWithin(mount.source, spec.directory) && !isFilled(mount))
      .map(
        ({ source }): ResourceProblem => ({
          code: "mount-missing",
          severity: "warning",
          key: "source",
          message: `${name} mounts .${source.slice(spec.directory.length)}, which is not in source`,
          hint: "Add it there, fix its name, or declare it above the stack. If only the node has it, include it under data.",
        }),
      ),
  );
}
