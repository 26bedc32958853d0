import { isList, isMap, mapValues, type TemplateValue, type TemplateValueMap } from "../../../templates/jinja/value.ts";
import { type SourcePlace, tryTranslate, Untranslatable, untranslatable } from "./findings.ts";
import { roleVariables } from "./fleet-variables.ts";
import { remoteUser } from "./logins.ts";
import { type Play, type RoleUse, resolveRoleDependencies } from "./plays.ts";
import type { AnsibleProject } from "./project.ts";
import { type AnsibleTask, conditionsOf, loopOf, readTask } from "./task.ts";
import { type AnsibleVariableLayers, NO_VARIABLES } from "./task-scope.ts";
import {
  ansibleList,
  ansibleMap,
  baseName,
  containsJinja,
  isSameJson,
  mapAnsibleTexts,
  OUTPUT_TAG,
  parentDirectoryOf,
  toJinjaExpression,
} from "./values.ts";

/** What a task inherits from its play, role, includes and blocks. */
interface Inherited {
  readonly environment: AnsibleVariableLayers;
  readonly when: readonly string[];
  readonly keywords: TemplateValueMap;
  /** The loop of the enclosing include, if any. */
  readonly loop?: TemplateValue;
  /** The directories of the enclosing roles, innermost first, followed by the playbook's directory. */
  readonly directories: readonly string[];
  /** The task files that enclose the task, outermost first. */
  readonly files: readonly string[];
  readonly obstacle?: Untranslatable;
}

/** A task with everything that it inherits. */
export interface PlayStep extends Inherited {
  readonly task: AnsibleTask;
}

/** A part of a play that becomes one rollcall role: an Ansible role, or one of the play's task lists. */
export interface PlaySection {
  readonly name: string;
  readonly origin: string;
  readonly steps: readonly PlayStep[];
}

const INHERITED = [
  "become",
  "become_user",
  "delegate_to",
  "run_once",
  "connection",
  "module_defaults",
  "notify",
  "check_mode",
];
const MAX_TASKS = 20_000;

/** Flattens the roles, includes and blocks of a play, and follows the variables that its tasks assign. */
export class PlaySteps {
  readonly sections: readonly PlaySection[];
  readonly handlers: PlayStep[] = [];
  assigned: AnsibleVariableLayers["assigned"];
  readonly #project: AnsibleProject;
  readonly #play: Play;
  readonly #extraVariables: TemplateValueMap;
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
      { environment, when: [], keywords, directories: [play.directory], files: [] },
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
    const inline = (key: string): PlaySection => ({
      name: `${play.name.slice(0, 46)}-${key.replace("_", "-")}`,
      origin: `the ${key} of ${play.file}`,
      steps: this.#tasks(play.written[key], top),
    });
    this.sections = [
      inline("pre_tasks"),
      ...play.roles.map((use) => ({
        name: baseName(use.directory),
        origin: `the Ansible role ${baseName(use.directory)}`,
        steps: this.#role(use, top, {}),
      })),
      inline("tasks"),
      inline("post_tasks"),
    ].filter(({ steps }) => steps.length > 0);
    this.handlers.push(...this.#tasks(play.written.handlers, { ...top, when: [] }));
  }

  #inherit(outer: Inherited, written: TemplateValueMap, place: SourcePlace): Inherited {
    const own = Object.fromEntries(Object.entries(written).filter(([key]) => INHERITED.includes(key)));
    const lists = {
      tags: [...ansibleList(outer.keywords.tags), ...ansibleList(written.tags)],
      environment: [...ansibleList(outer.keywords.environment), ...ansibleList(written.environment)],
    };
    const variables = written.vars
      ? { ...outer.environment.variables, ...this.#project.inlineVariables(written.vars, place) }
      : outer.environment.variables;
    const defaults = written.remote_user
      ? { ...outer.environment.defaults, ...loginVariable(written.remote_user) }
      : outer.environment.defaults;
    return {
      ...outer,
      environment: { ...outer.environment, defaults, variables, assigned: this.assigned },
      when: [...outer.when, ...conditionsOf(written.when)],
      keywords: { ...outer.keywords, ...own, ...lists },
    };
  }

