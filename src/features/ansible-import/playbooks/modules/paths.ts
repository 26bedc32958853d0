import { baseName } from "../../../../kit/paths.ts";
import type { TemplateValue } from "../../../../templates/jinja/value.ts";
import { untranslatable } from "../findings.ts";
import { ansibleList, containsJinja, parentDirectoryOf, toJinjaExpression, withJinjaFilters } from "../values.ts";
import {
  guardedCommandResource,
  type ImportedResourceFields,
  type ModuleArguments,
  mayBeOmitted,
  sh,
} from "./module.ts";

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

export const FILE_ATTRIBUTES = ["owner", "group", "mode"] as const;

/**
 * Returns the owner, group and mode of a path that a task writes. As in Ansible, an existing path keeps those that the
 * task does not state, and a new one belongs to the user who runs the task.
 */
export function newFileAttributes(args: ModuleArguments, isDirectory = false): ImportedResourceFields {
  const stated = taskFileAttributes(args, isDirectory);
  const owner = args.user === undefined ? stated.owner : args.valueOr(args.user, "owner");
  const group = args.group === undefined ? stated.group : args.valueOr(args.group, "group");
  const kept = FILE_ATTRIBUTES.filter((key) => stated[key] === undefined);
  const optional = FILE_ATTRIBUTES.filter((key) => mayBeOmitted(stated[key])).map(
    (key) => ` + (['${key}'] if ${toJinjaExpression(stated[key] ?? null)} is none else [])`,
  );

  const fixed = kept.length === 0 ? undefined : kept;
  return {
    owner: owner === "root" ? undefined : owner,
    group: group === "root" ? undefined : group,
    mode: stated.mode,
    preserve: optional.length === 0 ? fixed : `{{ ${toJinjaExpression(kept)}${optional.join("")} }}`,
  };
}

/** Returns the attributes of a resource that two tasks manage. The later task decides those that it states. */
export function mergedAttributes(
  earlier: ImportedResourceFields,
  later: ImportedResourceFields,
): ImportedResourceFields {
  if (typeof earlier.preserve === "string") return {};

  const states = (fields: ImportedResourceFields, key: string): boolean => {
    const hasDefaults = fields.type === "file" ? (fields.content ?? fields.source) !== undefined : !fields.recurse;
    return hasDefaults ? !ansibleList(fields.preserve).includes(key) : fields[key] !== undefined;
  };
  const preserve = ansibleList(earlier.preserve).filter((key) => !states(later, String(key)));
  return {
    ...Object.fromEntries(FILE_ATTRIBUTES.map((key) => [key, (states(later, key) ? later : earlier)[key]])),
    preserve: preserve.length === 0 ? undefined : preserve,
  };
}

export function attributeOnlyResources(args: ModuleArguments, path: string): readonly ImportedResourceFields[] {
  const additions = addedPermissions(args, path);
  const stated = taskFileAttributes(args);
  const resources = Object.values(stated).some((value) => value !== undefined)
    ? [{ type: "file", path, ...stated }]
    : [];
  return [...resources, ...additions];
}

/** Returns a command for a mode that only adds permissions, such as `u+x`, and takes that mode out of the arguments. */
export function addedPermissions(args: ModuleArguments, path: string): readonly ImportedResourceFields[] {
  const mode = args.settled("mode") ?? "";
  if (!/^([ugoa]*\+[rx]+|[ugoa]+\+[rwx]+)(,[ugoa]+\+[rwx]+)*$/.test(mode)) return [];
  args.remove("mode");
  const explicit = mode.replace(/^\+/, "a+");
  const unless = sh`find -H ${path} -maxdepth 0 -perm ${`-${explicit}`} | grep -q .`;
  return [guardedCommandResource(sh`chmod ${explicit} ${path}`, unless)];
}

/** Returns the path of the file that a task writes, appending the source's name if `dest` is a directory. */
export function taskDestinationPath(args: ModuleArguments, sourceKey: "src" | "url"): string {
  const path = args.path("dest");
  const isDirectory = (path: string): boolean => /(\/|\.d|\/sites-\w+)$/.test(path) || args.earlier.isDirectory(path);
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
