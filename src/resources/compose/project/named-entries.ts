import { stableJson } from "../../../kit/stable-json.ts";
import { asText, type ComposeMap, type ComposeValue, composeMap, isComposeMap } from "./compose-value.ts";
import { withoutKey } from "./merge-services.ts";

/**
 * Until its file is merged, a mount has its target under this key too, if that is written in another way, such as
 * `/data/`. Compose refuses the key, so no valid file has it.
 */
export const SPELLING = "written target";

const assignedName = (entry: ComposeValue): string => asText(entry).replace(/=.*/s, "");

/** The lists of a service in which a later entry replaces an earlier one of the same name. */
const NAMES: Readonly<Record<string, (entry: ComposeValue) => string>> = {
  environment: assignedName,
  labels: assignedName,
  annotations: assignedName,
  sysctls: assignedName,
  volumes: (entry) => asText(composeMap(entry).target),
};

interface NamedEntries {
  readonly key: string;
  readonly name: string;
  readonly entries: readonly ComposeValue[];
}

function namedEntriesOf(service: ComposeMap): readonly NamedEntries[] {
  return Object.entries(NAMES).flatMap(([key, nameOf]) => {
    const list = service[key];
    return Array.isArray(list) ? [...Map.groupBy(list, nameOf)].map(([name, entries]) => ({ key, name, entries })) : [];
  });
}

/** Keeps one entry of each name, as Compose does after each file. */
export function withoutReplacedEntries(service: ComposeMap): ComposeMap {
  const lists = [...Map.groupBy(namedEntriesOf(service), ({ key }) => key)].map(([key, names]) => [
    key,
    names.map(({ entries }) => effectiveEntry(entries)),
  ]);
  return { ...service, ...Object.fromEntries(lists) };
}

/** The last entry counts. Compose first merges those with the same spelling, and keeps the place of the first. */
function effectiveEntry(entries: readonly ComposeValue[]): ComposeValue {
  const spellings = [...Map.groupBy(entries, (entry) => composeMap(entry)[SPELLING]).values()];
  const last = spellings.at(-1)?.at(-1) ?? null;
  return isComposeMap(last) ? withoutKey(last, [SPELLING]) : last;
}

/**
 * Returns the names that get a value, then another, and then the first again. Compose 2 uses the last entry. Compose 5
 * may drop it as a duplicate, and use the one in between.
 */
export function ambiguousEntries(service: ComposeMap): readonly NamedEntries[] {
  return namedEntriesOf(service).filter(({ entries }) => {
    if (entries.length < 3) return false;
    const texts = entries.map((entry) => stableJson(entry));
    const last = texts.at(-1) ?? "";
    return texts.slice(texts.indexOf(last)).some((text) => text !== last);
  });
}

export function countEntries(service: ComposeMap, key: string, name: string): number {
  const list = service[key];
  return Array.isArray(list) ? list.filter((entry) => NAMES[key]?.(entry) === name).length : 0;
}
