import { cached } from "../../../kit/cached.ts";
import { decodeUtf8 } from "../../../kit/text.ts";
import { byteContent, textContent } from "../../../model/text-content.ts";
import { analyzeRole, type PlacedTask, roleTasks, textOf } from "../../../resources/ansible-role/analyze-role.ts";
import { isRoleFile } from "../../../resources/ansible-role/pack-role.ts";
import { shortModuleName } from "../../../resources/ansible-role/role-tasks.ts";
import type { ShippedFiles } from "../../../resources/contract.ts";
import type { TemplateValue, TemplateValueMap } from "../../../templates/jinja/value.ts";
import { findSuspectedSecretLine, isSecretName } from "../../machine/suspected-secrets.ts";
import { tryTranslate, Untranslatable, untranslatable } from "../playbooks/findings.ts";
import { yamlText } from "../playbooks/manifest-text.ts";
import type { AnsibleProject } from "../playbooks/project.ts";
import { baseName, containsJinja } from "../playbooks/values.ts";

/** The files of one Ansible role, named as the `ansible_role` resource names them. */
export interface CopiedRole {
  readonly files: ShippedFiles;
  /** The variables with secrets that were taken out of its `defaults/main.yml` and `vars/main.yml`. */
  readonly secrets: { readonly defaults: TemplateValueMap; readonly vars: TemplateValueMap };
}

const BY_HAND = "Resolve its TODOs, or change that part and import again.";

export function cannotBridge(reason: string, instead = BY_HAND): never {
  return untranslatable(reason, instead);
}

export function generatedFile(name: string, value: unknown): ShippedFiles[number] {
  return { name, content: textContent(yamlText(value)) };
}

function hasSecretReference(value: TemplateValue | undefined): boolean {
  return JSON.stringify(value ?? null).includes('{"secret_ref":');
}

const copies = new WeakMap<AnsibleProject, Map<string, CopiedRole | Untranslatable>>();

/** Copies a role. With `withoutTasks`, only what other roles can use of it is copied: its variables and handlers. */
export function copyRole(project: AnsibleProject, directory: string, withoutTasks: boolean): CopiedRole {
  const known = cached(copies, project, () => new Map<string, CopiedRole | Untranslatable>());
  const copy = cached(known, `${withoutTasks} ${directory}`, () =>
    tryTranslate(() => readRole(project, directory, withoutTasks)),
  );
  if (copy instanceof Untranslatable) throw copy;
  return copy;
}

