import { buildHashOf } from "../../model/node/image-build.ts";
import type { PlannedContainer } from "../../model/node/planned-container.ts";
import { parseStackRecord, shippedListPath, stackRecordPath } from "../../model/node/stack-facts.ts";
import { removeFile } from "../files/file-operations.ts";
import type { MemoryNode } from "../memory-node.ts";
import { recordLines } from "./read-stacks.ts";

/** Turns a simulated stack into a project that someone else has started. `found` names the images that it runs instead. */
export function disownStack(node: MemoryNode, name: string, found: readonly PlannedContainer[]): void {
  const record = parseStackRecord(recordLines(node, name));
  if (record === null) return;
  // The name of a build does not say what it was built from.
  const declared = [...record.services].filter(([, { image }]) => buildHashOf(image) === null);
  const images = new Map(declared.map(([service, { image }]) => [service, image]));
  for (const { service, from } of found) if (from) images.set(service, from);
  node.engine.origins.set(name, { images, files: record.files.map((file) => `${record.directory}/${file}`) });
  removeFile(node, shippedListPath(name));
  removeFile(node, stackRecordPath(name));
}
