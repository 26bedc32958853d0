import { requireMigrated } from "../../desired/current-files.ts";
import { readFleet } from "../../desired/draft.ts";
import type { EditRequest } from "../../desired/edit/guarded-edit.ts";
import { type JsonObject, pickJsonFields } from "../../output/json/fields.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import type { DesiredEditor } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { runEdit } from "../../workspace/edit-result.ts";
import { validationResult } from "../../workspace/validate.ts";
import type { BridgeObstacle } from "./bridge/obstacles.ts";
import { type ImportedInventory, importInventory } from "./inventory/import-inventory.ts";
import type { InventoryFile } from "./inventory/inventory.ts";
import { inventoryWithVaultNames } from "./inventory/vault-names.ts";
import { importPlaybooks, type PlaybookReport, type PlaybookRequest } from "./playbooks/import-playbooks.ts";
import { renderPlaybookImport } from "./report/imported-playbooks.ts";
import { inventoryNotes } from "./report/inventory.ts";

interface ImportRequest extends PlaybookRequest {
  readonly inventory: readonly InventoryFile[];
  /** Whether the command line or ansible.cfg names an inventory. Roles can also be imported without one. */
  readonly hasInventory: boolean;
  readonly classes: readonly string[];
  readonly generation: number | null;
}

/** Runs `import ansible`. It exits with 0 if it wrote files, even if some tasks remain as comments. */
export function runImportPlaybooks(editor: DesiredEditor, request: ImportRequest): Promise<CommandResult> {
  const inventoryFiles = inventoryWithVaultNames(request.inventory, request.source.readVault);
  let report: PlaybookReport | undefined;
  let emptyInventory: ImportedInventory | undefined;
  const edit = (files: DesiredFiles): EditRequest => {
    requireMigrated(files);
    const fleet = readFleet(files);
    if (fleet.value === null) return { diagnostics: fleet.diagnostics };
    const inventory = importInventory(
      inventoryFiles,
      fleet.value.value.defaults,
      request.classes,
      request.source.settings,
    );
    if (request.hasInventory && inventory.nodes.length === 0) {
      emptyInventory = inventory;
      return { diagnostics: [] };
    }

    const result = importPlaybooks(request, inventory, files);
    report = { ...result.report, notes: [...inventoryNotes(inventory), ...result.report.notes] };
    return result.writes.length === 0 ? { diagnostics: [] } : result;
  };

  return runEdit(editor, { generation: request.generation }, edit, ({ ok, generation, writes, diagnostics }) => {
    if (emptyInventory !== undefined) return refuseEmptyInventory(emptyInventory);
    if (report === undefined || diagnostics.length > 0) return validationResult(generation, diagnostics);
    const imported = report;
    const changed = writes.map(({ path }) => path);
    return {
      exitCode: ok ? EXIT.ok : EXIT.failed,
      document: { ok, generation, changed, ...reportJson(imported) },
      text: (paint) => renderPlaybookImport(imported, changed, paint),
    };
  });
}

function reportJson(report: PlaybookReport): JsonObject {
  return {
    roles: report.roles,
    bridge: report.isBridged,
    role_outcomes: report.outcomes.map((outcome) => ({
      ...pickJsonFields(outcome, "role", "status", "todos", "reason", "instead", "consents", "tasks"),
      awaits_entries: outcome.awaitsEntries,
      obstacles: outcome.obstacles.map(obstacleJson),
      stops: outcome.stops.map(obstacleJson),
      unchecked: outcome.unchecked.map((task) => pickJsonFields(task, "file", "line", "reason", "task", "check")),
      unread_files: outcome.unread,
    })),
    missing_roles: report.missingRoles,
    tasks: report.tasks.map((task) =>
      pickJsonFields(task, "name", "module", "kind", "status", "file", "line", "reason", "instead"),
    ),
    templates: report.templates.map((template) => pickJsonFields(template, "file", "translated")),
    secrets: report.secrets.map(({ name, source, notSecret }) => ({ name, source, not_secret: notSecret })),
    requirements: report.requirements.map((requirement) =>
      pickJsonFields(requirement, "name", "kind", "source", "ref", "into", "file", "line"),
    ),
    notes: report.notes.map((note) => pickJsonFields(note, "file", "line", "reason", "instead")),
  };
}

function obstacleJson({ file, line, reason, instead, entry }: BridgeObstacle): JsonObject {
  return { file, line, reason, instead, entry: entry === null ? null : { key: entry.key, value: entry.value } };
}

function refuseEmptyInventory(inventory: ImportedInventory): CommandResult {
  const causes = inventoryNotes(inventory).map(({ file, reason, instead }) => `${file}: ${reason}: ${instead}`);
  const hint = [...causes, "name an inventory that lists hosts with -i"].join("; ");
  return refused(
    { code: "inventory-empty", message: "the inventory yields no node, so nothing was imported", hint },
    EXIT.failed,
  );
}
