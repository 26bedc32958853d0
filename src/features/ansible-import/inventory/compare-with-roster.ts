import type { Node } from "../../../desired/desired-state.ts";
import type { ImportedNode } from "../../../desired/edit/imported-node.ts";
import type { ImportedInventory } from "./import-inventory.ts";

/** The nodes that an import leaves alone, although the inventory says something else. */
export interface RosterComparison {
  readonly differing: readonly { readonly node: string; readonly keys: readonly string[] }[];
  /** The nodes that the inventory lacks, except those that `node sync` maintains. */
  readonly unlisted: readonly string[];
}

export function compareWithRoster(inventory: ImportedInventory, roster: readonly Node[]): RosterComparison {
  const imported = new Map(inventory.nodes.map((node) => [node.name, node]));
  const hosts = new Set(inventory.nodeNames.values());
  return {
    differing: roster.flatMap((node) => {
      const host = imported.get(node.name);
      const keys = host === undefined ? [] : differingKeys(host, node, inventory.defaults);
      return keys.length === 0 ? [] : { node: node.name, keys };
    }),
    unlisted: roster
      .filter(
        ({ name, aliases, source }) => source === undefined && ![name, ...aliases].some((alias) => hosts.has(alias)),
      )
      .map(({ name }) => name),
  };
}

/** Labels and variables that only the node's file has were probably added there, and are no difference. */
function differingKeys(host: ImportedNode, node: Node, defaults: ImportedInventory["defaults"]): readonly string[] {
  const isSame = {
    class: host.class === node.class,
    address: host.address === node.address,
    port: Number(host.port ?? defaults.port) === node.port,
    user: (host.user ?? defaults.user) === node.user,
    jump: host.jump === node.jump,
    labels: [...host.labels].every(([key, value]) => node.labels[key] === value),
    vars: [...host.vars].every(
      ([key, { text, yaml }]) => !Object.hasOwn(node.vars, key) || [text, yaml].includes(String(node.vars[key])),
    ),
  };
  return Object.entries(isSame).flatMap(([key, same]) => (same ? [] : key));
}
