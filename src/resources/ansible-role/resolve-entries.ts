import { abbreviateList } from "../../kit/text.ts";
import type { ShippedFiles } from "../contract.ts";
import { describeTask, type PlacedTask } from "./analyze-role.ts";
import { whyNotOnNode } from "./other-machines.ts";
import { findReader, resultsOf } from "./registered-results.ts";
import { isReplaceable } from "./stand-ins.ts";
import {
  type EntryKey,
  entryTextFor,
  findNamedTasks,
  listEntries,
  placeOf,
  type TaskEntries,
  type TaskEntry,
} from "./task-entries.ts";
import { traceRoutes } from "./task-routes.ts";

export interface EntryProblem {
  readonly entry: TaskEntry;
  readonly message: string;
  readonly hint: string;
}

/** The tasks that the entries name. */
export interface ResolvedEntries {
  readonly skipped: readonly PlacedTask[];
  readonly onNode: readonly PlacedTask[];
  readonly verified: ReadonlyMap<string, PlacedTask>;
  readonly problems: readonly EntryProblem[];
  readonly doubts: readonly EntryProblem[];
}

type Refusal = Omit<EntryProblem, "entry">;

export function resolveEntries(
  entries: TaskEntries,
  files: ShippedFiles,
  tasks: readonly PlacedTask[],
): ResolvedEntries {
  const matches = listEntries(entries).map((entry) => ({ entry, found: findNamedTasks(entry.task, tasks) }));
  const named = matches.flatMap(({ entry, found: [task, ...others] }) =>
    task === undefined || others.length > 0 ? [] : { entry, task },
  );
  const under = (key: EntryKey) => named.filter(({ entry }) => entry.key === key);

  const skipped = [...new Set(under("skip").map(({ task }) => task))];
  const skipRefusals = whyNotSkipped(skipped, files, tasks);
  const refusalOf = (key: EntryKey, task: PlacedTask): Refusal | null => {
    if (key === "skip") return skipRefusals.get(task) ?? null;
    if (skipped.includes(task))
      return {
        message: `the task ${describeTask(task)} is listed under both skip and ${key}`,
        hint: "remove one entry",
      };
    const why = key === "allow.on_node" ? whyNotOnNode(task) : null;
    if (why === null) return null;
    return {
      message: `the task ${describeTask(task)} cannot be listed under allow.on_node, because ${why}`,
      hint: "remove the entry, or move it to skip if the role works without the task",
    };
  };

  return {
    skipped: skipped.filter((task) => isReplaceable(task, files)),
    onNode: under("allow.on_node").flatMap(({ task }) => (whyNotOnNode(task) === null ? task : [])),
    verified: new Map(under("verify").map(({ entry, task }) => [entry.task, task])),
    problems: [
      ...matches
        .filter(({ found }) => found.length !== 1)
        .map(({ entry, found }) => unmatchedEntry(entry, found, tasks)),
      ...named.flatMap(({ entry, task }) => {
        const refusal = refusalOf(entry.key, task);
        return refusal === null ? [] : { entry, ...refusal };
      }),
    ],
    doubts: named.flatMap(({ entry, task }) => doubtAboutPlace(entry, task, tasks) ?? []),
  };
}

/** A place is advised only for a task without a usable name, so an update has probably moved another task there. */
function doubtAboutPlace(entry: TaskEntry, task: PlacedTask, tasks: readonly PlacedTask[]): EntryProblem | null {
  const name = entryTextFor(task, tasks);
  if (entry.task !== placeOf(task) || name === entry.task) return null;
  return {
    entry,
    message: `the entry ${JSON.stringify(entry.task)} of ${entry.key} is the task ${JSON.stringify(name)}`,
    hint: "write that name if you mean this task; otherwise an update has moved yours, so correct the line",
  };
}

function unmatchedEntry(entry: TaskEntry, found: readonly PlacedTask[], tasks: readonly PlacedTask[]): EntryProblem {
  const subject = `the entry ${JSON.stringify(entry.task)} of ${entry.key}`;
  if (found.length > 1) {
    const places = [...new Set(found.map(placeOf))];
    const hint =
      places.length > 1 ? `name each by its place: ${abbreviateList(places, 6)}` : "give each task its own line";
    return { entry, message: `${subject} matches ${found.length} tasks`, hint };
  }

  const wanted = entry.task.toLowerCase();
  const similar = tasks.find((task) => task.name.toLowerCase() === wanted || placeOf(task).endsWith(`/${entry.task}`));
  const hint =
    similar === undefined
      ? "write the name of one task, or ROLE/tasks/FILE:LINE with its first line; if the role no longer has the task, remove the entry"
      : `did you mean ${describeTask(similar)}?`;
  return { entry, message: `${subject} matches no task`, hint };
}

/** Returns those of the tasks that cannot be skipped together with the others, each with the reason. */
export function whyNotSkipped(
  chosen: readonly PlacedTask[],
  files: ShippedFiles,
  tasks: readonly PlacedTask[],
): ReadonlyMap<PlacedTask, Refusal> {
  const refusals = new Map<PlacedTask, Refusal>();
  if (chosen.length === 0) return refusals;

  // Skipping an include also skips the tasks of its files.
  const routes = traceRoutes(files, tasks);
  const groups = chosen.map((task) => {
    const below = routes.filesBelow(task);
    return { task, members: [task, ...tasks.filter(({ file }) => below.has(file))] };
  });
  const readers = { files, tasks, skipped: new Set(groups.flatMap(({ members }) => members)) };

  for (const { task, members } of groups) {
    const cannot = `the task ${describeTask(task)} cannot be skipped, because`;
    if (!isReplaceable(task, files))
      refusals.set(task, {
        message: `${cannot} it shares its text through a YAML anchor`,
        hint: "write the task out in the role",
      });

    for (const [member, name] of members.flatMap((one) => resultsOf(one).map((name) => [one, name] as const))) {
      const reader = findReader(member, name, readers);
      if (reader === null) continue;
      const message = `${cannot} ${reader} reads its result ${name}`;
      refusals.set(task, { message, hint: "skip every task that reads the result, or change the role" });
    }
  }
  return refusals;
}
