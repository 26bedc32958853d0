import { overlayWrites } from "../../../desired/edit/overlay.ts";
import { fileKind, roleOfFile } from "../../../desired/layout.ts";
import { loadDesired } from "../../../desired/load-desired.ts";
import { unitId } from "../../../model/unit.ts";
import { renderAlike } from "../../../plan/releases/rendering.ts";
import { type DesiredFiles, realPathOf } from "../../../ports/desired-files.ts";
import type { RangeFiles } from "../edit/revert-commit.ts";
import type { GitPorts } from "./git-ports.ts";
import { onlyPaths, revertRange } from "./revert-range.ts";

/** How many changes of a role's manifest are read. */
const MAX_CHANGES = 20;

/**
 * Returns the last commit up to `newest` that has only moved the files of the release at `target`, or else `target`. No node
 * notices such a move, so no log has its commit, and a return to the logged one would undo the move.
 */
export async function followLayout(ports: GitPorts, unit: string, target: string, newest?: string): Promise<string> {
  const then = await ports.repository.at(target);
  if (then === undefined) return target;

  for await (const { commit, after } of listManifestChanges(ports, unit, target, newest))
    if (isOnlyMoved(unit, { before: then, after })) return commit;
  return target;
}

/** Returns an earlier version of a role with the moves of its files since a commit, as far as those apply to it. */
export async function withLaterMoves(
  ports: GitPorts,
  unit: string,
  then: DesiredFiles,
  since: string,
): Promise<DesiredFiles> {
  const moves: RangeFiles[] = [];
  for await (const change of listManifestChanges(ports, unit, since))
    if (isOnlyMoved(unit, change)) moves.unshift(change);

  const isOwn = (path: string): boolean => isFileOf(unit, path);
  let moved = then;
  for (const { before, after } of moves) {
    // Reverting the opposite of a change repeats it.
    const opposite = { before: onlyPaths(after, isOwn), after: onlyPaths(before, isOwn) };
    const repeated = await revertRange(ports.history, moved, opposite, null);
    if (repeated !== null && "writes" in repeated) moved = overlayWrites(moved, repeated.writes);
  }
  return isOnlyMoved(unit, { before: then, after: moved }) ? moved : then;
}

/** Yields the changes of a role's manifest after `since`, newest first. */
async function* listManifestChanges(
  { repository, history }: GitPorts,
  unit: string,
  since: string,
  newest?: string,
): AsyncGenerator<RangeFiles & { readonly commit: string }> {
  const manifest = (await repository.at(since))?.paths.find(
    (path) => isFileOf(unit, path) && fileKind(path).kind === "role",
  );
  if (manifest === undefined) return;

  const lastBefore = await history.newestChange([manifest], since);
  let commit = await history.newestChange([manifest], newest);
  for (let count = 0; count < MAX_CHANGES && commit !== null && commit !== lastBefore; count++) {
    const parent = (await history.commit(commit))?.firstParent;
    if (!parent) return;

    const before = await repository.at(parent);
    const after = await repository.at(commit);
    if (before !== undefined && after !== undefined) yield { commit, before, after };
    commit = await history.newestChange([manifest], parent);
  }
}

function isOnlyMoved(unit: string, { before, after }: RangeFiles): boolean {
  const layoutOf = (files: DesiredFiles): string =>
    files.paths
      .filter((path) => isFileOf(unit, path))
      .map((path) => realPathOf(files, path))
      .join("\n");
  if (layoutOf(before) === layoutOf(after)) return false;

  const earlier = loadDesired(before).state;
  const later = loadDesired(after).state;
  return earlier !== null && later !== null && renderAlike([earlier, later], unit, later.nodes);
}

function isFileOf(unit: string, path: string): boolean {
  return unitId("role", roleOfFile(path) ?? "") === unit;
}
