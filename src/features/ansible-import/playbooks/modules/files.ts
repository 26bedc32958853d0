import { isTemplateName } from "../../../../desired/roles/written-keys.ts";
import { baseName } from "../../../../kit/paths.ts";
import { isMap, type TemplateValue } from "../../../../templates/jinja/value.ts";
import { STANDARD_DIRECTORY } from "../earlier-tasks.ts";
import { untranslatable } from "../findings.ts";
import { isParsedByAnsible, mayBeCollection, mayBeJsonText } from "../parsed-text.ts";
import { containsJinja, isSameJson, parentDirectoryOf, toJinjaExpression } from "../values.ts";
import {
  guardedCommandResource,
  type ImportedResourceFields,
  type ModuleArguments,
  type ModuleTranslators,
  mayBeOmitted,
  sh,
  shellOptions,
  shellWord,
} from "./module.ts";
import {
  addedPermissions,
  attributeOnlyResources,
  directoryCheck,
  FILE_ATTRIBUTES,
  fileModeOf,
  newFileAttributes,
  PATH_ARGUMENT_NAMES,
  taskDestinationPath,
  taskFileAttributes,
} from "./paths.ts";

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
    args.everyPath("dest").every((path) => args.earlier.providesDirectory(path))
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
  for (const path of args.isOn("force", true) ? args.everyPath("dest") : []) args.earlier.writtenFiles.add(path);
  args.allow({ follow: false, decrypt: true, trim_blocks: true, lstrip_blocks: false });

  const path = taskDestinationPath(args, "src");
  const additions = args.isOn("force", true) ? addedPermissions(args, path) : [];
  return [
    ...createdDestination(args),
    {
      type: "file",
      path,
      ...content,
      ...newFileAttributes(args),
      validate: args.value("validate"),
      create_only: !args.isOn("force", true) || undefined,
    },
    ...additions,
  ];
}

function remoteCopy(args: ModuleArguments): readonly ImportedResourceFields[] {
  args.ignore("backup");
  if (args.settled("src")?.endsWith("/")) untranslatable("the source is a directory on the node");

  const source = args.path("src");
  const path = taskDestinationPath(args, "src");
  const unless = args.isOn("force", true) ? sh`cmp -s ${source} ${path}` : sh`test -e ${path}`;
  return [
    ...createdDestination(args),
    guardedCommandResource(sh`cp -fT --no-preserve=mode ${source} ${path}`, unless, args.user),
    ...attributeOnlyResources(args, path),
  ];
}

function copy(args: ModuleArguments): readonly ImportedResourceFields[] {
  const content = args.valueAsText("content");
  if (typeof content === "string" && isParsedByAnsible(args.raw("content")))
    return wholeFile(args, inlineContent(`{% set text %}${content}{% endset %}{{ text | from_json | to_json }}`));
  if (typeof content === "string" && containsJinja(content) && args.possibleResults("content").some(mayBeJsonText)) {
    const value = toJinjaExpression(content.trimEnd());
    return wholeFile(
      args,
      inlineContent(
        `{% if ${value} is not string %}{{ ${value} | to_json }}{% elif ${value} is match('[[{]') %}{{ ${value} | from_json | to_json }}{% else %}${content}{% endif %}`,
      ),
    );
  }

  if (typeof content === "string" && args.possibleResults("content").some(mayBeCollection)) {
    // Ansible's copy writes a list or map as JSON, where a template would print it in Python's notation.
    const value = toJinjaExpression(content.trimEnd());
    return wholeFile(
      args,
      inlineContent(
        `{% if ${value} is iterable and ${value} is not string %}{{ ${value} | to_json }}{% else %}${content}{% endif %}`,
      ),
    );
  }
  if (content !== undefined) return wholeFile(args, inlineContent(content));
  if (args.isOn("remote_src")) return remoteCopy(args);

  const source = String(args.raw("src"));
  if (!args.files.isDirectory(source))
    return wholeFile(args, args.files.ship(source, "files", /0$/.test(args.settled("mode") ?? "")));
  return copiedTree(args, source);
}

