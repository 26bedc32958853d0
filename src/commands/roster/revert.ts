import { readDraft } from "../../desired/draft.ts";
import type { EditOutcome, EditRequest } from "../../desired/edit/guarded-edit.ts";
import { incrementVersions } from "../../desired/edit/increment-versions.ts";
import { overlayWrites } from "../../desired/edit/overlay.ts";
import { withdrawParcel } from "../../desired/edit/parcel-edits.ts";
import type { RangeFiles, RevertConflict } from "../../desired/edit/revert-commit.ts";
import { generationOf } from "../../desired/generation-fence.ts";
import { fileKind, registrationFile } from "../../desired/layout.ts";
import { fileDiagnostic } from "../../desired/problem-at.ts";
import { ExpectedError } from "../../kit/expected-error.ts";
import { withLead } from "../../model/combine-advice.ts";
import { formatAdvice, formatCommand } from "../../model/next-step.ts";
import { parseUnit, rolloutId, unitId } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { readObservedState } from "../../observed/read-observed-state.ts";
import { nameChanges } from "../../plan/rollback/role-rollback.ts";
import { type LoggedRollback, rollbacksByUnit } from "../../plan/rollback/rollback-log.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import { type DesiredFiles, realPathOf, referencedPathOf } from "../../ports/desired-files.ts";
import { describeAdditions } from "../../render/github/leftovers.ts";
import { phraseText } from "../../render/plan/overview/phrase.ts";
import { renderRevert } from "../../render/repository/revert.ts";
import { unitKindOf } from "../../units/kinds.ts";
import { diagnosticJson } from "../json/diagnostics.ts";
import { pickJsonFields } from "../json/fields.ts";
import { stageCommands } from "../next-step-to-main.ts";
import type { Ports } from "../ports.ts";
import { validationResult } from "../repository/validate.ts";
import { type CommandResult, didYouMeanHint, EXIT, type Refusal, refused } from "../result.ts";
import { runEdit } from "./edit-result.ts";
import { withReplacedRoles } from "./replaced-roles.ts";
import { type RevertWithRemovals, withRemovedAdditions } from "./revert-additions.ts";
import type { RevertAmbiguity, RevertedUnit } from "./revert-ambiguity.ts";
import {
  findChangeOutsideRoleFiles,
  findDoubtfulReplacement,
  findDoubtfulVersion,
  findFailureOutsideRoleFiles,
} from "./revert-ambiguity.ts";
import {
  describeEditedHeirs,
  describeHoldsAfter,
  describeReturnsBelowData,
  guardRevert,
  type RevertRemark,
} from "./revert-guards.ts";
import { joinWrites, onlyPaths, type RevertWrites, revertRange } from "./revert-range.ts";
import { withReleasesUndone } from "./revert-releases.ts";
import { findLastGoodRelease } from "./revert-source.ts";

type RevertPorts = Pick<Ports, "repository" | "history" | "store">;

export interface RevertOptions {
  /** The commit or unit ID to revert. */
  readonly what: string;
  readonly generation: number | null;
}

interface Source {
  readonly commit: string;
  readonly why: string;
  /** The subject for the suggested commit message. */
  readonly subject: string;
  /** True if this is the repository's first commit, so there is no earlier state. */
  readonly isFirst?: true;
}

/** The writes of a prepared revert, and a description of the state that it restores. */
interface Prepared extends RevertWrites {
  readonly from: Source;
  /** Further commands that are needed to complete the revert. */
  readonly alsoDue?: readonly string[];
  /** Whether it undoes nothing but one change that was named. Only then may it restore access. */
  readonly isExact: boolean;
  /** The rollbacks whose releases it undoes. */
  readonly rollbacks?: readonly LoggedRollback[];
}

/** A revert that is ready to be written to the files `now`. */
export interface PlannedRevert extends Prepared, RevertWithRemovals {
  readonly now: DesiredFiles;
  readonly remarks: readonly RevertRemark[];
}

