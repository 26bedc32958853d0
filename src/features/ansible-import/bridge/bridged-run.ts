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
import { type Play, type RoleUse, resolveRoleDependencies } from "../playbooks/plays.ts";
import type { AnsibleProject } from "../playbooks/project.ts";
import { ansibleList, ansibleMap, mapAnsibleTexts } from "../playbooks/values.ts";
import { generatedYamlFile } from "./bridged-files.ts";
import { unqualifiedModules, withShippedRoleNames } from "./collection-roles.ts";
import { computedReferences } from "./computed-references.ts";
import { EarlierAssignments } from "./earlier-assignments.ts";
import { type FileReference, referencesIn, referencesInText } from "./file-references.ts";
import { foreignHandlers } from "./foreign-handlers.ts";
import { attempt, type BridgeObstacle } from "./obstacles.ts";
import { listProjectPlugins, playbookFiles } from "./playbook-files.ts";
import { readerOfText } from "./read-files.ts";
import { withRebootRequests } from "./reboot-handlers.ts";
import type { RoleOccurrence } from "./role-occurrence.ts";
import { controllerFiles, playObstacles, secretsOfPlay, unrenderedSecrets } from "./run-obstacles.ts";
import { namesIn } from "./section-variables.ts";
import { SourcePlaces } from "./source-places.ts";
import { UsedRoles } from "./used-roles.ts";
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
  /** What keeps these files from running without their play. The tasks and the variables are reviewed later. */
  readonly obstacles: readonly BridgeObstacle[];
  /** The paths of the roles' files that nothing reads. */
  readonly unread: readonly string[];
  /** The references to files that the project does not have. */
  readonly absent: readonly FileReference[];
}

/** The keywords of a play or a role entry that change what its tasks do. */
const ENCLOSING_KEYWORDS = `when become_user become_flags environment module_defaults ignore_errors no_log check_mode
  delegate_to run_once collections`.split(/\s+/);

/** Collects the files of a section. `lookups` is the Jinja of the variables that it gets, which may read further files. */
export function bridgedRun(
  project: AnsibleProject,
  fleet: FleetVariables,
  occurrence: RoleOccurrence,
  lookups: string,
): BridgedRun {
  // A role's file may also be read by the play, by another role or by a variable.
  const alsoRead = new Map<string, readonly string[]>();
  for (;;) {
    const { run, roles, computed } = collectRun(project, fleet, occurrence, lookups, alsoRead);
    const ofVariables = [readerOfText(lookups), { text: "", references: computed }];
    const missed = roles.missedFiles(run.files, ofVariables);
    if (missed.length === 0) return run;
    for (const { directory, name } of missed) alsoRead.set(directory, [...(alsoRead.get(directory) ?? []), name]);
  }
}

