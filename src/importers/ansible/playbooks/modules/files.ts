import { isList, isMap, type TemplateValue } from "../../../../templates/jinja/value.ts";
import { STANDARD_DIRECTORY } from "../earlier-tasks.ts";
import { untranslatable } from "../findings.ts";
import { baseName, containsJinja, toJinjaExpression } from "../values.ts";
import {
  guardedCommandResource,
  type ImportedResourceFields,
  type ModuleArguments,
  type ModuleTranslators,
  sh,
  shellOptions,
} from "./module.ts";
import {
  attributeOnlyResources,
  directoryCheck,
  fileModeOf,
  newFileAttributes,
  PATH_ARGUMENT_NAMES,
  taskDestinationPath,
  taskFileAttributes,
} from "./paths.ts";

/** Returns whether a value is a list, a map, or an expression that may evaluate to either. */
function mayBeCollection(value: TemplateValue): boolean {
  if (typeof value !== "string") return isList(value) || (isMap(value) && !("secret_ref" in value));
  return /^\{\{(?!.*\{\{).*\|\s*(combine|items2dict|dict2items|from_json|list)(\([^|]*\))?\s*\}\}$/s.test(value);
}

export function inlineContent(content: TemplateValue): ImportedResourceFields {
  if (typeof content === "object" && !(isMap(content) && "secret_ref" in content))
    untranslatable("the content is not text", "Pass a variable through to_json.");
  return { content, template: containsJinja(content) || undefined };
}

/**
 * Returns a command that creates a `dest` ending in a slash, as Ansible does. A `directory` resource would also change
 * an existing directory.
 */
function createdDestination(args: ModuleArguments): readonly ImportedResourceFields[] {
  args.ignore("directory_mode");
  if (
    !args.settled("dest")?.endsWith("/") ||
    args.everyPath("dest").every((one) => args.earlier.providesDirectory(one))
  )
    return [];
  const path = args.path("dest");
  const { owner, group } = newFileAttributes(args);
  const options = shellOptions({ "-o": owner, "-g": group, "-m": fileModeOf(args, "directory_mode", true) });
  const create = `create() { test -d "$1" || { create "$(dirname "$1")" && install -d${options} "$1"; }; }\n`;
  return [
    {
      type: "command",
      run: options === "" ? sh`mkdir -p ${path}` : create + sh`create ${path}`,
      unless: directoryCheck(path),
    },
  ];
}

function wholeFile(args: ModuleArguments, content: ImportedResourceFields): readonly ImportedResourceFields[] {
  args.ignore("backup", "unsafe_writes");
  args.allow({ follow: false, decrypt: true, trim_blocks: true, lstrip_blocks: false });
  return [
    ...createdDestination(args),
    {
      type: "file",
      path: taskDestinationPath(args, "src"),
      ...content,
      ...newFileAttributes(args),
      validate: args.value("validate"),
      create_only: !args.isOn("force", true) || undefined,
    },
  ];
}

function remoteCopy(args: ModuleArguments): readonly ImportedResourceFields[] {
  args.ignore("backup");
  if (args.settled("src")?.endsWith("/")) untranslatable("the source is a directory on the node");
  const [source, path] = [args.path("src"), taskDestinationPath(args, "src")];
  const unless = args.isOn("force", true) ? sh`cmp -s ${source} ${path}` : sh`test -e ${path}`;
  return [
    ...createdDestination(args),
    guardedCommandResource(sh`cp -fT --no-preserve=mode ${source} ${path}`, unless, args.user),
    ...attributeOnlyResources(args, path),
  ];
}

function copy(args: ModuleArguments): readonly ImportedResourceFields[] {
  const content = args.value("content");
  if (typeof content === "string" && args.possibleValues("content").some(mayBeCollection)) {
    // Ansible's copy writes a list or map as JSON, where a template would print it in Python's notation.
    const value = toJinjaExpression(content);
    return wholeFile(args, inlineContent(`{{ ${value} if ${value} is string else ${value} | to_json }}`));
  }
  if (content !== undefined) return wholeFile(args, inlineContent(content));
  if (args.isOn("remote_src")) return remoteCopy(args);
  const source = String(args.raw("src"));
  if (!args.files.isDirectory(source))
    return wholeFile(args, args.files.ship(source, "files", /0$/.test(args.settled("mode") ?? "")));
  args.allow({ force: true });
  const { mode, ...owners } = newFileAttributes(args);
  const path = args.path("dest") + (source.endsWith("/") ? "" : `/${baseName(source)}`);
  return [
    {
      type: "directory",
      path,
      parents: true,
      ...args.files.ship(source, "files"),
      ...owners,
      mode: fileModeOf(args, "directory_mode", true),
      file_mode: mode,
    },
  ];
}

/** Matches extensions that clearly denote files. Other names, such as `example.org` or `conf.d`, may be directories. */
const FILE_EXTENSION =
  /\.(conf|cfg|cnf|ini|json|ya?ml|list|repo|service|socket|timer|txt|html|log|sh|t?gz|zip|deb|pem|crt)$/;

/** Returns the owner and group for a home directory, which would otherwise default to root. */
function homeOwners(args: ModuleArguments): ImportedResourceFields {
  const name = /^\/home\/([^/]+)$/.exec(args.path(...PATH_ARGUMENT_NAMES))?.[1];
  const groups = args.everyPath(...PATH_ARGUMENT_NAMES).map((path) => args.earlier.groups.get(baseName(path)));
  if (name === undefined || groups.includes(undefined)) return {};
  return {
    owner: args.value("owner") ?? name,
    group: args.value("group") ?? (new Set(groups).size === 1 ? groups[0] : name),
  };
}

function directory(args: ModuleArguments, path: string, recurse: boolean): readonly ImportedResourceFields[] {
  args.earlier.addDirectories(args.everyPath(...PATH_ARGUMENT_NAMES));
  const stated = taskFileAttributes(args, true);
  const statesNothing = Object.values(stated).every((value) => value === undefined);
  if (statesNothing && args.everyPath(...PATH_ARGUMENT_NAMES).every((one) => STANDARD_DIRECTORY.test(one))) return [];
  if (!recurse || statesNothing)
    return [{ type: "directory", path, parents: true, ...newFileAttributes(args, true), ...homeOwners(args) }];
  return [{ type: "directory", path, parents: true, ...taskFileAttributes(args), recurse }];
}

function file(args: ModuleArguments): readonly ImportedResourceFields[] {
  const path = args.path(...PATH_ARGUMENT_NAMES);
  const recurse = args.isOn("recurse");
  const force = args.flag("force");
  args.ignore("follow", "modification_time", "access_time");
  const isDirectory = args
    .everyText(...PATH_ARGUMENT_NAMES)
    .every((one) => one.endsWith("/") || args.earlier.isDirectory(one));
  switch (
    args.choice("state", [
      recurse || isDirectory ? "directory" : "file",
      "file",
      "directory",
      "link",
      "absent",
      "touch",
    ])
  ) {
    case "directory":
      return directory(args, path, recurse);
    case "link":
      if (
        [args.raw("owner"), args.raw("group"), args.raw("mode")].some(
          (value) => value !== undefined && value !== "root",
        )
      )
        args.caveat("the owner and mode of the link's target are not managed", "Set them on the target's resource.");
      return [{ type: "link", path, target: args.text("src"), force: force || undefined }];
    case "absent":
      args.ignore("owner", "group", "mode", "src");
      return [
        !isDirectory && args.everyText(...PATH_ARGUMENT_NAMES).every((one) => FILE_EXTENSION.test(one))
          ? { type: "file", path, state: "absent" }
          : { type: "directory", path, state: "absent", purge: true, force: true },
      ];
    case "touch":
      // The attributes also apply to a file that exists, which create_only would never compare.
      if (attributeOnlyResources(args, path).length > 0)
        return [
          { type: "command", run: sh`touch ${path}`, creates: path, user: args.user },
          ...attributeOnlyResources(args, path),
        ];
      return [{ type: "file", path, content: "", create_only: true, ...newFileAttributes(args) }];
    default:
      if (/^a?\+x$/.test(args.settled("mode") ?? ""))
        return [guardedCommandResource(sh`chmod a+x ${path}`, sh`find -H ${path} -maxdepth 0 -perm -111 | grep -q .`)];
      return attributeOnlyResources(args, path);
  }
}

export const FILE_MODULES: ModuleTranslators = {
  copy,
  file,
  template: (args) => wholeFile(args, args.files.ship(String(args.raw("src")), "templates")),
};
