import { HAS_OPENED } from "../../model/node/failure-messages.ts";
import type { StepResult } from "../../model/node/node-facts.ts";
import type { ChangeRequest, Step, UndoOperation, UnitRollback } from "../../model/node/node-operation.ts";
import { EARLIER_PASS } from "../../model/node/node-operation.ts";
import { unitKey } from "../../model/node/node-query.ts";
import type { OwnedResource } from "../../model/node/owned-resource.ts";
import { PARTLY_UNDONE } from "../../model/node/release-record.ts";
import { OPENED_NOTE, rollbackNote } from "../../model/node/rollback-notes.ts";
import type { RollbackOutcome } from "../../model/node/rollback-state.ts";
import { ownerOf } from "../../model/unit.ts";
import { simulateOperation } from "../../shell/operations/index.ts";
import type { FileEntry } from "../files/file-tree.ts";
import type { MemoryNode, OperationResult, UndoEntry } from "../memory-node.ts";
import { stopUnit } from "../units/unit-operations.ts";
import { extendReleaseRecord, restoreReleaseRecord } from "./release-record.ts";

/** Saves the state needed for rollback. It must be called before the first step. */
export function prepareUndo(
  node: MemoryNode,
  { rollbacks = [], records, runId }: ChangeRequest,
  steps: readonly StepResult[],
): void {
  for (const rollback of rollbacks) {
    const { unit, afresh, guard, alreadyKept } = rollback;
    const stack = node.undo.get(unit) ?? [];
    const replaced = alreadyKept === undefined ? undefined : stack.at(-1);
    const keep = rollback.keep.filter((path) => !alreadyKept?.includes(path));
    const found = keep.map((path) => [path, node.files.get(path)] as const).filter(isThere);
    const kept = new Map([...(replaced?.kept ?? []), ...found]);
    const { owned, boots } = replaced ?? node;

    const below = afresh ? [] : stack.filter((entry) => entry !== replaced);
    const notes = [...(replaced?.notes ?? []), ...(rollback.notes ?? [])];
    const record = records?.find(({ role }) => role === ownerOf(unit))?.before;
    node.undo.set(unit, [...below, { record, runId, rollback, notes, kept, owned, steps, boots }]);
    if (guard !== null || (!afresh && node.undone.get(unit)?.state === "armed"))
      node.undone.set(unit, { state: "armed", runId, why: "" });
    else node.undone.delete(unit);
  }
}

/** Notes that a command without `undo` started or was skipped, as `withIrreversibleCommandNotes` does on a real node. */
export function noteCommand(
  node: MemoryNode,
  { rollbacks = [] }: ChangeRequest,
  kind: "ran" | "skipped",
  { resource: id, isTrial }: Step,
): void {
  if (isTrial) return;
  for (const { unit, commands } of rollbacks) {
    const stack = node.undo.get(unit) ?? [];
    const top = stack.at(-1);
    if (top === undefined || !commands?.includes(id)) continue;
    node.undo.set(unit, [...stack.slice(0, -1), { ...top, notes: [...top.notes, rollbackNote(kind, id)] }]);
  }
}

/**
 * Rolls a unit back, newest change first, and keeps only the entries that failed. It yields before each operation so
 * that a caller can interrupt it.
 */
export function* rollBack(node: MemoryNode, unit: string, runId: string): Generator<"undo", RollbackOutcome> {
  if (node.undo.get(unit)?.at(-1)?.notes.includes(OPENED_NOTE)) {
    node.undone.set(unit, { state: "stays", runId, why: HAS_OPENED });
    return { result: "stays", why: HAS_OPENED };
  }

  const left: UndoEntry[] = [];
  let why = "";
  for (const entry of (node.undo.get(unit) ?? []).toReversed()) {
    extendReleaseRecord(node, ownerOf(unit), entry.record && PARTLY_UNDONE);
    let failed: OperationResult = null;
    for (const { operation } of dueOperations(node, entry)) {
      yield "undo";
      failed ??= node.undoFails ? { code: "write-failed", detail: "its disk is full" } : undo(node, operation, entry);
    }

    if (failed !== null) {
      left.unshift(entry);
      why = why === "" ? `${failed.code}: ${failed.detail}` : why;
    } else restoreOwned(node, unit, entry.owned);
    if (left.length === 0) restoreReleaseRecord(node, entry);
  }

  node.undo.set(unit, left);
  const result = left.length === 0 ? "undone" : "undo-failed";
  node.undone.set(unit, { state: result, runId, why });
  return { result, why };
}

