import { isMap, isScalar, isSeq, parseDocument } from "yaml";
import { COMPOSE_OPTIONS } from "../../model/yaml/compose.ts";
import type { YamlValue } from "../../model/yaml/values.ts";
import { NODE_KEY_ORDER, type NodeChange } from "./node-change.ts";
import { putRecord, removeRecord } from "./yaml-records.ts";
import {
  addYamlListItem,
  type EditedYamlText,
  formatYamlString,
  putYamlMapEntry,
  removeKey,
  removeYamlEntry,
  replaceList,
  setScalar,
  setYamlMapEntry,
} from "./yaml-text.ts";

type NodeValue = { readonly [key: string]: YamlValue };

/** Returns the YAML text of a new node file, with each map and list on one line. */
export function newNodeText(name: string, changes: readonly NodeChange[]): string {
  const text = changedNodeText(`name: ${formatYamlString(name)}\n`, changes);
  if (text === null) throw new Error("the node's file could not be extended");
  return text;
}

/** Applies changes in order to a node file's text. Returns null if the formatting cannot be preserved. */
export function changedNodeText(text: string, changes: readonly NodeChange[]): EditedYamlText {
  return changes.reduce<EditedYamlText>((sofar, change) => (sofar === null ? null : applyOne(sofar, change)), text);
}

/**
 * Applies a change to a node file's parsed value. Callers compare the result with the edited text to verify the edit.
 */
export function applyNodeChange(value: NodeValue, change: NodeChange): NodeValue {
  const { [change.key]: old, ...others } = value;
  const with_ = (next: YamlValue | undefined): NodeValue =>
    next === undefined ? others : { ...value, [change.key]: next };
  const list = Array.isArray(old) ? (old as readonly YamlValue[]) : [];

  const map = typeof old === "object" && !Array.isArray(old) ? (old as NodeValue) : {};
  switch (change.do) {
    case "set":
      return with_(change.value);
    case "remove":
      return with_(undefined);
    case "list":
      return with_(change.items.length === 0 ? undefined : change.items);
    case "add-item":
      return list.includes(change.item) ? value : with_([...list, change.item]);
    case "remove-item":
      return list.includes(change.item) ? with_(orNothing(list.filter((item) => item !== change.item))) : value;
    case "set-entry":
    case "set-variable":
      return with_({ ...map, [change.entry]: change.value });
    case "remove-entry": {
      const { [change.entry]: gone, ...left } = map;
      if (gone === undefined) return value;
      return with_(Object.keys(left).length === 0 ? undefined : left);
    }
    case "put-record": {
      const at = list.findIndex((item) => unitOf(item) === change.record.unit);
      return with_(at === -1 ? [...list, change.record] : list.with(at, change.record));
    }
    case "remove-record": {
      const at = list.findIndex((item) => unitOf(item) === change.unit);
      return at === -1 ? value : with_(orNothing(list.toSpliced(at, 1)));
    }
  }
}

function unitOf(item: YamlValue): YamlValue | undefined {
  return typeof item === "object" && !Array.isArray(item) ? (item as NodeValue).unit : undefined;
}

function orNothing(list: readonly YamlValue[]): readonly YamlValue[] | undefined {
  return list.length === 0 ? undefined : list;
}

function applyOne(text: string, change: NodeChange): EditedYamlText {
  const { key } = change;
  switch (change.do) {
    case "set":
      return setScalar(text, key, change.value, NODE_KEY_ORDER);
    case "remove":
      return removeKey(text, key);
    case "list":
      return change.items.length === 0 ? removeKey(text, key) : setList(text, key, change.items, NODE_KEY_ORDER);
    case "add-item":
      return addYamlListItem(text, key, change.item, NODE_KEY_ORDER);
    case "remove-item":
      return removeYamlEntry(text, key, change.item);
    case "set-entry":
      return setYamlMapEntry(text, key, change.entry, change.value, NODE_KEY_ORDER);
    case "set-variable":
      return putYamlMapEntry(text, key, change.entry, change.yaml, NODE_KEY_ORDER);
    case "remove-entry":
      return removeYamlEntry(text, key, change.entry);
    case "put-record":
      return putRecord(text, { key, id: "unit" }, change.record, NODE_KEY_ORDER);
    case "remove-record":
      return removeRecord(text, { key, id: "unit" }, change.unit);
  }
}

/** Sets a top-level list. Items that keep their order are left in place, which preserves their comments. */
function setList(text: string, key: string, wanted: readonly string[], order: readonly string[]): EditedYamlText {
  const old = listAt(text, key);
  const left = old?.filter((item) => wanted.includes(item)) ?? [];
  const kept = left.length > 0 && left.every((item, index) => wanted[index] === item);
  if (!kept) return replaceList(text, key, wanted, order);

  const gone = (old ?? []).filter((item) => !wanted.includes(item));
  const shorter = gone.reduce<EditedYamlText>(
    (sofar, item) => (sofar === null ? null : removeYamlEntry(sofar, key, item)),
    text,
  );

  const added = wanted.slice(left.length);
  return added.reduce<EditedYamlText>(
    (sofar, item) => (sofar === null ? null : addYamlListItem(sofar, key, item, order)),
    shorter,
  );
}

function listAt(text: string, key: string): readonly string[] | undefined {
  const { contents } = parseDocument(text, COMPOSE_OPTIONS);
  const list = isMap(contents) ? contents.get(key) : undefined;
  return isSeq(list) ? list.items.map((item) => (isScalar(item) ? String(item.value) : "")) : undefined;
}
