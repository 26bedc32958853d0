import { baseName } from "../../../kit/paths.ts";
import { isList, isMap, mapValues, type TemplateValue, type TemplateValueMap } from "../../../templates/jinja/value.ts";
import { conditionsOf } from "./conditions.ts";
import { type SourcePlace, tryTranslate, Untranslatable, untranslatable } from "./findings.ts";
import { roleVariables } from "./fleet-variables.ts";
import { includedFiles } from "./included-files.ts";
import { inheritKeywords, isTaggedNever, keywordDifferences } from "./keywords.ts";
import { loginVariable, remoteUser } from "./logins.ts";
import {
  allowsDuplicates,
  isSameUse,
  type Play,
  type RoleUse,
  resolveRoleDependencies,
  substituteLoopItem,
} from "./plays.ts";
import type { AnsibleProject } from "./project.ts";
import { type AnsibleTask, loopKeyOf, loopOf, loopVariableOf, readTask, taskKeywords } from "./task.ts";
import { type AnsibleVariableLayers, NO_VARIABLES, type TaskCondition } from "./task-scope.ts";
import { ansibleList, ansibleMap, containsJinja, isAnsibleTrue, mapAnsibleTexts } from "./values.ts";

/** What a task inherits from its play, role, includes and blocks. */
interface Inherited {
  readonly environment: AnsibleVariableLayers;
  /** The `vars` of the enclosing role entries, blocks and tasks, which override the `vars` of an included role. */
  readonly scopedVariables: TemplateValueMap;
  readonly when: readonly TaskCondition[];
  /** All keywords of the task and of what encloses it. `keywordDifferences` decides which are reproduced. */
  readonly keywords: TemplateValueMap;
  /** The loop of the enclosing include, if any, with the variables that were in scope there. */
  readonly loop?: { readonly items: TemplateValue; readonly environment: AnsibleVariableLayers };
  /** The directories of the enclosing roles, innermost first, followed by the playbook's directory. */
  readonly directories: readonly string[];
  /** The task files that enclose the task, outermost first. */
  readonly files: readonly string[];
  /** The outermost dynamic include around the task. Among handlers, notifications name this include. */
  readonly include?: AnsibleTask;
  readonly isHandler?: boolean;
  /** True if a condition is false on all systems of the fleet. */
  readonly isForOtherSystems?: boolean;
  readonly obstacle?: Untranslatable | undefined;
}

/** A task with everything that it inherits. */
export interface PlayStep extends Inherited {
  readonly task: AnsibleTask;
}

/** A part of a play that becomes one rollcall role: an Ansible role, or one of the play's task lists. */
export interface PlaySection {
  readonly name: string;
  readonly origin: string;
  /** The role entry, or the key of the task list. */
  readonly source: RoleUse | string;
  /** The variables of the play before the first step, and before any assignment that precedes it in this section. */
  readonly start: AnsibleVariableLayers;
  readonly steps: readonly PlayStep[];
  /** The assigned variables at the point where Ansible runs the handlers that are pending after these steps. */
  readonly assignedAtFlush: AnsibleVariableLayers["assigned"];
  /** True if steps of later sections run before that point. */
  readonly isFlushedLater: boolean;
}

type SectionSteps = Pick<PlaySection, "name" | "origin" | "source" | "start" | "steps">;

/** The arguments of includes that are reproduced. A bare `include` takes any other argument as a variable. */
const INCLUDE_ARGUMENTS: ReadonlyMap<string, RegExp> = new Map([
  ["tasks", /^(_raw|file|apply)$/],
  ["role", /^(name|role|(tasks|vars|defaults|handlers)_from|apply|public|allow_duplicates|rolespec_validate)$/],
  ["vars", /^(_raw|file|dir|name)$/],
]);
/** The variables that these modules define besides their result. */
const GATHERED_VARIABLES: ReadonlyMap<string, string> = new Map([
  ["package_facts", "packages"],
  ["service_facts", "services"],
]);
const MAX_TASKS = 20_000;

