import { type PlacedTask, roleTasks, textOf } from "../../../resources/ansible-role/analyze-role.ts";
import { shortModuleName } from "../../../resources/ansible-role/role-tasks.ts";
import type { ShippedFiles } from "../../../resources/contract.ts";

/** A file on the controller that a task or a template reads. Its name may contain Jinja. */
export interface FileReference {
  readonly name: string;
  /** The subdirectory of a role in which Ansible looks for it. */
  readonly subdirectory: string;
  /** The name of the shipped file that has the reference. */
  readonly from: string;
}

/** The arguments of each module that name a file on the controller, after the subdirectory in which Ansible looks for it. */
const FILE_ARGUMENTS: ReadonlyMap<string, readonly [subdirectory: string, ...keys: string[]]> = new Map([
  ["copy", ["files", "src"]],
  ["unarchive", ["files", "src"]],
  ["patch", ["files", "src"]],
  ["script", ["files", "cmd", "_raw"]],
  ["template", ["templates", "src"]],
  ["include_vars", ["vars", "file", "dir", "_raw"]],
  ["include", ["tasks", "file", "_raw"]],
  ["include_tasks", ["tasks", "file", "_raw"]],
  ["import_tasks", ["tasks", "file", "_raw"]],
]);

export function argumentReferences(
  module: string,
  args: Readonly<Record<string, unknown>>,
  from: string,
): readonly FileReference[] {
  const [subdirectory = "", ...keys] = FILE_ARGUMENTS.get(module) ?? [];
  const [given] = keys.flatMap((key) => args[key] ?? []).map(String);
  const isRemote = /^(true|yes)$|\{\{/i.test(String(args.remote_src)) || /^(false|no)$/i.test(String(args.copy));
  if (given === undefined || isRemote) return [];
  const name = module === "script" ? (/^(?:\{\{.*?\}\}|\S)+/.exec(given)?.[0] ?? "") : given;
  return [{ name, subdirectory, from }];
}

function taskReferences(task: PlacedTask): readonly FileReference[] {
  const { with_fileglob: globs = [], with_file: names = [] } = task.keywords;
  return [
    ...[globs, names].flat().map((name) => ({ name: String(name), subdirectory: "files", from: task.file })),
    ...argumentReferences(shortModuleName(task), task.args, task.file),
  ];
}

const TERM = String.raw`"[^"\n]*"|'[^'\n]*'|\w+(?:\.\w+|\[[^\]\n]*\])*`;
const CONCATENATION = String.raw`((?:${TERM})(?:\s*[+~]\s*(?:${TERM}))*)`;
const FILE_LOOKUP = new RegExp(
  String.raw`\b(?:lookup|query|q)\(\s*["'](?:ansible\.builtin\.)?(file|template|fileglob)["']\s*,\s*${CONCATENATION}\s*(\S)`,
  "g",
);
const TEMPLATE_INCLUDE = new RegExp(
  String.raw`\{%[-+]?\s*(include|import|from|extends)\s+${CONCATENATION}\s*(\S)`,
  "g",
);

/** Returns the files that the lookups and includes of some Jinja read. */
export function referencesInText(text: string, from: string): readonly FileReference[] {
  return [...text.matchAll(FILE_LOOKUP), ...text.matchAll(TEMPLATE_INCLUDE)].map(
    ([, kind = "", code = "", next = ""]) => {
      const terms = code.match(new RegExp(TERM, "g")) ?? [];
      const parts = terms.map((term) => (/^["']/.test(term) ? term.slice(1, -1) : `{{ ${term} }}`));
      return {
        name: parts.join("") + (/[+~|(]/.test(next) ? "{{ rest }}" : ""),
        subdirectory: kind.startsWith("file") ? "files" : "templates",
        from,
      };
    },
  );
}

export function referencesIn(files: ShippedFiles): readonly FileReference[] {
  return [
    ...roleTasks(files).flatMap(taskReferences),
    ...files.flatMap((file) => referencesInText(textOf(file), file.name)),
  ];
}
