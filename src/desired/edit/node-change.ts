import type { ProblemText } from "../problem-at.ts";
import { findClosestName } from "../schema/nearest.ts";
import { formatVariable, type WrittenVariable } from "./written-variable.ts";

/** The conventional order of the keys in a node file, which decides where new keys are inserted. */
export const NODE_KEY_ORDER = [
  "name",
  "source",
  "class",
  "os",
  "address",
  "port",
  "user",
  "become",
  "transport",
  "jump",
  "aliases",
  "roles",
  "profiles",
  "labels",
  "vars",
  "machine_id",
  "enabled",
  "state",
  "agents",
  "declines",
  "claims",
  "leftovers",
  "adopt",
  "down",
] as const;

const SCALARS = [
  "source",
  "class",
  "os",
  "address",
  "port",
  "user",
  "become",
  "transport",
  "jump",
  "machine_id",
] as const;
/** These keys are still accepted, but hints do not suggest them. */
const DEPRECATED = ["enabled", "state"] as const;
const LISTS = ["aliases", "roles", "profiles"] as const;
const MAPS = ["labels", "vars"] as const;

/** One step of an edit of a node's file. */
export type NodeChange =
  | { readonly do: "set"; readonly key: string; readonly value: string }
  | { readonly do: "remove"; readonly key: string }
  | { readonly do: "list"; readonly key: string; readonly items: readonly string[] }
  | { readonly do: "add-item" | "remove-item"; readonly key: string; readonly item: string }
  | { readonly do: "set-entry"; readonly key: string; readonly entry: string; readonly value: string | Words }
  | ({ readonly do: "set-variable"; readonly key: "vars"; readonly entry: string } & WrittenVariable)
  | { readonly do: "remove-entry"; readonly key: string; readonly entry: string }
  /** Adds or replaces an entry in a list of maps identified by `unit`, such as `declines` or `claims`. */
  | { readonly do: "put-record"; readonly key: string; readonly record: { readonly unit: string } & Words }
  | { readonly do: "remove-record"; readonly key: string; readonly unit: string };

type Words = Readonly<Record<string, string>>;

const FIELDS = [...SCALARS, ...LISTS, ...MAPS.map((map) => `${map}.<key>`)];

/**
 * Parses command-line changes to a node, such as `class=desktop`, `roles=edge,web`, `roles+=web` or `labels.region=eu`.
 * An empty value removes the key. The schema validates the values later.
 */
export function parseNodeChanges(words: readonly string[]): readonly NodeChange[] | ProblemText {
  const changes: NodeChange[] = [];
  for (const word of words) {
    const change = parseWord(word);
    if ("code" in change) return change;
    changes.push(...splitItems(change));
  }
  return changes;
}

/** No name contains a comma, so `roles-=a,b` means two roles, as `roles=a,b` does. */
function splitItems(change: NodeChange): readonly NodeChange[] {
  return "item" in change ? change.item.split(",").map((item) => ({ ...change, item: item.trim() })) : [change];
}

function parseWord(word: string): NodeChange | ProblemText {
  const match = /^([a-z_]+)(?:\.([^=]+?))?([+-]?)=(.*)$/s.exec(word);
  if (match === null) {
    const hint = "Write key=value, key= to remove it, list+=item or list-=item.";
    return { code: "invalid-change", message: `${JSON.stringify(word)} is not a change of a node`, hint };
  }

  const [, key = "", entry, sign, value = ""] = match;
  const isMap = is(MAPS, key);
  if (isMap && entry !== undefined && sign === "") {
    if (value === "") return { do: "remove-entry", key, entry };
    if (key === "vars") return { do: "set-variable", key, entry, ...formatVariable(entry, value) };
    return { do: "set-entry", key, entry, value };
  }

  if (is(LISTS, key) && entry === undefined) return listChange(key, sign, value);
  if ((is(SCALARS, key) || is(DEPRECATED, key)) && entry === undefined && sign === "") {
    return value === "" ? { do: "remove", key } : { do: "set", key, value };
  }
  return unknownField(word, isMap ? `${key}.<key>` : key);
}

function listChange(key: string, sign: string | undefined, value: string): NodeChange {
  if (sign === "+") return { do: "add-item", key, item: value };
  if (sign === "-") return { do: "remove-item", key, item: value };
  return { do: "list", key, items: value === "" ? [] : value.split(",") };
}

function unknownField(word: string, key: string): ProblemText {
  const meant = findClosestName(key, FIELDS);
  const hint = meant === undefined || meant === key ? `Fields are ${FIELDS.join(", ")}.` : `Did you mean ${meant}?`;
  return { code: "invalid-change", message: `${JSON.stringify(word)} is not a field that can be set`, hint };
}

function is(keys: readonly string[], key: string): boolean {
  return keys.includes(key);
}
