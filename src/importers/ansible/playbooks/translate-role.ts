import { cached } from "../../../kit/cached.ts";
import type { TemplateValue } from "../../../templates/jinja/value.ts";
import { DAEMON_RELOAD } from "./modules/system.ts";
import type { PlaySection, PlayStep } from "./steps.ts";
import { type RoleContext, type TaskTranslation, translateStep } from "./translate-step.ts";
import { ansibleList, isSameJson } from "./values.ts";

export interface TranslatedRole {
  name: string;
  readonly origin: string;
  readonly translations: TaskTranslation[];
  readonly variables: Map<string, TemplateValue | undefined>;
  /** The variables that the role reads but that are defined nowhere. */
  readonly missing: ReadonlySet<string>;
  /** The systemd unit tasks that must move to the end, because they read files that are declared after them. */
  readonly lateUnits: Set<TaskTranslation>;
}

const CHANGED = /^\(?(\w+)(?:\.changed|\['changed'\]|\s+is\s+changed|\s*\|\s*changed)\)?$/;
const MISSING = /^(?:not (\w+)\.stat\.exists|(\w+)\.stat\.exists\s*==\s*[Ff]alse)$/;
const REACTS = /^(command|shell|service|systemd|systemd_service)$/;

export function translateRole(
  { name, origin, steps }: PlaySection,
  handlers: readonly PlayStep[],
  shared: Pick<RoleContext, "project" | "fleet" | "play" | "earlier">,
): TranslatedRole {
  shared.earlier.startRole();
  const context: RoleContext = { ...shared, roleVariables: new Map(), shipped: new Map(), missing: new Set() };
  const registered = new Map<TemplateValue | undefined, TaskTranslation>();
  const notified = new Map<PlayStep, TaskTranslation[]>();
  const notify = (step: PlayStep, translation: TaskTranslation, triggers: readonly TaskTranslation[]): void => {
    for (const topic of ansibleList(step.keywords.notify)) {
      const found = handlersOf(String(topic), step, handlers);
      for (const handler of found) cached(notified, handler, () => []).push(...triggers);
      if (found.length === 0)
        translation.caveats.push({
          reason: `the handler ${String(topic)} was not found`,
          instead: "Add restarts or reloads.",
        });
    }
  };
  const translations = steps.map((step) => {
    const translation = translateTask(withCreates(step, registered), registered, context);
    if (step.task.written.register) registered.set(step.task.written.register, translation);
    notify(step, translation, translation.triggers ?? [translation]);
    return translation;
  });
  // Iterating a map also visits the handlers that other handlers add to it.
  const reactions = new Map<PlayStep, TaskTranslation>();
  for (const [handler, triggers] of notified) {
    const translation = triggered(translateStep(handler, "handler", context), triggers);
    reactions.set(handler, translation);
    notify(handler, translation, [...new Set(triggers)]);
  }
  translations.push(...handlers.flatMap((handler) => reactions.get(handler) ?? []));
  return {
    name,
    origin,
    translations,
    variables: context.roleVariables,
    missing: context.missing,
    lateUnits: new Set(),
  };
}

/**
 * Returns the handlers that a notification triggers: the last handler with that name, preferring the task's own role,
 * and all that `listen` to it.
 */
function handlersOf(topic: string, step: PlayStep, handlers: readonly PlayStep[]): readonly PlayStep[] {
  const named = handlers.filter(({ task }) => task.name === topic.replace(/^\S+ : /, ""));
  const own = named.filter(({ directories }) => directories[0] === step.directories[0]);
  const chosen =
    own.findLast(({ environment }) => isSameJson(environment.parameters, step.environment.parameters)) ??
    own.at(-1) ??
    named.at(-1);
  return handlers.filter((handler) => handler === chosen || ansibleList(handler.task.written.listen).includes(topic));
}

/** Turns "stat the path, then act if it is missing" into `creates` or `force: false`. */
function withCreates(step: PlayStep, registered: ReadonlyMap<unknown, TaskTranslation>): PlayStep {
  const { task } = step;
  for (const condition of step.when) {
    const probe = registered.get(MISSING.exec(condition)?.slice(1).join(""))?.task;
    const path = probe?.module === "stat" ? probe.args.path : undefined;
    if (path === undefined) continue;
    const when = step.when.filter((one) => one !== condition);
    if (/^(copy|template|get_url)$/.test(task.module) && task.args.dest === path)
      return { ...step, when, task: { ...task, args: { ...task.args, force: false } } };
    const namesPath = JSON.stringify(task.args).includes(String(path));
    if (/^(command|shell)$/.test(task.module) && namesPath)
      return { ...step, when, task: { ...task, args: { creates: path, ...task.args } } };
  }
  return step;
}

function translateTask(
  step: PlayStep,
  registered: ReadonlyMap<unknown, TaskTranslation>,
  context: RoleContext,
): TaskTranslation {
  for (const condition of REACTS.test(step.task.module) ? step.when : []) {
    const triggers = condition.split(/\s+or\s+/).map((part) => registered.get(CHANGED.exec(part)?.[1]));
    if (triggers.every((one) => one !== undefined))
      return triggered(
        translateStep({ ...step, when: step.when.filter((one) => one !== condition) }, "task", context),
        triggers,
      );
  }
  const translation = translateStep(step, "task", context);
  translation.resources = translation.resources.filter(({ run }) => run !== DAEMON_RELOAD);
  if (
    translation.resources.some(({ type, creates, unless }) => type === "command" && (creates ?? unless) === undefined)
  )
    translation.obstacle = {
      reason: "nothing tells whether this command has to run",
      instead: "Write a command with creates, unless or run_on, or a parcel if it happens once.",
    };
  for (const resource of translation.resources.filter(({ state }) => state === "restarted" || state === "reloaded")) {
    translation.caveats.push({
      reason: `the unit is kept running, and no longer ${String(resource.state)} by every run`,
      instead: "Add restarts or reloads to the files that it reads.",
    });
    resource.state = "started";
  }
  return translation;
}

function triggered(translation: TaskTranslation, triggers: readonly TaskTranslation[]): TaskTranslation {
  translation.triggers = triggers;
  const fits = ({ type, state, for_each }: TaskTranslation["resources"][number]): boolean =>
    type === "command" ||
    (type === "systemd_unit" &&
      for_each === undefined &&
      /^(restarted|reloaded|started|undefined)$/.test(String(state)));
  if (!translation.resources.every(fits))
    translation.obstacle = {
      reason: "only restarts, reloads and commands can follow a change",
      instead: "Write a command with run_on.",
    };
  return translation;
}
