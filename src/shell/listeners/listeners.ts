import type { ListenerRecord, Listeners } from "../../model/node/listeners.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { defineProbe } from "../../simulation/assumptions.ts";
import { quoteWords } from "../text.ts";
import addScript from "./add-first-listeners.sh";
import compareScript from "./compare-listeners.sh";
import listScript from "./list-listeners.sh";
import storeScript from "./store-listeners.sh";

export const STORE_LISTENERS_FUNCTIONS = `${listScript}\n${storeScript}`;

export function renderStoreListeners(visit: string, records: readonly ListenerRecord[]): string {
  const services = records.map(({ key, digest }) => `${key} ${digest}`);
  return `rc_store_listeners ${quoteWords(visit, services.join("\n"), ownersOf(records))}`;
}

/** Returns shell that records the sockets of the units that a request has started for the first time, if there are any. */
export function renderAddFirstListeners(records: readonly ListenerRecord[] = []): string {
  const started = records.filter(({ isNew }) => isNew);
  if (started.length === 0) return "";
  return `${listScript}\n${addScript}\nrc_add_first_listeners ${quoteWords(ownersOf(started))} 2>/dev/null`;
}

function ownersOf(records: readonly ListenerRecord[]): string {
  return records
    .flatMap(({ key, groups }) => groups.map(({ part, name }) => `${key} ${part || "-"} ${name}`))
    .join("\n");
}

const probe = defineProbe({ name: "listeners", script: `${listScript}\n${compareScript}`, simulate: () => [] });

/** Asks what a service listened on before its last change, and what it does now. Without a record, it starts no process. */
export function listenersQuery(key: string): ProbeQuery {
  return { probe, key };
}

/** Returns null if the node has no record of the service. A part without a readable process is left out. */
export function readListeners(key: string, facts: Pick<NodeFacts, "probes">): Listeners | null {
  const rows = probeAnswerLines(listenersQuery(key), facts)
    .filter((line) => /^[ -~]{1,400}$/.test(line))
    .map((line) => line.split(" "));
  const valuesOf = (kind: string): readonly string[] => rows.flatMap((row) => (row[0] === kind ? (row[1] ?? []) : []));
  const addressesOf = (kind: string, part: string): readonly string[] =>
    rows
      .flatMap((row) => (row[0] === kind && row[1] === part ? (row[2] ?? []) : []))
      .sort((a, b) => a.localeCompare(b, "en", { numeric: true }));

  const [visit] = valuesOf("visit");
  if (visit === undefined) return null;

  const parts = valuesOf("read")
    .toSorted()
    .map((part) => ({
      part: part === "-" ? "" : part,
      was: addressesOf("was", part),
      now: addressesOf("now", part),
      open: addressesOf("open", part),
    }));
  return { visit, parts, withoutProcess: parts.length === 0 ? addressesOf("was", "-") : [] };
}
