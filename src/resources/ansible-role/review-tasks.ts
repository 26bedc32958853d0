import { cached } from "../../kit/cached.ts";
import type { ShippedFiles } from "../contract.ts";
import {
  dependenciesIn,
  describeTask,
  hasVaultText,
  type PlacedTask,
  roleTasks,
  textOf,
  withoutIdleHandlers,
  YAML_FILE,
} from "./analyze-role.ts";
import { otherMachineUses, whyNotOnNode } from "./other-machines.ts";
import { type EntryProblem, resolveEntries, whyNotSkipped } from "./resolve-entries.ts";
import { mapOrEmpty, readAnsibleDocument } from "./role-tasks.ts";
import { isReplaceable, isStandIn, withStandIns } from "./stand-ins.ts";
import { entryTextFor, listEntries, type TaskEntries, type TaskEntry, titleOf } from "./task-entries.ts";
import { type Reach, type TaskRoutes, traceRoutes } from "./task-routes.ts";
import { coveredKinds, findDependentTasks, predictUnchecked } from "./unchecked-tasks.ts";
import { explainUnverifiable, type Unverifiable } from "./unverifiable.ts";

/** Something about one task or file that the owner of a role must know. */
export interface TaskFinding {
  /** The name of the task or of its module, or null if the finding is about a file. */
  readonly name: string | null;
  readonly file: string;
  readonly line: number;
  /** A sentence without a full stop, which has the name and the place. */
  readonly reason: string;
  /** The entry that resolves it, or null if only a change of the role does. */
  readonly entry: TaskEntry | null;
  /** Why `skip` does not resolve an obstacle. */
  readonly whyNoEntry?: string;
}

export interface UncheckedTask extends TaskFinding {
  readonly kind: Unverifiable["kind"];
  readonly task: PlacedTask;
  /** Whether a node may leave the task out. Its `verify` would still have to pass there. */
  readonly isConditional: boolean;
}

/** What remains to be said about a role's tasks, given the entries of its resource. */
export interface TaskReview {
  /** What keeps the role from running on a node alone. */
  readonly obstacles: readonly TaskFinding[];
  /** The conditional tasks for another machine. A node that reaches one stops. */
  readonly stops: readonly TaskFinding[];
  /** The tasks that check mode probably cannot read back, and that no `verify` covers. */
  readonly unchecked: readonly UncheckedTask[];
  readonly skipped: readonly PlacedTask[];
  /** The task of each entry of `verify`. */
  readonly verified: ReadonlyMap<string, PlacedTask>;
  /** The tasks that the result of a verified task decides about. Where check mode leaves one out, it is unchecked. */
  readonly dependent: readonly PlacedTask[];
  readonly refusedEntries: readonly EntryProblem[];
  /** The entries that have a place, although their task has a name of its own. */
  readonly doubtfulEntries: readonly EntryProblem[];
  /** The files that a node runs, in which stand-ins replace the skipped tasks and the stops. */
  readonly copy: ShippedFiles;
}

const reviews = new WeakMap<ShippedFiles, Map<string, TaskReview>>();

/** Reviews the tasks of a role and of the roles that it uses. The role's own files come first. */
export function reviewTasks(files: ShippedFiles, entries: TaskEntries = {}): TaskReview {
  const known = cached(reviews, files, () => new Map<string, TaskReview>());
  return cached(known, JSON.stringify(listEntries(entries)), () => review(files, entries));
}

function review(files: ShippedFiles, entries: TaskEntries): TaskReview {
  const written = roleTasks(files);
  const { skipped, onNode, verified, problems, doubts } = resolveEntries(entries, files, written);

  // What only a skipped task includes or notifies is never reached. Each task has the same index in both lists.
  const remaining = withStandIns(files, skipped, "skip");
  const tasks = roleTasks(remaining);
  const routes = traceRoutes(remaining, tasks);
  const asWritten = (task: PlacedTask): PlacedTask => written[tasks.indexOf(task)] ?? task;

  const elsewhere = withoutIdleHandlers(tasks).filter(
    (task) => !isStandIn(task) && otherMachineUses(task).length > 0 && !onNode.includes(asWritten(task)),
  );
  const stopped = elsewhere.filter(
    (task) => ["conditional", "never"].includes(routes.reachOf(task)) && isReplaceable(task, remaining),
  );

  const entryFor = suggestEntries(elsewhere.map(asWritten), skipped, files, written);
  const findingOf = (task: PlacedTask): TaskFinding => ({
    ...placeFields(task),
    reason: describeOtherMachine(task, stopped.includes(task) ? null : routes.reachOf(task)),
    ...entryFor(asWritten(task)),
  });

  const isVerified = (task: PlacedTask): boolean => [...verified.values()].includes(asWritten(task));
  const running = tasks.filter((task) => ![task, ...routes.includersOf(task)].some((one) => stopped.includes(one)));
  const dependent = findDependentTasks(running.filter(isVerified), remaining, running, routes);
  const unchecked = running.flatMap((task) => {
    const kind = predictUnchecked(task, routes) ?? (dependent.includes(task) ? "dependent" : null);
    if (kind === null || (isVerified(task) && coveredKinds(task).includes(kind))) return [];
    return uncheckedTask(task, kind, routes, written);
  });

  return {
    obstacles: [...elsewhere.filter((task) => !stopped.includes(task)).map(findingOf), ...files.flatMap(fileObstacles)],
    stops: stopped.filter((task) => routes.reachOf(task) !== "never").map(findingOf),
    unchecked,
    skipped,
    verified,
    dependent,
    refusedEntries: problems,
    doubtfulEntries: doubts,
    copy: withStandIns(remaining, stopped, "stop"),
  };
}