function readRole(project: AnsibleProject, directory: string, withoutTasks: boolean): CopiedRole {
  const secrets = { defaults: {}, vars: {} };
  const files = project.source
    .list(directory)
    .filter((name) => isRoleFile(name) && !(withoutTasks && /^(tasks|files|templates)\//.test(name)))
    .map((name) => {
      const path = `${directory}/${name}`;
      const shipped = `${baseName(directory)}/${name}`;
      const part = /^(defaults|vars)\/main(\.ya?ml)?$/.exec(name)?.[1] as "defaults" | "vars" | undefined;
      const entries = Object.entries(part === undefined ? {} : project.variables(path));
      const secret = entries.filter(([, value]) => hasSecretReference(value));
      if (part === undefined) return copyFile(project, path, shipped);
      if (secret.length === 0) return { name: shipped, content: byteContent(project.source.read(path)) };
      secrets[part] = Object.fromEntries(secret);
      return generatedFile(shipped, Object.fromEntries(entries.filter((entry) => !secret.includes(entry))));
    });
  return { files, secrets };
}

const KEY_FILE = /\.(key|p12|pfx|jks|keytab|kdbx)$|(^|\/)(id_[a-z0-9]+|\.?(netrc|pgpass|htpasswd))$/;

function copyFile(project: AnsibleProject, path: string, name: string): ShippedFiles[number] {
  const bytes = project.source.read(path);
  const text = decodeUtf8(bytes) ?? "";
  const isNamed = KEY_FILE.test(path) || (isSecretName(baseName(path)) && /^\S+\s*$/.test(text));
  const isCode = /^[^/]+\/(library|module_utils|\w+_plugins|meta)\//.test(name);
  const line = isNamed && !/\{\{|PUBLIC KEY/.test(text) ? 1 : isCode ? null : findSuspectedSecretLine(text);
  if (line !== null)
    cannotBridge(
      `${project.shown(path)}:${line} looks like a secret, which must not be copied`,
      "Move the value into a variable and import again. If it is no secret, write the ansible_role resource yourself.",
    );
  return { name, content: byteContent(bytes) };
}

/** The argument of each module that names a file on the controller, and the subdirectory in which Ansible looks for it. */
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

interface FileReference {
  readonly name: string;
  readonly subdirectory: string;
  readonly from: string;
}

function referencesOf(task: PlacedTask): readonly FileReference[] {
  const module = shortModuleName(task);
  const [subdirectory = "", ...keys] = FILE_ARGUMENTS.get(module) ?? [];
  const [given] = keys.flatMap((key) => task.args[key] ?? []).map(String);
  const isRemote = /^(true|yes)$/i.test(String(task.args.remote_src)) || /^(false|no)$/i.test(String(task.args.copy));
  const globs = [task.keywords.with_fileglob ?? []]
    .flat()
    .map((glob) => ({ name: String(glob), subdirectory: "files", from: task.file }));
  if (given === undefined || isRemote) return globs;
  const name = module === "script" ? (/^(?:\{\{.*?\}\}|\S)+/.exec(given)?.[0] ?? "") : given;
  return [...globs, { name, subdirectory, from: task.file }];
}

function referencesInText(text: string, from: string): readonly FileReference[] {
  return [
    ...text.matchAll(
      /\b(?:lookup|query|q)\(\s*["'](?:ansible\.builtin\.)?(file|template|fileglob)["']\s*,\s*["']([^"']+)["']\s*(\S)/g,
    ),
    ...text.matchAll(/\{%[-+]?\s*(include|import|from|extends)\s+["']([^"']+)["']/g),
  ].map(([, kind = "", name = "", next = ""]) => ({
    name: /[+~]/.test(next) ? `${name}{{ rest }}` : name,
    subdirectory: kind.startsWith("file") ? "files" : "templates",
    from,
  }));
}

export function readsFiles(expression: string): boolean {
  return referencesInText(expression, "").length > 0;
}

function referencesIn(files: ShippedFiles): readonly FileReference[] {
  return [
    ...roleTasks(files).flatMap(referencesOf),
    ...files.flatMap((file) => referencesInText(textOf(file), file.name)),
  ];
}

const PLAYBOOK_DIRECTORY = /^\{\{\s*playbook_dir\s*\}\}\//;

/**
 * Returns the files beside the playbook that these files and `lookups` need, directly or through each other.
 * `roleDirectories` maps the names of the copied roles to their directories.
 */
export function playbookFiles(
  project: AnsibleProject,
  playbookDirectory: string,
  roleDirectories: ReadonlyMap<string, string>,
  start: ShippedFiles,
  lookups: string,
): ShippedFiles {
  const found = new Map<string, ShippedFiles[number]>();
  let references = [...referencesIn(start), ...referencesInText(lookups, "a variable")];
  while (references.length > 0) {
    const paths = references.flatMap((reference) => locate(project, playbookDirectory, roleDirectories, reference));
    const fresh = [...new Set(paths)]
      .filter((path) => !found.has(path))
      .map((path) => {
        if (!path.startsWith(`${playbookDirectory}/`))
          cannotBridge(`it reads ${project.shown(path)}, which is neither in the role nor below its playbook`);
        const file = copyFile(project, path, `./${path.slice(playbookDirectory.length + 1)}`);
        found.set(path, file);
        return file;
      });
    references = [...referencesIn(fresh)];
  }
  return [...found.values()];
}

function locate(
  project: AnsibleProject,
  playbookDirectory: string,
  roleDirectories: ReadonlyMap<string, string>,
  { name: written, subdirectory, from }: FileReference,
): readonly string[] {
  const name = written
    .replace(PLAYBOOK_DIRECTORY, "")
    .replace(/^\{\{\s*role_path\s*\}\}\//, "")
    .replaceAll("*", "{{ any }}");
  if (/^[/~]/.test(name)) cannotBridge(`${from} reads ${written} on the controller`);
  // A name that is only a variable could match any file.
  if (/^(\{\{[^}]*\}\}\/?)+$/.test(name)) return [];
  const [owner = "", ...inner] = from.split("/").slice(0, -1);
  const own = owner === "." ? playbookDirectory : roleDirectories.get(owner);
  const ofRole =
    own === undefined || PLAYBOOK_DIRECTORY.test(written)
      ? []
      : [[own, ...inner].join("/"), `${own}/${subdirectory}`, own];
  const search = (directories: readonly string[]) =>
    directories.flatMap((directory) => project.candidates([directory], name));
  const near = search(ofRole);
  const found =
    near.length > 0
      ? near
      : search([`${playbookDirectory}/${subdirectory}`, ...(name.startsWith("{") ? [] : [playbookDirectory])]);
  const paths = (containsJinja(name) ? found : found.slice(0, 1)).flatMap(({ path }) =>
    project.source.kind(path) === "directory" ? project.source.list(path).map((file) => `${path}/${file}`) : path,
  );
  const isShipped = (path: string): boolean =>
    near.length > 0 && [...roleDirectories.values()].some((role) => path.startsWith(`${role}/`));
  return paths.filter((path) => !isShipped(path));
}

/** Returns the project's own modules and plugins that these files name. Ansible also loads them from beside the playbook. */
export function projectPlugins(project: AnsibleProject, playbookDirectory: string, files: ShippedFiles): ShippedFiles {
  const { source } = project;
  const words = new Set([
    ...roleTasks(files).map(({ module }) => module),
    ...(analyzeRole(files).expressions.match(/\w+/g) ?? []),
  ]);
  return ["library", "filter_plugins", "test_plugins", "lookup_plugins", "action_plugins"].flatMap((kind) => {
    const configured =
      source.settings
        .get(kind)
        ?.split(":")
        .map((one) => source.resolve(source.root, one)) ?? [];
    const paths = [...new Set([`${playbookDirectory}/${kind}`, ...configured])].flatMap((directory) =>
      source
        .list(directory)
        .filter((name) => !/\.pyc$/.test(name))
        .map((name) => `${directory}/${name}`),
    );
    const namesOf = (path: string): readonly string[] =>
      /^(filter|test)/.test(kind)
        ? [...project.text(path).matchAll(/["'](\w+)["']\s*:\s*(?:self\.)?[a-z_]\w*\s*[,}\n]/g)].map(
            ([, name = ""]) => name,
          )
        : [baseName(path).replace(/\.\w+$/, "")];
    const used = paths.filter((path) => namesOf(path).some((name) => words.has(name)));
    return [
      ...new Map(used.map((path) => [baseName(path), copyFile(project, path, `./${kind}/${baseName(path)}`)])).values(),
    ];
  });
}
