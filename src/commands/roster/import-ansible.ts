import { readFleet } from "../../desired/draft.ts";
import { nodeFile } from "../../desired/layout.ts";
import type { LeftOutReason, OmittedSetting } from "../../importers/ansible/inventory/host-node.ts";
import { type ImportedInventory, importInventory } from "../../importers/ansible/inventory/import-inventory.ts";
import type { InventoryFile } from "../../importers/ansible/inventory/inventory.ts";
import { type ImportedNode, nodeText } from "../../importers/machine/node-text.ts";
import { groupBy } from "../../kit/group-by.ts";
import type { DesiredEditor } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { type LeftOutOfAll, renderInventory } from "../../render/repository/inventory.ts";
import { fields } from "../json/fields.ts";
import { validity } from "../repository/validate.ts";
import { type CommandResult, EXIT } from "../result.ts";
import { runEdit } from "./edit-result.ts";

interface Inventory {
  readonly files: readonly InventoryFile[];
  /** The files in the inventory that Ansible would skip. */
  readonly ignored: readonly string[];
  /** Variable directories that only `--playbook-dir` would read. */
  readonly nearby: readonly string[];
  /** The Ansible groups to import as node classes. */
  readonly classes: readonly string[];
  readonly generation: number | null;
}

/** Runs `node import --ansible`, which creates a node for each host and lists the settings that it cannot translate. */
export async function runImportAnsible(editor: DesiredEditor, given: Inventory): Promise<CommandResult> {
  let read: ImportedInventory | null = null;
  let there: readonly OmittedSetting[] = [];
  const wish = (files: DesiredFiles) => {
    const fleet = readFleet(files);
    if (fleet.value === null) return { diagnostics: fleet.diagnostics };
    read = importInventory(given.files, fleet.value.value.defaults, given.classes);
    there = read.nodes.flatMap(({ name }): OmittedSetting[] =>
      files.read(nodeFile(name)) === undefined ? [] : [{ what: name, reason: "exists", host: name }],
    );
    if (read.nodes.length === 0) return { diagnostics: [] };
    // Existing node files are left unchanged.
    const textOf = (path: string, node: ImportedNode) => files.read(path)?.bytes() ?? nodeText(node);
    return {
      writes: read.nodes.map((node) => ({ path: nodeFile(node.name), text: textOf(nodeFile(node.name), node) })),
    };
  };
  return runEdit(editor, { generation: given.generation }, wish, (outcome) => {
    if (read === null || outcome.diagnostics.length > 0) return validity(outcome.generation, outcome.diagnostics);
    const ignored = given.ignored.map((path) => ({ path, reason: "ignored-by-ansible" as const }));
    const nearby = given.nearby.map((path) => ({ path, reason: "playbook-variables" as const }));
    const changed = outcome.writes.map(({ path }) => path);
    const nodes = read.nodes.filter(({ name }) => changed.includes(nodeFile(name)));
    const leftOut = ofAll([...read.leftOut, ...there]);
    const said = { nodes, leftOut, unread: [...read.unread, ...ignored, ...nearby], emptyGroups: read.emptyGroups };
    const { ok, generation } = outcome;
    return {
      exitCode: ok ? EXIT.ok : EXIT.failed,
      document: {
        ok,
        generation,
        changed,
        nodes: nodes.map(({ name }) => name),
        left_out: leftOut.map((entry) => fields(entry, "what", "reason", "hosts")),
        unread: said.unread.map((file) => fields(file, "path", "reason", "line")),
        empty_groups: said.emptyGroups,
      },
      text: (paint) => renderInventory({ ...said, generation }, paint),
    };
  });
}

/** Groups identical omitted settings, listing the hosts that each one affects. */
function ofAll(leftOut: readonly OmittedSetting[]): readonly LeftOutOfAll[] {
  // Skipped hosts are grouped by reason alone, so that they share one line.
  const own = new Set<LeftOutReason>(["exists", "address", "not-over-ssh"]);
  const groups = groupBy(leftOut, ({ what, reason }) => (own.has(reason) ? reason : `${reason} ${what}`));
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    if (first === undefined) return [];
    const { reason, what } = first;
    return { what: own.has(reason) ? null : what, reason, hosts: group.map(({ host }) => host) };
  });
}
