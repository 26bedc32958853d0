import { baseName } from "../../../kit/paths.ts";
import {
  analyzeRole,
  expressionsInValue,
  roleTasks,
  textOf,
  withoutIdleHandlers,
} from "../../../resources/ansible-role/analyze-role.ts";
import { levelsAbove } from "../../../resources/ansible-role/ansible-role-spec.ts";
import { shortModuleName } from "../../../resources/ansible-role/role-tasks.ts";
import type { ShippedFiles } from "../../../resources/contract.ts";
import type { TemplateValue, TemplateValueMap } from "../../../templates/jinja/value.ts";
import type { FleetVariables } from "../playbooks/fleet-variables.ts";
import { type RoleUse, resolveRoleDependencies } from "../playbooks/plays.ts";
import type { AnsibleProject } from "../playbooks/project.ts";
import { ansibleList, ansibleMap, parentDirectoryOf } from "../playbooks/values.ts";
import { findSuspectedSecretLine } from "../suspected-secrets.ts";
import { type CopiedRole, cannotBridge, copyRole, generatedYamlFile } from "./bridged-files.ts";
import { computedReferences } from "./computed-references.ts";
import { EarlierAssignments } from "./earlier-assignments.ts";
import { referencesIn, referencesInText } from "./file-references.ts";
import { foreignHandlers } from "./foreign-handlers.ts";
import { listProjectPlugins, playbookFiles } from "./playbook-files.ts";
import { withRebootRequests } from "./reboot-handlers.ts";
import type { RoleOccurrence } from "./role-occurrence.ts";
import { namesIn } from "./section-variables.ts";
import { hasSuspectedTask } from "./suspected-values.ts";
import type { CopiedFile } from "./withheld-secrets.ts";

/** Everything that Ansible needs to run one section of a play on its own, except the hosts' variables. */
export interface BridgedRun {
  /** The role to run, followed by the roles that it uses. */
  readonly roles: readonly string[];
  readonly files: readonly CopiedFile[];
  /** The last directories of the playbook's path, as many as are needed to hold the files above it. */
  readonly playbookPath: readonly string[];
  /** True if a handler requests a reboot. */
  readonly reboots: boolean;
  readonly parameters: TemplateValueMap;
  readonly secretDefaults: TemplateValueMap;
  readonly ownDefaults: ReadonlySet<string>;
  readonly ownVars: ReadonlySet<string>;
}

/** The keywords of a play or a role entry that change what its tasks do. */
const ENCLOSING_KEYWORDS = `when become_user become_flags environment module_defaults ignore_errors no_log check_mode
  delegate_to run_once collections`.split(/\s+/);

/**
 * Collects the files of a section, or throws `Untranslatable` if it cannot run without the rest of its play. `lookups` is
 * the Jinja of the variables that it gets, which may read further files.
 */
