import type { TemplateValue } from "../../../templates/jinja/value.ts";
import { Untranslatable } from "./findings.ts";
import { DAEMON_RELOAD } from "./modules/system.ts";
import { changesOf, PendingHandlers } from "./notifications.ts";
import { asReaction, isRestart } from "./reactions.ts";
import { registeringTasks } from "./registered-results.ts";
import { completeStacks } from "./stacks/complete-stacks.ts";
import { withStatGuard } from "./stat-guards.ts";
import { isFlush, type PlaySection, type PlayStep } from "./steps.ts";
import type { AnsibleVariableLayers } from "./task-scope.ts";
import { addCaveat, type RoleContext, type TaskTranslation, translateStep } from "./translate-step.ts";

export interface TranslatedRole {
  name: string;
  readonly origin: string;
  readonly translations: TaskTranslation[];
  readonly variables: Map<string, TemplateValue | undefined>;
  /** The variables that the role reads but that are defined nowhere. */
  readonly missing: ReadonlySet<string>;
  /** The systemd unit tasks that must move to the end, because they read files that are declared after them. */
  readonly lateUnits: Set<TaskTranslation>;
  /** The restarts and reloads that become commands, because their unit cannot be declared as started. */
  readonly commandRestarts: Set<TaskTranslation>;
}

const CHANGED = /^\(?(\w+)(?:\.changed|\['changed'\]|\s+is\s+changed|\s*\|\s*changed)\)?$/;
const REACTS = /^(command|shell|service|systemd|systemd_service|docker_compose_v2)$/;

export function translateRole(
  { name, origin, steps, assignedAtFlush, isFlushedLater }: PlaySection,
  handlers: readonly PlayStep[],
  shared: Pick<RoleContext, "project" | "fleet" | "play" | "earlier">,
): TranslatedRole {
  shared.earlier.startRole();
  const context: RoleContext = { ...shared, roleVariables: new Map(), shipped: new Map(), missing: new Set() };
  const translations: TaskTranslation[] = [];

  const pending = new PendingHandlers(handlers);
  const flush = (assigned: AnsibleVariableLayers["assigned"]): readonly TaskTranslation[] =>
    pending.flush((handler, triggers) => {
      const step = { ...handler, environment: { ...handler.environment, assigned } };
      return asReaction(translateStep(step, "handler", context), triggers);
    });

  for (const step of steps) {
    const translation = translateTask(step, translations, context);
    translations.push(translation);
    if (!isFlush(step)) pending.notify(translation);
    else if (flushesAll(step, pending.triggers)) translations.push(...flush(step.environment.assigned));
    else if (step !== steps.at(-1))
      translation.obstacle = {
        reason: "it flushes handlers under a condition or in a loop, and they now run later",
        instead: "Move the commands with run_on and the systemd units to this place if the order matters.",
      };
  }

  const last = flush(assignedAtFlush);
  if (isFlushedLater && shared.play !== null && last.some(({ resources }) => resources.length > 0))
    shared.project.note(shared.play, {
      reason: "handlers now run at the end of each role that notifies them, and not after the play's later roles",
      instead: "If a handler depends on a later role or must run only once, move it there.",
    });

  translations.push(...last);
  completeStacks(translations, context);
  reportReorderedLoops(translations);
  return {
    name,
    origin,
    translations,
    variables: context.roleVariables,
    missing: context.missing,
    lateUnits: new Set(),
    commandRestarts: new Set(),
  };
}

/** Returns whether a flush runs, exactly once, on every node where one of the pending triggers has run. */
function flushesAll({ when, loop, obstacle }: PlayStep, triggers: readonly TaskTranslation[]): boolean {
  return triggers.every(
    ({ step }) => (loop ?? obstacle) === undefined && when.every((condition) => step.when.includes(condition)),
  );
}

/** Each task of an include with a computed loop gets its own `for_each`, which changes the order between the tasks. */
function reportReorderedLoops(translations: readonly TaskTranslation[]): void {
  const ordered = translations.filter(
    ({ step, resources }) =>
      step.loop !== undefined &&
      resources.length > 0 &&
      /^(command|shell|lineinfile|blockinfile|replace)$/.test(step.task.module),
  );
  for (const [index, translation] of ordered.entries())
    if (ordered[index - 1]?.step.loop === translation.step.loop)
      addCaveat(translation, {
        reason: "it now runs after the include's earlier tasks have run for all items",
        instead: "Merge the tasks into one resource if the order matters.",
      });
}

function translateTask(written: PlayStep, earlier: readonly TaskTranslation[], context: RoleContext): TaskTranslation {
  const { step, caveats } = withStatGuard(written, earlier);
  const registered = (name = ""): readonly TaskTranslation[] =>
    step.environment.assigned.get(name) instanceof Untranslatable ? registeringTasks(name, step, earlier) : [];
  for (const condition of REACTS.test(step.task.module) ? step.when : []) {
    const sources = condition.text.split(/\s+or\s+/).map((part) => registered(CHANGED.exec(part)?.[1]));
    if (sources.some((tasks) => tasks.length === 0)) continue;

    const translation = translateStep(
      { ...step, when: step.when.filter((other) => other !== condition) },
      "task",
      context,
    );
    for (const caveat of caveats) addCaveat(translation, caveat);

    if (sources.some((tasks) => tasks.filter((translation) => !translation.step.isForOtherSystems).length > 1))
      addCaveat(translation, {
        reason: "several included tasks register its result, and it now runs after a change by any of them",
        instead: "If a node runs more than one of them, keep only the last under run_on or restarts.",
      });
    return asReaction(translation, sources.flat().flatMap(changesOf));
  }

  const translation = translateStep(step, "task", context);
  for (const caveat of caveats) addCaveat(translation, caveat);
  translation.resources = translation.resources.filter(({ run }) => run !== DAEMON_RELOAD);
  if (
    translation.resources.some(
      ({ type, creates, unless, idempotent }) => type === "command" && (creates ?? unless ?? idempotent) === undefined,
    )
  )
    translation.obstacle = {
      reason: "nothing tells whether this command has to run",
      instead: "Write a command with creates, unless or run_on, or a parcel if it happens once.",
    };

  for (const resource of translation.resources.filter(({ type, state }) => type !== "compose" && isRestart(state))) {
    addCaveat(translation, {
      reason: `the unit is kept running, and no longer ${String(resource.state)} by every run`,
      instead: "Add restarts or reloads to the files that it reads.",
    });
    resource.state = "started";
  }
  return translation;
}