type WritingPorts = RevertPorts & Pick<Ports, "editor">;

/**
 * Runs `revert`, which undoes a commit or unit in the working tree and increments the generation, without committing.
 * It exits with 1 if refused and 2 for a stale generation.
 */
export async function runRevert(ports: WritingPorts, { what, generation }: RevertOptions): Promise<CommandResult> {
  return writeRevert(ports, await planRevert(ports, what), generation);
}

/**
 * Plans the revert of a commit or a unit. A held role loses the releases that were rolled back. With `merge`, any other
 * returns to its version before that merge.
 */
export async function planRevert(
  ports: RevertPorts,
  what: string,
  merge: CommitRange | null = null,
): Promise<PlannedRevert | CommandResult> {
  const now = await ports.repository.workingTree();
  return complete(
    ports,
    now,
    await (parseUnit(what) === undefined ? ofCommit(ports, now, what) : ofUnit(ports, now, what, merge)),
  );
}

/** Undoes all commits of one merge, and withdraws the parcels that it registered, because parcels are never deleted. */
export async function planMergeRevert(
  ports: RevertPorts,
  range: CommitRange,
  withdrawal: Parameters<typeof withdrawParcel>[1],
): Promise<PlannedRevert | CommandResult> {
  const now = await ports.repository.workingTree();
  const ends = await readRange(ports, range);
  if ("code" in ends) return complete(ports, now, ends);
  const { before, after } = ends;
  const withdrawn = new Set(readDraft(now).fleet?.value.withdrawn.map(({ parcel }) => parcel));
  const parcels = after.paths.map(fileKind).flatMap((file) => (file.kind === "parcel" ? file.name : []));
  const isRegistered = (files: DesiredFiles, id: string): boolean => files.read(registrationFile(id)) !== undefined;
  const added = parcels.filter((id) => isRegistered(after, id) && !isRegistered(before, id));
  const others = await ofRange(
    ports,
    now,
    { before: withoutParcels(before), after: withoutParcels(after), whole: after },
    range.after,
    range.before,
  );
  if ("code" in others && (others.code !== NOTHING_TO_REVERT || added.length === 0))
    return complete(ports, now, others);
  let writes = "code" in others ? [] : others.writes;
  for (const id of added.filter((parcel) => !withdrawn.has(parcel))) {
    const request = withdrawParcel(id, withdrawal)(overlayWrites(now, writes));
    if ("diagnostics" in request) return validationResult(null, request.diagnostics);
    writes = joinWrites(writes, request.writes);
  }
  return complete(ports, now, {
    isExact: true,
    ...("code" in others ? {} : others),
    writes,
    from: undoing(range.after),
  });
}

function withoutParcels(files: DesiredFiles): DesiredFiles {
  return onlyPaths(files, (path) => !path.startsWith("parcels/"));
}

async function readObserved({ store }: RevertPorts, now: DesiredFiles): Promise<ObservedState> {
  const { observed, live } = await store(readDraft(now).fleet?.value.observedBranch ?? "observed").read();
  return readObservedState(observed, live);
}

async function complete(
  ports: RevertPorts,
  now: DesiredFiles,
  prepared: Prepared | Refused,
): Promise<PlannedRevert | CommandResult> {
  if ("code" in prepared) {
    const { exitCode, ...refusal } = prepared;
    return refused(refusal, exitCode);
  }
  const known = await readObserved(ports, now).catch((error: unknown) => {
    if (!(error instanceof ExpectedError)) throw error;
    return null;
  });
  // A commit can be reverted while the remote is down.
  const why = `${prepared.from.why}; what it added stays on the nodes, because observed state cannot be read`;
  if (known === null)
    return {
      ...prepared,
      from: { ...prepared.from, why },
      removed: [],
      staying: [],
      remarks: describeEditedHeirs(prepared),
      now,
    };
  try {
    const guarded = await guardRevert(ports, now, { revert: prepared, isExact: prepared.isExact }, known);
    const whole = { ...guarded, ...withRemovedAdditions(now, guarded.writes, known), now };
    const held = prepared.rollbacks?.map(({ unit }) => unit) ?? [];
    const holds = await describeHoldsAfter(ports, whole, held, known);
    const data = await describeReturnsBelowData(ports, whole, known);
    return { ...whole, remarks: [...data, ...describeEditedHeirs(guarded), ...guarded.remarks, ...holds] };
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;
    return refused(error, EXIT.failed);
  }
}

