import * as z from "zod";
import { isJsonObject, type ListEntry, type ListedEntries, type ListProblem } from "../../roster/sync/list-entry.ts";
import { type InventoryHost, resolveInventory } from "./groups.ts";
import { convertHostToNode, type ImportContext } from "./host-node.ts";
import { nodeNamesOfHosts } from "./import-inventory.ts";
import type { AnsibleValue, AnsibleVariables, InventorySection } from "./inventory.ts";

const variablesSchema = z.record(z.string(), z.unknown());
/** Ansible 2.14 wraps the names that an inventory plugin has marked as unsafe. */
const namesSchema = z.array(z.preprocess(unwrapUnsafe, z.string())).default([]);
const groupSchema = z.object({
  hosts: namesSchema,
  children: namesSchema,
  vars: variablesSchema.default({}),
});
const listSchema = z
  .object({ _meta: z.object({ hostvars: z.record(z.string(), variablesSchema).default({}) }) })
  .catchall(groupSchema);

/** Every connection setting is reported, because an existing node may have a value other than the fleet's default. */
const NO_DEFAULTS = { port: 0, user: "", become: "sudo" } as const;

/** Converts the output of `ansible-inventory --list`. Names, classes and labels are those of `node import --ansible`. */
export function readAnsibleList(value: object, classes: readonly string[]): ListedEntries | ListProblem {
  const { data, error } = listSchema.safeParse(value);
  if (data === undefined)
    return {
      message: `the inventory has an unexpected value at ${error.issues[0]?.path.join(".")}`,
      hint: "Pass the unchanged output of ansible-inventory --list.",
    };

  const { _meta, ...groups } = data;
  const hostVariables = new Map(Object.entries(_meta.hostvars).map(([host, own]) => [host, scalarVariables(own)]));
  const sections = Object.entries(groups).map(
    ([group, { hosts, children, vars }]): InventorySection => ({
      group,
      children,
      variables: scalarVariables(vars),
      hosts: hosts.map((name) => ({ name, port: null, variables: hostVariables.get(name) ?? new Map() })),
    }),
  );

  const { hosts } = resolveInventory(sections, []);
  const context = { defaults: NO_DEFAULTS, classes, nodeNames: nodeNamesOfHosts(hosts) };
  const entries = hosts.map((host) => entryOf(host, context));
  const variables = new Set(hosts.flatMap((host) => [...host.variables.keys()]));

  return {
    ignoredVariables: [...variables].filter((name) => !name.startsWith("ansible_") && name !== "host_key").sort(),
    entries: entries.flatMap((entry) => entry ?? []),
    skipped: hosts.filter((_, index) => entries[index] === null).map(({ name }) => name),
  };
}

/** Returns null for a host that is not reached over SSH. A host without a usable address gets an entry without one. */
function entryOf(host: InventoryHost, context: ImportContext): ListEntry | null {
  const { node, leftOut } = convertHostToNode(host, context);
  if (node === null) return leftOut[0]?.reason === "not-over-ssh" ? null : { name: host.name, fields: {} };
  if (node.os !== null) return null;
  const { name, address, port, user, become, jump } = node;

  // Without a chosen group, the class would change whenever the host joins a group that sorts first.
  const isChosen = context.classes.some((group) => host.groups.includes(group));
  const fields = {
    address,
    port,
    user,
    become,
    jump,
    class: isChosen ? node.class : null,
    labels: Object.fromEntries(node.labels),
    host_key: host.variables.get("host_key")?.value,
  };
  return { name, fields, defaultClass: node.class };
}

/** Keeps the values from which connection settings can be made. Inventory plugins mark their text as unsafe. */
function scalarVariables(variables: Readonly<Record<string, unknown>>): AnsibleVariables {
  const entries = Object.entries(variables).map(([name, written]): [string, AnsibleValue] => {
    const value = unwrapUnsafe(written);
    const isScalar = typeof value === "string" || typeof value === "number" || typeof value === "boolean";
    return [name, isScalar ? { kind: "text", text: String(value), value } : { kind: "map", value: null }];
  });
  return new Map(entries);
}

function unwrapUnsafe(written: unknown): unknown {
  return isJsonObject(written) ? written.__ansible_unsafe : written;
}
