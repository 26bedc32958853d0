import { baseName, relativePath } from "../../kit/paths.ts";
import { isInDesiredDirectory } from "../../model/desired-paths.ts";
import type { PlanFinding } from "../../model/document/plan-document.ts";
import { formatCommand } from "../../model/next-step.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { MAIN_FILES } from "../../resources/compose/project/read-stack.ts";

/** Warns of the Compose files that no role uses, and that the base lacks. An older one may be left out on purpose. */
export async function warnOfUnusedStacks(
  { repository, storedAs }: DesiredFiles,
  readBase: () => Promise<DesiredFiles | undefined>,
): Promise<readonly PlanFinding[]> {
  if (repository === undefined) return [];

  const used = [...(storedAs?.values() ?? [])];
  const isUnused = (path: string): boolean => {
    const real = relativePath(repository.prefix, path);
    const directory = real.slice(0, -baseName(real).length);
    return !isInDesiredDirectory(real) && !used.some((file) => file.startsWith(directory));
  };
  const candidates = repository.findNamed?.(MAIN_FILES) ?? repository.listTracked();
  const unused = candidates.filter((path) => MAIN_FILES.includes(baseName(path)) && isUnused(path));
  if (unused.length === 0) return [];

  const earlier = new Set((await readBase())?.repository?.listTracked() ?? unused);
  return unused
    .filter((path) => !earlier.has(path))
    .map((path) => ({
      code: "stack-unused",
      file: relativePath(repository.prefix, path),
      line: null,
      message: "no role uses this new stack, so it is not deployed",
      hint: `Add it to git, and to a role of a node; see ${formatCommand("manual", "bring-your-servers")}`,
    }));
}
