import { isMap, isScalar, isSeq } from "yaml";
import {
  appendLine,
  appendToFlowCollection,
  type EditedYamlText,
  findYamlPair,
  formatYamlString,
  insertKey,
  parseYamlRoot,
  removeWhere,
  replaceValue,
} from "./yaml-text.ts";

/** A top-level YAML list of maps, and the field that identifies each entry: for example `declines` and `unit`. */
export interface RecordList {
  readonly key: string;
  readonly id: string;
}

/** Adds an entry to a YAML list, or updates the entry with the same id. The rest of the text is preserved. */
export function putRecord(
  text: string,
  list: RecordList,
  record: Readonly<Record<string, string>>,
  order: readonly string[],
): EditedYamlText {
  const outer = findYamlPair(parseYamlRoot(text), list.key)?.value;
  if (isSeq(outer) && outer.items.some((item) => recordId(item, list.id) === record[list.id])) {
    return Object.entries(record).reduce<EditedYamlText>(
      (sofar, [field, value]) => (sofar === null ? null : setField(sofar, list, record[list.id] ?? "", field, value)),
      text,
    );
  }
  return addRecord(text, list.key, flowMap(record), order);
}

/** Appends an entry to a top-level YAML list. `written` is the entry as single-line YAML. */
export function addRecord(text: string, key: string, written: string, order: readonly string[]): EditedYamlText {
  const outer = findYamlPair(parseYamlRoot(text), key);
  if (outer === undefined) return insertKey(text, key, `[${written}]`, order);
  if (!isSeq(outer.value)) return null;
  return outer.value.flow
    ? appendToFlowCollection(text, outer.value, written)
    : appendLine(text, outer.value, `- ${written}`);
}

/** Removes the list entry with the given id, and the whole list if that was its last entry. */
export function removeRecord(text: string, { key, id }: RecordList, which: string): EditedYamlText {
  return removeWhere(text, key, (item) => recordId(item, id) === which);
}

/** Sets one field of a list entry. The text is parsed again on each call, because earlier edits shift the offsets. */
function setField(text: string, { key, id }: RecordList, which: string, field: string, value: string): EditedYamlText {
  const list = findYamlPair(parseYamlRoot(text), key)?.value;
  const item = isSeq(list) ? list.items.find((candidate) => recordId(candidate, id) === which) : undefined;
  const pair = isMap(item) ? findYamlPair(item, field) : undefined;
  return pair === undefined ? null : replaceValue(text, pair, value, formatYamlString(value));
}

function flowMap(record: Readonly<Record<string, string>>): string {
  const entries = Object.entries(record).map(([key, value]) => `${formatYamlString(key)}: ${formatYamlString(value)}`);
  return `{ ${entries.join(", ")} }`;
}

export function recordId(item: unknown, id: string): string | undefined {
  const value = isMap(item) ? findYamlPair(item, id)?.value : undefined;
  return isScalar(value) ? String(value.value) : undefined;
}
