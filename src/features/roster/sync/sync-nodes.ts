import { type EditOutcome, isUndefinedVariable, NO_CHANGE, previewEdit } from "../../../desired/edit/guarded-edit.ts";
import { overlayWrites } from "../../../desired/edit/overlay.ts";
import { generationOf } from "../../../desired/generation-fence.ts";
import { name as validName } from "../../../model/scalar.ts";
import { diagnosticJson } from "../../../output/json/diagnostics.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { HostKeyScanner } from "../../../ports/host-key-scanner.ts";
import { runEdit } from "../../../workspace/edit-result.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { validationResult } from "../../../workspace/validate.ts";
import { nodesWithoutHostKey, scanJson, scanMissingKeys, withScannedKeys } from "../nodes/scan-keys.ts";
import type { NodeScan } from "../nodes/scanned-keys.ts";
import type { InventoryReader } from "./list-entry.ts";
import { planSync, type SyncPlan, type SyncRequest } from "./plan-sync.ts";
import { readNodeList } from "./read-node-list.ts";
import { renderSync, type SyncReport } from "./render-sync.ts";

export interface SyncOptions {
  readonly source: string;
  readonly input: Uint8Array;
  readonly readInventory: InventoryReader;
  readonly prune: boolean;
  readonly check: boolean;
  /** Collects missing host keys. Without it, no node is contacted. */
  readonly scanner: HostKeyScanner | null;
  readonly generation: number | null;
}

/** Runs `node sync`. It exits with 1 for bad input, for a node that a scan did not reach, and if `check` finds a difference. */
export async function runNodeSync(
  { repository, editor }: Pick<Ports, "repository" | "editor">,
  { source, input, readInventory, prune, check, scanner, generation }: SyncOptions,
): Promise<CommandResult> {
  if (!validName.safeParse(source).success) {
    const message = `${JSON.stringify(source)} cannot be the name of a source`;
    return refused({ code: "usage", message, hint: "Use a-z 0-9 . _ and -, as in --source cloud." }, EXIT.usage);
  }

  const list = readNodeList(input, readInventory);
  if ("message" in list) return refused({ code: "invalid-node-list", ...list }, EXIT.failed);

  const request = { source, nodes: list.nodes, prune };
  const common = { source, prune, check, skipped: list.skipped, ignoredVariables: list.ignoredVariables };
  if (check) {
    const files = await repository.workingTree();
    const plan = planSync(files, request);
    const current = generationOf(files)?.generation ?? null;
    if ("diagnostics" in plan) return validationResult(current, plan.diagnostics);
    const report = { ...common, plan, scans: [], withoutKey: [], remaining: [] };
    return syncResult(report, { generation: current, writes: [] });
  }

  const scans = scanner === null ? [] : await scanListedNodes(scanner, await repository.workingTree(), request);
  let done: { readonly plan: SyncPlan; readonly files: DesiredFiles } | undefined;
  const edit = (files: DesiredFiles) => {
    const plan = planSync(files, request);
    if ("diagnostics" in plan) return plan;
    done = { plan, files };
    const writes = withScannedKeys(files, plan.writes, scans);
    return writes.length === 0 ? NO_CHANGE : { writes };
  };

  return runEdit(editor, { generation, tolerates: isUndefinedVariable }, edit, (outcome) => {
    if (!outcome.ok || done === undefined) return validationResult(outcome.generation, outcome.diagnostics);
    const { plan, files } = done;
    const withoutKey = nodesWithoutHostKey(overlayWrites(files, outcome.writes), plan.listed).map(({ name }) => name);
    return syncResult({ ...common, plan, scans, withoutKey, remaining: outcome.diagnostics }, outcome);
  });
}

/** Scans before the edit lock is taken, and only if the edit would be accepted. */
async function scanListedNodes(
  scanner: HostKeyScanner,
  files: DesiredFiles,
  request: SyncRequest,
): Promise<readonly NodeScan[]> {
  const plan = planSync(files, request);
  if ("diagnostics" in plan) return [];
  const after = previewEdit(files, { generation: null, tolerates: isUndefinedVariable }, plan);
  return after === null ? [] : scanMissingKeys(scanner, after, plan.listed);
}

function syncResult(
  report: SyncReport,
  { generation, writes }: Pick<EditOutcome, "generation" | "writes">,
): CommandResult {
  const { source, plan, prune, check, scans, withoutKey, skipped, remaining } = report;
  const differs = plan.writes.length > 0 || plan.vanished.length > 0;
  const ok = check ? !differs : scans.every((scan) => "key" in scan);
  return {
    exitCode: ok ? EXIT.ok : EXIT.failed,
    document: {
      ok,
      generation,
      changed: writes.map(({ path }) => path),
      source,
      added: plan.added,
      updated: plan.changed.map(({ name, keys, isNewMachine }) => ({ node: name, keys, new_machine: isNewMachine })),
      removed: prune && !check ? plan.vanished : [],
      vanished: plan.vanished,
      skipped,
      ignored_variables: report.ignoredVariables,
      scanned: scans.map(scanJson),
      without_host_key: withoutKey,
      diagnostics: remaining.map(diagnosticJson),
    },
    text: (paint) => renderSync(report, paint),
  };
}