export function bridgedRun(
  project: AnsibleProject,
  fleet: FleetVariables,
  occurrence: RoleOccurrence,
  lookups: string,
): BridgedRun {
  const { play, section } = occurrence;
  const use = typeof section.source === "string" ? null : section.source;
  const keywords = enclosingKeywords(occurrence, use);
  const wrapper = use === null ? "tasks" : `${baseName(use.directory)}-in-play`;
  const wrapped =
    use === null
      ? ansibleList(play.written[String(section.source)])
      : [{ import_role: { name: baseName(use.directory) } }];
  const body = Object.keys(keywords).length === 0 ? wrapped : [{ ...keywords, block: wrapped }];
  const tasksFile = (first: readonly TemplateValue[]): ShippedFiles[number] =>
    generatedYamlFile(`${wrapper}/tasks/main.yml`, [...first, ...body]);

  const earlier = new EarlierAssignments(occurrence, fleet);
  const roles = new UsedRoles(project, occurrence, earlier);
  if (use !== null) roles.add(use.directory, false);
  let beside: readonly CopiedFile[] = [];
  let generated: ShippedFiles = [tasksFile([])];
  // Handlers and included files may use further roles, and those further handlers and files.
  for (let known = -1; known < roles.files.length + beside.length + generated.length; ) {
    known = roles.files.length + beside.length + generated.length;
    const handlers = foreignHandlers(occurrence, fleet, [...generated, ...roles.files, ...beside], roles.files);
    if (handlers.length > 0) generated = [tasksFile([]), generatedYamlFile(`${wrapper}/handlers/main.yml`, handlers)];

    const inVariables = referencesInText(lookups, "a variable");
    const inTemplates = referencesIn([...roles.files, ...beside].filter(({ name }) => name.includes("/templates/")));
    beside = playbookFiles(project, play.directory, roles, [
      ...referencesIn([...generated, ...roles.files]),
      ...inVariables,
      ...computedReferences(occurrence, fleet, [...inVariables, ...inTemplates]),
    ]);
    roles.addUsedBy([...generated.slice(use === null ? 0 : 1), ...beside]);
  }
  const repeated = earlier.repeat(neededAssignments(earlier, [...generated, ...roles.files, ...beside]), wrapper);
  const needsWrapper = use === null || body !== wrapped || generated.length > 1 || repeated.tasks.length > 0;
  generated = needsWrapper ? [tasksFile(repeated.tasks), ...generated.slice(1), ...repeated.files] : [];
  if (generated.map(textOf).some((text) => findSuspectedSecretLine(text) !== null || hasSuspectedTask(text)))
    cannotBridge(`a task of ${play.file} seems to hold a secret`, "Move the value into a variable and import again.");
  const own = [...generated, ...roles.files, ...beside];
  const copied: readonly CopiedFile[] = [...own, ...listProjectPlugins(project, play.directory, own)];
  const files = withRebootRequests(copied) ?? copied;
  const [obstacle] = analyzeRole(files).obstacles;
  if (obstacle !== undefined) cannotBridge(obstacle);
  refuseUnrenderedSecrets(files);
  const levels = Math.max(0, ...beside.map(({ name }) => levelsAbove(name)));
  const definedIn = (part: string, directories: Iterable<string>): ReadonlySet<string> =>
    new Set(
      [...directories].flatMap((directory) =>
        Object.keys(project.variables(project.roleFile(directory, `${part}/main`))),
      ),
    );
  // The `vars` of an included role apply only inside it, so the other tasks still need the host's values.
  const listed = use === null ? [] : resolveRoleDependencies(project, use.directory, play.directory, play);
  return {
    roles: [...(generated.length === 0 ? [] : [wrapper]), ...roles.directories.keys()],
    files,
    playbookPath: levels === 0 ? [] : play.directory.split("/").slice(-levels),
    reboots: files !== copied,
    parameters: ansibleMap([
      ...roles.copies.map(({ secrets }) => secrets.vars),
      ...files.map(({ secrets = {}, isWithheld }) => (isWithheld ? {} : secrets)),
      repeated.secrets,
      use?.parameters ?? {},
    ]),
    secretDefaults: ansibleMap(roles.copies.map(({ secrets }) => secrets.defaults).toReversed()),
    ownDefaults: definedIn("defaults", roles.directories.values()),
    ownVars: definedIn(
      "vars",
      listed.map(({ directory }) => directory),
    ),
  };
}

/** A variable can stand for a template's secret only if Ansible renders that file. */
function refuseUnrenderedSecrets(files: readonly CopiedFile[]): void {
  const changed = files.filter(({ secrets, isWithheld }) => secrets !== undefined && !isWithheld);
  const copied = changed.length === 0 ? [] : referencesIn(files).filter(({ subdirectory }) => subdirectory === "files");
  const file = changed.find(({ name }) =>
    copied.some(
      (reference) => reference.name.includes("/") && name.endsWith(`/${reference.name.split("/").slice(-2).join("/")}`),
    ),
  );

  if (file !== undefined)
    cannotBridge(
      `${file.name} seems to hold a secret, and is copied unrendered`,
      "Move it to files/ and import again.",
    );
}

function enclosingKeywords({ play, section }: RoleOccurrence, use: RoleUse | null): TemplateValueMap {
  const written: TemplateValueMap = { ...play.written, ...use?.keywords };
  if (/^(localhost|127\.0\.0\.1)$/.test(play.pattern) || /local/.test(String(written.connection)))
    cannotBridge("its play runs on the controller");
  if ([play.written.tags, use?.keywords.tags].flatMap(ansibleList).includes("never"))
    cannotBridge(`${section.origin} is tagged never`);

  if (play.computedFiles.length > 0)
    cannotBridge(
      `the play reads ${play.computedFiles[0]}, whose name depends on the host`,
      "Move its variables into group_vars and import again.",
    );

  const joined = (key: string): readonly TemplateValue[] => [
    ...ansibleList(play.written[key]),
    ...ansibleList(use?.keywords[key]),
  ];

  const all: TemplateValueMap = {
    ...written,
    when: joined("when"),
    environment: joined("environment"),
    module_defaults: joined("module_defaults"),
  };
  const stated = ENCLOSING_KEYWORDS.filter(
    (key) => ansibleList(all[key]).length > 0 && !(key === "become_user" && all[key] === "root"),
  );
  return Object.fromEntries(stated.map((key) => [key, all[key] ?? null]));
}

