import { compareText } from "../../../kit/compare-text.ts";
import type { AnsibleValue, AnsibleVariables, InventoryFile, InventorySection } from "./inventory.ts";

export type VariableFile = InventoryFile & { readonly variables: AnsibleVariables };

export interface Inventory {
  readonly hosts: readonly InventoryHost[];
  /** The variables of each group, in order of increasing precedence, starting with `all`. */
  readonly groups: ReadonlyMap<string, AnsibleVariables>;
}

export interface InventoryHost {
  readonly name: string;
  /** The groups that list the host directly, in inventory order, except `all` and `ungrouped`. */
  readonly listedIn: readonly string[];
  /** All groups of the host, including the ancestors of the groups that list it. */
  readonly groups: readonly string[];
  /** The host's variables, merged according to Ansible's precedence. */
  readonly variables: AnsibleVariables;
}

type Named = ReadonlyMap<string, readonly AnsibleVariables[]>;

/** The name of the implicit Ansible group that contains every host. */
const ALL_GROUP = "all";
const BUILT_IN: ReadonlySet<string> = new Set([ALL_GROUP, "ungrouped"]);

/** Resolves each host's groups and variables as Ansible would. Hosts keep their inventory order. */
export function resolveInventory(sections: readonly InventorySection[], files: readonly VariableFile[]): Inventory {
  const names = new Set(sections.flatMap(({ hosts }) => hosts.map(({ name }) => name)));
  const parents = parentsOf(sections);
  const inline = collect(sections.map(({ group, variables }) => [group, variables] as const));
  const own = collect(sections.flatMap(({ hosts }) => hosts.map(({ name, variables }) => [name, variables] as const)));

  const filed = (kind: "group" | "host"): Named[] =>
    [false, true].map((wanted) =>
      collect(
        files.flatMap(({ about, variables, isBesidePlaybook = false }) =>
          about?.kind === kind && isBesidePlaybook === wanted ? [[about.name, variables]] : [],
        ),
      ),
    );
  const groupFiles = filed("group");
  const hostFiles = filed("host");

  // Only the first mention of a host can give its port after a colon.
  const ports = collect(sections.flatMap(({ hosts }) => hosts.map(({ name, port }) => [name, port] as const)));
  const from = (sources: readonly Named[], owners: readonly string[]): [string, AnsibleValue][] =>
    sources.flatMap((source) => owners.flatMap((owner) => source.get(owner) ?? [])).flatMap((layer) => [...layer]);
  const listing = collect(sections.flatMap(({ group, hosts }) => hosts.map(({ name }) => [name, group] as const)));

  const order = groupOrder(parents, inline);
  const hosts = [...names].map((name) => {
    const listedIn = [...new Set(listing.get(name))].filter((group) => !BUILT_IN.has(group));
    const groups = withParents(listedIn, parents).sort(order);
    const inherited = groups.length === 0 ? ["ungrouped"] : groups;

    const port = ports.get(name)?.[0] ?? null;
    const variables = new Map<string, AnsibleValue>([
      ...from([inline], [ALL_GROUP, ...inherited]),
      ...from(groupFiles, [ALL_GROUP]),
      ...from(groupFiles, inherited),
      ...(port === null ? [] : [["ansible_port", { kind: "text", text: port, value: Number(port) }] as const]),
      ...from([own, ...hostFiles], [name]),
    ]);
    return { name, listedIn, groups, variables };
  });
  const ordered = [ALL_GROUP, ...[...inline.keys()].filter((group) => !BUILT_IN.has(group)).sort(order)];
  return { hosts, groups: new Map(ordered.map((group) => [group, new Map(from([inline, ...groupFiles], [group]))])) };
}

function collect<Value>(entries: readonly (readonly [string, Value])[]): ReadonlyMap<string, readonly Value[]> {
  const found = new Map<string, Value[]>();
  for (const [name, value] of entries) {
    const known = found.get(name);
    if (known === undefined) found.set(name, [value]);
    else known.push(value);
  }
  return found;
}

type Parents = ReadonlyMap<string, readonly string[]>;

function parentsOf(sections: readonly InventorySection[]): Parents {
  return collect(
    sections.flatMap(({ group, children }) =>
      BUILT_IN.has(group) ? [] : children.map((child) => [child, group] as const),
    ),
  );
}

function withParents(groups: readonly string[], parents: Parents): string[] {
  const found = new Set(groups);
  // Iterating a `Set` also visits items added during the loop, and cycles end because each group is added once.
  for (const group of found) for (const parent of parents.get(group) ?? []) found.add(parent);
  return [...found];
}

/**
 * Returns a comparator for Ansible's group merge order: parents first, then by `ansible_group_priority`, then by name.
 */
function groupOrder(parents: Parents, variables: Named): (one: string, other: string) => number {
  const depths = new Map<string, number>();
  const depth = (group: string, below: ReadonlySet<string> = new Set()): number => {
    const known = depths.get(group);
    if (known !== undefined || below.has(group)) return known ?? 0;
    const above = (parents.get(group) ?? []).map((parent) => depth(parent, new Set([...below, group])));
    const own = 1 + Math.max(0, ...above);
    depths.set(group, own);
    return own;
  };

  const priority = (group: string): number => {
    const entries = (variables.get(group) ?? [])
      .flatMap((variables) => variables.get("ansible_group_priority") ?? [])
      .at(-1);
    return entries?.kind === "text" ? Number(entries.text) : 1;
  };
  return (one, other) => depth(one) - depth(other) || priority(one) - priority(other) || compareText(one, other);
}
