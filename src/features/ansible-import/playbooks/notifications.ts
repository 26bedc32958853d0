import { cached } from "../../../kit/cached.ts";
import type { TemplateValue } from "../../../templates/jinja/value.ts";
import { isInert } from "./modules/index.ts";
import type { PlayStep } from "./steps.ts";
import { addCaveat, type TaskTranslation } from "./translate-step.ts";
import { ansibleList, isAnsibleFalse, isAnsibleTrue, isSameJson } from "./values.ts";

/**
 * Returns the translated tasks whose resources change exactly when Ansible reports `source` as changed. If there are
 * none, the difference is reported on `source`.
 */
export function changesOf(source: TaskTranslation): readonly TaskTranslation[] {
  const { step, triggers, resources } = source;
  const overrides = ansibleList(step.keywords.changed_when);
  if (overrides.some(isAnsibleFalse) || (overrides.length === 0 && isInert(step.task))) return [];
  if (source.obstacle !== null || source.omission !== null) return [source];

  const report = (reason: string): void =>
    addCaveat(source, { reason, instead: "Give what reacts to it a check of its own, with creates or unless." });
  if (triggers !== undefined) {
    const isForced = overrides.length > 0 && overrides.every(isAnsibleTrue);
    const alwaysChanges = overrides.length === 0 && source.changesWhenTriggered === true;
    const inherited = step.when.every(({ text }) =>
      triggers.every((translation) => translation.step.when.some((own) => own.text === text)),
    );
    if (!(isForced || alwaysChanges) || !inherited)
      report("what reacts to it now runs whenever it is triggered, even if it is skipped or changes nothing");
    return triggers;
  }

  if (overrides.length > 0) report("changed_when is not evaluated, so handlers react to changes of the resource alone");
  else if (resources.length === 0) report("it has no resource whose change could trigger a handler");
  else if (step.task.args.state === "touch") report("touch triggers its handlers only when it creates the file");
  return [source];
}

/** The handlers that the tasks of one role have notified, and that have not run yet. */
export class PendingHandlers {
  readonly #handlers: readonly PlayStep[];
  readonly #pending = new Map<PlayStep, Set<TaskTranslation>>();

  constructor(handlers: readonly PlayStep[]) {
    this.#handlers = handlers;
  }

  get triggers(): readonly TaskTranslation[] {
    return [...this.#pending.values()].flatMap((triggers) => [...triggers]);
  }

  notify(source: TaskTranslation): void {
    const topics = ansibleList(source.step.keywords.notify);
    const triggers = topics.length === 0 ? [] : changesOf(source);
    for (const topic of triggers.length === 0 ? [] : topics) {
      const found = this.#handlersOf(String(topic), source);
      if (found.length === 0)
        addCaveat(source, {
          reason: `the handler ${String(topic)} was not found`,
          instead: "Add restarts or reloads.",
        });
      for (const handler of found)
        for (const trigger of triggers) cached(this.#pending, handler, () => new Set()).add(trigger);
    }
  }

  /** Translates the pending handlers in the order of their definitions, including those that they notify. */
  flush(translate: (handler: PlayStep, triggers: readonly TaskTranslation[]) => TaskTranslation): TaskTranslation[] {
    const translations: TaskTranslation[] = [];
    for (const [index, handler] of this.#handlers.entries()) {
      const triggers = this.#pending.get(handler);
      if (triggers === undefined) continue;

      this.#pending.delete(handler);
      const translation = translate(handler, [...triggers]);
      translations.push(translation);
      this.notify(translation);

      const passed = [...this.#pending.keys()].filter((step) => this.#handlers.indexOf(step) <= index);
      for (const step of passed) {
        this.#pending.delete(step);
        addCaveat(translation, {
          reason: `it no longer notifies the handler ${handlerName(step)}, which is defined before it`,
          instead: "Move that handler below this one, and import again.",
        });
      }
    }
    return translations;
  }

  /** Returns the handlers that a notification triggers: the last one with that name, and all that `listen` to it. */
  #handlersOf(topic: string, source: TaskTranslation): readonly PlayStep[] {
    const [, role, name = topic] = /^(\S+) : (.*)$/s.exec(topic) ?? [];
    const named = this.#handlers.filter(
      (step) => handlerName(step) === name && (role === undefined || step.directories[0]?.endsWith(`/${role}`)),
    );
    const last = named.at(-1);

    // The task's own copy of an identical handler is preferred, so that a role translates equally in every play.
    const alike = named.filter((step) => isSameJson(effectOf(step), last && effectOf(last)));
    const chosen = preferOwn(alike, source.step);
    const { task: place } = chosen ?? {};

    const isSibling = (step: PlayStep): boolean => step.include !== undefined && step.include === chosen?.include;
    if (named.some((step) => step.task.file === place?.file && !alike.includes(step) && !isSibling(step)))
      addCaveat(source, {
        reason: `several handlers are called ${name}, and the last one is used`,
        instead: "Check that it is the right one: Ansible's choice depends on its version.",
      });

    const listening = this.#handlers.filter(({ keywords }) => ansibleList(keywords.listen).includes(topic));
    const isListener = (step: PlayStep): boolean =>
      listening.includes(step) &&
      (step.include !== undefined ||
        step ===
          preferOwn(
            listening.filter(({ task }) => task.written === step.task.written),
            source.step,
          ));
    return this.#handlers.filter((step) => step === chosen || isSibling(step) || isListener(step));
  }
}

function handlerName({ include, task }: PlayStep): string {
  return (include ?? task).name;
}

function effectOf({ task: { module, args, written } }: PlayStep): readonly (TemplateValue | undefined)[] {
  const { name: _name, [module]: _arguments, ...keywords } = written;
  const sorted = Object.entries(args).sort();
  return [module.replace(/^systemd.*/, "service"), sorted, keywords.when, keywords.notify, keywords.become_user];
}

/** Chooses among equivalent handlers, such as those of a role that a play uses twice. */
function preferOwn(handlers: readonly PlayStep[], notifier: PlayStep): PlayStep | undefined {
  const own = handlers.filter(({ directories }) => directories[0] === notifier.directories[0]);
  const hasSameParameters = ({ environment }: PlayStep): boolean =>
    isSameJson(environment.parameters, notifier.environment.parameters);
  return own.findLast(hasSameParameters) ?? own.at(-1) ?? handlers.at(-1);
}
