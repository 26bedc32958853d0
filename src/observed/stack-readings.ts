import { type AnonymousVolumes, anonymousVolumesOf } from "../model/node/anonymous-volumes.ts";
import type { NodeFacts } from "../model/node/node-facts.ts";
import { STACKS_FILE } from "../model/observed/observed-layout.ts";
import { type StackReading, stackReadingSchema } from "../model/observed/stack-reading.ts";
import type { ObservedFiles, ObservedWrites } from "../ports/observed-store.ts";
import { formatNodeTable, readNodeTable } from "./node-table.ts";
import type { ObservedState } from "./observed-state.ts";

/** Returns the images of a node's containers, or undefined if the engine has not listed them. */
export function stackReadingOf(
  { stacks }: NodeFacts,
  at: Date,
  redact: (text: string) => string,
): StackReading | undefined {
  if (stacks?.engine !== "running") return undefined;

  const services = stacks.containers.map((container) => {
    const { stack, service, imageId, status } = container;
    const deployed = stacks.records.get(stack)?.services.get(service);
    const name = deployed?.imageId === imageId ? deployed.image : stacks.origins?.get(stack)?.images.get(service);
    return { ...anonymousVolumesOf(container), image: redact(name ?? imageId), running: status === "running" };
  });
  return { read_at: at.toISOString(), services };
}

export function readStackReadings(live: ObservedFiles): Map<string, StackReading> {
  return readNodeTable(live, STACKS_FILE, stackReadingSchema);
}

/** Lists the containers that had volumes without a name when their node was last read. */
export function listAnonymousVolumes(
  { stackReadings }: Pick<ObservedState, "stackReadings">,
  node: string,
): readonly AnonymousVolumes[] {
  const services = stackReadings?.().get(node)?.services ?? [];
  return services
    .filter(({ volumes }) => volumes !== undefined)
    .map(({ stack, service, volumes }) => ({ stack, service, volumes }));
}

/** Merges readings into the stored file. An audit can end after a run that has read the node later. */
export function stackReadingWrites(
  live: ObservedFiles,
  readings: ReadonlyMap<string, StackReading>,
  known: Pick<ReadonlySet<string>, "has">,
  now: Date,
): ObservedWrites {
  if (readings.size === 0) return new Map();

  const table = readStackReadings(live);
  for (const [node, reading] of readings) {
    const storedAt = table.get(node)?.read_at ?? "";
    const isFromWrongClock = storedAt > now.toISOString();
    if (storedAt <= reading.read_at || isFromWrongClock) table.set(node, reading);
  }
  return new Map([[STACKS_FILE, formatNodeTable(table, known)]]);
}
