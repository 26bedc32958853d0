import { missingVersionIncrements } from "../../desired/edit/increment-versions.ts";
import { generationOf } from "../../desired/generation-fence.ts";
import { loadDesired } from "../../desired/load-desired.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import type { DesiredEditor } from "../../ports/desired-editor.ts";
import type { Repository } from "../../ports/repository.ts";
import { findComparisonBase, lastReconciledFiles } from "../../workspace/compared-base.ts";
import { runEdit } from "../../workspace/edit-result.ts";
import { validationResult } from "../../workspace/validate.ts";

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

/** Runs `generation bump`, which sets the generation and the version of each changed role above main's. */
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
  const guard = {
    generation,
    isBump: true,
    above: above === null && merged === 0 ? null : Math.max(above ?? 0, merged),
  };
  return runEdit(editor, guard, (files) => ({ writes: missingVersionIncrements(known, files) }));
}

/** Runs `generation show`, which prints the number that `--generation` compares with, and nothing else. */
export async function runGenerationShow(repository: Pick<Repository, "workingTree">): Promise<CommandResult> {
  const files = await repository.workingTree();
  const generation = generationOf(files)?.generation;
  if (generation === undefined) return validationResult(null, loadDesired(files).diagnostics);
  const counters = files.counters === undefined ? "written" : "derived";
  return {
    exitCode: EXIT.ok,
    document: { ok: true, generation, counters, provisional: files.counters?.provisional ?? false },
    text: () => `${generation}\n`,
  };
}