/** Flattens the roles, includes and blocks of a play, and follows the variables that its tasks assign. */
export class PlaySteps {
  readonly sections: readonly PlaySection[];
  readonly handlers: PlayStep[] = [];
  assigned: AnsibleVariableLayers["assigned"];
  readonly #project: AnsibleProject;
  readonly #play: Play;
  readonly #extraVariables: TemplateValueMap;
  /** The variables that `import_role` and public includes have made visible to the rest of the play. */
  #exported: Pick<AnsibleVariableLayers, "defaults" | "variables"> | undefined;
  readonly #includedHandlers: PlayStep[] = [];
  /** The directories of the roles that have been read so far. */
  readonly #enteredRoles = new Set<string>();
  #count = 0;

  constructor(
    project: AnsibleProject,
    play: Play,
    start: Pick<AnsibleVariableLayers, "variables" | "assigned" | "parameters">,
  ) {
    this.#project = project;
    this.#play = play;
    this.#extraVariables = start.parameters;
    this.assigned = start.assigned;

    const environment = {
      ...NO_VARIABLES,
      ...start,
      defaults: { ...loginVariable(remoteUser(project, play)), ...roleVariables(project, play, "defaults") },
      variables: { ...start.variables, ...roleVariables(project, play, "vars") },
    };

    const keywords = /^(localhost|127\.0\.0\.1)$/.test(play.pattern) ? { connection: "local" } : {};
    const top = this.#inherit(
      { environment, scopedVariables: {}, when: [], keywords, directories: [play.directory], files: [] },
      { ...play.written, vars: null, remote_user: null },
      play,
    );
    for (const prompt of ansibleList(play.written.vars_prompt))
      this.#unknown(String(ansibleMap(prompt).name), "is asked for at each run");

