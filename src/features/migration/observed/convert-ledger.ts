import { isLoose, type Loose } from "./older-document.ts";

const NOTE = /^(volumes|stateless):(.*)$/s;
const RENAME = /^renamed:(\S+) (\S+)$/;

/** In format 7, the kind of a note in `data.json` was a prefix of the data's name. */
export function convertLedger(ledger: Loose): Loose {
  if (!Array.isArray(ledger.entries)) return ledger;
  return { ...ledger, entries: ledger.entries.filter((entry) => !isDropped(entry)).map(convertEntry) };
}

/** It also noted which nodes had a backup, and which were part of a stack's first rollout. */
function isDropped(entry: unknown): boolean {
  if (!isLoose(entry) || typeof entry.data !== "string") return false;
  return entry.data === "backup:node" || (entry.data.startsWith("stateless:") && entry.state === "new");
}

function convertEntry(entry: unknown): unknown {
  if (!isLoose(entry) || typeof entry.data !== "string") return entry;

  const [, renamed, former] = RENAME.exec(entry.data) ?? [];
  if (renamed !== undefined) return { ...entry, note: "renamed", data: renamed, former };

  const [, note, data] = NOTE.exec(entry.data) ?? [];
  return note === undefined ? entry : { ...entry, note, data };
}
