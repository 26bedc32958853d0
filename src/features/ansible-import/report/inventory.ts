import type { ImportedNode } from "../../../desired/edit/imported-node.ts";
import { abbreviateList, plural } from "../../../kit/text.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { nextSteps } from "../../../output/text/next-steps.ts";
import { fittedColumns } from "../../../output/text/wrap.ts";
import type { RosterComparison } from "../inventory/compare-with-roster.ts";
import { connectionAdvice } from "../inventory/connection-settings.ts";
import type { LeftOutReason } from "../inventory/host-node.ts";
import type { ImportedInventory } from "../inventory/import-inventory.ts";
import type { UnreadFile, UnreadReason } from "../inventory/inventory.ts";
import type { ImportNote } from "../playbooks/findings.ts";

/** An inventory setting that could not be imported, with all hosts that have it. */
export interface OmittedSettingGroup {
  /** The name of the omitted variable, or null if the hosts themselves were omitted. */
  readonly what: string | null;
  readonly reason: LeftOutReason;
  readonly hosts: readonly string[];
}

interface InventoryAnswer extends RosterComparison {
  readonly generation: number | null;
  readonly nodes: readonly ImportedNode[];
  readonly leftOut: readonly OmittedSettingGroup[];
  readonly unread: readonly UnreadFile[];
  readonly emptyGroups: readonly string[];
}

const WHY: Readonly<Record<LeftOutReason, string>> = {
  secret: "a secret; never written. In a role: { secret_ref: env:NAME }",
  list: "a list; rollcall import ansible imports these",
  map: "a map; rollcall import ansible imports these",
  expression: "computed by Ansible. Write its result: rollcall node set NODE vars.NAME=VALUE",
  setting: "a setting of Ansible's that rollcall does not need",
  name: "a name that templates cannot use: letters, digits and _",
  jump: "this jump host is no node yet. Add it, then: rollcall node set NODE jump=NAME",
  "jump-chain": "a chain of jump hosts. Set jump=NAME on the node and on each later hop",
  "jump-login": "a jump host is reached with the user and port of its own node, which differ from these. Check them",
  address:
    "its address is computed, invalid or a range of more than 10,000 hosts. Add the node by hand, and set address= to a host name or an IP address",
  "not-over-ssh": "not reached over SSH",
  exists: "already a node; left as it is",
};

const UNREAD: Readonly<Record<UnreadReason, string>> = {
  program: "a program; import what it says: ansible-inventory -i FILE --list --yaml > hosts.yaml",
  plugin: "names a plugin; import what it says: ansible-inventory -i FILE --list --yaml > hosts.yaml",
  encrypted:
    "encrypted with ansible-vault; secrets are never written. Defaults that it overrides still apply: use import ansible --vault-password-file, or make each a secret_ref",
  syntax: "cannot be read as an inventory or as variables",
  "playbook-variables": "Ansible reads it for playbooks beside it; to do the same, pass --playbook-dir",
  "ignored-by-ansible": "Ansible passes it over in a directory",
};

/** Renders the result of an inventory import: the new nodes, then everything omitted, with advice. */
export function renderInventory(
  { generation, nodes, leftOut, unread, emptyGroups, differing, unlisted }: InventoryAnswer,
  paint: Paint,
): string {
  const classes = [...Map.groupBy(nodes, (node) => node.class)].map(([name, of]) => `${of.length} ${name}`);
  const made = nodes.length === 0 ? "no new nodes" : `${plural(nodes.length, "node")}: ${classes.join(", ")}`;
  const rows = [
    ...leftOut.map(({ what, reason, hosts }) => [
      what ?? abbreviateList(hosts),
      `${adviceFor({ what, reason })} (${plural(hosts.length, "host")})`,
    ]),
    ...unread.map((file) => [file.line === undefined ? file.path : `${file.path}:${file.line}`, describeUnread(file)]),
    ...(emptyGroups.length === 0 ? [] : [[abbreviateList(emptyGroups), "groups without hosts"]]),
  ];

  const leftAlone = [
    ...differing.map(({ node, keys }) => [node, `the inventory has another value for ${keys.join(", ")}`]),
    ...(unlisted.length === 0 ? [] : [[abbreviateList(unlisted, 12), "not in the inventory"]]),
  ];

  return [
    `generation ${paint.bold(String(generation))}`,
    `  ${nodes.length === 0 ? "" : paint.green("wrote ")}${made}`,
    ...(rows.length + nodes.length === 0 ? ["  the inventory lists no hosts"] : []),
    ...(rows.length === 0 ? [] : ["", "not taken over:", ...fittedColumns(rows, "  ").flat()]),
    ...(leftAlone.length === 0 ? [] : ["", "left as they are:", ...fittedColumns(leftAlone, "  ").flat(), FOLLOW]),
    ...(nodes.length === 0 ? [] : ["", ...nextSteps(NEXT, paint)]),
    "",
  ].join("\n");
}

/** A shell command that copies the nodes' host keys from the user's own known_hosts into the roster. */
export const COPY_HOST_KEYS = `for a in $(sed -n 's/^address: //p' roster/nodes/*.yaml | tr -d '"'); do ssh-keygen -F "$a" | grep -v '^#'; done >> roster/known_hosts`;

const FOLLOW = "To follow an inventory: ansible-inventory -i INVENTORY --list | rollcall node sync --source ansible";

const NEXT = [COPY_HOST_KEYS, "rollcall check"];

/** Lists the inventory files, hosts and connection settings that a playbook import omits. */
export function inventoryNotes({ unread, leftOut }: ImportedInventory): readonly ImportNote[] {
  const hosts = leftOut
    .filter(({ what, host }) => what === host || /^(ansible_|ssh_\w*args \()/.test(what))
    // Only `node import` leaves out lists and maps.
    .filter((omitted) => ![WHY.list, WHY.map].includes(adviceFor(omitted)));
  return [
    ...unread.map((file) => ({
      file: file.path,
      line: file.line ?? 1,
      reason: "this file was not read",
      instead: describeUnread(file),
    })),
    ...[...Map.groupBy(hosts, adviceFor)].map(([instead, all]) => ({
      file: "inventory",
      line: 1,
      reason: `left out: ${[...new Set(all.map(({ what }) => what))].join(", ")}`,
      instead,
    })),
  ];
}

/** A setting of the connection has its own advice, unless it names a jump host. */
function adviceFor({ what, reason }: Pick<OmittedSettingGroup, "what" | "reason">): string {
  return (what?.startsWith("ansible_") ? connectionAdvice(what) : undefined) ?? WHY[reason];
}

function describeUnread({ reason, hasTab }: UnreadFile): string {
  return hasTab ? "is indented with a tab, which YAML forbids; indent with spaces" : UNREAD[reason];
}
