import { overlayWrites } from "../../../desired/edit/overlay.ts";
import { changedPaths } from "../../../desired/generation-fence.ts";
import { fileKind, roleOfFile } from "../../../desired/layout.ts";
import { loadDesired } from "../../../desired/load-desired.ts";
import { unreadableVersion } from "../../../engine/releases/unreadable-version.ts";
import { ownerOf } from "../../../model/unit.ts";
import { renderAlike } from "../../../plan/releases/rendering.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { RangeFiles } from "../edit/revert-commit.ts";
import { changedVariables, revertValues } from "../edit/revert-values.ts";
import { followLayout } from "./follow-layout.ts";
import type { GitPorts } from "./git-ports.ts";
import { revertParts } from "./revert-parts.ts";
import {
  hasSettings,
  joinWrites,
  type OverwrittenPart,
  onlyPaths,
  overwrittenKey,
  type RevertWrites,
  revertRange,
} from "./revert-range.ts";

/** Releases of one role that follow the commit `target`, oldest first. */
export interface ReleaseSpan {
  readonly unit: string;
  readonly target: string;
  readonly releases: readonly string[];
  /** The changes that the revert says it undoes. By default, they are the releases' own commits. */
  readonly changes?: readonly { readonly commit: string }[];
}

/** Extends a revert so that it also undoes these releases. It touches only their roles' files and variables. */
export async function withReleasesUndone(
  { repository, history }: GitPorts,
  now: DesiredFiles,
  given: RevertWrites,
  spans: readonly ReleaseSpan[],
): Promise<RevertWrites> {
  let revert = given;
  for (const { unit, target: logged, releases, changes } of spans) {
    const target = await followLayout({ repository, history }, unit, logged, releases[0] ?? logged);
    const named = await keysChangedBy(changes?.map(({ commit }) => commit) ?? releases, { repository, history });
    let undone: DesiredFiles | undefined;
    for (const commit of releases.toReversed()) {
      const before = await repository.at(target);
      const after = await repository.at(commit);
      if (before === undefined || after === undefined) throw unreadableVersion(unit, before ? commit : target);

      const isOwn = (path: string): boolean => roleOfFile(path) === ownerOf(unit);
      const rest = withoutUndoneFiles({ before, after }, undone);
      const own = { before: onlyPaths(before, isOwn), after: onlyPaths(rest, isOwn), whole: after };
      undone = after;
      revert = joinReverts(revert, await revertRoleFiles(history, overlayWrites(now, revert.writes), own, target));

      const span = { unit, target, named };
      revert = joinReverts(revert, revertVariables(overlayWrites(now, revert.writes), { before, after }, span));
    }
  }
  return revert;
}

/**
 * Returns a release with the earlier content of the files that are the same in `undone`. A second revert of those would
 * conflict with the first, and take the whole role back.
 */
function withoutUndoneFiles({ before, after }: RangeFiles, undone: DesiredFiles | undefined): DesiredFiles {
  if (undone === undefined) return after;
  const different = new Set(changedPaths(after, undone));
  const read = (path: string) => (different.has(path) ? after : before).read(path);
  const paths = [...new Set([...before.paths, ...after.paths])].filter((path) => read(path) !== undefined);
  return { origin: after.origin, converter: after.converter, paths: paths.sort(), read };
}

/** Returns `PATH NAME` for each variable that one of these commits has changed. */
async function keysChangedBy(
  commits: readonly string[],
  { repository, history }: GitPorts,
): Promise<ReadonlySet<string>> {
  const keys = new Set<string>();
  for (const commit of commits) {
    const parent = (await history.commit(commit))?.firstParent;
    const before = parent && (await repository.at(parent));
    const after = await repository.at(commit);
    if (!before || !after) continue;

    for (const path of changedPaths(before, after).filter(hasSettings)) {
      const theirs = before.read(path)?.bytes();
      const base = after.read(path)?.bytes();
      if (theirs && base) for (const name of changedVariables({ theirs, base })) keys.add(`${path} ${name}`);
    }
  }
  return keys;
}