/** Writes a planned revert, or passes its refusal on. */
export async function writeRevert(
  ports: WritingPorts,
  prepared: PlannedRevert | CommandResult,
  generation: number | null,
): Promise<CommandResult> {
  if ("exitCode" in prepared) return prepared;
  const { now } = prepared;
  const hasRemote = (await ports.repository.remote()) !== null;
  const writes = incrementVersions(now, prepared.writes);
  // With nothing to write, the edit would only increment the generation, so it is skipped.
  if (writes.length === 0) return answerOf(unchanged(now), prepared, hasRemote);
  const guard = { generation };
  return runEdit(
    ports.editor,
    guard,
    (tree) => editIfUnchanged(tree, now, writes),
    (outcome) => answerOf(outcome, prepared, hasRemote),
  );
}

function unchanged(now: DesiredFiles): EditOutcome {
  return { ok: true, generation: generationOf(now)?.generation ?? null, writes: [], diagnostics: [] };
}

/** Returns the writes unless one of their files has changed since the revert was prepared. */
function editIfUnchanged(tree: DesiredFiles, seen: DesiredFiles, writes: readonly FileWrite[]): EditRequest {
  const moved = writes.filter(({ path }) => tree.read(path)?.sha256 !== seen.read(path)?.sha256);
  if (moved.length === 0) return { writes };
  const message = "it changed while the revert was prepared";
  return {
    diagnostics: moved.map(({ path }) =>
      fileDiagnostic(realPathOf(seen, path), { code: "changed-meanwhile", message, hint: "Run it again." }),
    ),
  };
}

type Refused = Refusal & { readonly exitCode: number };

async function ofCommit(ports: RevertPorts, now: DesiredFiles, ref: string): Promise<Prepared | Refused> {
  const commit = await ports.history.commit(ref);
  if (commit === undefined) return unknown(ref, now);
  const ends = await readRange(ports, { before: commit.firstParent, after: commit.id });
  return "code" in ends ? ends : ofRange(ports, now, ends, commit.id);
}

/** The commits after `before` up to `after`. `before` is null for the first commit. */
interface CommitRange {
  readonly before: string | null;
  readonly after: string;
}

async function readRange({ repository }: RevertPorts, range: CommitRange): Promise<RangeFiles | Refused> {
  const after = await repository.at(range.after);
  const before = range.before === null ? NO_FILES : await repository.at(range.before);
  return after === undefined || before === undefined ? shallow(range.before ?? range.after) : { before, after };
}

async function ofRange(
  { history }: RevertPorts,
  now: DesiredFiles,
  range: RangeFiles,
  commit: string,
  returnTo: string | null = null,
): Promise<Prepared | Refused> {
  const reverted = await revertRange(history, now, range, returnTo);
  if (reverted === null) return { ...nothingChanged(commit), exitCode: EXIT.failed };
  if ("conflicts" in reverted)
    return conflicted(
      reverted.conflicts.map(({ path, why }) => ({
        path: referencedPathOf(now, path) ?? realPathOf(range.after, path),
        why,
      })),
    );
  const isExact = reverted.returning === undefined && !reverted.overwritten?.length;
  return { ...reverted, from: undoing(commit), isExact };
}

