import { readFleet } from "../../desired/draft.ts";
import { type ImportedNode, importedNodeYaml } from "../../desired/edit/imported-node.ts";
import { readNodes } from "../../desired/edit/node-edits.ts";
import { nodeFile } from "../../desired/layout.ts";
import { pickJsonFields } from "../../output/json/fields.ts";
import { type CommandResult, EXIT } from "../../output/result.ts";
import type { DesiredEditor } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { runEdit } from "../../workspace/edit-result.ts";
import { validationResult } from "../../workspace/validate.ts";
import type { RosterComparison } from "./inventory/compare-with-roster.ts";
import { compareWithRoster } from "./inventory/compare-with-roster.ts";
import type { LeftOutReason, OmittedSetting } from "./inventory/host-node.ts";
import { type ImportedInventory, importInventory } from "./inventory/import-inventory.ts";
import type { InventoryFile } from "./inventory/inventory.ts";
import { type OmittedSettingGroup, renderInventory } from "./report/inventory.ts";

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
  let existing: readonly OmittedSetting[] = [];
  let comparison: RosterComparison = { differing: [], unlisted: [] };
  const edit = (files: DesiredFiles) => {
    const fleet = readFleet(files);
    if (fleet.value === null) return { diagnostics: fleet.diagnostics };

    read = importInventory(given.files, fleet.value.value.defaults, given.classes);
    existing = read.nodes.flatMap(({ name }): OmittedSetting[] =>
      files.read(nodeFile(name)) === undefined ? [] : [{ what: name, reason: "exists", host: name }],
    );
    if (read.nodes.length === 0) return { diagnostics: [] };
    comparison = compareWithRoster(read, readNodes(files));

    // Existing node files are left unchanged.
    const textOf = (path: string, node: ImportedNode) => files.read(path)?.bytes() ?? importedNodeYaml(node);
    return {
      writes: read.nodes.map((node) => ({ path: nodeFile(node.name), text: textOf(nodeFile(node.name), node) })),
    };
  };

  return runEdit(editor, { generation: given.generation }, edit, (outcome) => {
    if (read === null || outcome.diagnostics.length > 0)
      return validationResult(outcome.generation, outcome.diagnostics);

    const ignored = given.ignored.map((path) => ({ path, reason: "ignored-by-ansible" as const }));
    const nearby = given.nearby.map((path) => ({ path, reason: "playbook-variables" as const }));
    const changed = outcome.writes.map(({ path }) => path);
    const nodes = read.nodes.filter(({ name }) => changed.includes(nodeFile(name)));
    const leftOut = ofAll([...read.leftOut, ...existing]);
    const summary = { nodes, leftOut, unread: [...read.unread, ...ignored, ...nearby], emptyGroups: read.emptyGroups };
    const ok = outcome.ok && read.nodes.length > 0;
    const { generation } = outcome;

    return {
      exitCode: ok ? EXIT.ok : EXIT.failed,
      document: {
        ok,
        generation,
        changed,
        nodes: nodes.map(({ name }) => name),
        left_out: leftOut.map((entry) => pickJsonFields(entry, "what", "reason", "hosts")),
        unread: summary.unread.map((file) => pickJsonFields(file, "path", "reason", "line")),
        empty_groups: summary.emptyGroups,
        differing: comparison.differing.map((node) => pickJsonFields(node, "node", "keys")),
        not_in_inventory: comparison.unlisted,
      },
      text: (paint) => renderInventory({ ...summary, ...comparison, generation }, paint),
    };
  });
}

/** Groups identical omitted settings, listing the hosts that each one affects. */
function ofAll(leftOut: readonly OmittedSetting[]): readonly OmittedSettingGroup[] {
  // Skipped hosts are grouped by reason alone, so that they share one line.
  const own = new Set<LeftOutReason>(["exists", "address", "not-over-ssh"]);
  const groups = Map.groupBy(leftOut, ({ what, reason }) => (own.has(reason) ? reason : `${reason} ${what}`));
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    if (first === undefined) return [];
    const { reason, what } = first;
    return { what: own.has(reason) ? null : what, reason, hosts: group.map(({ host }) => host) };
  });
}