const MAX_LISTED_FILES = 30;

/** Translates the copy of a directory. Ansible applies the attributes to all files, but only to directories that it creates. */
function copiedTree(args: ModuleArguments, source: string): readonly ImportedResourceFields[] {
  args.allow({ force: true, follow: false });
  args.ignore("backup");

  const attributes = newFileAttributes(args);
  const { mode, ...owners } = attributes;
  const path = args.path("dest") + (source.endsWith("/") ? "" : `/${baseName(source)}`);
  const directory = {
    type: "directory",
    path,
    parents: true,
    ...owners,
    mode: fileModeOf(args, "directory_mode", true),
  };

  const shipped = args.files.ship(source, "files");
  const names = [...args.files.files.keys()].flatMap((name) =>
    name.startsWith(`${String(shipped.source)}/`) ? name.slice(String(shipped.source).length) : [],
  );

  const statesNothing = isSameJson(attributes.preserve, FILE_ATTRIBUTES);
  if (!statesNothing && names.length > MAX_LISTED_FILES)
    args.caveat(
      "the owner and mode of directories that exist are now managed too",
      "Check that the destination and its subdirectories may get them.",
    );
  const literal = names.some(isTemplateName) && { template: false };
  if (statesNothing || names.length > MAX_LISTED_FILES)
    return [{ ...directory, ...shipped, ...literal, file_mode: mode }];

  return [
    ...[...new Set(["", ...names.map(parentDirectoryOf)])].map((name) => ({
      ...directory,
      path: path + name,
      preserve: FILE_ATTRIBUTES,
    })),
    ...names.map((name) => ({
      type: "file",
      path: path + name,
      source: String(shipped.source) + name,
      template: isTemplateName(name) ? false : undefined,
      ...attributes,
    })),
  ];
}

/** Matches extensions that clearly denote files. Other names, such as `example.org` or `conf.d`, may be directories. */
const FILE_EXTENSION =
  /\.(conf|cfg|cnf|ini|json|ya?ml|list|repo|service|socket|timer|txt|html|log|sh|t?gz|zip|deb|pem|crt)$/;

/** A new directory inherits the group and the set-group-ID bit from a parent with that bit, but a resource does not. */
function reportInheritedGroup(args: ModuleArguments, { group, mode }: ImportedResourceFields): void {
  const { setGroupDirectories } = args.earlier;
  const paths = args.everyPath(...PATH_ARGUMENT_NAMES);
  const isBelow = paths.some((path) => [...setGroupDirectories].some((parent) => path.startsWith(`${parent}/`)));
  if (isBelow && (group === undefined || mode === undefined))
    args.caveat("it no longer inherits the group and the set-group-ID bit of its parent", "State its group and mode.");
  if (args.everyText("mode").some((mode) => /^0?[2367]\d{3}$/.test(mode)))
    for (const path of paths) setGroupDirectories.add(path);
}

function directory(args: ModuleArguments, path: string, recurse: boolean): readonly ImportedResourceFields[] {
  args.earlier.addDirectories(args.everyPath(...PATH_ARGUMENT_NAMES));
  const stated = taskFileAttributes(args, true);
  const statesNothing = Object.values(stated).every((value) => value === undefined);
  reportInheritedGroup(args, stated);
  if (statesNothing && args.everyPath(...PATH_ARGUMENT_NAMES).every((path) => STANDARD_DIRECTORY.test(path))) return [];
  if (!recurse || statesNothing) return [{ type: "directory", path, parents: true, ...newFileAttributes(args, true) }];
  return [{ type: "directory", path, parents: true, ...taskFileAttributes(args), recurse }];
}

