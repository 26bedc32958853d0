import { baseName } from "../../../kit/paths.ts";
import { isList, isMap, mapValues, type TemplateValue, type TemplateValueMap } from "../../../templates/jinja/value.ts";
import type { EarlierTasks } from "./earlier-tasks.ts";
import { type TranslationObstacle, tryTranslate, Untranslatable, untranslatable } from "./findings.ts";
import { replaceOutputTags, wholeExpression } from "./jinja-tags.ts";
import { FAILURE_IGNORED, isTaggedNever, keywordDifferences } from "./keywords.ts";
import { findModuleTranslator, isInert } from "./modules/index.ts";
import { type ImportedResourceFields, ModuleArguments, mayBeOmitted } from "./modules/module.ts";
import { substituteLoopItem } from "./plays.ts";
import { mayBeBoolean, PossibleResults, withBooleanAsText } from "./possible-results.ts";
import { confidentialArgument, ifNoSecret } from "./secrets.ts";
import { type ShippedSource, TaskFiles } from "./shipped-files.ts";
import { NESTED_LOOP, type PlayStep } from "./steps.ts";
import { type AnsibleTask, loopKeyOf, loopOf, loopVariableOf } from "./task.ts";
import { readsLoopItem, type ScopeContext, TaskScope } from "./task-scope.ts";
import {
  ansibleList,
  ansibleMap,
  containsJinja,
  isAnsibleTrue,
  isSameJson,
  mapAnsibleTexts,
  parentDirectoryOf,
  slugify,
  toJinjaExpression,
  withJinjaFilters,
} from "./values.ts";

/** The result of translating one Ansible task or handler. */
export interface TaskTranslation {
  readonly task: AnsibleTask;
  readonly step: PlayStep;
  readonly kind: "task" | "handler";
  resources: ImportedResourceFields[];
  /** The reason why the task is kept as a comment, or null if it was translated. */
  obstacle: TranslationObstacle | null;
  readonly caveats: TranslationObstacle[];
  /** The variables that the user has to supply. Until then, the resources are switched off by a condition. */
  readonly awaited: Map<string, TranslationObstacle>;
  /** The reason why the task is left out although it has an effect elsewhere, or null. */
  omission: TranslationObstacle | null;
  files: ReadonlyMap<string, ShippedSource>;
  readonly templates: ReadonlySet<string>;
  readonly reads: Set<string>;
  /** The resources of earlier tasks that this task's stack replaces. */
  readonly absorbed: Set<ImportedResourceFields>;
  /** Substitutes the variables in a text that have the same value on all hosts. */
  readonly settle: (text: string) => string;
  /** The tasks whose changes trigger this restart or command. */
  triggers?: readonly TaskTranslation[];
  /** True if Ansible reports this restart or command as changed whenever it runs. */
  changesWhenTriggered?: boolean;
}

/** Returns whether a task leaves a TODO in its role. */
export function needsAttention({ obstacle, caveats, awaited, resources }: TaskTranslation): boolean {
  return obstacle !== null || caveats.length > 0 || (awaited.size > 0 && resources.length > 0);
}

/** Reports a difference. A task without resources has nothing to attach it to, so it is kept as a comment. */
export function addCaveat(translation: TaskTranslation, caveat: TranslationObstacle): void {
  if (translation.omission !== null) return;
  if (translation.resources.length === 0) translation.obstacle ??= caveat;
  else if (!translation.caveats.some(({ reason }) => reason === caveat.reason)) translation.caveats.push(caveat);
}

const TAGGED_NEVER: TranslationObstacle = {
  reason: "it is tagged never, so a normal run skips it",
  instead: "Write a parcel when it is needed.",
};

export const FOR_OTHER_SYSTEMS: TranslationObstacle = {
  reason: "it runs only on other operating systems",
  instead: "If the fleet has such nodes, import again with --system for each of its systems.",
};

