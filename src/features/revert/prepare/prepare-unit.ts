import { readDraft } from "../../../desired/draft.ts";
import { overlayWrites } from "../../../desired/edit/overlay.ts";
import type { Release } from "../../../engine/releases/list-releases.ts";
import { formatTimestamp } from "../../../kit/format-timestamp.ts";
import { parseUnit, rolloutId } from "../../../model/unit.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { nameChanges } from "../../../plan/rollback/role-rollback.ts";
import { type LoggedRollback, rollbacksByUnit } from "../../../plan/rollback/rollback-log.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { unitKindOf } from "../../../units/kinds.ts";
import { isRewritten } from "../in-language-of.ts";
import type { RevertedUnit } from "./ambiguity.ts";
import {
  findChangeOutsideRoleFiles,
  findDoubtfulReplacement,
  findDoubtfulVersion,
  findFailureOutsideRoleFiles,
  findLaterRotation,
} from "./ambiguity.ts";
import { followLayout, withLaterMoves } from "./follow-layout.ts";
import type { GitPorts } from "./git-ports.ts";
import { type CommitRange, NO_FILES, type PreparedRevert, type RevertSource, readRange } from "./prepare-commit.ts";
import {
  NO_HISTORY,
  type RevertRefusal,
  refuseAmbiguity,
  refuseConflicts,
  refuseParcel,
  refuseShallowClone,
  refuseUnknownName,
} from "./refusals.ts";
import { withReplacedRoles } from "./replaced-roles.ts";
import { withReleasesUndone } from "./undone-releases.ts";

/** These are asked only when a decision needs them. */
interface UnitPorts extends GitPorts {
  readObserved(): Promise<ObservedState>;
  findLastGoodRelease(observedState: ObservedState): Promise<Release | undefined>;
}

export async function prepareUnitRevert(
  ports: UnitPorts,
  now: DesiredFiles,
  unit: string,
  merge: CommitRange | null,
): Promise<PreparedRevert | RevertRefusal> {
  const name = parseUnit(unit)?.name ?? unit;
  const earlier = unitKindOf(unit)?.earlier ?? null;
  if (earlier === null) return refuseParcel(name);
  if ((await ports.repository.status()).head === null) return NO_HISTORY;

  const observedState = await ports.readObserved();
  const rollbacks = findHoldingRollbacks(unit, observedState);
  if (rollbacks.length > 0) return prepareHeldRevert(ports, now, rollbacks);

  const reverted = { unit, name, earlier, observedState };
  const source = await (merge === null ? sourceOf(ports, now, reverted) : sourceBefore(ports, merge, reverted));
  if ("code" in source) return source;

  const then = source.isFirst ? NO_FILES : await ports.repository.at(source.commit);
  if (then === undefined) return refuseShallowClone(source.commit);

  // A move is undone only if there is nothing else to undo.
  const moved = await withLaterMoves(ports, unit, then, merge?.after ?? source.commit);
  const keepsMoves = moved !== then && earlier.content(name, moved) !== earlier.content(name, now);
  const restored = earlier.restored(name, keepsMoves ? moved : then, now);
  if (restored.kind === "by-hand") return refuseConflicts([restored]);
  if (source.isFirst) return { ...restored, from: source, isExact: true };

  const having = (files: DesiredFiles) => earlier.nodes(name, files);
  const revertContext = { now, writes: restored.writes, having, observedState, since: source.commit, before: then };
  const writes = await withReplacedRoles(revertContext, ports);
  const after = overlayWrites(now, writes);
  const staying = new Set(having(after));
  const losing = new Set(having(now).filter((node) => !staying.has(node)));

  const roles = new Map(
    readDraft(after)
      .nodes.filter(({ stem }) => losing.has(stem))
      .map(({ stem, value }) => [stem, value.roles]),
  );
  const doubt =
    (merge === null ? await findDoubtfulVersion(reverted, { now, then, commit: source.commit }, ports) : null) ??
    (await findDoubtfulReplacement(reverted, roles, ports));
  if (doubt !== null) return refuseAmbiguity(doubt);

  const isExact = await undoesOneChange(ports, reverted, { now, then }, merge);
  return { ...restored, writes, from: source, isExact, returning: { units: [unit], commit: source.commit } };
}

/** Returns whether only the merge, or else only the unit's newest change, lies between two versions of its files. */
async function undoesOneChange(
  { repository, history }: UnitPorts,
  reverted: RevertedUnit,
  { now, then }: { readonly now: DesiredFiles; readonly then: DesiredFiles },
  merge: CommitRange | null,
): Promise<boolean> {
  const { name, earlier } = reverted;
  const hasContentOf = async (commit: string | null | undefined, files: DesiredFiles): Promise<boolean> => {
    const atCommit = commit ? await repository.at(commit) : undefined;
    return atCommit !== undefined && earlier.content(name, atCommit) === earlier.content(name, files);
  };
  if (merge !== null) return hasContentOf(merge.after, now);

  const newest = await findNewestEdit({ repository, history }, reverted, now);
  return newest !== null && hasContentOf((await history.commit(newest))?.firstParent, then);
}