/** Returns a command that sets the attributes of a link itself, or those of its target. */
function linkAttributeCommands(
  link: string,
  wanted: ImportedResourceFields,
  isOwn: boolean,
  user?: TemplateValue,
): readonly ImportedResourceFields[] {
  const attributes = [
    ["chown", "-user", wanted.owner],
    ["chgrp", "-group", wanted.group],
    ["chmod", "-perm", wanted.mode],
  ] as const;
  const stated = attributes.flatMap(([program, test, value]) =>
    value === undefined ? [] : [{ program, test, value }],
  );
  if (stated.length === 0) return [];

  const run = stated
    .map(({ program, value }) => `${program}${isOwn ? " -h" : ""} ${shellWord([value, link])}`)
    .join(" && ");

  const tests = stated.map(({ test, value }) => `${test} ${shellWord(value)}`).join(" ");
  // A link without a target has no attributes to set.
  const find = isOwn
    ? `${sh`find ${link}`} -maxdepth 0 ${tests}`
    : `${sh`find -H ${link}`} -maxdepth 0 '(' -type l -o ${tests} ')'`;
  return [guardedCommandResource(run, `${find} | grep -q .`, user)];
}

/**
 * Returns the resources for the attributes of a link. It belongs to the user who creates it, and Ansible applies the
 * task's attributes to its target, unless `follow` is false.
 */
function linkAttributes(args: ModuleArguments, link: string): readonly ImportedResourceFields[] {
  const stated = taskFileAttributes(args, true);
  const creator = { owner: args.user, group: args.group };
  const own = linkAttributeCommands(link, creator, true);
  if (Object.values(stated).every((value) => value === undefined)) return own;
  if (Object.values(stated).some(mayBeOmitted)) {
    args.caveat("the owner and mode of the link are not managed", "Set them on the target's resource if they matter.");
    return own;
  }

  if (!args.isOn("follow", true))
    return linkAttributeCommands(
      link,
      { owner: stated.owner ?? creator.owner, group: stated.group ?? creator.group },
      true,
    );

  return args.everyPath("src").every((path) => args.earlier.writtenFiles.has(path))
    ? [...own, ...attributeOnlyResources(args, args.path("src"))]
    : [...own, ...linkAttributeCommands(link, stated, false, args.user)];
}

function file(args: ModuleArguments): readonly ImportedResourceFields[] {
  const path = args.path(...PATH_ARGUMENT_NAMES);
  const recurse = args.isOn("recurse");
  const force = args.flag("force");
  args.ignore("follow");
  for (const name of ["modification_time", "access_time"])
    args.choice(name, args.settled("state") === "touch" ? ["preserve", "now"] : ["preserve"]);

  const isDirectory = args
    .everyText(...PATH_ARGUMENT_NAMES)
    .every((path) => path.endsWith("/") || args.earlier.isDirectory(path));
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
      return [
        { type: "link", path, target: args.text("src"), force: force || undefined },
        ...linkAttributes(args, path),
      ];
    case "absent":
      args.ignore("owner", "group", "mode", "src");
      return [
        !isDirectory && args.everyText(...PATH_ARGUMENT_NAMES).every((path) => FILE_EXTENSION.test(path))
          ? { type: "file", path, state: "absent" }
          : { type: "directory", path, state: "absent", purge: true, force: true },
      ];
    case "touch": {
      // The attributes also apply to a file that exists, which create_only would never compare.
      const attributes = attributeOnlyResources(args, path);
      if (attributes.length > 0)
        return [{ type: "command", run: sh`touch ${path}`, creates: path, user: args.user }, ...attributes];
      return [{ type: "file", path, content: "", create_only: true, ...newFileAttributes(args) }];
    }
    default:
      return attributeOnlyResources(args, path);
  }
}

export const FILE_MODULES: ModuleTranslators = {
  copy,
  file,
  template: (args) => wholeFile(args, args.files.ship(String(args.raw("src")), "templates")),
};