export interface RoleContext extends Omit<ScopeContext, "directories" | "reads"> {
  readonly earlier: EarlierTasks;
  readonly shipped: Map<string, ShippedSource>;
}

export function translateStep(step: PlayStep, kind: TaskTranslation["kind"], context: RoleContext): TaskTranslation {
  const { task, directories } = step;
  const reads = new Set<string>();
  const awaited = new Map<string, TranslationObstacle>();
  const hasLoop = loopKeyOf(task) !== undefined;
  const environment = hasLoop ? { ...step.environment, loopVariable: loopVariableOf(task) } : step.environment;
  const scope = new TaskScope({ ...context, reads, awaited, directories }, environment);

  const files = new TaskFiles(
    context.project,
    [...directories, ...step.files.slice(-1).map(parentDirectoryOf)],
    scope,
    context.shipped,
  );
  if (task.module === "template") files.find(String(task.args.src), "templates");

  const translator = new StepTranslator(step, context, scope, files);
  const omission = omissionOf(step, kind, context);
  const result = omission === null ? tryTranslate(() => translator.resources()) : [];
  const failed = result instanceof Untranslatable;

  const translation = {
    task,
    step,
    kind,
    resources: failed ? [] : result,
    obstacle: failed ? result : null,
    caveats: [],
    awaited,
    omission,
    files: files.files,
    templates: files.templates,
    reads,
    absorbed: new Set<ImportedResourceFields>(),
    settle: (text: string) => scope.settled(text),
  };
  for (const caveat of translator.caveats) addCaveat(translation, caveat);
  return translation;
}

function omissionOf(
  step: PlayStep,
  kind: TaskTranslation["kind"],
  { project }: RoleContext,
): TranslationObstacle | null {
  if (isInert(step.task) && step.keywords.notify === undefined && step.keywords.failed_when === undefined) return null;
  // Tags do not select handlers.
  if (kind === "task" && isTaggedNever(step.keywords)) return TAGGED_NEVER;
  return step.isForOtherSystems && project.systems.areKnown ? FOR_OTHER_SYSTEMS : null;
}

/** The variables that make the programs which a module runs behave as they do under rollcall. */
const NEUTRAL_ENVIRONMENT = /^(DEBIAN_FRONTEND|DEBCONF_NONINTERACTIVE_SEEN|LANG|LANGUAGE|LC_\w+)$/;

const CONNECTION_VARIABLES = ["ansible_become", "ansible_become_user", "ansible_connection", "ansible_host"];

class StepTranslator {
  readonly caveats: TranslationObstacle[] = [];
  readonly #step: PlayStep;
  readonly #context: RoleContext;
  readonly #scope: TaskScope;
  readonly #files: TaskFiles;
  /** The condition that selects the `state` being translated, if the task computes it. */
  #stateCondition: string | undefined;

  constructor(step: PlayStep, context: RoleContext, scope: TaskScope, files: TaskFiles) {
    this.#step = step;
    this.#context = context;
    this.#scope = scope;
    this.#files = files;
  }

