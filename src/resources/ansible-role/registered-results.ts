import type { ShippedFiles } from "../contract.ts";
import { describeTask, expressionsInValue, expressionsOf, type PlacedTask, textOf } from "./analyze-role.ts";
import { mapOrEmpty, readAnsibleDocument, shortModuleName } from "./role-tasks.ts";

/** Returns the variables that some Jinja may read. `hostvars` and `vars` also reach one as an attribute or by a string. */
export function variablesIn(expressions: readonly string[]): ReadonlySet<string> {
  return new Set(
    expressions.flatMap((expression) => {
      if (/\b(hostvars|vars)\b/.test(expression)) return expression.match(/\w+/g) ?? [];
      const code = expression.replace(/"[^"\n{]*"|'[^'\n{]*'/g, '""');
      return code.match(/(?<![\w.])\w+/g) ?? [];
    }),
  );
}

/** Returns what decides whether a task runs, and for which items. */
export function decidingExpressions({ conditions, keywords }: PlacedTask): readonly string[] {
  const loops = Object.entries(keywords).filter(([key]) => key === "loop" || key.startsWith("with_"));
  return [...conditions, ...expressionsInValue(loops)];
}

/** These keywords are evaluated after the task has run, and so see its own result. */
const AFTERWARDS = new Set(["until", "changed_when", "failed_when"]);

function readsEarlierResult(task: PlacedTask, name: string): boolean {
  const isOwn = task.keywords.register === name;
  const keywords = Object.entries(task.keywords).filter(([key]) => !(isOwn && AFTERWARDS.has(key)));
  const expressions = expressionsInValue([Object.fromEntries(keywords), task.args, task.module]);
  return variablesIn([...task.conditions, ...expressions]).has(name);
}

/** What may read the result of a task. `tasks` are those of all files, in their order. */
export interface ResultReaders {
  readonly files: ShippedFiles;
  readonly tasks: readonly PlacedTask[];
  /** The tasks that never run. */
  readonly skipped: ReadonlySet<PlacedTask>;
}

/** Returns the variables that a task registers, or sets as facts. */
export function resultsOf(task: PlacedTask): readonly string[] {
  const facts = shortModuleName(task) === "set_fact" ? Object.keys(mapOrEmpty(task.args)) : [];
  const { register } = task.keywords;
  return [...(typeof register === "string" ? [register] : []), ...facts.filter((name) => name !== "cacheable")];
}

/** Names the first task or file that reads this result of a task, or returns null. */
export function findReader(source: PlacedTask, name: string, { files, tasks, skipped }: ResultReaders): string | null {
  // Roles reuse names such as `result`, so a task reads the nearest one above it. Without one, it may read that of any file.
  const nearest = new Map<string, PlacedTask>();
  for (const task of tasks) {
    const origin = nearest.get(task.file) ?? (task.file === source.file ? null : source);
    if (origin === source && !skipped.has(task) && readsEarlierResult(task, name)) return describeTask(task);
    if (resultsOf(task).includes(name) && (task === source || !skipped.has(task))) nearest.set(task.file, task);
  }

  const taskFiles = new Set(tasks.map(({ file }) => file));
  const others = files.filter((file) => !taskFiles.has(file.name) && textOf(file).includes(name));
  return others.find((file) => variablesIn([expressionsOf(file, textOf(file))]).has(name))?.name ?? null;
}

/** Returns the variables whose value in check mode says nothing about a real run: results, and all that follows from them. */
export function unforeseeableVariables(files: ShippedFiles, tasks: readonly PlacedTask[]): ReadonlySet<string> {
  return withDerivedVariables(["ansible_check_mode", ...resultNames(tasks)], files, tasks);
}

/** Returns a test for whether the result of one of `sources` decides if a task runs, or for which items. */
export function decidedByResults(
  sources: readonly PlacedTask[],
  files: ShippedFiles,
  tasks: readonly PlacedTask[],
): (task: PlacedTask) => boolean {
  const names = withDerivedVariables(resultNames(sources), files, tasks);
  const readsSource = (task: PlacedTask, name: string): boolean => {
    const nearest = tasks.findLast(
      ({ file, line, keywords }) => file === task.file && line < task.line && keywords.register === name,
    );
    return nearest === undefined || sources.includes(nearest);
  };
  return (task) =>
    [...variablesIn(decidingExpressions(task))].some((name) => names.has(name) && readsSource(task, name));
}

function resultNames(tasks: readonly PlacedTask[]): readonly string[] {
  return tasks.flatMap(({ keywords }) => keywords.register ?? []).map(String);
}

function withDerivedVariables(
  origins: readonly string[],
  files: ShippedFiles,
  tasks: readonly PlacedTask[],
): ReadonlySet<string> {
  const defined = (values: unknown, more: readonly string[] = []) =>
    Object.entries(mapOrEmpty(values)).map(([name, value]) => ({
      name,
      reads: [...variablesIn([...expressionsInValue(value), ...more])],
    }));
  const definitions = [
    ...tasks.flatMap((task) =>
      shortModuleName(task) === "set_fact" ? defined(task.args, decidingExpressions(task)) : [],
    ),
    ...tasks.flatMap(({ keywords }) => defined(keywords.vars)),
    ...files
      .filter(({ name }) => /^[^/]+\/(vars|defaults)\//.test(name))
      .flatMap(({ content }) => defined(readAnsibleDocument(content)?.value)),
  ];

  const names = new Set(origins);
  for (const known of names) for (const { name, reads } of definitions) if (reads.includes(known)) names.add(name);
  return names;
}
