import { isList, isMap, type TemplateValue, type TemplateValueMap } from "../../../templates/jinja/value.ts";
import { VAULTED_VALUE } from "../inventory/inventory.ts";
import type { EarlierTasks } from "./earlier-tasks.ts";
import { type TranslationObstacle, tryTranslate, Untranslatable, untranslatable } from "./findings.ts";
import { findModuleTranslator, READ_ONLY_MODULES } from "./modules/index.ts";
import { type ImportedResourceFields, ModuleArguments } from "./modules/module.ts";
import { substituteKnownVariables } from "./plays.ts";
import { isConfidential } from "./secrets.ts";
import { ShippedFiles, type ShippedSource } from "./shipped-files.ts";
import { loopVariableOf, NESTED_LOOP, type PlayStep } from "./steps.ts";
import { type AnsibleTask, loopOf } from "./task.ts";
import { readsLoopItem, type ScopeContext, TaskScope } from "./task-scope.ts";
import {
  ansibleList,
  ansibleMap,
  baseName,
  containsJinja,
  isAnsibleTrue,
  isSameJson,
  mapAnsibleTexts,
  OUTPUT_TAG,
  parentDirectoryOf,
  slugify,
  toJinjaExpression,
  withJinjaFilters,
} from "./values.ts";

/** The result of translating one Ansible task or handler. */
export interface TaskTranslation {
  readonly task: AnsibleTask;
  readonly kind: "task" | "handler";
  resources: ImportedResourceFields[];
  /** The reason why the task is kept as a comment, or null if it was translated. */
  obstacle: TranslationObstacle | null;
  readonly caveats: TranslationObstacle[];
  readonly files: ReadonlyMap<string, ShippedSource>;
  readonly templates: ReadonlySet<string>;
  readonly reads: Set<string>;
  /** The tasks whose changes trigger this restart or command. */
  triggers?: readonly TaskTranslation[];
}

export interface RoleContext extends Omit<ScopeContext, "directories" | "reads"> {
  readonly earlier: EarlierTasks;
  readonly shipped: Map<string, ShippedSource>;
}

export function translateStep(step: PlayStep, kind: TaskTranslation["kind"], context: RoleContext): TaskTranslation {
  const { task, directories } = step;
  const reads = new Set<string>();
  const hasLoop = Object.keys(task.written).some((key) => /^(loop$|with_)/.test(key));
  const environment = hasLoop ? { ...step.environment, loopVariable: loopVariableOf(task) } : step.environment;
  const scope = new TaskScope(
    { ...context, reads, directories: directories.flatMap((directory) => [`${directory}/files`, directory]) },
    environment,
  );
  const files = new ShippedFiles(
    context.project,
    [...directories, ...step.files.slice(-1).map(parentDirectoryOf)],
    scope,
    context.shipped,
  );
  if (task.module === "template") files.find(String(task.args.src), "templates");
  const translator = new StepTranslator(step, context, scope, files);
  const result = tryTranslate(() => translator.resources());
  const failed = result instanceof Untranslatable;
  return {
    task,
    kind,
    resources: failed ? [] : result,
    obstacle: failed ? result : null,
    caveats: translator.caveats,
    files: files.files,
    templates: files.templates,
    reads,
  };
}

function checkKeywords({ task, keywords, obstacle }: PlayStep): void {
  if (obstacle !== undefined) throw obstacle;
  if (keywords.delegate_to || task.written.local_action || keywords.connection === "local")
    untranslatable(
      "it runs on another machine",
      "Declare it in a role of that node, which can read the others with nodes().",
    );
  if (isAnsibleTrue(keywords.run_once))
    untranslatable("it runs on only one of the hosts", "Name that node under only, or write a parcel.");
  if (ansibleList(keywords.tags).includes("never"))
    untranslatable("it is tagged never", "Write a parcel when it is needed.");
  if (isAnsibleTrue(keywords.check_mode)) untranslatable("it only checks", "Declare it in a role with mode: observe.");
  if (Object.keys(ansibleMap(keywords.module_defaults)).some((name) => name.endsWith(task.module)))
    untranslatable("it has module_defaults", "Write the defaults into the task and import again.");
  const { index_var: index } = ansibleMap(task.written.loop_control);
  if (index !== undefined) untranslatable("the loop has an index", "Add the number to each item.");
}

