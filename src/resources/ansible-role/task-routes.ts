import { baseName } from "../../kit/paths.ts";
import type { ShippedFiles } from "../contract.ts";
import {
  dependenciesIn,
  dependencyName,
  expressionsInValue,
  isHandlerFile,
  type PlacedTask,
  TASK_FILE,
  withoutIdleHandlers,
} from "./analyze-role.ts";
import { decidingExpressions, unforeseeableVariables, variablesIn } from "./registered-results.ts";
import { conditionsOf, mapOrEmpty, shortModuleName } from "./role-tasks.ts";

/**
 * When a run reaches a task. Check mode can tell whether it reaches a `conditional` one, but not one in a `handler`, in a
 * `rescue` or behind a condition on a `result`.
 */
export type Reach = "always" | "handler" | "rescue" | "result" | "conditional" | "never";

/** If several routes lead to a task, the first of these decides. */
const PRECEDENCE: readonly Reach[] = ["always", "handler", "rescue", "result", "conditional"];

export interface TaskRoutes {
  reachOf(task: PlacedTask): Reach;
  /** Returns the tasks that include a task's file, from the innermost, as far as there is only one route. */
  includersOf(task: PlacedTask): readonly PlacedTask[];
  /** Returns the files that only this task includes, directly or not. */
  filesBelow(task: PlacedTask): ReadonlySet<string>;
}

/** One file leads to another through an include, an import or a dependency. */
interface Route {
  readonly from: string;
  readonly to: string;
  readonly reach: Reach;
  readonly task: PlacedTask | null;
}

/** Follows the includes and dependencies of a role. A computed name may lead to any file that nothing else includes. */
export function traceRoutes(files: ShippedFiles, tasks: readonly PlacedTask[]): TaskRoutes {
  const names = files.map(({ name }) => name);
  const unforeseeable = unforeseeableVariables(files, tasks);
  const isForeseeable = (expressions: readonly string[]): boolean =>
    ![...variablesIn(expressions)].some((name) => unforeseeable.has(name));
  const reachUnder = (conditions: readonly string[], deciding = conditions): Reach => {
    if (conditions.length === 0) return "always";
    return isForeseeable(deciding) ? "conditional" : "result";
  };
  const ownReach = (task: PlacedTask): Reach =>
    task.isInRescue ? "rescue" : reachUnder(task.conditions, decidingExpressions(task));

  const active = withoutIdleHandlers(tasks);
  const roots = new Map<string, Reach>([
    ...entryFiles(roleOf(names[0] ?? ""), "main", names).map((name) => [name, "always"] as const),
    ...names.filter(isHandlerFile).map((name) => [name, "handler"] as const),
  ]);
  const written: readonly Route[] = [
    ...active.flatMap((task) =>
      includedFiles(task, names).map((to) => ({ from: task.file, to, reach: ownReach(task), task })),
    ),
    ...files.flatMap((file) =>
      dependenciesIn(file).flatMap((dependency) => {
        const reach = reachUnder(conditionsOf(mapOrEmpty(dependency).when));
        return entryFiles(dependencyName(dependency), "main", names).map((to) => ({
          from: file.name,
          to,
          reach,
          task: null,
        }));
      }),
    ),
  ];

  const unnamed = names.filter((name) => !roots.has(name) && !written.some(({ to }) => to === name));
  const computed = active.flatMap((task) => {
    const choice = [...decidingExpressions(task), ...expressionsInValue(task.args)];
    const reach = follow(ownReach(task), isForeseeable(choice) ? "conditional" : "result");
    return possiblyIncludedFiles(task, unnamed).map((to) => ({ from: task.file, to, reach, task }));
  });

  const routes = [...written, ...computed];
  const reaches = spread(roots, routes);
  const routesTo = Map.groupBy(routes, ({ to }) => to);
  return {
    reachOf: (task) => {
      // Outside the directories for tasks, a list may be data, so nothing there is taken for an unused task.
      const outer = reaches.get(task.file) ?? (TASK_FILE.test(task.file) ? [] : ["always" as const]);
      const all = [...outer].map((reach) => follow(reach, ownReach(task)));
      return PRECEDENCE.find((reach) => all.includes(reach)) ?? "never";
    },
    includersOf: (task) => {
      const chain = new Set([task]);
      for (const { file } of chain) {
        const [route, ...others] = routesTo.get(file) ?? [];
        if (route?.task && others.length === 0 && !roots.has(file)) chain.add(route.task);
      }
      return [...chain].slice(1);
    },
    filesBelow: (task) => {
      const without = spread(
        roots,
        routes.filter((route) => route.task !== task),
      );
      return new Set([...reaches.keys()].filter((name) => !without.has(name)));
    },
  };
}

