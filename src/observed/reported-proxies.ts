import type { NodeFacts } from "../model/node/node-facts.ts";
import { type NodeProxies, nodeProxiesSchema } from "../model/observed/node-record.ts";
import { PROXIES_FILE } from "../model/observed/observed-layout.ts";
import type { ObservedFiles, ObservedWrites } from "../ports/observed-store.ts";
import { formatNodeTable, readNodeTable } from "./node-table.ts";

/** Returns what a node's running containers run, or undefined if they were not read. */
export function proxiesOf({ stacks }: NodeFacts): NodeProxies | undefined {
  if (stacks?.engine !== "running") return undefined;
  return Object.fromEntries(
    stacks.containers.flatMap(({ stack, service, server }) =>
      server === undefined ? [] : [[`${stack}/${service}`, server?.isProxy ? server.name : null]],
    ),
  );
}

export function readProxies(live: ObservedFiles): ReadonlyMap<string, NodeProxies> {
  return readNodeTable(live, PROXIES_FILE, nodeProxiesSchema);
}

/** Merges what nodes have reported into the stored file, which keeps only the `known` nodes. */
export function proxiesWrites(
  live: ObservedFiles,
  reported: ReadonlyMap<string, NodeProxies>,
  known: Pick<ReadonlySet<string>, "has">,
): ObservedWrites {
  if (reported.size === 0) return new Map();
  return new Map([[PROXIES_FILE, formatNodeTable(new Map([...readProxies(live), ...reported]), known)]]);
}
