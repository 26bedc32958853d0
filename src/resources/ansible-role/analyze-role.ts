import { cached } from "../../kit/cached.ts";
import { MAX_TEXT_BYTES } from "../../model/node/node-query.ts";
import type { ShippedFiles } from "../contract.ts";
import { isLiterally, mapOrEmpty, type RoleTask, readAnsibleDocument, shortModuleName } from "./role-tasks.ts";

/** What can be told about a role without running it. Files are named `ROLE/tasks/main.yml`, or `./PATH` beside the playbook. */
export interface RoleAnalysis {
  /** What check mode would really run, in the form of the resource's `allow`. */
  readonly consents: Consents;
  /** The roles that it depends on or includes. */
  readonly roles: readonly string[];
  /** The modules that it cannot run without, and those that only some nodes may load. */
  readonly modules: { readonly required: readonly string[]; readonly optional: readonly string[] };
  /** The Jinja of all its files. */
  readonly expressions: string;
  /** The text of its task files. */
  readonly taskText: string;
}

export type Consents = Readonly<Record<"tasks" | "lookups" | "plugins", readonly string[]>>;

export interface PlacedTask extends RoleTask {
  readonly file: string;
}

const expressionCache = new WeakMap<ShippedFiles[number], string>();
const analyses = new WeakMap<ShippedFiles, RoleAnalysis>();

/** Analyzes the files of a role and of the roles that it uses. The role's own files come first. */
export function analyzeRole(files: ShippedFiles): RoleAnalysis {
  return cached(analyses, files, () => {
    const texts = new Map(files.map((file) => [file.name, textOf(file)]));
    const tasks = roleTasks(files);
    const loops = tasks.flatMap(({ keywords }) =>
      Object.keys(keywords).flatMap((key) => /^with_(.+)/.exec(key)?.[1] ?? []),
    );

    const hasOwnDelimiters = tasks.some(({ args }) => Object.keys(args).some((key) => OWN_DELIMITER.test(key)));
    const expressions = [
      ...files.map((file) => {
        const text = texts.get(file.name) ?? "";
        const isAllCode = hasOwnDelimiters ? !YAML_FILE.test(file.name) : OWN_DELIMITER.test(text.slice(0, 200));
        return isAllCode ? text : cached(expressionCache, file, () => expressionsOf(file, text));
      }),
      ...distinct(loops).map((name) => `query("${name}")`),
    ].join("\n");

    const uses = usedRoles(files, tasks);
    return {
      consents: {
        tasks: distinct(tasks.filter(escapesCheckMode).map(consentName)),
        lookups: distinct(lookupsIn(expressions)),
        plugins: files.map(({ name }) => name).filter((name) => PLUGIN_FILE.test(name)),
      },
      roles: uses,
      modules: modulesOf(files, tasks),
      expressions,
      taskText: distinct(tasks.map(({ file }) => file))
        .map((file) => texts.get(file))
        .join("\n"),
    };
  });
}

function distinct(names: readonly string[]): readonly string[] {
  return [...new Set(names)];
}