/** Finds the commit to restore: that of the last verified release, or else the one before the unit's latest change. */
async function sourceOf(
  ports: UnitPorts,
  now: DesiredFiles,
  reverted: RevertedUnit,
): Promise<RevertSource | RevertRefusal> {
  const { unit, observedState } = reverted;
  const elsewhere =
    (await findFailureOutsideRoleFiles(reverted, now, ports)) ??
    (await findChangeOutsideRoleFiles(reverted, now, ports)) ??
    (await findLaterRotation(reverted, ports));
  if (elsewhere !== null) return refuseAmbiguity(elsewhere);

  const release = await ports.findLastGoodRelease(observedState);
  if (release !== undefined) {
    const { unitDigest, at } = release.latest;
    const commit = await followLayout(ports, unit, release.latest.commit);
    return {
      commit,
      why: `${unit} returns to its last working release, ${rolloutId(unit, unitDigest)}, verified ${formatTimestamp(at)}`,
      subject: backTo(unit, commit),
    };
  }

  const newest = await findNewestEdit(ports, reverted, now);
  if (newest === null) return refuseUnknownName(unit, now);

  const parent = (await ports.history.commit(newest))?.firstParent ?? null;
  const why = `${unit} returns to its state before commit ${newest.slice(0, 12)}`;
  return parent === null
    ? { commit: newest, why, subject: `${unit} as it was before ${newest.slice(0, 12)}`, isFirst: true }
    : { commit: parent, why, subject: backTo(unit, parent) };
}

/** Returns the newest commit that changed a unit's files. One that only migrated them does not count. */
async function findNewestEdit(
  { repository, history }: Pick<UnitPorts, "repository" | "history">,
  { name, earlier }: RevertedUnit,
  now: DesiredFiles,
): Promise<string | null> {
  const paths = earlier.files(name, now);
  const newest = paths.length === 0 ? null : await history.newestChange(paths);
  const parent = newest && (await history.commit(newest))?.firstParent;
  if (!newest || !parent) return newest;

  const before = await repository.at(parent);
  const after = await repository.at(newest);
  const isSame = before && after && earlier.content(name, before) === earlier.content(name, after);
  const isMigration = isSame && isRewritten(before) && !isRewritten(after);
  return isMigration ? history.newestChange(paths, parent) : newest;
}

async function sourceBefore(
  ports: UnitPorts,
  merge: CommitRange,
  { unit, name, earlier }: RevertedUnit,
): Promise<RevertSource | RevertRefusal> {
  const ends = await readRange(ports, merge);
  if ("code" in ends) return ends;
  if (merge.before === null || earlier.content(name, ends.before) === earlier.content(name, ends.after))
    return {
      code: "revert-ambiguous",
      message: `this pull request changed ${unit} through other files, so reverting its own files would not undo it`,
      hint: [{ do: "revert-commit", effect: "undoes all of its changes" }],
    };

  const why = `${unit} returns to its state at commit ${merge.before.slice(0, 12)}`;
  return { commit: merge.before, why, subject: backTo(unit, merge.before) };
}

function backTo(unit: string, commit: string): string {
  return `${unit} as it was at ${commit.slice(0, 12)}`;
}

/** Returns the rollback that holds a role, and those that hold other roles for the same changes. */
function findHoldingRollbacks(unit: string, observedState: ObservedState): readonly LoggedRollback[] {
  const latest = [...rollbacksByUnit(observedState).values()].flatMap((history) => history.slice(0, 1));
  const holding = latest.filter(({ endedBy }) => endedBy === null);

  const keysOf = (rollback: LoggedRollback | undefined) =>
    rollback?.span.changes.map((change) => change.pull_request ?? change.commit) ?? [];
  const own = keysOf(holding.find((rollback) => rollback.unit === unit));
  return holding.filter((rollback) => keysOf(rollback).some((key) => own.includes(key)));
}

async function prepareHeldRevert(
  ports: GitPorts,
  now: DesiredFiles,
  rollbacks: readonly LoggedRollback[],
): Promise<PreparedRevert> {
  const spans = rollbacks.map(({ unit, span }) => ({ unit, ...span }));
  const name = nameChanges(spans.flatMap(({ changes }) => changes));
  const from = {
    commit: spans[0]?.target ?? "",
    why: `undoes ${name}, which was rolled back`,
    subject: `undo ${name}`,
  };
  return { ...(await withReleasesUndone(ports, now, { writes: [] }, spans)), from, isExact: false, rollbacks };
}
