import type { PlannedContainer } from "../../model/node/planned-container.ts";
import type { StackStop } from "../../model/node/stack-change.ts";
import { stackRecordPath, stoppedListPath } from "../../model/node/stack-facts.ts";
import { putFile, removeFile } from "../files/file-operations.ts";
import type { MemoryNode, OperationResult } from "../memory-node.ts";
import { simulatedImageId } from "./memory-engine.ts";
import { recordedService, recordLines } from "./read-stacks.ts";
import { endSwitches, stopStack } from "./stack-operations.ts";

export function simulateStop(node: MemoryNode, { name }: StackStop): OperationResult {
  const own = node.engine.containers.filter(({ stack }) => stack === name);
  putFile(node, stoppedListPath(name), own.map(({ id }) => `${id}\n`).join(""));
  endSwitches(node, name);
  stopStack(node, name);
  return null;
}

export function simulateResume(node: MemoryNode, name: string, started: readonly string[]): OperationResult {
  const { engine } = node;
  const running = { isRunning: true, startedMs: node.nowMs, start: ++node.starts };
  engine.containers = engine.containers.map((container) =>
    started.includes(container.id) ? { ...container, ...running } : container,
  );
  return removeFile(node, stoppedListPath(name));
}

/** A plan builds a stopped stack from its last declaration. This takes out the edits that the real node has yet to get. */
export function undoWaitingEdits(node: MemoryNode, stack: string, waiting: readonly PlannedContainer[]): void {
  for (const { service, reason, from } of waiting) {
    const recorded = recordedService(node, stack, service);
    const image = from ?? recorded?.image ?? "-";
    const imageId = recorded?.imageId ?? simulatedImageId(image);
    const earlier = `service ${service} earlier - ${image} ${imageId} - ${recorded?.configuration ?? "-"} earlier`;

    const others = recordLines(node, stack).filter((line) => !line.startsWith(`service ${service} `));
    const lines = reason === "new-service" ? others : [...others, earlier];
    putFile(node, stackRecordPath(stack), `${lines.join("\n")}\n`);
  }
}
