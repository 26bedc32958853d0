import { readDraft } from "../../desired/draft.ts";
import type { EditOutcome, EditRequest } from "../../desired/edit/guarded-edit.ts";
import { incrementVersions } from "../../desired/edit/increment-versions.ts";
import { overlayWrites } from "../../desired/edit/overlay.ts";
import { withdrawParcel } from "../../desired/edit/parcel-edits.ts";
import { planCommitRevert, type RevertConflict } from "../../desired/edit/revert-commit.ts";
import { generationOf } from "../../desired/generation-fence.ts";
import { fileKind, registrationFile } from "../../desired/layout.ts";
import { fileDiagnostic } from "../../desired/problem-at.ts";
import { withLead } from "../../model/combine-advice.ts";
import { parseUnit, rolloutId, unitId } from "../../model/unit.ts";
import { readObservedState } from "../../observed/read-observed-state.ts";
import { lastCompletedBefore } from "../../plan/rollout/last-completed.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { renderRevert } from "../../render/repository/revert.ts";
import { unitKindOf } from "../../units/kinds.ts";
import { diagnosticJson } from "../json/diagnostics.ts";
import type { Ports } from "../ports.ts";
import { validationResult } from "../repository/validate.ts";
import { type CommandResult, didYouMeanHint, EXIT, type Refusal, refused } from "../result.ts";
import { runEdit } from "./edit-result.ts";
import { withReplacedRoles } from "./replaced-roles.ts";
import type { RevertAmbiguity, RevertedUnit } from "./revert-ambiguity.ts";
import { findChangeOutsideRoleFiles, findDoubtfulReplacement, findDoubtfulVersion } from "./revert-ambiguity.ts";

type RevertPorts = Pick<Ports, "repository" | "history" | "editor" | "store">;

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
interface Prepared {
  readonly writes: readonly FileWrite[];
  readonly from: Source;
  /** Further commands that are needed to complete the revert. */
  readonly alsoDue?: readonly string[];
}

/**
 * Runs `revert`, which undoes a commit or unit in the working tree and increments the generation, without committing.
 * It exits with 1 if refused and 2 for a stale generation.
 */
export async function runRevert(ports: RevertPorts, { what, generation }: RevertOptions): Promise<CommandResult> {
  const now = await ports.repository.workingTree();
  const prepared = parseUnit(what) === undefined ? await ofCommit(ports, now, what) : await ofUnit(ports, now, what);
  return writeRevert(ports, now, prepared, generation);
}

/** Undoes all commits of one merge, and withdraws the parcels that it registered, because parcels are never deleted. */
export async function runMergeRevert(
  ports: RevertPorts,
  range: CommitRange,
  withdrawal: Parameters<typeof withdrawParcel>[1],
): Promise<CommandResult> {
  const now = await ports.repository.workingTree();
  const ends = await readRange(ports, range);
  if ("code" in ends) return writeRevert(ports, now, ends, null);
  const { before, after } = ends;
  const withdrawn = new Set(readDraft(now).fleet?.value.withdrawn.map(({ parcel }) => parcel));
  const parcels = after.paths.map(fileKind).flatMap((file) => (file.kind === "parcel" ? file.name : []));
  const isRegistered = (files: DesiredFiles, id: string): boolean => files.read(registrationFile(id)) !== undefined;
  const added = parcels.filter((id) => isRegistered(after, id) && !isRegistered(before, id));
  const others = await ofRange(
    ports,
    now,
    { before: withoutParcels(before), after: withoutParcels(after) },
    range.after,
  );
  if ("code" in others && (others.code !== NOTHING_TO_REVERT || added.length === 0))
    return writeRevert(ports, now, others, null);
  let writes = "code" in others ? [] : others.writes;
  for (const id of added.filter((parcel) => !withdrawn.has(parcel))) {
    const request = withdrawParcel(id, withdrawal)(overlayWrites(now, writes));
    if ("diagnostics" in request) return validationResult(null, request.diagnostics);
    writes = [...writes.filter(({ path }) => !request.writes.some((write) => write.path === path)), ...request.writes];
  }
  return writeRevert(ports, now, { writes, from: undoing(range.after) }, null);
}

function withoutParcels(files: DesiredFiles): DesiredFiles {
  const isKept = (path: string): boolean => !path.startsWith("parcels/");
  return {
    origin: files.origin,
    paths: files.paths.filter(isKept),
    read: (path) => (isKept(path) ? files.read(path) : undefined),
  };
}

