import { missingVersionIncrements } from "../../desired/edit/increment-versions.ts";
import { generationOf } from "../../desired/generation-fence.ts";
import type { DesiredEditor } from "../../ports/desired-editor.ts";
import type { Repository } from "../../ports/repository.ts";
import { findComparisonBase, lastReconciledFiles } from "../compared-base.ts";
import { type CommandResult, refused } from "../result.ts";
import { runEdit } from "./edit-result.ts";

export interface BumpOptions {
  /** The generation that the caller expects to be current, or null to skip that check. */
  readonly generation: number | null;
  /** A number that the new generation must also exceed. */
  readonly above: number | null;
  /** Further commits, besides main, whose generation the new one must exceed. */
  readonly bases?: readonly string[];
}

export interface BumpPorts {
  readonly editor: DesiredEditor;
  readonly repository: Pick<Repository, "at" | "status" | "lineage">;
}

/** Runs `generation bump`, which raises the generation above main's and increments the version of each changed role. */
export async function runGenerationBump(
  { editor, repository }: BumpPorts,
  { generation, above, bases: asked = [] }: BumpOptions,
): Promise<CommandResult> {
  const repositoryStatus = await repository.status();
  const bases = [await lastReconciledFiles(repository, repositoryStatus)];
  for (const ref of [null, ...asked]) {
    const base = await findComparisonBase(repository, ref, async () => repositoryStatus);
    if (base !== undefined && "refusal" in base) return refused(base.refusal, base.exitCode);
    bases.push(base);
  }
  const known = bases.filter((files) => files !== undefined);
  const merged = Math.max(0, ...known.map((files) => generationOf(files)?.generation ?? 0));
  const guard = { generation, above: above === null && merged === 0 ? null : Math.max(above ?? 0, merged) };
  return runEdit(editor, guard, (files) => ({ writes: missingVersionIncrements(known, files) }));
}