    const variableFiles = this.#tasks(
      play.computedFiles.map((file) => ({ include_vars: { file } })),
      top,
    );
    for (const { obstacle } of variableFiles) if (obstacle !== undefined) project.note(play, obstacle);

    const inline = (key: string): SectionSteps => ({
      name: `${play.name.slice(0, 46)}-${key.replace("_", "-")}`,
      origin: `the ${key} of ${play.file}`,
      source: key,
      start: this.#inherit(top, {}, play).environment,
      steps: this.#tasks(play.written[key], top),
    });

    const role = (use: RoleUse): SectionSteps => ({
      name: baseName(use.directory),
      origin: `the Ansible role ${baseName(use.directory)}`,
      source: use,
      start: this.#inherit(top, {}, play).environment,
      steps: this.#role(use, top, {}),
    });

    this.sections = [
      ...this.#flushed([inline("pre_tasks")]),
      ...this.#flushed([...play.roles.map(role), inline("tasks")]),
      ...this.#flushed([inline("post_tasks")]),
    ];

    // Ansible runs the play's handlers after those of its roles, but before those of roles that are included dynamically.
    this.handlers.push(...this.#tasks(play.written.handlers, { ...top, when: [], isHandler: true }));
    this.handlers.push(...this.#includedHandlers);
  }

  /** Completes the sections that have just been read, after the last of which Ansible runs the pending handlers. */
  #flushed(all: readonly SectionSteps[]): readonly PlaySection[] {
    const sections = all.filter(({ steps }) => steps.length > 0);
    return sections.map((section, index) => {
      const later = sections.slice(index + 1).flatMap(({ steps }) => steps);
      const assignedAtFlush = later.find(isFlush)?.environment.assigned ?? this.assigned;
      return { ...section, assignedAtFlush, isFlushedLater: later.length > 0 && later.findIndex(isFlush) !== 0 };
    });
  }

  #inherit(outer: Inherited, written: TemplateValueMap, place: SourcePlace): Inherited {
    const { systems } = this.#project;
    const own = written.vars ? this.#project.inlineVariables(written.vars, place) : undefined;
    const { defaults, variables } = outer.environment;
    const conditions = conditionsOf(written.when).map((text) => {
      const isOverridden = text.match(/\bansible_\w+/g)?.some((name) => this.assigned.has(name));
      return { text, result: isOverridden ? undefined : systems.decide(text) };
    });
    const open = conditions.filter(({ result }) => !(systems.areKnown && result === true));

    return {
      ...outer,
      environment: {
        ...outer.environment,
        defaults: overlay(
          this.#exported?.defaults,
          defaults,
          written.remote_user ? loginVariable(written.remote_user) : undefined,
        ),
        variables: overlay(this.#exported?.variables, variables, own),
        assigned: this.assigned,
      },
      scopedVariables: overlay(undefined, outer.scopedVariables, own),
      when: [...outer.when, ...open.map(({ text }) => ({ text }))],
      keywords: inheritKeywords(outer.keywords, written),
      isForOtherSystems: outer.isForOtherSystems || conditions.some(({ result }) => result === false),
    };
  }

  #withParameters(outer: Inherited, parameters: TemplateValueMap): Inherited {
    return {
      ...outer,
      environment: {
        ...outer.environment,
        parameters: { ...outer.environment.parameters, ...parameters, ...this.#extraVariables },
        evaluatedIn: new Map([...outer.environment.evaluatedIn].filter(([name]) => !Object.hasOwn(parameters, name))),
      },
    };
  }

  #role({ directory, parameters, keywords }: RoleUse, outer: Inherited, from: TemplateValueMap): readonly PlayStep[] {
    const project = this.#project;
    this.#enteredRoles.add(directory);

    const file = (part: string): string | undefined =>
      project.roleFile(directory, `${part}/${String(from[`${part}_from`] ?? "main")}`);
    const inherited = this.#withParameters(this.#inherit(outer, keywords, this.#play), parameters);
    const environment = {
      ...inherited.environment,
      defaults: { ...inherited.environment.defaults, ...project.variables(file("defaults")) },
      variables: {
        ...inherited.environment.variables,
        ...project.variables(file("vars")),
        ...inherited.scopedVariables,
        role_name: baseName(directory),
      },
    };

    const inner = { ...inherited, environment, directories: [directory, ...outer.directories] };
    if (from.tasks_from !== undefined && file("tasks") === undefined)
      untranslatable(`${String(from.tasks_from)} was not found`, "Import those tasks by hand.");

    const steps = this.#file(file("tasks"), inner);
    const { notify: _notify, ...handlerKeywords } = inner.keywords;
    const handlers = this.#file(file("handlers"), {
      environment,
      scopedVariables: inner.scopedVariables,
      keywords: handlerKeywords,
      directories: inner.directories,
      files: inner.files,
      // Ansible tests the conditions of a role entry or an import again when a handler of the role runs.
      when: outer.include === undefined ? inner.when : inner.when.slice(outer.when.length),
      isHandler: true,
    });
    (outer.include === undefined ? this.handlers : this.#includedHandlers).push(...handlers);
    return steps;
  }

  #file(path: string | undefined, outer: Inherited): readonly PlayStep[] {
    if (path === undefined || this.#project.source.kind(path) !== "file") return [];
    if (outer.files.includes(path) || this.#count > MAX_TASKS)
      untranslatable("the includes are recursive, or too many", "Write a loop with for_each.");
    return this.#tasks(this.#project.document(path), { ...outer, files: [...outer.files, path] });
  }

  #tasks(list: TemplateValue | undefined, outer: Inherited): readonly PlayStep[] {
    return ansibleList(list)
      .filter(isMap)
      .flatMap((written) => {
        this.#count++;
        const task = withKnownDirectories(readTask(written, this.#project.placeOf(written)), outer.directories);
        const step = { ...this.#inherit(outer, taskKeywords(task), task), task };
        const steps = tryTranslate(() => this.#expand(step));
        if (written.register && !isTaggedNever(step.keywords))
          this.#unknown(String(written.register), "is the result of an earlier task");

        const gathered = GATHERED_VARIABLES.get(task.module);
        if (gathered !== undefined && !(gathered in step.environment.variables))
          this.#unknown(gathered, "is the result of an earlier task");
        return steps instanceof Untranslatable ? { ...step, obstacle: steps } : steps;
      });
  }

  #expand(step: PlayStep): readonly PlayStep[] {
    const { module, written, args } = step.task;
    const isSkipped = step.isForOtherSystems && this.#project.systems.areKnown;
    if (isSkipped && module !== "block") return /^(set_fact|include_vars)$/.test(module) ? [] : [step];
    // A skipped include is never opened, so the tag `always` has no effect inside it.
    if (/^include_(tasks|role)$/.test(module) && !step.isHandler && isTaggedNever(step.keywords)) return [step];

    const known = INCLUDE_ARGUMENTS.get(/^(?:include|import)_(\w+)$/.exec(module)?.[1] ?? "");
    const unknown = Object.keys(args).filter((name) => known?.test(name) === false);
    if (unknown.length > 0)
      untranslatable(`${module} with ${unknown.join(", ")} has no equivalent`, "Remove that, and import again.");

    switch (module) {
      case "block": {
        // A block's own rescue does not cover its always section.
        const rescue = ansibleList(step.keywords.rescue).filter(
          (entry) => !ansibleList(written.rescue).includes(entry),
        );
        const obstacle = new Untranslatable(
          "it runs only after a failure",
          "A failed role is rolled back; give commands an undo.",
        );

        return [
          ...this.#tasks(written.block, step),
          ...this.#tasks(written.rescue, { ...step, obstacle }),
          ...this.#tasks(written.always, { ...step, keywords: { ...step.keywords, rescue } }),
        ];
      }
      case "include":
      case "include_tasks":
      case "import_tasks":
        return this.#includeTasks(step);
      case "include_role":
      case "import_role":
        return this.#includeRole(step);
      case "include_vars":
        for (const { path, when } of includedFiles(this.#project, step, includedName(step), "vars")) {
          const variables = this.#project.variables(path);
          this.#assign(args.name ? { [String(args.name)]: variables } : variables, this.#selected(step, when));
        }
        return stepsOfAssignment(step);
      case "set_fact": {
        const { cacheable: _cacheable, ...variables } = args;
        if (containsJinja(Object.keys(variables)) || "_raw" in variables)
          untranslatable("the name of a variable is computed", "Set it in the role's vars.");
        this.#assign(this.#project.inlineVariables(variables, step.task), step);
        return stepsOfAssignment(step);
      }
      default:
        return [step];
    }
  }

  /** Adds the conditions that select an include's file. They are tested once, at the include. */
  #selected<Step extends Inherited>(step: Step, conditions: readonly string[]): Step {
    const { when, isForOtherSystems } = this.#inherit({ ...step, when: [] }, { when: conditions }, this.#play);
    const tested = when.map(({ text }) => ({ text, testedIn: step.environment }));
    return { ...step, when: [...step.when, ...tested], isForOtherSystems };
  }

  #includeTasks(step: PlayStep): readonly PlayStep[] {
    const { task } = step;
    const { _raw, file: _file, apply: _apply, ...parameters } = task.args;
    const name = includedName(step);
    const isStatic =
      task.module === "import_tasks" ||
      (task.module === "include" &&
        !containsJinja(name) &&
        loopKeyOf(task) === undefined &&
        step.include === undefined);

    const inner = { ...step, ...this.#withParameters(step, this.#project.inlineVariables(parameters, task)) };
    return (isStatic ? [inner] : this.#iterations(inner)).flatMap((entry) => {
      const item = entry.environment.parameters[loopVariableOf(task)];
      const isFixed = entry.loop === undefined && loopOfInclude(task) !== undefined && !containsJinja(item);
      const filled = isFixed && item !== undefined ? substituteLoopItem(name, { [loopVariableOf(task)]: item }) : name;
      return includedFiles(this.#project, step, filled, "tasks").flatMap(({ path, when }) =>
        this.#file(path, this.#selected(entry, when)),
      );
    });
  }

  #includeRole(step: PlayStep): readonly PlayStep[] {
    const { task, directories } = step;
    const project = this.#project;
    const name = String(task.args.name ?? task.args.role);
    const directory = project.findRole(
      name,
      this.#play.directory,
      directories[0] ?? null,
      task.written.collections ?? this.#play.written.collections,
    );
    if (containsJinja([task.args.vars_from ?? null, task.args.defaults_from ?? null, task.args.handlers_from ?? null]))
      untranslatable("the name of a file of the role is computed", "Name the file, and import again.");

    const uses = resolveRoleDependencies(project, directory, this.#play, task).filter(
      (use) =>
        use.directory === directory ||
        allowsDuplicates(project, use) ||
        !this.#play.roles.some((other) => isSameUse(other, use)),
    );

    const mayRepeat = task.args.allow_duplicates === undefined || isAnsibleTrue(task.args.allow_duplicates);
    if (!mayRepeat && this.#enteredRoles.has(directory))
      untranslatable(
        "allow_duplicates may skip this role, which has run before",
        "Remove the include, or that argument.",
      );

    const isStatic = task.module === "import_role";
    const steps = (isStatic ? [step] : this.#iterations(step)).flatMap((entry) =>
      uses.flatMap((use) => this.#role(use, entry, use.directory === directory ? task.args : {})),
    );

    const exported = (kind: string): TemplateValueMap =>
      project.variables(project.roleFile(directory, `${kind}/${String(task.args[`${kind}_from`] ?? "main")}`));
    if (isStatic || isAnsibleTrue(task.args.public))
      this.#exported = {
        defaults: { ...this.#exported?.defaults, ...exported("defaults") },
        variables: { ...this.#exported?.variables, ...exported("vars") },
      };
    return steps;
  }

  /**
   * Returns what the tasks of a dynamic include inherit, once for each item of a fixed list. Any other loop is passed on
   * to the tasks. Ansible evaluates the conditions and the loop once, before the first included task runs.
   */
  #iterations(step: PlayStep): readonly Inherited[] {
    const { task } = step;
    const enter = (tested: Inherited): Inherited => {
      const when = step.when.map(({ text, testedIn = tested.environment }) => ({ text, testedIn }));
      // The include's own tags select the include alone.
      const own = isTaggedNever(step.keywords) ? ["always"] : ansibleList(task.written.tags);
      const tags = ansibleList(step.keywords.tags).filter((tag) => !own.includes(tag));

      const [blocking] = keywordDifferences(step.keywords, task).filter(({ blocks }) => blocks);
      const obstacle = step.obstacle ?? (blocking && new Untranslatable(blocking.reason, blocking.instead));
      const entered = {
        ...tested,
        obstacle,
        when,
        keywords: { ...step.keywords, tags },
        include: step.include ?? task,
      };
      return this.#inherit(entered, ansibleMap(task.args.apply), task);
    };

    const outer = this.#withParameters(step, this.#project.inlineVariables(task.written.vars, task));
    const loop = loopOfInclude(task);
    if (loop === undefined) return [enter(outer)];

    const loopVariable = loopVariableOf(task);
    const items = this.#project.inlineVariables({ items: loop }, task).items ?? [];
    if (isList(items))
      return items.map((item) => {
        const { environment, ...rest } = this.#withParameters(outer, { [loopVariable]: item });
        const evaluatedIn = new Map(environment.evaluatedIn).set(loopVariable, outer.environment);
        return enter({ ...rest, environment: { ...environment, evaluatedIn } });
      });
    if (step.loop !== undefined) return [{ ...enter(outer), obstacle: NESTED_LOOP }];

    const environment = { ...outer.environment, loopVariable };
    return [enter({ ...outer, loop: { items, environment: outer.environment }, environment })];
  }

  #assign(variables: TemplateValueMap, step: PlayStep): void {
    const { task, when, environment, keywords } = step;
    if (isTaggedNever(keywords) || (step.isForOtherSystems && this.#project.systems.areKnown)) return;

    const isEager = task.module === "set_fact";
    const before = { ...environment, assigned: this.assigned };
    const problem = problemOfAssignment(step);

    const assigned = new Map(this.assigned);
    for (const [name, value] of Object.entries(variables)) {
      const earlier = assigned.get(name);
      // A variable that `set_fact` has set overrides `include_vars`, whichever comes first.
      const isOverridden = !isEager && earlier !== undefined && (earlier instanceof Untranslatable || earlier.isEager);
      const why = isOverridden ? "is set by include_vars, which cannot override an earlier set_fact" : problem;
      assigned.set(name, why === undefined ? { value, when, before, isEager } : unknownVariable(name, why));
    }
    this.assigned = assigned;
  }

  #unknown(name: string, why: string): void {
    this.assigned = new Map(this.assigned).set(name, unknownVariable(name, why));
  }
}

function unknownVariable(name: string, why: string): Untranslatable {
  return new Untranslatable(
    `${name} ${why}`,
    "Put the value into a variable, or make the check the unless of a command.",
  );
}

/** Returns why the values that a `set_fact` or `include_vars` assigns are not known, or undefined if they are. */
function problemOfAssignment({ task, keywords, loop, obstacle, isHandler }: PlayStep): string | undefined {
  if (isHandler) return "is set by a handler";
  if (loop !== undefined || !/^(with_first_found)?$/.test(loopKeyOf(task) ?? "")) return "is set in a loop";
  const difference = obstacle ?? keywordDifferences(keywords, task).find(({ blocks }) => blocks);
  return difference && `is set by a task that is not translated: ${difference.reason}`;
}

/** An assignment remains a step only if it does something besides assigning. */
function stepsOfAssignment(step: PlayStep): readonly PlayStep[] {
  const { changed_when: changed, failed_when: failed } = step.keywords;
  return step.isHandler || (changed ?? failed) !== undefined ? [step] : [];
}

function includedName({ task: { args } }: PlayStep): string {
  return String(args._raw ?? args.file ?? args.dir);
}

function loopOfInclude(task: AnsibleTask): TemplateValue | undefined {
  return task.written.with_first_found === undefined ? loopOf(task) : undefined;
}

export function isFlush({ task, keywords }: PlayStep): boolean {
  return task.module === "meta" && task.args._raw === "flush_handlers" && !isTaggedNever(keywords);
}

function overlay(
  below: TemplateValueMap | undefined,
  variables: TemplateValueMap,
  above: TemplateValueMap | undefined,
): TemplateValueMap {
  return (below ?? above) === undefined ? variables : { ...below, ...variables, ...above };
}

export const NESTED_LOOP = new Untranslatable(
  "it is a loop inside a loop",
  "Combine the lists with the product or subelements filter.",
);

/** Substitutes `role_path` and `playbook_dir` in the arguments that name files on the controller. */
function withKnownDirectories(task: AnsibleTask, directories: readonly string[]): AnsibleTask {
  if (!/^(copy|template|include|import)/.test(task.module)) return task;

  const fill = (text: string): string =>
    text.replace(
      /^\{\{\s*(role_path|playbook_dir)\s*\}\}/,
      (tag, name) => directories.at(name === "role_path" ? 0 : -1) ?? tag,
    );

  return {
    ...task,
    args: mapValues(task.args, (value, key) =>
      /^(src|file|dir|_raw)$/.test(key) ? mapAnsibleTexts(value, fill) : value,
    ),
  };
}
