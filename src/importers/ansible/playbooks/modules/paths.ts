import type { TemplateValue } from "../../../../templates/jinja/value.ts";
import { untranslatable } from "../findings.ts";
import { baseName, containsJinja, parentDirectoryOf, withJinjaFilters } from "../values.ts";
import { guardedCommandResource, type ImportedResourceFields, type ModuleArguments, sh } from "./module.ts";

export const PATH_ARGUMENT_NAMES = ["path", "dest", "destfile", "name"];

export function fileModeOf(args: ModuleArguments, key: string, isDirectory: boolean): TemplateValue | undefined {
  const mode = args.value(key);
  if (typeof mode === "number") {
    const octal = mode.toString(8).padStart(4, "0");
    args.caveat(
      `Ansible reads mode: ${mode} as a decimal number, which is ${octal}`,
      "Correct the mode if that was not intended.",
    );
    return octal;
  }
  if (containsJinja(mode) && args.possibleValues(key).some((value) => typeof value === "number"))
    untranslatable("the mode is a variable with a decimal number", "Quote it, with a leading zero.");
  if (typeof mode !== "string" || containsJinja(mode)) return mode;
  if (/^(0o)?[0-7]+$/.test(mode)) return mode.replace("o", "");
  const digits = new Map<string, number>();
  for (const clause of mode.split(",")) {
    const [, who = "?", rights = ""] =
      /^([ugoa]+)(?:=([rwxX]*)|-rwx)$/.exec(isDirectory ? clause.replace("X", "x") : clause.replace("X", "?")) ?? [];
    const digit = 4 * Number(rights.includes("r")) + 2 * Number(rights.includes("w")) + Number(rights.includes("x"));
    for (const letter of who.replace("a", "ugo")) digits.set(letter, digit);
  }
  if (digits.size !== 3 || digits.has("?"))
    untranslatable(`mode: ${mode} depends on the current mode`, "Write the mode in octal.");
  return `0${digits.get("u")}${digits.get("g")}${digits.get("o")}`;
}

export function taskFileAttributes(args: ModuleArguments, isDirectory = false): ImportedResourceFields {
  return { owner: args.value("owner"), group: args.value("group"), mode: fileModeOf(args, "mode", isDirectory) };
}

/**
 * Returns the owner, group and mode of a path that a task creates. Ownership defaults to the user who runs the task.
 */
export function newFileAttributes(args: ModuleArguments, isDirectory = false): ImportedResourceFields {
  const { owner = args.user, group = args.group, mode } = taskFileAttributes(args, isDirectory);
  return { owner: owner === "root" ? undefined : owner, group: group === "root" ? undefined : group, mode };
}

export function attributeOnlyResources(args: ModuleArguments, path: string): readonly ImportedResourceFields[] {
  const stated = taskFileAttributes(args);
  return Object.values(stated).some((value) => value !== undefined) ? [{ type: "file", path, ...stated }] : [];
}

/** Returns the path of the file that a task writes, appending the source's name if `dest` is a directory. */
export function taskDestinationPath(args: ModuleArguments, sourceKey: "src" | "url"): string {
  const path = args.path("dest");
  const isDirectory = (one: string): boolean => /(\/|\.d|\/sites-\w+)$/.test(one) || args.earlier.isDirectory(one);
  if (!args.everyText("dest").every(isDirectory)) return path;
  let source = args.text(sourceKey);
  if (sourceKey === "url" && args.everyText("url").some((url) => url.includes("?")))
    source = containsJinja(source) ? withJinjaFilters(source, "split('?') | first") : source.replace(/\?.*/, "");
  return `${path}/${/\{\{|\}\}/.test(baseName(source)) ? withJinjaFilters(source, "basename") : baseName(source)}`;
}

function mayLackParent(args: ModuleArguments, ...names: readonly string[]): boolean {
  return !args
    .everyPath(...names)
    .every((path) => path.includes("/") && args.earlier.providesDirectory(parentDirectoryOf(path)));
}

/**
 * Returns a command that creates a path's parent directory, as some modules do. A `directory` resource would also
 * change an existing directory.
 */
export function createParentCommands(
  args: ModuleArguments,
  ...names: readonly string[]
): readonly ImportedResourceFields[] {
  if (!mayLackParent(args, ...names)) return [];
  const path = args.path(...names);
  const parent = /[}%]\}[^/]*$/.test(path) ? withJinjaFilters(path, "dirname") : parentDirectoryOf(path);
  return [guardedCommandResource(sh`mkdir -p ${parent}`, directoryCheck(parent), args.user)];
}

/**
 * Returns a shell check that a directory exists. `creates` must be unique per path, and validation rejects `test -d` on
 * standard directories.
 */
export function directoryCheck(path: string): string {
  return sh`stat -Lc %A ${path} | grep -q ^d`;
}