  resources(): ImportedResourceFields[] {
    const { task, keywords, obstacle, directories, scopedVariables } = this.#step;
    const differences = keywordDifferences(keywords, task);
    if (obstacle !== undefined && (!isInert(task) || /^(set_fact|include_vars)$/.test(task.module))) throw obstacle;
    if (isInert(task)) {
      // A task that changes nothing can still stop the play, or wait for something.
      const { failed_when: failed, until } = keywords;
      const stops = keywordDifferences({ failed_when: failed ?? null, until: until ?? null }, task);
      this.caveats.push(...stops.filter((difference) => difference !== FAILURE_IGNORED));
      return [];
    }

    for (const { reason, instead } of differences.filter(({ blocks }) => blocks)) untranslatable(reason, instead);
    if (Object.keys(scopedVariables).some((name) => /^ansible_(connection|(ssh_)?host)$/.test(name)))
      untranslatable("its vars change the connection", "Declare it in a role of the machine that it reaches.");
    if (CONNECTION_VARIABLES.some((name) => this.#step.environment.assigned.has(name)))
      this.caveats.push({
        reason: "an earlier task changes the host or the account, which is not applied",
        instead: "Check the node, owner and user of this resource.",
      });

    if (this.#context.project.overridesModule(directories, task.module) && task.written[task.module] !== undefined)
      untranslatable(`the project has its own module ${task.module}`);
    findModuleTranslator(task.module);

    const resources = this.#resources();
    if (resources.length > 0) this.caveats.push(...differences, ...this.#environmentCaveats(resources));
    return resources.map((fields) => this.#withReadableSecret(fields));
  }

  #environmentCaveats(resources: readonly ImportedResourceFields[]): readonly TranslationObstacle[] {
    const layers = ansibleList(this.#step.keywords.environment);
    const isNeutral = layers.every(
      (layer) => isMap(layer) && Object.keys(layer).every((name) => NEUTRAL_ENVIRONMENT.test(name)),
    );
    const runsPrograms = resources.some(
      ({ type, validate }) => /^(package|download|git|compose)$/.test(String(type)) || validate,
    );
    if (isNeutral || !runsPrograms) return [];

    const instead = resources.some(({ type }) => type === "compose")
      ? "Put the variables that the Compose file uses under env."
      : "Configure the program on the node, such as a proxy for apt.";
    return [{ reason: "its environment is not set", instead }];
  }

  /** States Ansible's default mode for a file with a secret, which rollcall would make private. */
  #withReadableSecret(fields: ImportedResourceFields): ImportedResourceFields {
    if (fields.type !== "file" || fields.preserve === undefined) return fields;
    if (!(this.#scope.readsSecret() || isMap(fields.content))) return fields;
    if (!mayBeOmitted(fields.mode)) return { ...fields, mode: fields.mode ?? "0644" };
    return { ...fields, mode: withJinjaFilters(fields.mode ?? null, "default('0644', true)") };
  }

  #resources(): ImportedResourceFields[] {
    const args = this.#arguments();
    const states = this.#possibleStates(args.state);
    if (states.length === 0) return this.#looped(args);
    // The state decides which resources are written, so each one is translated on its own.
    return states.flatMap((state) =>
      this.#looped({ ...args, state }, `${toJinjaExpression(args.state ?? "")} == '${state}'`),
    );
  }

  /** Returns all values that a computed `state` can have, or none if they are not known or need no distinction. */
  #possibleStates(state: TemplateValue | undefined): readonly string[] {
    const { module } = this.#step.task;
    const settled = this.#scope.settled(String(state));
    if (!containsJinja(settled) || /\bomit\b/.test(settled)) return [];
    if (/^(cron|authorized_key|sysctl|apt_key|apache2_module|ini_file)$/.test(module)) return ["present", "absent"];
    const choice =
      /^'(\w+)' if (?:(?! if ).)* else '(\w+)'$|^(?:\w+|\([^()]*\))(?:\s*\|\s*bool)?\s*\|\s*ternary\('(\w+)', *'(\w+)'\)$/s;
    const words = module === "file" ? choice.exec(wholeExpression(settled)?.replaceAll('"', "'") ?? "") : null;
    return [...new Set(words?.slice(1).filter((word) => word !== undefined))];
  }

  #looped(args: TemplateValueMap, condition?: string): ImportedResourceFields[] {
    const { task } = this.#step;
    const loop = this.#loop();
    this.#stateCondition = condition;
    if (!isList(loop)) return this.#instance(args, loop);

    const isPackageList = /^(apt|yum|dnf|package)$/.test(task.module);
    const whole =
      containsJinja(args.src) ||
      containsJinja(args.state) ||
      isPackageList ||
      /^(service|systemd|docker_compose)/.test(task.module)
        ? null
        : tryTranslate(() => this.#instance(args, loop));
    if (Array.isArray(whole)) return whole;

    // The items decide which files are shipped or which resources are written, so each is translated on its own.
    const resources = loop.flatMap((item) => this.#unrolled(args, item));
    const [first] = resources;
    const differByName = resources.every(
      (resource) => resource.name !== undefined && isSameJson({ ...resource, name: "" }, { ...first, name: "" }),
    );
    return isPackageList && resources.length > 1 && differByName
      ? [{ ...first, name: undefined, names: resources.map(({ name }) => name ?? "") }]
      : resources;
  }

  #arguments(): TemplateValueMap {
    const { task } = this.#step;
    const { project } = this.#context;
    const unsettledIn = (...names: string[]): readonly string[] => {
      const argument = confidentialArgument(task, names);
      return argument === undefined ? [] : project.shownParts(project.placesOfSecret(argument, task));
    };

    const ofText = unsettledIn("line", "_raw");
    if (ofText.length > 0)
      untranslatable(
        "it has no_log, so its text may be a secret",
        `Write it by hand, with a secret_ref. ${ifNoSecret(ofText)}`,
      );

    const ofContent = unsettledIn("content");
    const source = `${task.file}:${task.line}`;
    const prefix = `${slugify(task.name)}-`;
    const args =
      ofContent.length === 0
        ? task.args
        : { ...task.args, content: project.secrets.reference(`${prefix}content`, `content in ${source}`, ofContent) };
    const masked = project.withoutSecrets(args, source, task, prefix);
    for (const [key, value] of Object.entries(masked))
      if (
        isMap(value) &&
        "secret_ref" in value &&
        key !== "password" &&
        (containsJinja(args[key]) || !/^(content|block|line)$/.test(key))
      )
        untranslatable(
          "an argument looks like a secret",
          `Move the value into a variable with a secret_ref. A command takes secrets in env. ${ifNoSecret(project.secrets.settlementsOf(value))}`.trim(),
        );
    return masked;
  }

  #loop(): TemplateValue | undefined {
    const { task, loop } = this.#step;
    const { project } = this.#context;
    const key = loopKeyOf(task);
    if (key === undefined) return loop?.items;
    if (loop !== undefined) throw NESTED_LOOP;

    const written = project.inlineVariables({ [key]: task.written[key] ?? [] }, task);
    if (key === "with_items")
      return (
        this.#keysOfMap(written[key]) ?? this.#scope.flatList(ansibleList(written[key])) ?? loopOf({ ...task, written })
      );
    if (key !== "with_fileglob" || containsJinja(written) || /[?[]/.test(String(written[key])))
      return loopOf({ ...task, written });

    return ansibleList(task.written[key])
      .map(String)
      .flatMap((glob) =>
        this.#files
          .find(glob.replaceAll("*", "{{ any }}"), "files")
          .map(({ name }) => name)
          .filter((name) => parentDirectoryOf(name) === parentDirectoryOf(glob) && !baseName(name).startsWith(".")),
      );
  }

  /** `with_items` iterates over the keys of a map. */
  #keysOfMap(items: TemplateValue = []): TemplateValue | undefined {
    const values = this.#scope.possibleValues(items);
    return values.some((value) => isMap(value) && !("secret_ref" in value))
      ? withJinjaFilters(items, "list")
      : undefined;
  }

  #unrolled(args: TemplateValueMap, item: TemplateValue): ImportedResourceFields[] {
    const variable = loopVariableOf(this.#step.task);
    const fill = (text: string): string =>
      replaceOutputTags(text, (tag, code) => {
        if (containsJinja(item) && /[|(]/.test(code)) return tag;
        const filled = substituteLoopItem(tag, { [variable]: item });
        return /^(\[|\{'|None$)/.test(filled) || (/^\d+$/.test(filled) && text === args.mode) ? tag : filled;
      });
    const resources = this.#instance(ansibleMap(mapAnsibleTexts(args, fill)), [item]);

    return resources.map((resource) => {
      const parts = [
        ...Object.values(resource).flatMap((value) => (value === undefined ? [] : [value])),
        ...ansibleList(resource.when).map((condition) => `{{ ${String(condition)} }}`),
        ...(resource.template
          ? [...this.#files.files.values()].flatMap((source) => ("text" in source ? source.text : []))
          : []),
      ];
      return parts.some(readsLoopItem) ? resource : { ...resource, for_each: undefined };
    });
  }

  #instance(written: TemplateValueMap, loop: TemplateValue | undefined): ImportedResourceFields[] {
    const { task } = this.#step;
    const when = [...this.#step.when, ...(this.#stateCondition === undefined ? [] : [{ text: this.#stateCondition }])];
    const scope = this.#scope;
    const loopScope = scope.at(this.#step.loop?.environment);
    const items = loopScope
      .possibleValues(loop ?? null)
      .filter(isList)
      .flat();

    const results = this.#results(loop);
    const args = new ModuleArguments(written, {
      results,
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
      for_each: loop === undefined ? undefined : loopScope.value(loop),
      when: [...new Set([...when.map((condition) => scope.condition(condition)), ...ansibleList(own)])],
      ...fields,
      env: type === "command" ? this.#environment(results) : undefined,
    }));
  }

  #results(loop?: TemplateValue): PossibleResults {
    const { task, environment } = this.#step;
    const variable = loopKeyOf(task) === undefined ? environment.loopVariable : loopVariableOf(task);
    return new PossibleResults((name) =>
      name === variable
        ? { values: [loop ?? []], isItem: true }
        : { values: this.#scope.definitions(name), isItem: false },
    );
  }

  /** Returns the user who runs the task, or undefined for root. As in Ansible, variables override keywords. */
  #user(): TemplateValue | undefined {
    const { keywords } = this.#step;
    const scope = this.#scope;
    const variable = (name: string): string | undefined =>
      scope.possibleValues(`{{ ${name} }}`).includes(`{{ ${name} }}`) ? undefined : `{{ ${name} }}`;
    const stated = variable("ansible_become") ?? keywords.become ?? this.#context.project.source.settings.get("become");
    const become = scope.settled(String(stated ?? true));

    const target = keywords.become_user ?? "root";
    const login = variable("ansible_user") ?? "root";
    if (containsJinja(become) && scope.settled(String(target)) !== scope.settled(login))
      this.caveats.push({
        reason: "become depends on a variable, and is taken to be true",
        instead: "Set owner or user for the nodes where it is false.",
      });

    if (stated === undefined && this.#context.play?.pattern !== "" && scope.settled(String(target)) !== "root")
      this.caveats.push({
        reason: "become_user is applied, although it has no effect without become",
        instead: "Remove owner, group or user, unless you run Ansible with --become.",
      });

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

  #environment(results: PossibleResults): TemplateValue | undefined {
    const { task, keywords } = this.#step;
    const layers = ansibleList(keywords.environment).map((layer) =>
      isMap(layer) ? this.#context.project.inlineVariables(layer, task) : layer,
    );
    const [first, ...rest] = layers;
    if (first === undefined) return undefined;
    if (layers.every(isMap))
      return mapValues(ansibleMap(layers), (value) => withBooleanAsText(this.#scope.value(value), results.of(value)));

    const map = this.#scope.value(
      rest.length === 0 ? first : withJinjaFilters(first, `combine(${rest.map(toJinjaExpression).join(", ")})`),
    );
    const values = layers
      .flatMap((layer) => results.of(layer))
      .flatMap((layerValues) => Object.values(ansibleMap(layerValues)));
    if (!values.flatMap((value) => results.of(value)).some(mayBeBoolean)) return map;
    return withJinjaFilters(map, `list | zip(${toJinjaExpression(map)}.values() | map('string')) | items2dict(0, 1)`);
  }
}
