import type { EditRequest } from "../../desired/edit/guarded-edit.ts";
import { type NodeChange, parseNodeChanges } from "../../desired/edit/node-change.ts";
import { addNode, removeNode, renameNode, setNode, withHostKeys } from "../../desired/edit/node-edits.ts";
import type { DesiredEditor } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { type CommandResult, EXIT, refused } from "../result.ts";
import { editCommandResult, runEdit } from "./edit-result.ts";

/**
 * An edit of one node. `words` are changes such as `key=value`, `key=` or `list+=item`, parsed by `parseNodeChanges`.
 */
export interface NodeEdit {
  readonly name: string;
  readonly words: readonly string[];
  readonly generation: number | null;
}

/** Runs `node add`, which creates the node's file and increments the generation. */
export async function runNodeAdd(editor: DesiredEditor, { name, words, generation }: NodeEdit): Promise<CommandResult> {
  const next = [
    `rollcall check ${name}   # or, where nothing is installed yet: rollcall bootstrap ${name} > ../user-data.yaml`,
    "rollcall plan",
  ];
  return withChanges(editor, { words, generation, next }, (changes) => addNode(name, changes));
}

/** Runs `node set`, which edits the node's file and increments the generation if anything changed. */
export async function runNodeSet(editor: DesiredEditor, { name, words, generation }: NodeEdit): Promise<CommandResult> {
  return withChanges(editor, { words, generation }, (changes) => withHostKeys(setNode(name, changes)));
}

/** Runs `node remove`, which deletes the node's file unless another node uses it as a jump host. */
export async function runNodeRemove(
  editor: DesiredEditor,
  { name, generation }: Omit<NodeEdit, "words">,
): Promise<CommandResult> {
  const next = [
    "rollcall plan",
    `rollcall node leave ${name}   # after the merge: what was applied stays, rollcall's own files go`,
  ];
  return runEdit(editor, { generation }, withHostKeys(removeNode(name)), (outcome) => editCommandResult(outcome, next));
}

/** Runs `node rename`, which keeps the old name as an alias. */
export async function runNodeRename(
  editor: DesiredEditor,
  { from, to, generation }: { readonly from: string; readonly to: string; readonly generation: number | null },
): Promise<CommandResult> {
  const next = [
    `rollcall plan   # its units are verified again under the new name; what is as declared is not touched`,
  ];
  return runEdit(editor, { generation }, renameNode(from, to), (outcome) => editCommandResult(outcome, next));
}

async function withChanges(
  editor: DesiredEditor,
  { words, generation, next }: Omit<NodeEdit, "name"> & { readonly next?: readonly string[] },
  edit: (changes: readonly NodeChange[]) => (files: DesiredFiles) => EditRequest,
): Promise<CommandResult> {
  const changes = parseNodeChanges(words);
  if ("code" in changes) return refused(changes, EXIT.usage);
  return runEdit(editor, { generation }, edit(changes), (outcome) => editCommandResult(outcome, next));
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
  readonly enabled?: string;
  readonly state?: string;
  readonly profile?: readonly string[];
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
  ["enabled", "enabled"],
  ["state", "state"],
] as const satisfies readonly (readonly [keyof NodeFlags, string])[];

export function changesFromFlags(flags: NodeFlags): readonly string[] {
  const scalars = SCALAR_FLAGS.flatMap(([flag, key]) => (flags[flag] === undefined ? [] : `${key}=${flags[flag]}`));
  return [
    ...scalars,
    ...(flags.alias ?? []).map((item) => `aliases+=${item}`),
    ...(flags.role ?? []).map((item) => `roles+=${item}`),
    ...(flags.profile ?? []).map((item) => `profiles+=${item}`),
    ...(flags.label ?? []).map((entry) => `labels.${entry}`),
    ...(flags.var ?? []).map((entry) => `vars.${entry}`),
  ];
}
