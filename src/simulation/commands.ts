import type { StepText } from "../model/node/step.ts";
import { putDirectories, putFile } from "./files/file-operations.ts";
import type { MemoryNode, OperationOf, OperationResult } from "./memory-node.ts";

/** Simulates a parcel's step. It succeeds and makes its check pass, unless `node.commands` sets another result. */
export function runStep(node: MemoryNode, operation: OperationOf<"run-step">): OperationResult {
  const { step, check, purpose, backup, overwritesEdits } = operation;
  const present = backup.map((path) => checksumOf(node, path));
  const { left = present } = node.parcelRecords.get(step.parcel) ?? {};
  const edited = backup.find((_, index) => present[index] !== left[index]);
  if (purpose === "rollback" && edited !== undefined && !overwritesEdits)
    return { code: "edited-since", detail: `${edited} has changed since apply; nothing was run` };

  const { exitCode, output, isIdle } = node.commands.get(step.run) ?? { exitCode: 0, output: "" };
  const isRolledBack = purpose !== "apply" && exitCode === 0;
  if (purpose !== "undo") node.parcelRecords.set(step.parcel, { left: present, isRolledBack });
  else if (isRolledBack) node.parcelRecords.delete(step.parcel);

  if (exitCode !== 0) return { code: "command-failed", detail: output === "" ? `exit status ${exitCode}` : output };
  if (isIdle === true) return null;
  if (purpose === "apply") node.passing.add(passedCheckKey(check, step));
  else node.passing.delete(passedCheckKey(check, step));
  return null;
}

function checksumOf({ files }: MemoryNode, path: string): string {
  const entry = files.get(path);
  return entry?.type === "file" ? entry.content.sha256 : (entry?.type ?? "absent");
}

/** Returns the entry in `node.passing` for a check. What an earlier round did is not assumed to pass in a later one. */
export function passedCheckKey(check: string, { roundStart }: Pick<StepText, "roundStart">): string {
  return roundStart === undefined ? check : `${check} ${roundStart}`;
}

export function simulateValidation(node: MemoryNode, run: string | undefined): OperationResult {
  const result = run === undefined ? undefined : node.commands.get(run);
  return result === undefined || result.exitCode === 0 ? null : { code: "config-refused", detail: result.output };
}

/** Simulates a command. Its result comes from `node.commands`, and `creates` becomes an empty file. */
export function runCommand(node: MemoryNode, { run, creates }: OperationOf<"run-command">): OperationResult {
  if (creates !== null && node.files.get(creates) !== undefined) return null;
  return simulateCommand(node, run, creates);
}

export function simulateCommand(node: MemoryNode, run: string, creates: string | null): OperationResult {
  const { exitCode, output } = node.resultOf(run);
  if (exitCode !== 0) return { code: "command-failed", detail: output === "" ? `exit status ${exitCode}` : output };
  if (creates !== null && node.assumedDirectories.has(creates)) putDirectories(node, creates);
  else if (creates !== null) putFile(node, creates, "");
  return null;
}
