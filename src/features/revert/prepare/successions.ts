import type { DesiredState } from "../../../desired/desired-state.ts";
import { overlayWrites } from "../../../desired/edit/overlay.ts";
import { changedPaths } from "../../../desired/generation-fence.ts";
import { roleOfFile } from "../../../desired/layout.ts";
import { loadDesired } from "../../../desired/load-desired.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { RangeFiles } from "../edit/revert-commit.ts";
import { findChangedAssets, findTakenAssets } from "./moved-resources.ts";

/** A role that a change edited, and of which other roles have taken over resources since. */
export interface Succession {
  readonly role: string;
  readonly heirs: readonly string[];
  /** The assets that the change altered in the role. */
  readonly changed: ReadonlySet<string>;
  /** Those of them that the heirs have now. */
  readonly moved: readonly string[];
  readonly current: DesiredState;
}

/** Finds the heirs of the roles that a change edited. Files that are not valid prove nothing, and so give none. */
export function findSuccessions(
  { before, after, whole = after }: RangeFiles,
  now: DesiredFiles,
): readonly Succession[] {
  const paths = changedPaths(before, after);
  const editedSince = new Set(changedPaths(whole, now).map(roleOfFile));
  const roles = [...new Set(paths.flatMap((path) => roleOfFile(path) ?? []))].filter((role) => editedSince.has(role));
  if (roles.length === 0) return [];

  const then = loadDesired(whole).state;
  const current = loadDesired(now).state;
  if (then === null || current === null) return [];

  const losses = roles
    .map((role) => ({ role, taken: [...findTakenAssets([then, current], role)] }))
    .filter(({ taken }) => taken.length > 0);
  if (losses.length === 0) return [];

  const undone = paths.map((path) => ({ path, text: before.read(path)?.bytes() ?? null }));
  const earlier = loadDesired(overlayWrites(whole, undone)).state;
  if (earlier === null) return [];

  return losses.map(({ role, taken }) => {
    const changed = findChangedAssets([earlier, then], [role]);
    const changedOf = (assets: ReadonlySet<string>): readonly string[] =>
      [...assets].filter((asset) => changed.has(asset));
    // The settings of a role that existed already are its own, so it counts only for a resource of the change.
    const heirs = taken
      .filter(([heir, assets]) => !then.roles.has(heir) || changedOf(assets).length > 0)
      .map(([heir]) => heir);
    return { role, heirs, changed, moved: taken.flatMap(([, assets]) => changedOf(assets)), current };
  });
}

/** Returns whether a revert leaves a resource of the change as it is, because an heir has it now. */
export function missesMovedResource(
  { heirs, moved, current }: Succession,
  now: DesiredFiles,
  writes: readonly FileWrite[],
): boolean {
  if (moved.length === 0) return false;
  const reverted = loadDesired(overlayWrites(now, writes)).state;
  const edited = reverted && findChangedAssets([current, reverted], heirs);
  return moved.some((asset) => !edited?.has(asset));
}

/** Returns whether a revert alters exactly the resources that the change did. Equal lines alone may be a coincidence. */
export function editsChangedResources(
  successions: readonly Succession[],
  now: DesiredFiles,
  writes: readonly FileWrite[],
): boolean {
  const reverted = loadDesired(overlayWrites(now, writes)).state;
  if (reverted === null) return false;
  const changed = new Set(successions.flatMap((succession) => [...succession.changed]));
  const edited = new Set(
    successions.flatMap(({ role, heirs, current }) => [...findChangedAssets([current, reverted], [role, ...heirs])]),
  );
  return edited.size === changed.size && [...edited].every((asset) => changed.has(asset));
}
