import type { Fleet } from "../../../desired/desired-state.ts";
import type { ImportedNode } from "../../../desired/edit/imported-node.ts";
import { toValidName } from "../../../model/valid-name.ts";
import { type Inventory, type InventoryHost, resolveInventory, type VariableFile } from "./groups.ts";
import { convertHostToNode, type OmittedSetting } from "./host-node.ts";
import { resolveHostVariable } from "./host-text.ts";
import { readIniInventory } from "./ini-inventory.ts";
import {
  type AnsibleValue,
  type InventoryFile,
  type InventorySection,
  isEncrypted,
  type UnreadFile,
} from "./inventory.ts";
import { readVariables, readYamlInventory } from "./yaml-inventory.ts";

/** The result of importing an Ansible inventory: the nodes, and everything that was omitted. */
export interface ImportedInventory extends Inventory {
  /** Node names by the names and addresses of their hosts. */
  readonly nodeNames: ReadonlyMap<string, string>;
  readonly nodes: readonly ImportedNode[];
  /** The fleet's defaults for settings that a node file omits. */
  readonly defaults: Fleet["defaults"];
  readonly leftOut: readonly OmittedSetting[];
  /** Files that were not read. */
  readonly unread: readonly UnreadFile[];
  /** The inventory groups that have no hosts. */
  readonly emptyGroups: readonly string[];
  /** The file in which each value is written. */
  readonly origins: ReadonlyMap<AnsibleValue, InventoryFile>;
}

/**
 * Converts Ansible inventory files to nodes, without side effects. `classes` lists the groups to use as node classes,
 * and `settings` are those of ansible.cfg.
 */
export function importInventory(
  files: readonly InventoryFile[],
  defaults: Fleet["defaults"],
  classes: readonly string[],
  settings?: ReadonlyMap<string, string>,
): ImportedInventory {
  const read = files.map((file) => ({ file, said: readInventoryFile(file) }));
  const sections = read.flatMap(({ said }) => ("sections" in said ? said.sections : []));
  const inventory = resolveInventory(
    sections,
    read.flatMap(({ file, said }) => ("variables" in said ? { ...file, ...said } : [])),
  );

  const { hosts } = inventory;
  const nodeNames = nodeNamesOfHosts(hosts);
  const byNode = new Map(hosts.map((host) => [nodeNames.get(host.name), host]));
  const loginOf = (node: string, part: "user" | "port"): string => {
    const variables = byNode.get(node)?.variables;
    const written = variables?.get(`ansible_ssh_${part}`) ?? variables?.get(`ansible_${part}`);
    return String(written?.value ?? settings?.get(`remote_${part}`) ?? defaults[part]);
  };

  const context = { defaults, classes, settings, nodeNames, loginOf };
  const made = hosts.map((host) => convertHostToNode(host, context));
  const used = new Set(hosts.flatMap(({ groups }) => groups));
  const groups = new Set(sections.flatMap(({ group, children }) => [group, ...children]));

  return {
    ...inventory,
    defaults,
    nodeNames,
    nodes: made.flatMap(({ node }) => node ?? []),
    leftOut: made.flatMap(({ leftOut }) => leftOut),
    unread: read.flatMap(({ file: { path }, said }) => ("reason" in said ? { path, ...said } : [])),
    emptyGroups: [...groups].filter((group) => !used.has(group) && group !== "all" && group !== "ungrouped"),
    origins: new Map(read.flatMap(({ file, said }) => valuesIn(said).map((value) => [value, file] as const))),
  };
}

function valuesIn(said: ParsedInventoryFile): readonly AnsibleValue[] {
  if ("reason" in said) return [];
  const owners = "sections" in said ? said.sections.flatMap((section) => [section, ...section.hosts]) : [said];
  return owners.flatMap(({ variables }) => [...variables.values()]);
}

type ParsedInventoryFile =
  { readonly sections: readonly InventorySection[] } | Pick<VariableFile, "variables"> | Omit<UnreadFile, "path">;

function readInventoryFile({ path, text, about }: InventoryFile): ParsedInventoryFile {
  if (isEncrypted(text)) return { reason: "encrypted" };
  if (about !== null) {
    const variables = readVariables(text);
    return "line" in variables ? { reason: "syntax", ...variables } : { variables };
  }
  if (text.startsWith("#!")) return { reason: "program" };

  const yaml = readYamlInventory(text);
  if (yaml === "plugin") return { reason: "plugin" };
  if (!("line" in yaml)) return { sections: yaml };

  // Like Ansible, try INI whatever the file is called.
  const ini = readIniInventory(text);
  if (!("line" in ini)) return { sections: ini };
  return { reason: "syntax", ...(/\.(ya?ml|json)$/.test(path) || /^\w+:\s*$/m.test(text) ? yaml : ini) };
}

/** Maps each host's name and address to a node name. Names that would collide get a numeric suffix. */
export function nodeNamesOfHosts(hosts: readonly InventoryHost[]): ReadonlyMap<string, string> {
  const taken = new Set<string>();
  const names = new Map<string, string>();
  for (const { name: host } of hosts) {
    const name = toValidName(host);
    let free = name;
    for (let count = 2; taken.has(free); count++) free = `${name.slice(0, 58)}-${count}`;
    taken.add(free);
    names.set(host, free);
  }

  for (const { name, variables } of hosts) {
    const address = resolveHostVariable("ansible_host", name, variables);
    if ("text" in address && !names.has(address.text)) names.set(address.text, names.get(name) ?? name);
  }
  return names;
}