/** Returns a file's text, or an empty string for a binary file. Large files that a role only copies are not read. */
export function textOf({ name, content }: ShippedFiles[number]): string {
  if (content.size > MAX_TEXT_BYTES && /^[^/]+\/files\//.test(name)) return "";
  const bytes = content.bytes();
  return bytes.includes(0) ? "" : new TextDecoder().decode(bytes);
}

export const TASK_FILE = /^[^/]+\/(tasks|handlers)\//;
export const YAML_FILE = /^[^/]+\/(tasks|handlers|vars|defaults|meta)\//;
const PLUGIN_FILE = /^(\.\/roles\/)?[^/]+\/(library|module_utils|\w+_plugins|collections)\//;

/** A template can choose other delimiters than Jinja's, in its first line or through its task. */
const OWN_DELIMITER = /^(#jinja2:.*)?(variable|block)_start_string/;

export function isHandlerFile(name: string): boolean {
  return /^[^/]+\/handlers\//.test(name);
}

/** Lists the tasks and handlers of all files, whether or not anything includes them. */
export function roleTasks(files: ShippedFiles): readonly PlacedTask[] {
  return files
    .filter(
      ({ name }) => TASK_FILE.test(name) || /^(\.\/(?!(vars|files|templates)\/).*|[^/]+\/[^/]+)\.ya?ml$/.test(name),
    )
    .flatMap(({ name, content }) =>
      (readAnsibleDocument(content)?.tasks ?? []).map((task) => ({ ...task, file: name })),
    );
}

/**
 * YAML is searched after parsing, so that comments do not count and escapes hide nothing. Outside the directories for YAML,
 * it may be a template, whose `port: {{ port }}` would be parsed as a map.
 */
export function expressionsOf({ name, content }: ShippedFiles[number], text: string): string {
  const document = YAML_FILE.test(name) || /\.ya?ml$/.test(name) ? readAnsibleDocument(content) : null;
  const inText = document === null || !YAML_FILE.test(name) ? jinjaTags(text) : [];
  return [...inText, ...expressionsInValue(document?.value)].join("\n");
}

const BARE_EXPRESSION_KEYS = new Set(["when", "changed_when", "failed_when", "until", "that", "var"]);

export function expressionsInValue(value: unknown, key = ""): readonly string[] {
  if (typeof value === "string") return BARE_EXPRESSION_KEYS.has(key) ? [value] : jinjaTags(value);
  if (Array.isArray(value)) return value.flatMap((item) => expressionsInValue(item, key));
  return Object.entries(mapOrEmpty(value)).flatMap(([name, member]) => [
    ...jinjaTags(name),
    ...expressionsInValue(member, name),
  ]);
}

/** A tag is taken up to the last closing mark of its line, because braces can also close a map inside it. */
function jinjaTags(text: string): readonly string[] {
  return text.match(/\{[{%][\s\S]*?(?:[}%]\}(?:.*[}%]\})?|$)/g) ?? [];
}

/** Removes the plain text that {@link jinjaTags} leaves between the tags of one line. */
export function withoutPlainText(expressions: string): string {
  return expressions.replace(/([}%]\})[^{}\n]*(?=\{[{%])/g, "$1 ");
}

/** The lookups that only read files and variables. */
const READING_LOOKUPS: ReadonlySet<string> = new Set(
  `config csvfile dict env file fileglob first_found indexed_items ini inventory_hostnames items list nested random_choice
  sequence subelements template together varnames vars cartesian flattened filetree community.general.cartesian
  community.general.flattened community.general.filetree`.split(/\s+/),
);

function withoutBuiltin(name: string): string {
  return name.replace(/^ansible\.(builtin|legacy)\./, "");
}

function needsConsent(lookup: string): boolean {
  return !READING_LOOKUPS.has(withoutBuiltin(lookup));
}