function placeFields(task: PlacedTask): Pick<TaskFinding, "name" | "file" | "line"> {
  return { name: titleOf(task), file: task.file, line: task.line };
}

/** Prefers `on_node`. A `skip` is offered only if it is accepted together with the other offered ones. */
function suggestEntries(
  tasks: readonly PlacedTask[],
  skipped: readonly PlacedTask[],
  files: ShippedFiles,
  written: readonly PlacedTask[],
): (task: PlacedTask) => Pick<TaskFinding, "entry" | "whyNoEntry"> {
  const candidates = new Set([...skipped, ...tasks.filter((task) => whyNotOnNode(task) !== null)]);
  const refused = new Map<PlacedTask, string>();
  for (let known = 0; known !== candidates.size;) {
    known = candidates.size;
    for (const [task, { message }] of whyNotSkipped([...candidates], files, written)) {
      candidates.delete(task);
      refused.set(task, message);
    }
  }

  return (task) => {
    const text = entryTextFor(task, written);
    if (text === null) return { entry: null, whyNoEntry: "it has neither a name nor a line of its own" };
    const whyNoEntry = refused.get(task);
    if (whyNoEntry !== undefined) return { entry: null, whyNoEntry };
    return { entry: { key: whyNotOnNode(task) === null ? "allow.on_node" : "skip", task: text } };
  };
}

const SHARES_ANCHOR = ", and shares its text through a YAML anchor";

const WHY_NO_STOP: Readonly<Record<Reach, string>> = {
  always: "",
  handler: ", and is a handler",
  rescue: ", and is part of a rescue",
  result: ", and its condition depends on a result that check mode may lack",
  conditional: SHARES_ANCHOR,
  never: SHARES_ANCHOR,
};

function describeOtherMachine(task: PlacedTask, reach: Reach | null): string {
  const uses = otherMachineUses(task).map(({ name }) => name);
  const more = reach === null ? ", so a node on which its condition holds stops" : WHY_NO_STOP[reach];
  return `the task ${describeTask(task)} uses ${uses.join(" and ")}, which needs a controller or another host${more}`;
}

function uncheckedTask(
  task: PlacedTask,
  kind: Unverifiable["kind"],
  routes: TaskRoutes,
  written: readonly PlacedTask[],
): UncheckedTask {
  const text = coveredKinds(task).includes(kind) ? entryTextFor(task, written) : null;
  return {
    ...placeFields(task),
    reason: explainUnverifiable({ kind, task: describeTask(task) }),
    entry: text === null ? null : { key: "verify", task: text },
    kind,
    task,
    isConditional: routes.reachOf(task) !== "always",
  };
}

function fileObstacles(file: ShippedFiles[number]): readonly TaskFinding[] {
  const text = textOf(file);
  const at = (marker: RegExp, what: string): readonly TaskFinding[] => {
    const line = text.slice(0, Math.max(0, text.search(marker))).split("\n").length;
    return [{ name: null, file: file.name, line, reason: `${file.name}:${line} ${what}`, entry: null }];
  };
  if (hasVaultText(text)) return at(/\$ANSIBLE_VAULT;\d/, "is encrypted with Ansible Vault");

  const isMain = YAML_FILE.test(file.name) && /^[^/]+\/\w+\/main\.ya?ml$/.test(file.name);
  if (isMain && readAnsibleDocument(file.content) === null)
    return [{ name: null, file: file.name, line: 1, reason: `${file.name} is not valid YAML`, entry: null }];

  const isDelegated = dependenciesIn(file).some(
    (dependency) => "delegate_to" in mapOrEmpty(dependency) || "run_once" in mapOrEmpty(dependency),
  );
  return isDelegated ? at(/^[^#\n]*\b(delegate_to|run_once)\b/m, "delegates a dependency to another machine") : [];
}
