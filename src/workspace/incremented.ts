import { generationOf, readGenerationFromFile, STALE_GENERATION } from "../desired/generation-fence.ts";
import type { Diagnostic } from "../kit/diagnostic.ts";
import type { FileContent } from "../model/file-content.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { Repository } from "../ports/repository.ts";

/**
 * Returns true if a commit in `since..head` increments the generation, to at most `generation`. Two branches that both
 * go from 10 to 11 merge cleanly, so only the history shows the second increment.
 */
export async function isGenerationIncremented(
  repository: Pick<Repository, "fleetFileEdits">,
  since: string,
  head: string,
  generation: number,
): Promise<boolean> {
  const numberIn = (file: FileContent | undefined): number => readGenerationFromFile(file)?.generation ?? 0;
  const edits = (await repository.fleetFileEdits?.(since, head)) ?? [];
  return edits.some(
    ({ after, parents }) =>
      numberIn(after) <= generation && parents.every((parent) => numberIn(parent) < numberIn(after)),
  );
}

/** Drops `stale-generation` for a branch that incremented the generation before the base reached the same number. */
export async function withoutSharedGenerationError(
  repository: Pick<Repository, "fleetFileEdits" | "status">,
  base: DesiredFiles,
  files: DesiredFiles,
  diagnostics: readonly Diagnostic[],
): Promise<readonly Diagnostic[]> {
  const others = diagnostics.filter(({ code }) => code !== STALE_GENERATION);
  if (others.length === diagnostics.length || (base.counters ?? files.counters) !== undefined) return diagnostics;
  const generation = generationOf(files)?.generation;
  if (generation === undefined || generation !== generationOf(base)?.generation) return diagnostics;
  const { head } = await repository.status(files);
  return head !== null && (await isGenerationIncremented(repository, base.origin, head, generation))
    ? others
    : diagnostics;
}