function collectRun(
  project: AnsibleProject,
  fleet: FleetVariables,
  occurrence: RoleOccurrence,
  lookups: string,
  alsoRead: ReadonlyMap<string, readonly string[]>,
): { readonly run: BridgedRun; readonly roles: UsedRoles; readonly computed: readonly FileReference[] } {
  const { play, section } = occurrence;
  const use = typeof section.source === "string" ? null : section.source;
  const keywords = enclosingKeywords(occurrence, use);
  const obstacles = [...playObstacles(occurrence, use)];
  const wrapper = use === null ? "tasks" : `${baseName(use.directory)}-in-play`;
  const wrapped =
    use === null
      ? ansibleList(play.written[String(section.source)])
      : [{ import_role: { name: baseName(use.directory) } }];
  const body = Object.keys(keywords).length === 0 ? wrapped : [{ ...keywords, block: wrapped }];
  const generatedFile = (part: string, tasks: readonly TemplateValue[]): CopiedFile =>
    withShippedRoleNames(project, generatedYamlFile(`${wrapper}/${part}/main.yml`, withPlayName(tasks, play)));

  const earlier = new EarlierAssignments(occurrence, fleet);
  const roles = new UsedRoles({ project, occurrence, earlier, alsoRead, obstacles });
  if (use !== null) roles.add(use.directory, false);

  let beside: ReturnType<typeof playbookFiles> = { files: [], outside: [], absent: [] };
  let computed: readonly FileReference[] = [];
  let generated: readonly CopiedFile[] = [generatedFile("tasks", body)];
  const collected = (): readonly CopiedFile[] => [...generated, ...roles.files, ...beside.files];
  // Handlers and included files may use further roles, and those further handlers and files.
  for (let known = -1; known < collected().length;) {
    known = collected().length;
    const handlers = foreignHandlers(occurrence, fleet, collected(), roles.files, obstacles);
    if (handlers.length > 0) generated = [generatedFile("tasks", body), generatedFile("handlers", handlers)];

    const inVariables = referencesInText(lookups, "a variable");
    const inTemplates = referencesIn(collected().filter(({ name }) => name.includes("/templates/")));
    computed = computedReferences(occurrence, fleet, [...inVariables, ...inTemplates]);
    const references = [...referencesIn([...generated, ...roles.files]), ...inVariables, ...computed];
    beside = playbookFiles(project, play.directory, roles, references);
    roles.addUsedBy([...generated.slice(use === null ? 0 : 1), ...beside.files]);
  }

  const places = new SourcePlaces(project, occurrence, collected());
  const needed = neededAssignments(earlier, collected());
  const repeatable = needed.filter((name) => earlier.canRepeat(name));
  for (const name of needed.filter((one) => !repeatable.includes(one)))
    attempt(obstacles, places.ofText(name)[0] ?? play, () => earlier.repeat([name], wrapper));
  const repeated = attempt(obstacles, play, () => earlier.repeat(repeatable, wrapper)) ?? earlier.repeat([], wrapper);

  const needsWrapper = use === null || body !== wrapped || generated.length > 1 || repeated.tasks.length > 0;
  generated = needsWrapper
    ? [generatedFile("tasks", [...repeated.tasks, ...body]), ...generated.slice(1), ...repeated.files]
    : [];
  const copied: readonly CopiedFile[] = [...collected(), ...listProjectPlugins(project, play.directory, collected())];
  const files = withRebootRequests(copied) ?? copied;

  obstacles.push(
    ...files.flatMap((file) => file.obstacles ?? []),
    ...secretsOfPlay(project, occurrence, generated),
    ...unrenderedSecrets(project, files),
    ...unqualifiedModules(project, files),
    ...controllerFiles(beside.outside, files, places),
  );

  const levels = Math.max(0, ...beside.files.map(({ name }) => levelsAbove(name)));
  const definedIn = (part: string, directories: Iterable<string>): ReadonlySet<string> =>
    new Set(
      [...directories].flatMap((directory) =>
        Object.keys(project.variables(project.roleFile(directory, `${part}/main`))),
      ),
    );
  // The `vars` of an included role apply only inside it, so the other tasks still need the host's values.
  const listed = use === null ? [] : resolveRoleDependencies(project, use.directory, play, play);
  const run = {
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
    obstacles,
    unread: roles.unread,
    absent: beside.absent,
  };
  return { run, roles, computed };
}

/** The play on a node has another name, so the play's own tasks get the text that they printed. */
function withPlayName(tasks: readonly TemplateValue[], { written, pattern }: Play): TemplateValue {
  const name = String(written.name ?? pattern);
  const isPlainText = /^[\w .,:()/+-]+$/.test(name);
  const fill = (text: string): string => text.replace(/\{\{\s*ansible_play_name\s*\}\}/g, name);
  // In the free form of a module, the words of the name could become arguments.
  return mapAnsibleTexts(tasks, (text) => (isPlainText && !/^\w+=/.test(text) ? fill(text) : text));
}

function enclosingKeywords({ play }: RoleOccurrence, use: RoleUse | null): TemplateValueMap {
  const written: TemplateValueMap = { ...play.written, ...use?.keywords };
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
