import { baseName, isWithin } from "../../../kit/paths.ts";
import { listedSourceOf } from "../../../model/desired-paths.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { type ComposeSpec, modelOf } from "../../../resources/compose/compose-spec.ts";
import { knownContentOf } from "../../../resources/compose/outer-files.ts";
import { MAIN_FILES } from "../../../resources/compose/project/read-stack.ts";
import type { ResourceProblem } from "../../../resources/contract.ts";
import { declaredPath } from "../../../resources/paths/declared-path.ts";
import { roleFilesDirectory } from "../../layout.ts";
import { type PlacedResource, writtenKeysOf } from "./placed-service.ts";
import { findTrackedPath } from "./tracked-paths.ts";

/** Says how a stack gets a file that Compose would read, which depends on what the role and the repository have. */
export function withMissingFileAdvice(
  { missingPath: path, ...problem }: ResourceProblem,
  stack: PlacedResource,
  files: DesiredFiles,
): ResourceProblem {
  if (path === undefined) return problem;

  const spec = stack.declared.spec as ComposeSpec;
  const isInside = isWithin(path, spec.directory);
  const hint =
    (modelOf(spec).outerPaths.includes(path) ? adviseOnDeclaredFile(path, stack) : null) ??
    (isInside ? adviseOnSourceFile(path, problem, stack, files) : adviseOnOuterFile(path, stack, files));
  return { ...problem, hint };
}

function adviseOnDeclaredFile(path: string, stack: PlacedResource): string | null {
  const entry = stack.role.value.resources.find(({ declared }) => declaredPath(declared) === path);
  if (entry === undefined) return null;

  const { id } = entry.declared.spec;
  if (knownContentOf(entry.declared) === null)
    return `A plan does not know the content of ${id}. Declare it as an env, or as a file with content or source and without create_only.`;
  return `Move ${id} above the stack.`;
}

function adviseOnOuterFile(path: string, stack: PlacedResource, files: DesiredFiles): string {
  const { directory } = stack.declared.spec as ComposeSpec;
  const rule = "Stacks that read the same file must be in one role.";

  // The whole context of a build is needed, but one entry cannot ship a directory that has the stack in it.
  const root = modelOf(stack.declared.spec as ComposeSpec).outerPaths.find(
    (outer) => isWithin(path, outer) && !isWithin(directory, outer),
  );
  const tracked = findTrackedPath(stack, path, files) && findTrackedPath(stack, root ?? path, files);
  if (tracked !== null) return `${rule} Declare it above the stack: ${tracked.entry}`;

  const entry = `{ type: file, path: ${JSON.stringify(path)}, source: ${JSON.stringify(baseName(path))} }`;
  return `${rule} For secrets, declare an env with format: compose. Otherwise put the file into ${roleFilesDirectory(stack.role.stem)}, and declare it above the stack: ${entry}`;
}

function adviseOnSourceFile(
  path: string,
  problem: ResourceProblem,
  stack: PlacedResource,
  files: DesiredFiles,
): string {
  const spec = stack.declared.spec as ComposeSpec;
  const { source, ship } = writtenKeysOf(stack);
  const name = path.slice(spec.directory.length + 1);

  const candidates = spec.files === undefined && MAIN_FILES.includes(name) ? MAIN_FILES : [name];
  const tracked = candidates.find((candidate) => findTrackedPath(stack, `${spec.directory}/${candidate}`, files));
  if (tracked !== undefined && ship !== undefined) return `Add ${tracked} to ship.`;

  const inRole = `${roleFilesDirectory(stack.role.stem)}${listedSourceOf(spec, String(source))}/${name}`;
  const rule = files.repository?.findIgnoreRule?.(inRole);
  const ignored = rule ? ` git ignores ${inRole}, because ${rule}, so add it with git add -f.` : "";
  if (problem.code !== "compose-outside") return problem.hint + ignored;
  return `Write ${inRole}, with \${NAME} for each secret and a secret_ref under the stack's env.${ignored}`;
}
