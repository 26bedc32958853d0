import { isWithin, relativePath } from "../../kit/paths.ts";
import {
  findReservedDirectory,
  isRepositorySource,
  readReferences,
  type SourceReference,
} from "../../model/desired-paths.ts";
import { formatCommand } from "../../model/next-step.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { asStack } from "../../resources/compose/find-stack.ts";
import type { ResourceSpec } from "../../resources/contract.ts";
import { declaredSource } from "../../resources/declared-content.ts";
import { resourceType } from "../../resources/index.ts";
import { roleManifestPath } from "../layout.ts";
import type { ProblemText } from "../problem-at.ts";
import { readVendorFile } from "../vendor/vendor-file.ts";

interface Entry {
  readonly index: number;
  readonly spec: ResourceSpec;
}

/** Checks that a rendered entry whose `source` starts with a slash is the reference whose files have been listed. */
export function findReferenceProblem({ index, spec }: Entry, role: string, files: DesiredFiles): ProblemText | null {
  const source = declaredSource(spec);
  const ship = asStack(spec)?.ship;
  if (!isRepositorySource(source))
    return ship === undefined ? null : invalid("ship needs a source that starts with /", "Remove ship.");
  if (source === "/" && ship === undefined)
    return invalid(
      "source: / would ship the whole repository",
      "Name a path in it. A stack can list its files instead, as in ship: [compose.yaml, nginx.conf].",
    );

  const manifest = roleManifestPath(role);
  const references = readReferences(manifest, files.read(manifest));
  const reference = references.find((candidate) => candidate.index === index);
  if (reference === undefined)
    return invalid(
      "a source that starts with / must be literal, and so must a stack's name and ship",
      "Write them without Jinja, * and ?. To choose by node, write an entry for each source, with when or only.",
    );

  const isRival = (other: SourceReference): boolean =>
    other.listed === reference.listed &&
    (other.source !== reference.source || other.shipped.join("\n") !== reference.shipped.join("\n"));
  if (references.some(isRival))
    return invalid("the role has two stacks of this name, with different sources", "Give each of them its own role.");

  const isVendored = readVendorFile(files).entries.some(({ section, name }) => section === "roles" && name === role);
  if (isVendored)
    return {
      code: "source-outside",
      message: `a vendored role cannot ship ${source} from this repository`,
      hint: `Keep its files in the role, or make the role your own: ${formatCommand("vendor remove", role)}`,
    };
  return findUnusablePath(reference, resourceType(spec.type).composite === undefined, files);
}

function findUnusablePath(
  { source, shipped, listed }: SourceReference,
  isFile: boolean,
  files: DesiredFiles,
): ProblemText | null {
  if (files.repository === undefined) return null;

  const { prefix } = files.repository;
  const found = [...(files.storedAs?.values() ?? []), ...(files.refused ?? []).map(({ path }) => path)];

  for (const path of shipped) {
    const reserved = findReservedDirectory(path, prefix);
    if (reserved !== undefined)
      return {
        code: "source-outside",
        message: `/${path} would ship files of ${reserved}/`,
        hint: "Name a path outside it. A role's own files are named without a leading slash.",
      };

    const real = relativePath(prefix, path);
    if (!found.some((file) => isWithin(file, real)))
      return {
        code: "source-missing",
        message: `git tracks no file at /${path}`,
        hint: "Fix the path, which starts at the repository's root, or add its files with git add.",
      };
  }

  if (isFile === (files.read(listed) !== undefined)) return null;
  return isFile
    ? { code: "source-missing", message: `/${source} is not a regular file`, hint: "Name a file." }
    : { code: "source-missing", message: `/${source} is a file`, hint: "Name its directory." };
}

function invalid(message: string, hint: string): ProblemText {
  return { code: "invalid-value", message, hint };
}