/** Returns the rollback that holds a role, and those that hold other roles for the same changes. */
function findHoldingRollbacks(unit: string, observedState: ObservedState): readonly LoggedRollback[] {
  const holding = [...rollbacksByUnit(observedState).values()].flatMap(([last]) =>
    last?.endedBy === null ? last : [],
  );
  const keysOf = (one: LoggedRollback | undefined) =>
    one?.span.changes.map((change) => change.pull_request ?? change.commit) ?? [];
  const own = keysOf(holding.find((one) => one.unit === unit));
  return holding.filter((one) => keysOf(one).some((key) => own.includes(key)));
}

async function ofRollbacks(
  ports: RevertPorts,
  now: DesiredFiles,
  rollbacks: readonly LoggedRollback[],
): Promise<Prepared> {
  const spans = rollbacks.map(({ unit, span }) => ({ unit, ...span }));
  const name = nameChanges(spans.flatMap(({ changes }) => changes));
  const from = {
    commit: spans[0]?.target ?? "",
    why: `undoes ${name}, which was rolled back`,
    subject: `undo ${name}`,
  };
  return { ...(await withReleasesUndone(ports, now, { writes: [] }, spans)), from, isExact: false, rollbacks };
}

function undoing(commit: string): Source {
  const short = commit.slice(0, 12);
  return { commit, why: `undoes commit ${short}`, subject: `undo ${short}` };
}

const NO_FILES: DesiredFiles = { origin: "before the first commit", paths: [], read: () => undefined };

async function ofUnit(
  ports: RevertPorts,
  now: DesiredFiles,
  unit: string,
  merge: CommitRange | null,
): Promise<Prepared | Refused> {
  const name = parseUnit(unit)?.name ?? unit;
  const earlier = unitKindOf(unit)?.earlier ?? null;
  if (earlier === null) return { ...notAState(name), exitCode: EXIT.failed };
  if ((await ports.repository.status()).head === null) return { ...NO_HISTORY, exitCode: EXIT.failed };
  const observedState = await readObserved(ports, now);
  const rollbacks = findHoldingRollbacks(unit, observedState);
  if (rollbacks.length > 0) return ofRollbacks(ports, now, rollbacks);
  const reverted = { unit, name, earlier, observedState };
  const source = await (merge === null ? sourceOf(ports, now, reverted) : sourceBefore(ports, merge, reverted));
  if ("code" in source) return source;
  const then = source.isFirst ? NO_FILES : await ports.repository.at(source.commit);
  if (then === undefined) return shallow(source.commit);
  const restored = earlier.restored(name, then, now);
  if (restored.kind === "by-hand") return conflicted([restored]);
  if (source.isFirst) return { ...restored, from: source, isExact: true };
  const having = (files: DesiredFiles) => earlier.nodes(name, files);
  const revertContext = { now, writes: restored.writes, having, observedState, since: source.commit, before: then };
  const writes = await withReplacedRoles(revertContext, ports);
  const after = overlayWrites(now, writes);
  const staying = new Set(having(after));
  const losing = new Set(having(now).filter((node) => !staying.has(node)));
  const roles = new Map(
    readDraft(after).nodes.flatMap(({ stem, value }) => (losing.has(stem) ? [[stem, value.roles] as const] : [])),
  );
  const doubt =
    (merge === null ? await findDoubtfulVersion(reverted, { now, then, commit: source.commit }, ports) : null) ??
    (await findDoubtfulReplacement(reverted, roles, ports));
  if (doubt !== null) return ambiguous(doubt);
  const isExact = await undoesOneChange(ports, reverted, { now, then }, merge);
  return { ...restored, writes, from: source, isExact, returning: { units: [unit], commit: source.commit } };
}

