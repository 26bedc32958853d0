import { isMissingNodeSecret } from "../../../desired/edit/generated-secrets.ts";
import type { EditRequest } from "../../../desired/edit/guarded-edit.ts";
import { isUndefinedVariable, previewEdit } from "../../../desired/edit/guarded-edit.ts";
import { parseNodeChanges } from "../../../desired/edit/node-change.ts";
import { addNode, removeNode, renameNode, setNode, withHostKeys } from "../../../desired/edit/node-edits.ts";
import { isPlaintextVariable } from "../../../desired/exposed-secrets.ts";
import { loadDesired } from "../../../desired/load-desired.ts";
import type { Diagnostic } from "../../../kit/diagnostic.ts";
import { formatCommand } from "../../../model/next-step.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import type { DesiredEditor } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { HostKeyScanner } from "../../../ports/host-key-scanner.ts";
import { editCommandResult, runEdit } from "../../../workspace/edit-result.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { scanJson, scanMissingKeys, withScannedKeys } from "./scan-keys.ts";
import type { NodeScan } from "./scanned-keys.ts";
import { scannedKeyLines } from "./scanned-keys.ts";

/**
 * An edit of one node. `words` are changes such as `key=value`, `key=` or `list+=item`, parsed by `parseNodeChanges`.
 */
export interface NodeEdit {
  readonly name: string;
  readonly words: readonly string[];
  readonly generation: number | null;
}

/** Runs `node add`, which creates the node's file. With a scanner, it also adds the host key, or else nothing. */
export async function runNodeAdd(
  { repository, editor }: Pick<Ports, "repository" | "editor">,
  { name, words, generation }: NodeEdit,
  scanner: HostKeyScanner | null = null,
): Promise<CommandResult> {
  const changes = parseNodeChanges(words);
  if ("code" in changes) return refused(changes, EXIT.usage);

  const guard = { generation, tolerates: isMissingNodeSecret, forbids: isPlaintextVariable };
  const add = addNode(name, changes);
  let scans: readonly NodeScan[] = [];
  if (scanner !== null) {
    const files = await repository.workingTree();
    const after = previewEdit(files, guard, add(files));
    if (after !== null) scans = await scanMissingKeys(scanner, after, [name]);
  }

  const [scan] = scans;
  if (scan !== undefined && "error" in scan) {
    const hint = "Nothing was written. Run it again when the machine answers, or leave out --scan.";
    return refused({ code: "scan-failed", message: `${name} was not scanned: ${scan.error}`, hint }, EXIT.failed);
  }

  const edit = (files: DesiredFiles): EditRequest => {
    const request = add(files);
    return "diagnostics" in request ? request : { writes: withScannedKeys(files, request.writes, scans) };
  };

  const bootstrap = `   # or, where nothing is installed yet: ${formatCommand("bootstrap", name)} > ../user-data.yaml`;
  return runEdit(editor, guard, edit, (outcome) => {
    const result = editCommandResult(outcome, [
      `${formatCommand("check", name)}${scanner === null ? bootstrap : ""}`,
      formatCommand("plan"),
    ]);
    if (scanner === null || !outcome.ok) return result;

    const kept = ["roster/known_hosts already identifies this address, so nothing was scanned."];
    return {
      ...result,
      document: { ...(result.document as object), scanned: scans.map(scanJson) },
      text: (paint) => [...(scan === undefined ? kept : scannedKeyLines(scans, paint)), result.text(paint)].join("\n"),
    };
  });
}

/** Runs `node set`, which edits the node's file and increments the generation if anything changed. */
export async function runNodeSet(editor: DesiredEditor, { name, words, generation }: NodeEdit): Promise<CommandResult> {
  const changes = parseNodeChanges(words);
  if ("code" in changes) return refused(changes, EXIT.usage);
  const tolerates = (error: Diagnostic, before: DesiredFiles): boolean =>
    isMissingNodeSecret(error, before) || (isUndefinedVariable(error) && lacksVariables(before));
  return runEdit(editor, { generation, tolerates, forbids: isPlaintextVariable }, withHostKeys(setNode(name, changes)));
}

/** Only the first node that lacks a variable is reported, so the next one's error looks new. */
function lacksVariables(files: DesiredFiles): boolean {
  return loadDesired(files).diagnostics.some(isUndefinedVariable);
}

/** Runs `node remove`, which deletes the node's file unless another node uses it as a jump host. */
export async function runNodeRemove(
  editor: DesiredEditor,
  { name, generation }: Omit<NodeEdit, "words">,
): Promise<CommandResult> {
  const next = [
    formatCommand("plan"),
    `${formatCommand("node leave", name)}   # after the merge: what was applied stays, rollcall's own files go`,
  ];
  return runEdit(editor, { generation }, withHostKeys(removeNode(name)), (outcome) => editCommandResult(outcome, next));
}

/** Runs `node rename`, which keeps the old name as an alias. */
export async function runNodeRename(
  editor: DesiredEditor,
  { from, to, generation }: { readonly from: string; readonly to: string; readonly generation: number | null },
): Promise<CommandResult> {
  const next = [
    `${formatCommand("plan")}   # its units are verified again under the new name; what is as declared is not touched`,
  ];
  return runEdit(editor, { generation }, renameNode(from, to), (outcome) => editCommandResult(outcome, next));
}

/** The flags of `node add` and `node set`, which are converted to the changes of a {@link NodeEdit}. */
export interface NodeFlags {
  readonly class?: string;
  readonly os?: string;
  readonly address?: string;
  readonly port?: string;
  readonly user?: string;
  readonly become?: string;
  readonly jump?: string;
  readonly machineId?: string;
  readonly role?: readonly string[];
  readonly alias?: readonly string[];
  /** Labels in the form `key=value`. */
  readonly label?: readonly string[];
  readonly var?: readonly string[];
}

const SCALAR_FLAGS = [
  ["class", "class"],
  ["os", "os"],
  ["address", "address"],
  ["port", "port"],
  ["user", "user"],
  ["become", "become"],
  ["jump", "jump"],
  ["machineId", "machine_id"],
] as const satisfies readonly (readonly [keyof NodeFlags, string])[];

export function changesFromFlags(flags: NodeFlags): readonly string[] {
  const scalars = SCALAR_FLAGS.flatMap(([flag, key]) => (flags[flag] === undefined ? [] : `${key}=${flags[flag]}`));
  return [
    ...scalars,
    ...(flags.alias ?? []).map((item) => `aliases+=${item}`),
    ...(flags.role ?? []).map((item) => `roles+=${item}`),
    ...(flags.label ?? []).map((entry) => `labels.${entry}`),
    ...(flags.var ?? []).map((entry) => `vars.${entry}`),
  ];
}
