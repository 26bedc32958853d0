import { compareText } from "../kit/compare-text.ts";
import { parseJson } from "../kit/parse-json.ts";
import { stableJson } from "../kit/stable-json.ts";
import { nodeTableSchema } from "../model/observed/node-record.ts";
import { STORED_FORMAT } from "../model/observed/stored-format.ts";
import type { ObservedFiles } from "../ports/observed-store.ts";

interface EntrySchema<Entry> {
  safeParse(value: unknown): { readonly data?: Entry | undefined };
}

/** Reads a file with one entry for each node. An unreadable entry is left out, and the node's next report replaces it. */
export function readNodeTable<Entry>(
  files: ObservedFiles,
  path: string,
  schema: EntrySchema<Entry>,
): Map<string, Entry> {
  const stored = files.paths.includes(path) ? parseJson(files.read(path)) : undefined;
  const table = new Map<string, Entry>();
  for (const [node, entry] of Object.entries(nodeTableSchema.safeParse(stored).data?.nodes ?? {})) {
    const { data } = schema.safeParse(entry);
    if (data !== undefined) table.set(node, data);
  }
  return table;
}

/** Writes a line for each of the `known` nodes. */
export function formatNodeTable(table: ReadonlyMap<string, object>, known: Pick<ReadonlySet<string>, "has">): string {
  const lines = [...table]
    .filter(([node]) => known.has(node))
    .sort(([a], [b]) => compareText(a, b))
    .map(([node, entry]) => `${JSON.stringify(node)}:${stableJson(entry)}`);
  return `{"nodes":{\n${lines.join(",\n")}\n},"v":${STORED_FORMAT}}\n`;
}