/** Returns the operations whose steps have started. A skipped command is not undone. */
function dueOperations(node: MemoryNode, entry: UndoEntry): UnitRollback["operations"] {
  const begun = entry.steps.filter(({ state }) => state !== "skipped").map(({ index }) => index);
  return entry.rollback.operations.filter(({ steps, operation }) => {
    const isCommandUndo = operation.do === "own" && operation.name === "execute-undo";
    if (isCommandUndo && steps.every((step) => entry.steps[step]?.wasNotNeeded)) return false;
    return entry.boots !== node.boots || steps.some((step) => step === EARLIER_PASS || begun.includes(step));
  });
}

/** Simulates the node's automatic rollback, which starts when a change is not confirmed in time or its run dies. */
export function runAutomaticRollback(node: MemoryNode): void {
  for (const [unit, { state, runId }] of node.undone) {
    const entry = node.undo.get(unit)?.at(-1);
    const waitMs = entry?.rollback.guard?.waitMs ?? 0;
    if (state !== "armed" || node.atWork !== null || node.nowMs - node.lastEndMs < waitMs) continue;
    const going = rollBack(node, unit, runId);
    while (going.next().done !== true);
  }
}

function undo(node: MemoryNode, operation: UndoOperation, { kept }: UndoEntry): OperationResult {
  if (operation.do === "restore-file") {
    const { path, onlyIfRefusedBy: program } = operation;
    if (program !== undefined && simulateOperation(node, { do: "check-config", program, path }) === null) return null;

    const place = node.files.place(operation.path);
    const entry = kept.get(operation.path);
    if (entry === undefined) return simulateOperation(node, { do: "remove-file", path: operation.path });
    if (place.kind !== "place") return { code: "write-failed", detail: operation.path };
    node.files.put(place.path, entry);
    return null;
  }

  if (operation.do === "quiet-unit") {
    const stopped = stopUnit(node, operation.unit);
    if (node.runtime.get(unitKey(operation.unit))?.activeState === "failed")
      node.runtime.delete(unitKey(operation.unit));
    return stopped;
  }

  const result = simulateOperation(node, operation);
  // A directory that has gained other files since its creation is left in place.
  return operation.do === "remove-directory" && result?.code === "not-removable" ? null : result;
}

/** Restores only the entries of this unit and those that it has taken over, because other runs may have changed the rest since. */
function restoreOwned(node: MemoryNode, unit: string, before: readonly OwnedResource[]): void {
  if (node.owner !== null && node.owner !== node.authority?.fleet) return;
  const isOwn = ({ role }: OwnedResource) => role === ownerOf(unit);
  const others = node.owned.filter((resource) => !isOwn(resource));
  const subjectOf = ({ removal }: OwnedResource) => Object.values(removal ?? {})[0];
  const subjects = new Set(node.owned.filter(isOwn).map(subjectOf));
  const wasTakenOver = (resource: OwnedResource): boolean =>
    subjects.has(subjectOf(resource)) && !others.some(({ role, id }) => role === resource.role && id === resource.id);

  node.owned = [...others, ...before.filter((resource) => isOwn(resource) || wasTakenOver(resource))];
  node.owner = node.owned.length === 0 ? null : (node.authority?.fleet ?? null);
}

function isThere(entry: readonly [string, FileEntry | undefined]): entry is readonly [string, FileEntry] {
  return entry[1] !== undefined;
}