/** Keeps as much later work as it can. The whole role returns only if its parts cannot. */
async function revertRoleFiles(
  history: GitPorts["history"],
  now: DesiredFiles,
  range: RangeFiles,
  target: string,
): Promise<RevertWrites> {
  const writesOf = (result: Awaited<ReturnType<typeof revertRange>>): RevertWrites =>
    result !== null && "writes" in result ? result : { writes: [] };
  const byLines = await revertRange(history, now, range, null);
  if (byLines === null || "writes" in byLines) return writesOf(byLines);

  const conflicts = byLines.conflicts.map(({ path }) => path);
  const parts = conflicts.flatMap((path) => revertParts(path, now, range, target) ?? []);
  const isClean = (path: string): boolean => !conflicts.includes(path);
  const clean = { before: onlyPaths(range.before, isClean), after: onlyPaths(range.after, isClean) };
  const byParts = parts.reduce(joinReverts, writesOf(await revertRange(history, now, clean, null)));
  const works = parts.length === conflicts.length && loadDesired(overlayWrites(now, byParts.writes)).state !== null;
  return works ? byParts : writesOf(await revertRange(history, now, range, target));
}

function joinReverts(first: RevertWrites, second: RevertWrites): RevertWrites {
  const units = [...new Set([first, second].flatMap(({ returning }) => returning?.units ?? []))];
  const returning = second.returning ?? first.returning;
  const keys = [first, second].flatMap(({ overwritten = [] }) => overwritten);
  return {
    writes: joinWrites(first.writes, second.writes),
    overwritten: [...new Map(keys.map((part) => [`${part.path} ${part.key}`, part])).values()],
    heirs: [...new Set([first, second].flatMap(({ heirs = [] }) => heirs))],
    ...(returning && { returning: { ...returning, units } }),
  };
}

/**
 * Other pull requests between two releases may have changed variables too, so only those that the role reads go back. One that
 * is not in `named`, such as a value for a later stage, is reported like a later change.
 */
function revertVariables(
  now: DesiredFiles,
  { before, after }: RangeFiles,
  { unit, target, named }: Pick<ReleaseSpan, "unit" | "target"> & { readonly named: ReadonlySet<string> },
): RevertWrites {
  const paths = changedPaths(before, after).filter(hasSettings);
  const textsOf = (path: string) => {
    const theirs = before.read(path)?.bytes();
    const base = after.read(path)?.bytes();
    const ours = now.read(path)?.bytes();
    return theirs && base && ours && { theirs, base, ours };
  };

  // A group that came or went counts as one variable, with its path as the name.
  const isWhole = (path: string): boolean =>
    fileKind(path).kind === "group" && !textsOf(path) && now.read(path)?.sha256 === after.read(path)?.sha256;

  const revert = (names: ReadonlySet<string>): RevertWrites => {
    const writes: FileWrite[] = [];
    const overwritten: OverwrittenPart[] = [];
    for (const path of paths) {
      const texts = textsOf(path);
      const values = texts && revertValues(texts, ([key, name = ""]) => key === "vars" && names.has(name));
      if (names.has(path)) writes.push({ path, text: before.read(path)?.bytes() ?? null });
      if (!values || values.text === new TextDecoder().decode(texts.ours)) continue;
      writes.push({ path, text: values.text });

      const others = changedVariables(texts).filter((name) => names.has(name) && !named.has(`${path} ${name}`));
      for (const key of [...values.overwritten, ...others.map((name) => `vars.${name}`)])
        overwritten.push(overwrittenKey(path, key, target));
    }
    return { writes, overwritten };
  };

  const changed = paths.flatMap((path) => {
    const texts = textsOf(path);
    if (isWhole(path)) return [path];
    return texts ? changedVariables(texts) : [];
  });
  const names = new Set(changed);
  if (names.size === 0) return { writes: [] };

  // Leaving each variable out in turn shows whether the role reads it.
  const stateWith = (those: ReadonlySet<string>) => loadDesired(overlayWrites(now, revert(those).writes)).state;
  const whole = stateWith(names);
  for (const name of [...names]) {
    const state = stateWith(new Set([...names].filter((other) => other !== name)));
    const isUnneeded = state !== null && (whole === null || renderAlike([whole, state], unit, state.nodes));
    if (isUnneeded) names.delete(name);
  }
  return revert(names);
}
