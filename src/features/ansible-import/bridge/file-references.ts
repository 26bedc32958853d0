import { type PlacedTask, roleTasks, textOf } from "../../../resources/ansible-role/analyze-role.ts";
import { mapOrEmpty, shortModuleName } from "../../../resources/ansible-role/role-tasks.ts";
import type { ShippedFiles } from "../../../resources/contract.ts";

/** A file on the controller that a task or a template reads. Its name may contain Jinja. */
export interface FileReference {
  readonly name: string;
  /** The subdirectory of a role in which Ansible looks for it. */
  readonly subdirectory: string;
  /** The name of the shipped file that has the reference. */
  readonly from: string;
  /** True if the role would not fail without the file, but use another one. */
  readonly isOptional?: boolean;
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

const FILE_LOOP = /^with_(\w+\.\w+\.)?(file|fileglob|filetree)$/;
const FIRST_FOUND = /first_found["']\s*,\s*(?:(\w+)\s*[,)]|\[(.*?)\]\s*[,)])/;

/** Returns the files that a task loops over, or chooses from with `first_found`. */
export function loopReferences(
  module: string,
  { args, keywords }: Pick<PlacedTask, "args" | "keywords">,
  from: string,
): readonly FileReference[] {
  const looped = Object.entries(keywords).flatMap(([key, names]) => (FILE_LOOP.test(key) ? names : []));
  const [, variable = "", list = ""] = FIRST_FOUND.exec([...Object.values(args), keywords.loop].join("\n")) ?? [];
  const listed = [...list.matchAll(new RegExp(CONCATENATION, "g"))].map(([code]) => concatenated(code));
  const terms = [keywords.with_first_found ?? mapOrEmpty(keywords.vars)[variable] ?? listed].flat();
  const [subdirectory = "files"] = FILE_ARGUMENTS.get(module) ?? [];
  return [
    ...looped.map((name) => ({ name: String(name), subdirectory: "files", from })),
    ...terms.flatMap(alternativeNames).map((name) => ({ name, subdirectory, from, isOptional: true })),
  ];
}

function alternativeNames(term: unknown): readonly string[] {
  if (typeof term === "string") return [term];
  const { files = [], paths } = mapOrEmpty(term);
  const prefixes = paths === undefined ? [""] : [paths].flat().map((path) => `${String(path).replace(/\/$/, "")}/`);
  return prefixes.flatMap((prefix) => [files].flat().map((file) => prefix + String(file)));
}

function taskReferences(task: PlacedTask): readonly FileReference[] {
  return [
    ...loopReferences(shortModuleName(task), task, task.file),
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

/** Converts a concatenation of strings and variables to a template. */
function concatenated(code: string): string {
  const terms = code.match(new RegExp(TERM, "g")) ?? [];
  return terms.map((term) => (/^["']/.test(term) ? term.slice(1, -1) : `{{ ${term} }}`)).join("");
}

/** Returns the files that the lookups and includes of some Jinja read. */
export function referencesInText(text: string, from: string): readonly FileReference[] {
  return [...text.matchAll(FILE_LOOKUP), ...text.matchAll(TEMPLATE_INCLUDE)].map(
    ([, kind = "", code = "", next = ""]) => {
      return {
        name: concatenated(code) + (/[+~|(]/.test(next) ? "{{ rest }}" : ""),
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
