import { overlayWrites } from "../../../desired/edit/overlay.ts";
import { restoredRole } from "../../../desired/edit/revert-role.ts";
import { changedPaths } from "../../../desired/generation-fence.ts";
import { fileKind, roleOfFile } from "../../../desired/layout.ts";
import { unitId } from "../../../model/unit.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { History } from "../../../ports/history.ts";
import { planCommitRevert, type RangeFiles, type RevertConflict } from "../edit/revert-commit.ts";
import { revertValues, valueOfKey } from "../edit/revert-values.ts";
import { revertMovedFiles, rolesIn } from "./moved-files.ts";
import { editsChangedResources, findSuccessions, missesMovedResource, type Succession } from "./successions.ts";

/** A part of a file that returns to its earlier value, although later changes have set it again. */
export interface OverwrittenPart {
  readonly path: string;
  /** A key or a manifest's entry, or null for the whole file. */
  readonly key: string | null;
  /** The commit from which the value is restored. */
  readonly commit: string;
  /** Returns a text that is equal for the versions of the file in which the part is equal. */
  readonly valueIn: (file: Uint8Array | undefined) => string;
}

export function overwrittenKey(path: string, key: string, commit: string): OverwrittenPart {
  return { path, key, commit, valueIn: (file) => valueOfKey(file, key) };
}

export interface RevertWrites {
  readonly writes: readonly FileWrite[];
  /** The units whose files return as a whole to a commit, so that all their later changes are undone. */
  readonly returning?: { readonly units: readonly string[]; readonly commit: string };
  readonly overwritten?: readonly OverwrittenPart[];
  /** The units that are edited because they have taken over resources of a role that the change edited. */
  readonly heirs?: readonly string[];
}

/**
 * Undoes the changes between two commits in the files `now`, also where a role has been renamed or split since. With
 * `returnTo`, a role whose files conflict with later changes returns to that commit as a whole, and so does a key of the
 * roster. Returns null if nothing has changed.
 */
export async function revertRange(
  history: Pick<History, "merge">,
  now: DesiredFiles,
  range: RangeFiles,
  returnTo: string | null,
): Promise<RevertResult> {
  const { before, after } = range;
  const plain = await revertInPlace(history, now, range, null);
  const conflicts = plain !== null && "conflicts" in plain ? plain.conflicts.map(({ path }) => path) : [];
  const plainWrites = plain !== null && "writes" in plain ? plain.writes : null;

  const gone = rolesIn(after).filter((role) => rolesIn(before).includes(role) && !rolesIn(now).includes(role));
  const isGone = (path: string): boolean => gone.includes(roleOfFile(path) ?? "");
  const successions = findSuccessions(range, now);

  // Lines can merge cleanly in a role that no longer has their resource.
  const missed = successions.filter(
    (succession) => plainWrites !== null && missesMovedResource(succession, now, plainWrites),
  );
  const isMissed = (path: string): boolean => missed.some(({ role }) => role === roleOfFile(path));
  const conflictsInRole = (path: string): boolean => roleOfFile(path) !== null && conflicts.includes(path);
  const displaced = changedPaths(before, after).filter(
    (path) => isGone(path) || isMissed(path) || conflictsInRole(path),
  );
  if (displaced.length === 0 && conflicts.length === 0) return plain;

  const concerned = successions.filter(({ role }) => displaced.some((path) => roleOfFile(path) === role));
  const inHeirs = await revertInHeirs(history, now, range, returnTo, { displaced, successions: concerned });
  if (inHeirs !== null) return inHeirs;

  // Restoring a role that has lost its nodes or the changed resources would only look like a revert.
  const lost = displaced.flatMap((path) => {
    const succession = concerned.find(({ role, moved }) => role === roleOfFile(path) && moved.length > 0);
    if (isGone(path)) return { path, why: "its role has been renamed or removed since" };
    if (succession === undefined) return [];
    const units = succession.heirs.map((heir) => unitId("role", heir)).join(", ");
    return { path, why: `its resources have moved to ${units}, where the changed lines cannot be identified` };
  });
  if (lost.length > 0) return { conflicts: lost };
  return returnTo === null ? plain : revertInPlace(history, now, range, returnTo);
}