  #withParameters(outer: Inherited, parameters: TemplateValueMap): Inherited {
    return {
      ...outer,
      environment: {
        ...outer.environment,
        parameters: { ...outer.environment.parameters, ...parameters, ...this.#extraVariables },
      },
    };
  }

  #role({ directory, parameters, keywords }: RoleUse, outer: Inherited, from: TemplateValueMap): readonly PlayStep[] {
    const project = this.#project;
    const file = (part: string): string | undefined =>
      project.roleFile(directory, `${part}/${String(from[`${part}_from`] ?? "main")}`);
    const inherited = this.#withParameters(this.#inherit(outer, keywords, this.#play), parameters);
    const environment = {
      ...inherited.environment,
      defaults: { ...inherited.environment.defaults, ...project.variables(file("defaults")) },
      variables: {
        ...inherited.environment.variables,
        ...project.variables(file("vars")),
        role_name: baseName(directory),
      },
    };
    const inner = { ...inherited, environment, directories: [directory, ...outer.directories] };
    if (from.tasks_from !== undefined && file("tasks") === undefined)
      untranslatable(`${String(from.tasks_from)} was not found`, "Import those tasks by hand.");
    const steps = this.#file(file("tasks"), inner);
    this.handlers.push(
      ...this.#file(file("handlers"), {
        environment,
        keywords: inner.keywords,
        directories: inner.directories,
        files: inner.files,
        when: [],
      }),
    );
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
        const step = { ...this.#inherit(outer, written, task), task };
        const steps = tryTranslate(() => this.#expand(step));
        if (written.register) this.#unknown(String(written.register), "is the result of an earlier task");
        return steps instanceof Untranslatable ? { ...step, obstacle: steps } : steps;
      });
  }

  #expand(step: PlayStep): readonly PlayStep[] {
    const { module, written, args } = step.task;
    switch (module) {
      case "block": {
        const obstacle = new Untranslatable(
          "it runs only after a failure",
          "A failed role is rolled back; give commands an undo.",
        );
        return [
          ...this.#tasks(written.block, step),
          ...this.#tasks(written.rescue, { ...step, obstacle }),
          ...this.#tasks(written.always, step),
        ];
      }
      case "include":
      case "include_tasks":
      case "import_tasks": {
        const { _raw, file: _file, apply: _apply, ...parameters } = args;
        const inner = this.#withParameters(step, this.#project.inlineVariables(parameters, step.task));
        return this.#iterations({ ...step, ...inner }).flatMap((one) =>
          this.#choices(step, "tasks").flatMap(({ path, when }) =>
            this.#file(path, { ...one, when: [...one.when, ...when] }),
          ),
        );
      }
      case "include_role":
      case "import_role":
        return this.#includeRole(step);
      case "include_vars":
        for (const { path, when } of this.#choices(step, "vars")) {
          const variables = this.#project.variables(path);
          this.#assign(args.name ? { [String(args.name)]: variables } : variables, {
            ...step,
            when: [...step.when, ...when],
          });
        }
        return [];
      case "set_fact":
        this.#assign(this.#project.inlineVariables(args, step.task), step);
        return [];
      default:
        return [step];
    }
  }

  #includeRole(step: PlayStep): readonly PlayStep[] {
    const { task, directories } = step;
    const directory = this.#project.findRole(
      String(task.args.name ?? task.args.role),
      this.#play.directory,
      directories[0] ?? null,
    );
    const isListed = (use: RoleUse): boolean =>
      this.#play.roles.some((one) => one.directory === use.directory && isSameJson(one.parameters, use.parameters));
    const uses = resolveRoleDependencies(this.#project, directory, this.#play.directory, task).filter(
      (use) => use.directory === directory || !isListed(use),
    );
    return this.#iterations(step).flatMap((one) =>
      uses.flatMap((use) => this.#role(use, one, use.directory === directory ? task.args : {})),
    );
  }

  /** Unrolls an include that loops over a fixed list. Any other loop is passed on to the included tasks. */
  #iterations(step: PlayStep): readonly Inherited[] {
    const { task } = step;
    const inner = this.#withParameters(
      this.#inherit(step, ansibleMap(task.args.apply), task),
      this.#project.inlineVariables(task.written.vars, task),
    );
    const loop = task.written.with_first_found === undefined ? loopOf(task) : undefined;
    if (loop === undefined) return [inner];
    const loopVariable = loopVariableOf(task);
    const items = this.#project.inlineVariables({ items: loop }, task).items ?? [];
    if (isList(items)) return items.map((item) => this.#withParameters(inner, { [loopVariable]: item }));
    if (step.loop !== undefined) return [{ ...inner, obstacle: NESTED_LOOP }];
    return [{ ...inner, loop: items, environment: { ...inner.environment, loopVariable } }];
  }

  /** Returns the files that an include may load, each with the condition that selects it. */
  #choices(
    { task, directories, files }: PlayStep,
    kind: "tasks" | "vars",
  ): readonly { path: string; when: readonly string[] }[] {
    const here = files.slice(-1).map(parentDirectoryOf);
    const places = [
      ...(kind === "tasks" ? here : []),
      ...directories.flatMap((directory) => [`${directory}/${kind}`, directory]),
      ...here,
    ];
    const alternatives = ansibleList(task.written.with_first_found).flatMap((one) =>
      isMap(one) ? ansibleList(one.files) : one,
    );
    const names = (alternatives.length > 0 ? alternatives : [task.args._raw ?? task.args.file ?? task.args.dir]).map(
      String,
    );
    const found = names
      .filter((name) => !/^\{\{[^}]*\}\}$/.test(name))
      .flatMap((name) => this.#project.candidates(places, name));
    const paths = new Map(
      found.filter(({ path }) => !(containsJinja(names) && files.includes(path))).map(({ name, path }) => [name, path]),
    );
    if (paths.size === 0) untranslatable(`${names.join(", ")} was not found`, `Add its ${kind} by hand.`);
    if (!containsJinja(names)) return found.slice(0, 1).map(({ path }) => ({ path, when: [] }));
    const [prefix = "", code = "", suffix = "", ...more] = names.join().split(OUTPUT_TAG);
    if (names.length === 1 && more.length === 0 && /^ansible_[^|]*(\|\s*lower)?$/.test(code))
      return [...paths].map(([name, path]) => ({
        path,
        when: [`${code} == ${toJinjaExpression(name.slice(prefix.length, name.length - suffix.length))}`],
      }));
    const chosen =
      names.length === 1
        ? toJinjaExpression(names.join())
        : `${toJinjaExpression(names)} | select('in', ${toJinjaExpression([...paths.keys()])}) | first | default('')`;
    return [...paths].map(([name, path]) => ({ path, when: [`${chosen} == ${toJinjaExpression(name)}`] }));
  }

  #assign(variables: TemplateValueMap, { task, when, environment, loop, obstacle }: PlayStep): void {
    const isLooped =
      loop !== undefined || Object.keys(task.written).some((key) => /^(loop$|with_(?!first_found))/.test(key));
    const before = { ...environment, assigned: this.assigned };
    const assigned = new Map(this.assigned);
    for (const [name, value] of Object.entries(variables))
      assigned.set(name, { value, when, before, isEager: task.module === "set_fact" });
    this.assigned = assigned;
    if (isLooped || obstacle !== undefined)
      for (const name of Object.keys(variables)) this.#unknown(name, "is set in a loop or after a failure");
  }

  #unknown(name: string, why: string): void {
    const obstacle = new Untranslatable(
      `${name} ${why}`,
      "Put the value into a variable, or make the check the unless of a command.",
    );
    this.assigned = new Map(this.assigned).set(name, obstacle);
  }
}

/** Tasks see `remote_user` as `ansible_user`, unless a variable of that name overrides it. */
function loginVariable(user: TemplateValue | undefined): TemplateValueMap {
  return user === undefined || /\bansible_user\b/.test(String(user)) ? {} : { ansible_user: user };
}

export const NESTED_LOOP = new Untranslatable(
  "it is a loop inside a loop",
  "Combine the lists with the product or subelements filter.",
);

export function loopVariableOf({ written }: AnsibleTask): string {
  return String(ansibleMap(written.loop_control).loop_var ?? "item");
}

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
