import type { ShippedFiles } from "../contract.ts";
import { escapesCheckMode, isHandlerFile, type PlacedTask } from "./analyze-role.ts";
import { decidedByResults } from "./registered-results.ts";
import { shortModuleName } from "./role-tasks.ts";
import { isStandIn } from "./stand-ins.ts";
import type { TaskRoutes } from "./task-routes.ts";
import type { Unverifiable } from "./unverifiable.ts";

const SKIPPED_MODULES = new Set(["command", "shell", "script", "raw", "uri", "wait_for", "tempfile", "expect"]);
const READING_MODULES = new Set(["debug", "fail", "assert", "set_fact", "include_vars", "stat", "slurp", "find"]);

const OTHER_SYSTEM_CONDITION = /(os_family|distribution|system)[^=]{0,16}==\W*(?!debian|ubuntu|linux)[a-z]/i;
const OTHER_SYSTEM_FILE = /\b(redhat|suse|(free|open)bsd|archlinux|solaris|alpine|darwin|windows)\b/i;

function isWrittenToRepeat({ args }: PlacedTask): boolean {
  return /^(restarted|reloaded|touch)$/.test(String(args.state));
}

/** Returns what check mode may report about a task that has a `verify`, without making its role claimed. */
export function coveredKinds(task: PlacedTask): readonly Unverifiable["kind"][] {
  const kinds = ["skipped", "excluded", "dependent", "ended"] as const;
  return isWrittenToRepeat(task) ? [...kinds, "changed"] : kinds;
}

function alwaysEndsPlay(task: PlacedTask, routes: TaskRoutes): boolean {
  const isEnding = shortModuleName(task) === "meta" && /^end_(play|host|batch|role)$/.test(String(task.args._raw));
  return isEnding && routes.reachOf(task) === "always";
}

function isImport(task: PlacedTask): boolean {
  return shortModuleName(task).startsWith("import_");
}

/**
 * A `verify` does not give its task a result in check mode. Returns the tasks that may change the node in a real run, but that
 * check mode may leave out for that reason.
 */
export function findDependentTasks(
  verified: readonly PlacedTask[],
  files: ShippedFiles,
  tasks: readonly PlacedTask[],
  routes: TaskRoutes,
): readonly PlacedTask[] {
  const sources = verified.filter((task) => !isWrittenToRepeat(task) || predictUnchecked(task, routes) === "excluded");
  if (sources.length === 0) return [];

  const isDecided = decidedByResults(sources, files, tasks);
  return tasks
    .filter((task) => isRun(task, routes) && !isImport(task) && !READING_MODULES.has(shortModuleName(task)))
    .filter((task) => [task, ...routes.includersOf(task).filter(isImport)].some(isDecided));
}

function isRun(task: PlacedTask, routes: TaskRoutes): boolean {
  return !["never", "handler", "rescue"].includes(routes.reachOf(task)) && !isHandlerFile(task.file);
}

/** Predicts why check mode cannot read a task back on Debian or Ubuntu, or returns null. Only a node can tell for certain. */
export function predictUnchecked(task: PlacedTask, routes: TaskRoutes): Unverifiable["kind"] | null {
  const module = shortModuleName(task);
  const includers = routes.includersOf(task);
  const conditions = [task, ...includers].flatMap((one) => one.conditions).join("\n");

  const isForOtherSystem =
    (OTHER_SYSTEM_CONDITION.test(conditions) && !/debian|ubuntu/i.test(conditions)) ||
    OTHER_SYSTEM_FILE.test(task.file.replace(/^[^/]+/, ""));
  if (!isRun(task, routes) || isForOtherSystem || isStandIn(task)) return null;

  // Ansible reports an include that it leaves out, but each task of such an import.
  const isExcluded = ({ conditions: own }: PlacedTask): boolean => own.join().includes("ansible_check_mode");
  if (isImport(task) || includers.some((one) => isExcluded(one) && !isImport(one))) return null;
  if (conditions.includes("ansible_check_mode")) return "excluded";
  if (alwaysEndsPlay(task, routes)) return "ended";

  // A task under a condition on a result is taken to be guarded by it, which is the usual reason for one.
  if (/\bchanged\b/.test(conditions)) return null;
  const alwaysChanges = isWrittenToRepeat(task) && task.args.modification_time === undefined;
  if (!SKIPPED_MODULES.has(module)) return alwaysChanges ? "changed" : null;
  if (escapesCheckMode(task)) return task.keywords.changed_when === undefined && module !== "uri" ? "changed" : null;
  const isGuarded =
    (task.args.creates ?? task.args.removes) !== undefined || /\b(stat|rc|stdout|exists)\b/.test(conditions);
  return isGuarded ? null : "skipped";
}
