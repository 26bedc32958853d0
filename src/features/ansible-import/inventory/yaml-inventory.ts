import { isMap, isScalar, isSeq } from "yaml";
import { ansibleYamlValue, mapEntries, parseAnsibleYaml } from "./ansible-yaml.ts";
import { expandHosts, splitPort } from "./host-range.ts";
import {
  type AnsibleValue,
  type AnsibleVariables,
  type InventorySection,
  type SyntaxProblem,
  VAULTED_VALUE,
} from "./inventory.ts";

/**
 * Parses a YAML inventory or the JSON from `ansible-inventory --list`. Returns `"plugin"` for the configuration of a
 * dynamic inventory.
 */
export function readYamlInventory(text: string): readonly InventorySection[] | "plugin" | SyntaxProblem {
  const parsed = parseAnsibleYaml(text);
  if ("line" in parsed) return parsed;

  const groups = mapEntries(parsed.root);
  if (isScalar(groups.get("plugin"))) return "plugin";
  if (![...groups.values()].some((group) => isMap(group) || isSeq(group))) return { line: 1 };

  const hosts = [...mapEntries(mapEntries(groups.get("_meta")).get("hostvars"))].map(([name, own]) => ({
    name,
    port: null,
    variables: variables(own),
  }));

  return [
    ...[...groups].flatMap(([group, node]) => (group === "_meta" ? [] : groupSections(group, node))),
    { group: "all", hosts, children: [], variables: new Map() },
  ];
}

/** Parses a file in `group_vars` or `host_vars`. */
export function readVariables(text: string): AnsibleVariables | SyntaxProblem {
  const parsed = parseAnsibleYaml(text);
  if ("line" in parsed) return parsed;
  return isMap(parsed.root) || ansibleYamlValue(parsed.root) === null ? variables(parsed.root) : { line: 1 };
}

function groupSections(group: string, node: unknown): InventorySection[] {
  const keys = mapEntries(node);
  const hosts = members(isSeq(node) ? node : keys.get("hosts")).flatMap(([written, own]) => {
    const { pattern, port } = splitPort(written);
    return expandHosts(pattern).map((name) => ({ name, port, variables: variables(own) }));
  });

  const children = members(keys.get("children"));
  return [
    { group, hosts, children: children.map(([name]) => name), variables: variables(keys.get("vars")) },
    ...children.flatMap(([name, child]) => groupSections(name, child)),
  ];
}

/** Hosts and children may be a map, a list of names or one name. */
function members(node: unknown): readonly (readonly [string, unknown])[] {
  if (isSeq(node)) return node.items.flatMap(members);
  return isScalar(node) && ansibleYamlValue(node) !== null ? [[String(node.value), null]] : [...mapEntries(node)];
}

function variables(node: unknown): AnsibleVariables {
  return new Map([...mapEntries(node)].map(([name, value]) => [name, ansibleValue(value)]));
}

function ansibleValue(node: unknown): AnsibleValue {
  const value = ansibleYamlValue(node);
  if (value === VAULTED_VALUE) return { kind: "encrypted", value };
  if (typeof value === "object" && value !== null) return { kind: isSeq(node) ? "list" : "map", value };
  return { kind: "text", text: value === null ? "" : String(isScalar(node) ? node.value : value), value };
}
