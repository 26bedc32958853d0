import { UPDATES_FILE } from "../model/observed/observed-layout.ts";
import { type PendingUpdates, pendingUpdatesSchema } from "../model/observed/pending-updates.ts";
import type { ObservedFiles } from "../ports/observed-store.ts";
import { formatNodeTable, readNodeTable } from "./node-table.ts";

export type PendingUpdatesByNode = ReadonlyMap<string, PendingUpdates>;

/** Reads the stored updates of these nodes. They are not part of `ObservedState`, because no run decides by them. */
export function readPendingUpdates(
  live: ObservedFiles,
  nodes: readonly { readonly name: string }[],
): PendingUpdatesByNode {
  const stored = readNodeTable(live, UPDATES_FILE, pendingUpdatesSchema);
  return new Map(
    nodes.flatMap(({ name }) => {
      const updates = stored.get(name);
      return updates === undefined ? [] : [[name, updates] as const];
    }),
  );
}

export function pendingUpdatesText(updates: PendingUpdatesByNode): string {
  return formatNodeTable(updates, updates);
}