/** Returns whether only the merge, or else only the unit's newest change, lies between two versions of its files. */
async function undoesOneChange(
  { repository, history }: RevertPorts,
  { name, earlier }: RevertedUnit,
  { now, then }: { readonly now: DesiredFiles; readonly then: DesiredFiles },
  merge: CommitRange | null,
): Promise<boolean> {
  const newest = merge === null ? await history.newestChange(earlier.files(name, now)) : null;
  const commit = merge?.after ?? (newest && (await history.commit(newest))?.firstParent);
  const between = commit ? await repository.at(commit) : undefined;
  return between !== undefined && earlier.content(name, between) === earlier.content(name, merge ? now : then);
}

function ambiguous({ why, commits }: RevertAmbiguity): Refused {
  const ids = commits.map((commit) => commit.slice(0, 12));
  return {
    code: "revert-ambiguous",
    message: `${why}; see ${ids.join(" and ")}`,
    hint: ids.map((id, index) => ({
      do: "revert",
      unit: id,
      ...(index === 0 && { before: "nothing was written; name each commit to undo, newest first: " }),
    })),
    exitCode: EXIT.failed,
  };
}

/** Finds the commit to restore: that of the last verified release, or else the one before the unit's latest change. */
async function sourceOf(ports: RevertPorts, now: DesiredFiles, reverted: RevertedUnit): Promise<Source | Refused> {
  const { unit, name, earlier, observedState } = reverted;
  const elsewhere =
    (await findFailureOutsideRoleFiles(reverted, now, ports)) ??
    (await findChangeOutsideRoleFiles(reverted, now, ports));
  if (elsewhere !== null) return ambiguous(elsewhere);
  const release = await findLastGoodRelease(ports, now, unit, observedState);
  if (release !== undefined) {
    const { commit, unitDigest, at } = release.latest;
    return {
      commit,
      why: `${unit} returns to ${rolloutId(unit, unitDigest)}, verified ${at}`,
      subject: backTo(unit, commit),
    };
  }
  const paths = earlier.files(name, now);
  const newest = paths.length === 0 ? null : await ports.history.newestChange(paths);
  if (newest === null) return unknown(unit, now);
  const parent = (await ports.history.commit(newest))?.firstParent ?? null;
  const why = `${unit} returns to its state before commit ${newest.slice(0, 12)}`;
  return parent === null
    ? { commit: newest, why, subject: `${unit} as it was before ${newest.slice(0, 12)}`, isFirst: true }
    : { commit: parent, why, subject: backTo(unit, parent) };
}

async function sourceBefore(
  ports: RevertPorts,
  merge: CommitRange,
  { unit, name, earlier }: RevertedUnit,
): Promise<Source | Refused> {
  const ends = await readRange(ports, merge);
  if ("code" in ends) return ends;
  if (merge.before === null || earlier.content(name, ends.before) === earlier.content(name, ends.after))
    return {
      code: "revert-ambiguous",
      message: `this pull request changed ${unit} through other files, so reverting its own files would not undo it`,
      hint: [{ do: "revert-commit" }],
      exitCode: EXIT.failed,
    };
  const why = `${unit} returns to its state at commit ${merge.before.slice(0, 12)}`;
  return { commit: merge.before, why, subject: backTo(unit, merge.before) };
}

function backTo(unit: string, commit: string): string {
  return `${unit} as it was at ${commit.slice(0, 12)}`;
}

function answerOf(outcome: EditOutcome, revert: PlannedRevert, hasRemote: boolean): CommandResult {
  const { from, alsoDue = [], removed, staying, remarks } = revert;
  const { ok, generation, writes, diagnostics } = outcome;
  if (!ok) return validationResult(generation, diagnostics);
  const changed = writes.map(({ path }) => path);
  const notes = [
    ...describeLostChanges(revert),
    ...remarks.map(({ text, advice }) => `${phraseText(text)} ${formatAdvice(advice)}`.trim()),
  ];
  const next = changed.length === 0 ? [] : [...alsoDue, ...nextCommands(revert, changed, hasRemote)];
  return {
    exitCode: EXIT.ok,
    document: {
      ok,
      generation,
      changed,
      diagnostics: diagnostics.map(diagnosticJson),
      from: from.commit,
      removed: removed.map((one) => pickJsonFields(one, "node", "resource")),
      staying: staying.map((one) => pickJsonFields(one, "node", "resource")),
      notes,
      next,
    },
    text: (paint) =>
      [
        ...describeAdditions(removed, staying).map(phraseText),
        ...notes,
        renderRevert({ generation, writes, why: from.why, next }, paint),
      ].join("\n"),
  };
}

