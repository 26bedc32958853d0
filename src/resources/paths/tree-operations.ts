import { sha256Hex } from "../../kit/digest.ts";
import { isWithin } from "../../kit/paths.ts";
import { FILE_FUNCTIONS } from "../../shell/functions/files.ts";
import { defineOperation } from "../../shell/operations/contract.ts";
import { quote, quoteWords } from "../../shell/text.ts";
import { materializeAssumedFile } from "../../simulation/files/file-operations.ts";
import type { FileEntry } from "../../simulation/files/file-tree.ts";
import type { MemoryNode } from "../../simulation/memory-node.ts";
import script from "./trees.sh";

const functions = [FILE_FUNCTIONS, script];

/** Removes a file or a whole directory tree. */
export const removeTree = defineOperation<{ readonly path: string }>("remove-tree", {
  shell: ({ path }) => `rc_my_at 0 rc_my_remove_tree ${quote(path)}`,
  functions,
  simulate: (node, { path }) => {
    node.savedTrees.set(path, treeAt(node, path));
    for (const [below] of treeAt(node, path)) node.files.remove(below);
    return null;
  },
  inverse: ({ path }) => [{ phase: "path", operation: restoreTree({ path }) }],
  writes: ({ path }) => [path],
});

const restoreTree = defineOperation<{ readonly path: string }>("restore-tree", {
  shell: ({ path }) => `rc_my_at 1 rc_my_restore_tree ${quote(path)}`,
  functions,
  simulate: (node, { path }) => restoreSaved(node, path),
  inverse: () => [],
});

export interface TreeAttributes {
  readonly path: string;
  readonly owner?: string | undefined;
  readonly group?: string | undefined;
  readonly directoryMode?: string | undefined;
  readonly fileMode?: string | undefined;
  /** The paths within the tree to skip, because other resources manage them. */
  readonly except?: readonly string[];
}

/** Sets the declared attributes of a file, or recursively of a directory, in place. Links are skipped. */
export const setAttributes = defineOperation<TreeAttributes>("set-attributes", {
  shell: ({ path, owner = "", group = "", directoryMode = "", fileMode = "", except = [] }) => {
    const relative = (other: string): string => `.${other.slice(path.lastIndexOf("/"))}`.replace(/[\\*?[]/g, "\\$&");
    const tests = except.flatMap((other) => ["-path", relative(other), "-prune", "-o"]);
    return `rc_my_at 1 rc_my_set_attributes ${quoteWords(path, journalOf(path), owner, group, directoryMode, fileMode, ...tests)}`;
  },
  functions,
  simulate: (node, attributes) => {
    const { path, except = [] } = attributes;
    materializeAssumedFile(node, path);
    node.values.set(`attributes ${path}`, attributesKey(attributes));
    const tree = treeAt(node, path).filter(([below]) => !except.some((other) => isWithin(below, other)));
    node.savedTrees.set(journalOf(path), tree);
    for (const [below, entry] of tree) node.files.put(below, withAttributes(entry, attributes));
    return null;
  },
  inverse: ({ path }) => [{ phase: "path", operation: restoreAttributes({ journal: journalOf(path) }) }],
});

const restoreAttributes = defineOperation<{ readonly journal: string }>("restore-attributes", {
  shell: ({ journal }) => `[ ! -e "$rc_attempt/${journal}" ] || rc_my_apply_records <"$rc_attempt/${journal}"`,
  functions,
  simulate: (node, { journal }) => restoreSaved(node, journal),
  inverse: () => [],
});

export function attributesKey({ owner, group, directoryMode, fileMode, path }: TreeAttributes): string {
  return [owner, group, directoryMode, fileMode, path].join(":");
}

function withAttributes(entry: FileEntry, { owner, group, directoryMode, fileMode }: TreeAttributes): FileEntry {
  if (entry.type === "link") return entry;
  const mode = (entry.type === "directory" ? directoryMode : fileMode) ?? entry.mode;
  return { ...entry, owner: owner ?? entry.owner, group: group ?? entry.group, mode };
}

function journalOf(path: string): string {
  return `attributes-${sha256Hex(path).slice(0, 16)}`;
}

function treeAt(node: MemoryNode, path: string): readonly (readonly [string, FileEntry])[] {
  return node.files.subtree(path);
}

function restoreSaved(node: MemoryNode, key: string): null {
  for (const [path, entry] of node.savedTrees.get(key) ?? []) node.files.put(path, entry);
  return null;
}
