import { fileKind, roleOfFile } from "../../../desired/layout.ts";
import { loadDesired } from "../../../desired/load-desired.ts";
import { unitId } from "../../../model/unit.ts";
import { renderAlike } from "../../../plan/releases/rendering.ts";
import { type DesiredFiles, realPathOf } from "../../../ports/desired-files.ts";
import type { GitPorts } from "./git-ports.ts";

/** How many changes of a role's manifest are read. */
const MAX_CHANGES = 20;

/**
 * Returns the last commit up to `newest` that has only moved the files of the release at `target`, or else `target`. No node
 * notices such a move, so no log has its commit, and a return to the logged one would undo the move.
 */
export async function followLayout(
  { repository, history }: GitPorts,
  unit: string,
  target: string,
  newest?: string,
): Promise<string> {
  const then = await repository.at(target);
  const pathsIn = ({ paths }: DesiredFiles): readonly string[] =>
    paths.filter((path) => unitId("role", roleOfFile(path) ?? "") === unit);
  const manifest = then && pathsIn(then).find((path) => fileKind(path).kind === "role");
  if (then === undefined || manifest === undefined) return target;

  const layoutOf = (files: DesiredFiles): string =>
    pathsIn(files)
      .map((path) => realPathOf(files, path))
      .join("\n");
  const isOnlyMoved = (files: DesiredFiles): boolean => {
    if (layoutOf(files) === layoutOf(then)) return false;
    const earlier = loadDesired(then).state;
    const later = loadDesired(files).state;
    return earlier !== null && later !== null && renderAlike([earlier, later], unit, later.nodes);
  };

  const lastBefore = await history.newestChange([manifest], target);
  let commit = await history.newestChange([manifest], newest);
  for (let count = 0; count < MAX_CHANGES && commit !== null && commit !== lastBefore; count++) {
    const files = await repository.at(commit);
    if (files !== undefined && isOnlyMoved(files)) return commit;

    const parent = (await history.commit(commit))?.firstParent;
    commit = parent ? await history.newestChange([manifest], parent) : null;
  }
  return target;
}
