import { putFile, removeFile } from "../files/file-operations.ts";
import type { MemoryContainer, MemoryNode, OperationOf, OperationResult } from "../memory-node.ts";
import { advanceTime } from "../passing-time.ts";
import { healthPendingFlagPath, restoreCheckOutput, simulateHealthChecks } from "./programs.ts";

const DEFAULT_CONTAINER: MemoryContainer = { image: "-", running: true };

/** Returns the simulated output of a container's status check, or undefined if the key belongs to another check. */
export function containerReportOf(node: MemoryNode, key: string): string | undefined {
  if (!key.startsWith("container:")) return undefined;
  const { image, running } = node.containers.get(key.slice("container:".length)) ?? DEFAULT_CONTAINER;
  return `${running ? "running" : "exited"} ${image} null`;
}

export function keepContainer(node: MemoryNode, { container, backup }: OperationOf<"keep-container">): OperationResult {
  if (node.touched.has(backup)) return null;
  const own = node.containers.get(container) ?? DEFAULT_CONTAINER;
  node.containers.set(container, own).set(backup, own);
  return null;
}

export function fetchImage(node: MemoryNode, { artifacts, from }: OperationOf<"fetch-image">): OperationResult {
  if (from !== null)
    return node.containers.has(from) ? null : { code: "backup-missing", detail: `${from} has no container` };
  if (imageFor(node, artifacts) !== undefined) return null;
  return { code: "wrong-program", detail: `the upgrade has no program for ${node.architecture}` };
}

export function makeContainer(node: MemoryNode, operation: OperationOf<"make-container">): OperationResult {
  const { container, artifacts, from } = operation;
  const image = from === null ? imageFor(node, artifacts) : node.containers.get(from)?.image;
  if (image !== undefined && node.containers.get(container)?.image !== image)
    node.containers.set(`${container}.new`, { image, running: false });
  return null;
}

export function stopContainer(node: MemoryNode, { container, backup }: OperationOf<"stop-container">): OperationResult {
  node.touched.add(backup);
  putFile(node, healthPendingFlagPath(backup), "");
  return run(node, container, false);
}

export function swapContainer(node: MemoryNode, { container }: OperationOf<"swap-container">): OperationResult {
  const made = node.containers.get(`${container}.new`);
  if (made === undefined) return null;
  node.containers.set(`${container}.bak`, node.containers.get(container) ?? DEFAULT_CONTAINER).set(container, made);
  node.containers.delete(`${container}.new`);
  return null;
}

export function startContainer(node: MemoryNode, { container }: OperationOf<"start-container">): OperationResult {
  return run(node, container, true);
}

export function watchContainer(node: MemoryNode, operation: OperationOf<"watch-container">): OperationResult {
  advanceTime(node, operation.waitMs);
  const result = simulateHealthChecks(node, operation.backup, operation, operation.container);
  if (result === null) node.containers.delete(`${operation.container}.bak`);
  return result;
}

export function dropContainer(node: MemoryNode, { container }: OperationOf<"drop-container">): OperationResult {
  node.containers.delete(`${container}.new`);
  return null;
}

export function undoContainerStart(node: MemoryNode, operation: OperationOf<"undo-container-start">): OperationResult {
  return node.touched.has(operation.backup) ? run(node, operation.container, false) : null;
}

export function undoContainerSwap(node: MemoryNode, operation: OperationOf<"undo-container-swap">): OperationResult {
  const { container, backup } = operation;
  const before = node.containers.get(backup);
  if (!node.touched.has(backup) || before === undefined) return null;
  node.containers.set(container, { ...before, running: false });
  node.containers.delete(`${container}.bak`);
  return null;
}

export function undoContainerStop(node: MemoryNode, operation: OperationOf<"undo-container-stop">): OperationResult {
  const { container, backup, waitMs } = operation;
  if (!node.touched.has(backup)) return null;
  restoreCheckOutput(node, backup);
  run(node, container, true);
  advanceTime(node, waitMs);
  node.touched.delete(backup);
  removeFile(node, healthPendingFlagPath(backup));
  return null;
}

function run(node: MemoryNode, name: string, running: boolean): null {
  node.containers.set(name, { ...(node.containers.get(name) ?? DEFAULT_CONTAINER), running });
  return null;
}

function imageFor(node: MemoryNode, artifacts: OperationOf<"fetch-image">["artifacts"]): string | undefined {
  return artifacts.find(({ architecture }) => architecture === "any" || architecture === node.architecture)?.sha256;
}