async function writeRevert(
  ports: RevertPorts,
  now: DesiredFiles,
  prepared: Prepared | Refused,
  generation: number | null,
): Promise<CommandResult> {
  const hasRemote = (await ports.repository.remote()) !== null;
  if ("code" in prepared) {
    const { exitCode, ...refusal } = prepared;
    return refused(refusal, exitCode);
  }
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
      fileDiagnostic(path, { code: "changed-meanwhile", message, hint: "Run it again." }),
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

interface RangeFiles {
  readonly before: DesiredFiles;
  readonly after: DesiredFiles;
}

async function readRange({ repository }: RevertPorts, range: CommitRange): Promise<RangeFiles | Refused> {
  const after = await repository.at(range.after);
  const before = range.before === null ? NO_FILES : await repository.at(range.before);
  return after === undefined || before === undefined ? shallow(range.before ?? range.after) : { before, after };
}

async function ofRange(
  { history }: RevertPorts,
  now: DesiredFiles,
  { before, after }: RangeFiles,
  commit: string,
): Promise<Prepared | Refused> {
  const { writes, merges, conflicts, empty } = planCommitRevert(before, after, now);
  if (empty) return { ...nothingChanged(commit), exitCode: EXIT.failed };
  const merged: FileWrite[] = [];
  const clashes: RevertConflict[] = [...conflicts];
  for (const { path, ...texts } of merges) {
    const text = await history.merge(texts);
    if (text === null) clashes.push({ path, why: "the same lines have been changed since" });
    else merged.push({ path, text });
  }
  if (clashes.length > 0) return conflicted(clashes);
  return { writes: [...writes, ...merged], from: undoing(commit) };
}

function undoing(commit: string): Source {
  const short = commit.slice(0, 12);
  return { commit, why: `undoes commit ${short}`, subject: `undo ${short}` };
}

const NO_FILES: DesiredFiles = { origin: "before the first commit", paths: [], read: () => undefined };

async function ofUnit(ports: RevertPorts, now: DesiredFiles, unit: string): Promise<Prepared | Refused> {
  const name = parseUnit(unit)?.name ?? unit;
  const earlier = unitKindOf(unit)?.earlier ?? null;
  if (earlier === null) return { ...notAState(name), exitCode: EXIT.failed };
  if ((await ports.repository.status()).head === null) return { ...NO_HISTORY, exitCode: EXIT.failed };
  const { observed, live } = await ports.store(readDraft(now).fleet?.value.observedBranch ?? "observed").read();
  const observedState = readObservedState(observed, live);
  const reverted = { unit, name, earlier, observedState };
  const elsewhere = await findChangeOutsideRoleFiles(reverted, now, ports);
  if (elsewhere !== null) return ambiguous(elsewhere);
  const source = await sourceOf(ports, now, reverted);
  if ("code" in source) return source;
  const then = source.isFirst ? NO_FILES : await ports.repository.at(source.commit);
  if (then === undefined) return shallow(source.commit);
  const restored = earlier.restored(name, then, now);
  if (restored.kind === "by-hand") return conflicted([restored]);
  if (source.isFirst) return { ...restored, from: source };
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
    (await findDoubtfulVersion(reverted, { now, then, commit: source.commit }, ports)) ??
    (await findDoubtfulReplacement(reverted, roles, ports));
  return doubt === null ? { ...restored, writes, from: source } : ambiguous(doubt);
}

function ambiguous({ why, commits }: RevertAmbiguity): Refused {
  const ids = commits.map((commit) => commit.slice(0, 12));
  return {
    code: "revert-ambiguous",
    message: `${why}; see ${ids.join(" and ")}`,
    hint: `nothing was written; name each commit to undo, newest first: ${ids.map((id) => `rollcall revert ${id}`).join("; ")}`,
    exitCode: EXIT.failed,
  };
}

/** Finds the commit to restore: that of the last completed rollout, or else the one before the unit's latest change. */
async function sourceOf(
  ports: RevertPorts,
  now: DesiredFiles,
  { unit, name, earlier, observedState }: RevertedUnit,
): Promise<Source | Refused> {
  const completed = lastCompletedBefore(observedState.rollouts, unit, earlier.digest(name, now));
  if (completed !== null) {
    const why = `${unit} returns to ${rolloutId(unit, completed.digest)}, completed ${completed.at}`;
    return { commit: completed.commit, why, subject: backTo(unit, completed.commit) };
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

function backTo(unit: string, commit: string): string {
  return `${unit} as it was at ${commit.slice(0, 12)}`;
}

function answerOf(outcome: EditOutcome, { from, alsoDue = [] }: Prepared, hasRemote: boolean): CommandResult {
  const { ok, generation, writes, diagnostics } = outcome;
  if (!ok) return validationResult(generation, diagnostics);
  const changed = writes.map(({ path }) => path);
  const next = changed.length === 0 ? [] : [...alsoDue, ...nextCommands(from, hasRemote)];
  return {
    exitCode: EXIT.ok,
    document: { ok, generation, changed, diagnostics: diagnostics.map(diagnosticJson), from: from.commit, next },
    text: (paint) => renderRevert({ generation, writes, why: from.why, next }, paint),
  };
}

function nextCommands({ commit: id, subject }: Source, hasRemote: boolean): readonly string[] {
  const commit = ["git add -A roster host-roles", `git commit -m "revert: ${subject}"`];
  if (!hasRemote) return ["rollcall validate", ...commit, "rollcall reconcile"];
  return [
    "rollcall validate",
    `git switch -c revert-${id.slice(0, 12)}`,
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
    message: `commit ${commit.slice(0, 12)} changed nothing under roster/, host-roles/ or parcels/`,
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
