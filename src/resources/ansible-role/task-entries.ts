import type { PlacedTask } from "./analyze-role.ts";
import { shortModuleName } from "./role-tasks.ts";

/** The keys of an `ansible_role` that name tasks. */
export interface TaskEntries {
  readonly skip?: readonly string[] | undefined;
  readonly allow?: { readonly on_node?: readonly string[] | undefined } | undefined;
  readonly verify?: Readonly<Record<string, unknown>> | undefined;
}

/** Stands for the command in an entry of `verify` that the import offers. */
export const VERIFY_PLACEHOLDER = "COMMAND";

export type EntryKey = "skip" | "allow.on_node" | "verify";

/** One entry of such a key. `task` is the name of a task, or its `FILE:LINE`. */
export interface TaskEntry {
  readonly key: EntryKey;
  readonly task: string;
}

export function listEntries({ skip = [], allow = {}, verify = {} }: TaskEntries): readonly TaskEntry[] {
  return [
    ...skip.map((task) => ({ key: "skip", task }) as const),
    ...(allow.on_node ?? []).map((task) => ({ key: "allow.on_node", task }) as const),
    ...Object.keys(verify).map((task) => ({ key: "verify", task }) as const),
  ];
}

export function placeOf({ file, line }: Pick<PlacedTask, "file" | "line">): string {
  return `${file}:${line}`;
}

export function onOneLine(name: string): string {
  return name.trim().replace(/\s+/g, " ");
}

/** Returns the name of a task, or that of its module if it has none. */
export function titleOf(task: PlacedTask): string {
  return onOneLine(task.name || shortModuleName(task));
}

export function findNamedTasks(entry: string, tasks: readonly PlacedTask[]): readonly PlacedTask[] {
  const wanted = onOneLine(entry);
  return tasks.filter((task) => placeOf(task) === wanted || (wanted !== "" && onOneLine(task.name) === wanted));
}

/**
 * Returns the text of an entry that matches only this task, or null if there is none. A name survives an update of the
 * role, but a manifest would render one that has Jinja.
 */
export function entryTextFor(task: PlacedTask, tasks: readonly PlacedTask[]): string | null {
  const candidates = /\{[{%#]/.test(task.name) ? [placeOf(task)] : [onOneLine(task.name), placeOf(task)];
  return candidates.find((entry) => findNamedTasks(entry, tasks).length === 1) ?? null;
}