/** The roles that a section needs. A dependency is imported as a role of its own, so its tasks are left out here. */
class UsedRoles {
  readonly directories = new Map<string, string>();
  readonly #copies = new Map<string, CopiedRole & { readonly withoutTasks: boolean }>();
  readonly #project: AnsibleProject;
  readonly #occurrence: RoleOccurrence;
  readonly #earlier: EarlierAssignments;

  constructor(project: AnsibleProject, occurrence: RoleOccurrence, earlier: EarlierAssignments) {
    this.#project = project;
    this.#occurrence = occurrence;
    this.#earlier = earlier;
  }

  get copies(): readonly CopiedRole[] {
    return [...this.#copies.values()];
  }

  get files(): readonly CopiedFile[] {
    return this.copies.flatMap(({ files }) => files);
  }

  add(directory: string, withoutTasks: boolean): void {
    const name = baseName(directory);
    const known = this.#copies.get(name);
    if (known !== undefined && (withoutTasks || !known.withoutTasks)) return;

    const copy = copyRole(this.#project, directory, withoutTasks);
    const isTop = this.directories.size === 0 || withoutTasks;
    this.directories.set(name, directory);

    // Ansible does not accept a role without any file.
    const files =
      copy.files.length > 0 ? copy.files : [generatedYamlFile(`${name}/meta/main.yml`, { dependencies: [] })];
    this.#copies.set(name, { ...copy, files, withoutTasks });
    this.addUsedBy(files, directory, isTop);
  }

  addUsedBy(files: ShippedFiles, from: string | null = null, hasOwnDependencies = false): void {
    const { play } = this.#occurrence;
    const included = roleTasks(files).flatMap((task) =>
      /^(include|import)_role$/.test(shortModuleName(task)) ? String(task.args.name) : [],
    );
    const computed = included.find((name) => name.includes("{"));
    if (computed !== undefined) cannotBridge(`it includes the role ${computed}, whose name is computed`);

    for (const name of analyzeRole(files).roles) {
      const directory = this.#project.findRole(name, play.directory, from);
      if (name !== baseName(directory))
        cannotBridge(
          `it names the role ${name} by its path`,
          `Add ${this.#project.shown(parentDirectoryOf(directory))} to roles_path, use the name alone, and import again.`,
        );
      const isImported =
        hasOwnDependencies && !included.includes(name) && play.roles.some((use) => use.directory === directory);
      this.add(directory, isImported && !this.#setsVariables(directory));
    }
  }

  /** The tasks of a dependency must run again if the role reads a result that only they can compute. */
  #setsVariables(directory: string): boolean {
    const tasks = this.#project.source
      .list(`${directory}/tasks`)
      .map((name) => this.#project.text(`${directory}/tasks/${name}`));
    const read = this.#earlier
      .readBy([analyzeRole(this.copies[0]?.files ?? []).expressions])
      .filter((name) => !this.#earlier.canRepeat(name));

    return tasks.some(
      (text) =>
        /set_fact|register|include_vars/.test(text) &&
        read.some((name) => text.includes(name) || text.includes("include_vars")),
    );
  }
}

/** Returns the Jinja of these files, except that of handlers which nothing notifies. */
function reachableExpressions(files: ShippedFiles): readonly string[] {
  const listsHandlers = (name: string): boolean => /^[^/]+\/handlers\/main\.ya?ml$/.test(name);
  const handlers = withoutIdleHandlers(roleTasks(files)).filter(({ file }) => listsHandlers(file));
  return [
    analyzeRole(files.filter(({ name }) => !listsHandlers(name))).expressions,
    ...handlers.flatMap(({ args, keywords }) => expressionsInValue([args, keywords])),
  ];
}

/** Returns the variables of earlier sections that these files read, except results that the files compute themselves. */
function neededAssignments(earlier: EarlierAssignments, files: ShippedFiles): readonly string[] {
  const tasks = roleTasks(files);
  const loadsVariables = tasks.some((task) => shortModuleName(task) === "include_vars");
  const facts = tasks.filter((task) => shortModuleName(task) === "set_fact");
  const own = new Set([
    ...tasks.map((task) => String(task.keywords.register)),
    ...facts.flatMap(({ args, keywords }) => {
      const read = expressionsInValue([args, keywords]).flatMap(namesIn);
      return Object.keys(args).filter((name) => !read.includes(name));
    }),
    ...(loadsVariables
      ? files.flatMap((file) => (file.name.includes("/vars/") ? (textOf(file).match(/^\w+(?=:)/gm) ?? []) : []))
      : []),
    ...tasks.flatMap((task) => /^(package|service)_facts$/.exec(shortModuleName(task))?.[1]?.concat("s") ?? []),
  ]);
  return earlier.readBy(reachableExpressions(files)).filter((name) => !own.has(name) || earlier.canRepeat(name));
}
