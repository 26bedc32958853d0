import { cached } from "../../kit/cached.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { PackedResource } from "../../resources/capabilities/packing.ts";
import type { ResourceSpec, ShippedFiles } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { gitPlaceholderProblem } from "../git-pointer.ts";
import { roleFilesDirectory } from "../layout.ts";
import type { ProblemText } from "../problem-at.ts";

type PackResult = (PackedResource<ResourceSpec> & { problem: null }) | { content: null; problem: ProblemText };

const directories = new WeakMap<DesiredFiles, Map<string, ShippedFiles>>();

/** Loads the directories of a resource that ships them as a whole. Returns null for any other type. */
export function packResource(spec: ResourceSpec, role: string, files: DesiredFiles): PackResult | null {
  const { packing } = resourceType(spec.type);
  if (packing === undefined) return null;
  const directoryOf = (source: string): string => `${roleFilesDirectory(role)}${source}/`;
  const read = (source: string): ShippedFiles => readDirectory(directoryOf(source), files);
  for (const source of packing.sources(spec)) {
    const problem = directoryProblem(directoryOf(source), read(source));
    if (problem !== null) return { content: null, problem };
  }
  return { ...packing.pack(spec, role, read), problem: null };
}

function readDirectory(directory: string, files: DesiredFiles): ShippedFiles {
  return cached(
    cached(directories, files, () => new Map<string, ShippedFiles>()),
    directory,
    () =>
      files.paths
        .filter((path) => path.startsWith(directory))
        .sort()
        .flatMap((path) => {
          const content = files.read(path);
          return content === undefined ? [] : { name: path.slice(directory.length), content };
        }),
  );
}

const problems = new WeakMap<ShippedFiles, ProblemText | null>();

function directoryProblem(directory: string, found: ShippedFiles): ProblemText | null {
  if (found.length === 0)
    return {
      code: "source-missing",
      message: `there are no files in ${directory}`,
      hint: "Add them, or fix the directory's name.",
    };
  return cached(
    problems,
    found,
    () => found.flatMap(({ name, content }) => gitPlaceholderProblem(directory + name, content) ?? [])[0] ?? null,
  );
}
