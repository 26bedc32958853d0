// The simulations of `shell/compose/data/closed-release.ts`. Simulated containers have no data, and nothing reaches them.

import { dataFilePath, IS_CLOSED } from "../../model/data/data-status.ts";
import { OPENED_NOTE } from "../../model/node/rollback-notes.ts";
import type { ClosedRelease } from "../../model/node/stack-change.ts";
import { unitOfOwner } from "../../model/unit.ts";
import { nextSnapshot, noteImages, noteRelease, repositoryOf, requestText } from "../backups.ts";
import { putFile, removeFile } from "../files/file-operations.ts";
import type { MemoryNode, OperationResult } from "../memory-node.ts";
import { simulateStackChange, stopStack } from "./stack-operations.ts";

export function simulateClosing(node: MemoryNode, { change: { stack } }: ClosedRelease): OperationResult {
  const name = `compose:${stack.name}`;
  const repository = repositoryOf(node) ?? "";
  stopStack(node, stack.name);
  noteImages(node, stack.name);

  const spared = { whole: [], directories: [] };
  const request = requestText({
    name,
    repository,
    snapshot: nextSnapshot(node, name),
    overwrites: true,
    spared,
    skipsJobs: true,
  });
  putFile(node, dataFilePath(name, "request"), `${request}${IS_CLOSED}\n`);
  return null;
}

export function simulateTrial(node: MemoryNode, { change, generation }: ClosedRelease): OperationResult {
  const failure = simulateStackChange(node, { ...change, removals: [] });
  if (failure !== null) return failure;
  const name = `compose:${change.stack.name}`;
  const unit = unitOfOwner(change.role);
  const attempts = node.undo.get(unit)?.map((entry) => ({ ...entry, notes: [...entry.notes, OPENED_NOTE] }));
  if (attempts !== undefined) node.undo.set(unit, attempts);
  noteRelease(node, name, generation);
  stopStack(node, change.stack.name);
  return removeFile(node, dataFilePath(name, "request"));
}
