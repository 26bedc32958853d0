import { importInventory } from "../../desired/ansible/import-inventory.ts";
import type { InventoryFile } from "../../desired/ansible/inventory.ts";
import { inventoryWithVaultNames } from "../../desired/ansible/vault-names.ts";
import { readFleet } from "../../desired/draft.ts";
import type { Wish } from "../../desired/edit/guarded-edit.ts";
import {
  importPlaybooks,
  type PlaybookReport,
  type PlaybookRequest,
} from "../../desired/playbooks/import-playbooks.ts";
import type { DesiredEditor, DesiredFiles } from "../../ports.ts";
import { renderPlaybookImport } from "../../render/repository/imported-playbooks.ts";
import { inventoryNotes } from "../../render/repository/inventory.ts";
import { validity } from "../repository/validate.ts";
import { type CommandResult, EXIT } from "../result.ts";
import { runEdit } from "./edit-result.ts";

interface ImportRequest extends PlaybookRequest {
  readonly inventory: readonly InventoryFile[];
  readonly classes: readonly string[];
  readonly generation: number | null;
}

/** `import ansible`: exits 0 if it wrote files, even if some tasks stay as comments. */
export function runImportPlaybooks(editor: DesiredEditor, request: ImportRequest): Promise<CommandResult> {
  const inventoryFiles = inventoryWithVaultNames(request.inventory, request.source.readVault);
  let report: PlaybookReport | undefined;
  const wish = (files: DesiredFiles): Wish => {
    const fleet = readFleet(files);
    if (fleet.value === null) return { diagnostics: fleet.diagnostics };
    const inventory = importInventory(inventoryFiles, fleet.value.value.defaults, request.classes);
    const result = importPlaybooks(request, inventory, files);
    report = { ...result.report, notes: [...inventoryNotes(inventory), ...result.report.notes] };
    return result.writes.length === 0 ? { diagnostics: [] } : result;
  };
  return runEdit(editor, { generation: request.generation }, wish, ({ ok, generation, writes, diagnostics }) => {
    if (report === undefined || diagnostics.length > 0) return validity(generation, diagnostics);
    const document = { ok, generation, changed: writes.map(({ path }) => path), ...report };
    return {
      exitCode: ok ? EXIT.ok : EXIT.failed,
      document,
      text: (paint) => renderPlaybookImport(document, document.changed, paint),
    };
  });
}