/** A revert of a role says anyway to which commit that returns, unless it undoes a rollback's releases. */
function describeLostChanges({ overwritten = [], returning, rollbacks, now }: PlannedRevert): readonly string[] {
  const roles = rollbacks === undefined ? [] : (returning?.units ?? []).map((unit) => `all files of ${unit}`);
  const parts = overwritten.map(({ path, key }) =>
    key === null ? realPathOf(now, path) : `${key} in ${realPathOf(now, path)}`,
  );
  return [...roles, ...parts].map((place) => `It also undoes other changes of ${place}. Read the diff.`);
}

function nextCommands(
  { from, heirs = [] }: Prepared,
  changed: readonly string[],
  hasRemote: boolean,
): readonly string[] {
  const subject = heirs.length === 0 ? from.subject : `${from.subject} in ${heirs.join(", ")}`;
  const commit = [...stageCommands(["roster", "host-roles", ...changed]), `git commit -m "revert: ${subject}"`];
  if (!hasRemote) return [formatCommand("validate"), ...commit, formatCommand("reconcile")];
  return [
    formatCommand("validate"),
    `git switch -c revert-${from.commit.slice(0, 12)}`,
    ...commit,
    "git push -u origin HEAD   # then open a pull request: it is reviewed and rolled out like every other change",
  ];
}

function unknown(what: string, now: DesiredFiles): Refused {
  const roles = now.paths.flatMap((path) => /^host-roles\/([^/]+)\.yaml$/.exec(path)?.[1] ?? []);
  const hint = didYouMeanHint(
    what,
    roles.map((role) => unitId("role", role)),
    "specify a commit, or a role as role:<name>; fetch the commit first if this clone lacks it",
  );
  return {
    code: "unknown-revert",
    message: `${what} is neither a commit in this clone nor a unit`,
    hint,
    exitCode: EXIT.usage,
  };
}

function shallow(commit: string): Refused {
  return {
    code: "shallow-clone",
    message: `commit ${commit.slice(0, 12)} is not in this clone`,
    hint: "git fetch --unshallow, then run it again",
    exitCode: EXIT.failed,
  };
}

const NOTHING_TO_REVERT = "nothing-to-revert";

function nothingChanged(commit: string): Refusal {
  return {
    code: NOTHING_TO_REVERT,
    message: `commit ${commit.slice(0, 12)} changed nothing under roster/, host-roles/ or parcels/, and no file that a role references`,
    hint: withLead("a merge is compared with its first parent; a role needs no commit: ", [
      { do: "revert", unit: "role:NAME" },
    ]),
  };
}

function conflicted(conflicts: readonly RevertConflict[]): Refused {
  return {
    code: "revert-conflict",
    message: conflicts.map(({ path, why }) => `${path}: ${why}`).join("; "),
    hint: "nothing was written; revert the later changes first, or edit these files yourself",
    exitCode: EXIT.failed,
  };
}

const NO_HISTORY: Refusal = {
  code: "no-history",
  message: "this directory has no git history, so there is nothing to revert to",
  hint: "run it in a clone of the fleet repository",
};

/** Refuses to revert a parcel. It has already run, so it can only be withdrawn from the remaining nodes. */
function notAState(parcel: string): Refusal {
  const message = "a parcel happens once, so there is no earlier state to return to";
  return { code: "not-a-state", message, hint: [{ do: "withdraw", unit: unitId("parcel", parcel) }] };
}