/** Undoes the changes of the `displaced` files in the heirs, and the others in place. Returns null if no heir has them. */
async function revertInHeirs(
  history: Pick<History, "merge">,
  now: DesiredFiles,
  range: RangeFiles,
  returnTo: string | null,
  { displaced, successions }: { readonly displaced: readonly string[]; readonly successions: readonly Succession[] },
): Promise<RevertResult> {
  const moved = revertMovedFiles(displaced, range, now, successions) ?? [];
  const heirs = [...new Set(successions.flatMap((succession) => succession.heirs))]
    .filter((heir) => moved.some(({ path }) => roleOfFile(path) === heir))
    .map((heir) => unitId("role", heir));
  if (heirs.length === 0) return null;

  const isInPlace = (path: string): boolean => !displaced.includes(path);
  const others = { before: onlyPaths(range.before, isInPlace), after: onlyPaths(range.after, isInPlace) };
  const rest = await revertInPlace(history, overlayWrites(now, moved), others, returnTo);
  if (rest !== null && "conflicts" in rest) return rest;
  if (rest?.returning) return { conflicts: displaced.map(movedAndChanged) };

  const writes = joinWrites(moved, rest?.writes ?? []);
  return editsChangedResources(successions, now, writes) ? { ...rest, writes, heirs } : null;
}

function movedAndChanged(path: string): RevertConflict {
  return { path, why: "its lines have moved to another role, and other files of the change conflict" };
}

type RevertResult = RevertWrites | { readonly conflicts: readonly RevertConflict[] } | null;

async function revertInPlace(
  history: Pick<History, "merge">,
  now: DesiredFiles,
  { before, after }: RangeFiles,
  returnTo: string | null,
): Promise<RevertResult> {
  const { writes, merges, conflicts, empty } = planCommitRevert(before, after, now);
  if (empty) return null;

  const merged: FileWrite[] = [];
  const clashes: RevertConflict[] = [...conflicts];
  const overwritten: OverwrittenPart[] = [];
  for (const { path, ...texts } of merges) {
    const lines = await history.merge(texts);
    const returnsKeys = lines === null && returnTo !== null && hasSettings(path);
    const values = returnsKeys ? revertValues(texts) : null;

    const text = lines ?? values?.text;
    if (text === undefined) clashes.push({ path, why: "the same lines have been changed since" });
    else merged.push({ path, text });
    for (const key of values?.overwritten ?? []) overwritten.push(overwrittenKey(path, key, returnTo ?? ""));
  }

  const clean = [...writes, ...merged];
  if (clashes.length === 0) return { writes: clean, overwritten };

  const roles = clashes.flatMap(({ path }) => roleOfFile(path) ?? []);
  const areAllInRoles = roles.length === clashes.length;
  if (returnTo === null || !areAllInRoles) return { conflicts: clashes };

  const names = [...new Set(roles)];
  const rest = clean.filter(({ path }) => !names.includes(roleOfFile(path) ?? ""));
  return {
    writes: [...rest, ...names.flatMap((name) => restoredRole(name, before, now))],
    returning: { units: names.map((name) => unitId("role", name)), commit: returnTo },
    overwritten,
  };
}

export function hasSettings(path: string): boolean {
  return ["fleet", "node", "group", "profile"].includes(fileKind(path).kind);
}

export function onlyPaths(files: DesiredFiles, isKept: (path: string) => boolean): DesiredFiles {
  return {
    origin: files.origin,
    converter: files.converter,
    paths: files.paths.filter(isKept),
    storedAs: files.storedAs,
    read: (path) => (isKept(path) ? files.read(path) : undefined),
  };
}

/** Returns the writes that have the effect of both lists, in this order. */
export function joinWrites(first: readonly FileWrite[], second: readonly FileWrite[]): readonly FileWrite[] {
  return [...new Map([...first, ...second].map((write) => [write.path, write])).values()];
}
