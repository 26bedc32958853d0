import { compareText } from "../kit/compare-text.ts";
import { parseJson } from "../kit/parse-json.ts";
import { stableJson } from "../kit/stable-json.ts";
import { UPDATES_FILE } from "../model/observed/observed-layout.ts";
import { type PendingUpdates, pendingUpdatesSchema } from "../model/observed/pending-updates.ts";
import type { ObservedFiles } from "../ports/observed-store.ts";

export type PendingUpdatesByNode = ReadonlyMap<string, PendingUpdates>;

/** Reads the stored updates of these nodes. They are not part of `ObservedState`, because no run decides by them. */
export function readPendingUpdates(
  live: ObservedFiles,
  nodes: readonly { readonly name: string }[],
): PendingUpdatesByNode {
  const stored = live.paths.includes(UPDATES_FILE) ? parseJson(live.read(UPDATES_FILE)) : undefined;
  const entries = new Map(typeof stored === "object" && stored !== null ? Object.entries(stored) : []);
  return new Map(
    nodes.flatMap(({ name }) => {
      const { data } = pendingUpdatesSchema.safeParse(entries.get(name));
      return data === undefined ? [] : [[name, data] as const];
    }),
  );
}

export function pendingUpdatesText(updates: PendingUpdatesByNode): string {
  const nodes = [...updates].sort(([a], [b]) => compareText(a, b));
  return `{\n${nodes.map(([node, pending]) => `${JSON.stringify(node)}:${stableJson(pending)}`).join(",\n")}\n}\n`;
}
