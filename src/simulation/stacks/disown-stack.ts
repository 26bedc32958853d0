import { buildHashOf } from "../../model/node/image-build.ts";
import type { PlannedContainer } from "../../model/node/planned-container.ts";
import { parseStackRecord, shippedListPath, stackRecordHeader, stackRecordPath } from "../../model/node/stack-facts.ts";
import { putFile, removeFile } from "../files/file-operations.ts";
import { asReportedFields, type ReportedFields } from "../from-report.ts";
import type { MemoryNode } from "../memory-node.ts";
import { type StackContainer, simulatedImageId } from "./memory-engine.ts";
import { recordLines } from "./read-stacks.ts";

/**
 * Turns a simulated stack into a project that someone else has started. `observed` is what an audit saw of it, and `found`
 * names the images that it runs instead of the declared ones.
 */
export function disownStack(
  node: MemoryNode,
  name: string,
  observed: ReportedFields,
  found: readonly PlannedContainer[],
): void {
  const record = parseStackRecord(recordLines(node, name));
  if (record === null) return;

  // The name of a build does not say what it was built from.
  const declared = [...record.services].filter(([, { image }]) => buildHashOf(image) === null);
  const images = new Map(declared.map(([service, { image }]) => [service, image]));
  for (const { service, from } of found) if (from) images.set(service, from);
  node.engine.origins.set(name, { images, files: record.files.map((file) => `${record.directory}/${file}`) });
  replayContainers(node, name, record.directory, asReportedFields(observed.containers));
  removeFile(node, shippedListPath(name));
  removeFile(node, stackRecordPath(name));
}

/** Returns the ids of a stack's containers that were created from no known definition. */
export function listForeignContainers({ engine }: MemoryNode, name: string): readonly string[] {
  return engine.containers
    .filter(({ stack, configuration }) => stack === name && !engine.configurations.has(configuration))
    .map(({ id }) => id);
}

/** Brings back a stack that is declared absent, and that an audit has still found. */
export function replayRemainingStack(
  node: MemoryNode,
  name: string,
  directory: string,
  observed: ReportedFields,
): void {
  putFile(node, stackRecordPath(name), stackRecordHeader({ role: "-", directory, files: [] }));
  replayContainers(node, name, directory, asReportedFields(observed.containers));
}

/** Gives the stack the services that were observed, whether it declares them or not. */
function replayContainers(node: MemoryNode, stack: string, directory: string, services: ReportedFields): void {
  const { engine } = node;
  const undeclared = (service: string): StackContainer => ({
    id: (++node.starts).toString(16).padStart(12, "0"),
    stack,
    service,
    directory,
    imageId: simulatedImageId(service),
    configuration: "",
    isRunning: false,
    startedMs: node.nowMs,
    start: 0,
  });

  const replayed = Object.entries(services).flatMap(([service, fields]) => {
    const declared = engine.containers.filter(
      (container) => container.stack === stack && container.service === service,
    );
    const isRunning = asReportedFields(fields).state === "running";
    return (declared.length > 0 ? declared : [undeclared(service)]).map((container) => ({ ...container, isRunning }));
  });
  engine.containers = [...engine.containers.filter((container) => container.stack !== stack), ...replayed];
}