class StepTranslator {
  readonly caveats: TranslationObstacle[] = [];
  readonly #step: PlayStep;
  readonly #context: RoleContext;
  readonly #scope: TaskScope;
  readonly #files: ShippedFiles;

  constructor(step: PlayStep, context: RoleContext, scope: TaskScope, files: ShippedFiles) {
    this.#step = step;
    this.#context = context;
    this.#scope = scope;
    this.#files = files;
  }

  resources(): ImportedResourceFields[] {
    const { task } = this.#step;
    if (READ_ONLY_MODULES.test(task.module) || (task.module === "meta" && !String(task.args._raw).startsWith("end_")))
      return [];
    checkKeywords(this.#step);
    findModuleTranslator(task.module);
    if (isAnsibleTrue(task.written.ignore_errors) || task.written.failed_when !== undefined)
      this.caveats.push({
        reason: "a failure is no longer ignored, and fails the role",
        instead: "Add a condition for the nodes where it would fail.",
      });
    const args = this.#arguments();
    const loop = this.#loop();
    if (!isList(loop)) return this.#instance(args, loop);
    const isPackageList = /^(apt|yum|dnf|package)$/.test(task.module);
    const whole =
      containsJinja(args.src) || containsJinja(args.state) || isPackageList || /^(service|systemd)/.test(task.module)
        ? null
        : tryTranslate(() => this.#instance(args, loop));
    if (Array.isArray(whole)) return whole;
    // The items decide which files are shipped or which resources are written, so each is translated on its own.
    const resources = loop.flatMap((item) => this.#unrolled(args, item));
    const [first] = resources;
    const differByName = resources.every(
      (one) => one.name !== undefined && isSameJson({ ...one, name: "" }, { ...first, name: "" }),
    );
    return isPackageList && resources.length > 1 && differByName
      ? [{ ...first, name: undefined, names: resources.map(({ name }) => name ?? "") }]
      : resources;
  }

  #arguments(): TemplateValueMap {
    const { task } = this.#step;
    const { project } = this.#context;
    const { content, line, _raw } = task.args;
    if (isConfidential(task) && [line, _raw].some((text) => text !== undefined && !containsJinja(text)))
      untranslatable("it has no_log, so its text may be a secret", "Write it by hand, with a secret_ref.");
    const args =
      isConfidential(task) && content && !containsJinja(content) ? { ...task.args, content: VAULTED_VALUE } : task.args;
    const masked = project.secrets.mask(args, `${task.file}:${task.line}`, `${slugify(task.name)}-`);
    for (const [key, value] of Object.entries(masked))
      if (
        isMap(value) &&
        "secret_ref" in value &&
        key !== "password" &&
        (containsJinja(args[key]) || !/^(content|block|line)$/.test(key))
      )
        untranslatable(
          "an argument looks like a secret",
          "Move the value into a variable with a secret_ref. A command takes secrets in env.",
        );
    return masked;
  }

  #loop(): TemplateValue | undefined {
    const { task, loop } = this.#step;
    const { project } = this.#context;
    const key = Object.keys(task.written).find((one) => /^(loop$|with_)/.test(one));
    if (key === undefined) return loop;
    if (loop !== undefined) throw NESTED_LOOP;
    const written = project.inlineVariables({ [key]: task.written[key] ?? [] }, task);
    if (key === "with_items") return this.#scope.flatList(ansibleList(written[key])) ?? loopOf({ ...task, written });
    if (key !== "with_fileglob" || containsJinja(written)) return loopOf({ ...task, written });
    return ansibleList(task.written[key])
      .map(String)
      .flatMap((glob) =>
        this.#files
          .find(glob.replaceAll("*", "{{ any }}"), "files")
          .map(({ name }) => name)
          .filter((name) => parentDirectoryOf(name) === parentDirectoryOf(glob) && !baseName(name).startsWith(".")),
      );
  }

  #unrolled(args: TemplateValueMap, item: TemplateValue): ImportedResourceFields[] {
    const variable = loopVariableOf(this.#step.task);
    const fill = (text: string): string =>
      text.replace(OUTPUT_TAG, (tag, code: string) => {
        const names = code.replace(/'[^']*'|"[^"]*"|[.|]\s*\w+/g, "").match(/[A-Za-z_]\w*/g);
        if (!names?.every((name) => name === variable) || (containsJinja(item) && /[|(]/.test(code))) return tag;
        const filled = substituteKnownVariables(tag, { [variable]: item });
        return /^(\[|\{'|None$)/.test(filled) || (/^\d+$/.test(filled) && text === args.mode) ? tag : filled;
      });
    const resources = this.#instance(ansibleMap(mapAnsibleTexts(args, fill)), [item]);
    return resources.map((resource) => {
      const parts = [
        JSON.stringify(resource),
        `{{ ${String(resource.when)} }}`,
        ...(resource.template ? [...this.#files.files.values()].flatMap((one) => ("text" in one ? one.text : [])) : []),
      ];
      return parts.some(readsLoopItem) ? resource : { ...resource, for_each: undefined };
    });
  }

  #instance(written: TemplateValueMap, loop: TemplateValue | undefined): ImportedResourceFields[] {
    const { task, when } = this.#step;
    const scope = this.#scope;
    const items = scope
      .possibleValues(loop ?? null)
      .filter(isList)
      .flat();
    const args = new ModuleArguments(written, {
      scope,
      files: this.#files,
      earlier: this.#context.earlier,
      user: this.#user(),
      iterations: items.map((item) => ({ [loopVariableOf(task)]: item })),
    });
    const resources = findModuleTranslator(task.module)(args);
    if (args.unread.length > 0)
      untranslatable(
        `${task.module} with ${args.unread.join(", ")} has no equivalent`,
        "Declare the resource without it, or write a command with unless.",
      );
    this.caveats.push(...args.caveats);
    return resources.map(({ type, when: own, ...fields }) => ({
      type,
      for_each: loop === undefined ? undefined : scope.value(loop),
      when: [...new Set([...when.map((condition) => scope.condition(condition)), ...ansibleList(own)])],
      ...fields,
      env: type === "command" ? this.#environment() : undefined,
    }));
  }

  /** Returns the user who runs the task, or undefined for root. As in Ansible, variables override keywords. */
  #user(): TemplateValue | undefined {
    const { keywords } = this.#step;
    const scope = this.#scope;
    const variable = (name: string): string | undefined =>
      scope.possibleValues(`{{ ${name} }}`).includes(`{{ ${name} }}`) ? undefined : `{{ ${name} }}`;
    const become = scope.settled(variable("ansible_become") ?? String(keywords.become ?? true));
    const user =
      isAnsibleTrue(become) || containsJinja(become)
        ? (variable("ansible_become_user") ?? keywords.become_user ?? "root")
        : (variable("ansible_ssh_user") ?? variable("ansible_user"));
    if (user === undefined)
      this.caveats.push({
        reason: "it ran as the login user, whom the project does not name, and now runs as root",
        instead: "Set owner or user, or import again with -e ansible_user=NAME.",
      });
    return user === undefined || scope.settled(String(user)) === "root" ? undefined : user;
  }

  #environment(): TemplateValue | undefined {
    const { task, keywords } = this.#step;
    const layers = ansibleList(keywords.environment).map((layer) =>
      isMap(layer) ? this.#context.project.inlineVariables(layer, task) : layer,
    );
    const [first, ...rest] = layers;
    if (first === undefined) return undefined;
    if (layers.every(isMap)) return this.#scope.value(ansibleMap(layers));
    return this.#scope.value(
      rest.length === 0 ? first : withJinjaFilters(first, `combine(${rest.map(toJinjaExpression).join(", ")})`),
    );
  }
}
