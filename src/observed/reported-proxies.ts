import { compareText } from "../kit/compare-text.ts";
import { parseJson } from "../kit/parse-json.ts";
import { stableJson } from "../kit/stable-json.ts";
import type { NodeFacts } from "../model/node/node-facts.ts";
import { type NodeProxies, nodeProxiesSchema } from "../model/observed/node-record.ts";
import { PROXIES_FILE } from "../model/observed/observed-layout.ts";
import type { ObservedFiles, ObservedWrites } from "../ports/observed-store.ts";

/** Returns what a node's running containers run, or undefined if they were not read. */
export function proxiesOf({ stacks }: NodeFacts): NodeProxies | undefined {
  if (stacks?.engine !== "running") return undefined;
  return Object.fromEntries(
    stacks.containers.flatMap(({ stack, service, server }) =>
      server === undefined ? [] : [[`${stack}/${service}`, server?.isProxy ? server.name : null]],
    ),
  );
}

/** An unreadable entry is left out, and the node's next report replaces it. */
export function readProxies(live: ObservedFiles): ReadonlyMap<string, NodeProxies> {
  const stored = live.paths.includes(PROXIES_FILE) ? parseJson(live.read(PROXIES_FILE)) : undefined;
  return new Map(
    Object.entries(stored ?? {}).flatMap(([node, entry]) => {
      const { data } = nodeProxiesSchema.safeParse(entry);
      return data === undefined ? [] : [[node, data] as const];
    }),
  );
}

/** Merges what nodes have reported into the stored file, which keeps only the `known` nodes. */
export function proxiesWrites(
  live: ObservedFiles,
  reported: ReadonlyMap<string, NodeProxies>,
  known: Pick<ReadonlySet<string>, "has">,
): ObservedWrites {
  if (reported.size === 0) return new Map();
  const lines = [...new Map([...readProxies(live), ...reported])]
    .filter(([node]) => known.has(node))
    .sort(([a], [b]) => compareText(a, b))
    .map(([node, proxies]) => `${JSON.stringify(node)}:${stableJson(proxies)}`);
  return new Map([[PROXIES_FILE, `{\n${lines.join(",\n")}\n}\n`]]);
}