function follow(outer: Reach, inner: Reach): Reach {
  const isDecided = outer !== "always" && outer !== "conditional";
  return isDecided || inner === "always" ? outer : inner;
}

function spread(roots: ReadonlyMap<string, Reach>, routes: readonly Route[]): ReadonlyMap<string, ReadonlySet<Reach>> {
  const routesFrom = Map.groupBy(routes, ({ from }) => from);
  const reaches = new Map<string, Set<Reach>>();
  const pending = [...roots];
  for (const [file, reach] of pending) {
    const known = reaches.get(file) ?? new Set();
    if (known.has(reach)) continue;
    reaches.set(file, known.add(reach));
    for (const route of routesFrom.get(file) ?? []) pending.push([route.to, follow(reach, route.reach)]);
  }
  return reaches;
}

function roleOf(file: string): string {
  return file.split("/")[0] ?? "";
}

/** Returns the files that Ansible loads to run a role: its tasks, and the list of its dependencies. */
function entryFiles(role: string, tasksFrom: string, names: readonly string[]): readonly string[] {
  return [`tasks/${tasksFrom}`, "meta/main"]
    .flatMap((path) => ["", ".yml", ".yaml", ".json"].map((extension) => `${baseName(role)}/${path}${extension}`))
    .filter((name) => names.includes(name));
}

function includesRole(task: PlacedTask): boolean {
  return /^(include|import)_role$/.test(shortModuleName(task));
}

/** Returns the name of the file that a task includes, as it is written, or null if it includes none. */
function includedName(task: PlacedTask): string | null {
  if (!/^(include|(include|import)_tasks)$/.test(shortModuleName(task))) return null;
  return String(task.args.file ?? task.args._raw)
    .trim()
    .replace(/\s+\w+=.*$/s, "");
}

function includedFiles(task: PlacedTask, names: readonly string[]): readonly string[] {
  if (includesRole(task))
    return entryFiles(String(task.args.name ?? task.args.role), String(task.args.tasks_from ?? "main"), names);
  const name = includedName(task);
  if (name === null) return [];

  const role = roleOf(task.file);
  const directories = [task.file.replace(/\/[^/]*$/, ""), `${role}/tasks`, role, ".", "./tasks"];
  const candidates = directories.map((directory) => withoutDots(`${directory}/${name}`));
  return candidates.filter((candidate) => names.includes(candidate)).slice(0, 1);
}

function withoutDots(path: string): string {
  const shorter = path.replace(/\/\.(?=\/)|\/(?!\.\.\/)[^/]+\/\.\.(?=\/)/, "");
  return shorter === path ? path : withoutDots(shorter);
}

/** A path that is computed, or leaves the role, is matched by the literal parts of its last name. */
function possiblyIncludedFiles(task: PlacedTask, unnamed: readonly string[]): readonly string[] {
  if (includesRole(task)) {
    const role = String(task.args.name ?? task.args.role);
    const isComputed = `${role}${task.args.tasks_from}`.includes("{");
    const isOfRole = (name: string): boolean => role.includes("{") || roleOf(name) === role;
    return isComputed ? unnamed.filter((name) => /^[^/]+\/(tasks|meta)\//.test(name) && isOfRole(name)) : [];
  }

  const name = includedName(task);
  if (name === null || !/\{|\.\./.test(name)) return [];
  const literals = baseName(name.replace(/\{[{%].*?[}%]\}/gs, "*")).split("*");
  const isNear = (file: string): boolean => roleOf(file) === roleOf(task.file) || name.includes("..");
  return unnamed.filter(
    (file) => TASK_FILE.test(file) && isNear(file) && literals.every((part) => baseName(file).includes(part)),
  );
}
