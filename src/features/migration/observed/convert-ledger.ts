import { isLoose, type Loose } from "./older-document.ts";

const NOTE = /^(volumes|stateless):(.*)$/s;
const RENAME = /^renamed:(\S+) (\S+)$/;

/** In format 7, the kind of a note in `data.json` was a prefix of the data's name. */
export function convertLedger(ledger: Loose): Loose {
  return Array.isArray(ledger.entries) ? { ...ledger, entries: ledger.entries.map(convertEntry) } : ledger;
}

function convertEntry(entry: unknown): unknown {
  if (!isLoose(entry) || typeof entry.data !== "string") return entry;
  if (entry.data === "backup:node") return { ...entry, note: "backup" };

  const [, renamed, former] = RENAME.exec(entry.data) ?? [];
  if (renamed !== undefined) return { ...entry, note: "renamed", data: renamed, former };

  const [, note, data] = NOTE.exec(entry.data) ?? [];
  return note === undefined ? entry : { ...entry, note, data };
}