/** Returns the lookups that can run a program, write a file or reach the network. A computed name is `*`. */
export function lookupsIn(expressions: string): readonly string[] {
  return [...expressions.matchAll(/(?<![\w.])(?:lookup|query|q)\s*\(\s*(?:(["'])([\w.]+)\1\s*[,)])?/g)]
    .map(([, , name = "*"]) => withoutBuiltin(name))
    .filter(needsConsent);
}

export function escapesCheckMode({ keywords, args }: RoleTask): boolean {
  return [keywords.check_mode, mapOrEmpty(args.apply).check_mode].some(
    (value) => value !== undefined && !isLiterally(value, true),
  );
}

function consentName({ name, file, line }: PlacedTask): string {
  return name === "" ? `${file}:${line}` : name.replace(/\s+/g, " ");
}

export function describeTask(task: PlacedTask): string {
  return `"${(task.name || shortModuleName(task)).replace(/\s+/g, " ").slice(0, 70)}" (${task.file}:${task.line})`;
}

/** Leaves out the handlers that nothing notifies, such as those that a dependency offers to other roles. */
export function withoutIdleHandlers(tasks: readonly PlacedTask[]): readonly PlacedTask[] {
  const notified = tasks.flatMap(({ keywords }) => [keywords.notify ?? []].flat().map(String));
  if (notified.some((topic) => topic.includes("{"))) return tasks;
  return tasks.filter(({ file, name, keywords }) => {
    const topics = [name, ...[keywords.listen ?? []].flat().map(String)];
    const isNotified = topics.some((topic) => topic.includes("{") || notified.some((other) => other.endsWith(topic)));
    return isNotified || !/^[^/]+\/handlers\/main\.ya?ml$/.test(file);
  });
}

/** Returns whether a file is encrypted with Ansible Vault, or has a value that is. */
export function hasVaultText(text: string): boolean {
  return /^\s*\$ANSIBLE_VAULT;\d/m.test(text);
}

export function dependenciesIn({ name, content }: ShippedFiles[number]): readonly unknown[] {
  if (!/^[^/]+\/meta\/main(\.ya?ml)?$/.test(name)) return [];
  const { dependencies } = mapOrEmpty(readAnsibleDocument(content)?.value);
  return Array.isArray(dependencies) ? dependencies : [];
}

export function dependencyName(written: unknown): string {
  return String(typeof written === "string" ? written : (mapOrEmpty(written).role ?? mapOrEmpty(written).name));
}

/** Roles of collections, which have two dots in their names, come from the node. Computed names cannot be known. */
function usedRoles(files: ShippedFiles, tasks: readonly PlacedTask[]): readonly string[] {
  const included = tasks.flatMap((task) =>
    /^(include|import)_role$/.test(shortModuleName(task)) ? String(task.args.name) : [],
  );
  return distinct([...files.flatMap(dependenciesIn).map(dependencyName), ...included]).filter(
    (name) => !name.includes("{") && !/^\w+\.\w+\.\w+$/.test(name),
  );
}

const STRUCTURAL_MODULE = /^(meta|include(_tasks|_role)?|import_(tasks|role))$/;

function modulesOf(files: ShippedFiles, tasks: readonly PlacedTask[]): RoleAnalysis["modules"] {
  const own = new Set(
    files.flatMap(({ name }) => /^[^/]+\/(?:library|action_plugins)\/(?:.*\/)?([^/.]+)/.exec(name)?.[1] ?? []),
  );
  const namesOf = (some: readonly PlacedTask[]): readonly string[] =>
    distinct(some.map(({ module }) => module)).filter(
      (name) => /^[\w.]+$/.test(name) && !STRUCTURAL_MODULE.test(withoutBuiltin(name)) && !own.has(name),
    );

  // The keyword `collections` changes how short names are resolved, which only Ansible can follow.
  const hasSearchPath = files.some((file) => YAML_FILE.test(file.name) && /^\s*collections:/m.test(textOf(file)));
  const loaded = alwaysLoadedFiles(files, tasks);
  const required = namesOf(
    tasks.filter(({ file, module }) => loaded.has(file) && (!hasSearchPath || module.includes("."))),
  );
  return { required, optional: namesOf(tasks).filter((name) => !required.includes(name)) };
}

/** Returns the task files that Ansible loads on every node: imported ones, and those included without a condition. */
function alwaysLoadedFiles(files: ShippedFiles, tasks: readonly PlacedTask[]): ReadonlySet<string> {
  const mainFiles = (role: string): readonly string[] => [
    ...files
      .filter(({ name }) => name.startsWith(`${role}/`))
      .flatMap(dependenciesIn)
      .map(dependencyName)
      .map((other) => `${other}/tasks/main.yml`),
    ...["tasks", "handlers"].flatMap((part) => [`${role}/${part}/main.yml`, `${role}/${part}/main.yaml`]),
  ];

  const loaded = new Set(mainFiles(files[0]?.name.split("/")[0] ?? ""));
  for (const file of loaded)
    for (const task of tasks.filter((candidate) => candidate.file === file)) {
      const module = shortModuleName(task);
      const isCertain =
        module === "import_tasks" || (/^include(_tasks)?$/.test(module) && task.keywords.when === undefined);
      if (isCertain) loaded.add(includedFileOf(task));
    }
  return loaded;
}

function includedFileOf({ file, args }: PlacedTask): string {
  return `${file.split("/", 2).join("/")}/${String(args.file ?? args._raw)}`;
}
