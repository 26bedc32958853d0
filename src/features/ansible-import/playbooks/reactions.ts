import { existenceCheck, type ImportedResourceFields, shellWord } from "./modules/module.ts";
import { DAEMON_RELOAD } from "./modules/system.ts";
import type { TaskTranslation } from "./translate-step.ts";
import { containsJinja, toJinjaExpression } from "./values.ts";

/** The `systemctl` command for each state. Like Ansible, a reload starts a unit that is not running. */
const VERBS: Readonly<Record<string, string>> = {
  restarted: "restart",
  reloaded: "reload-or-restart",
  started: "start",
  stopped: "stop",
};

/** Makes a translated handler, or a task with `when: result.changed`, run only after one of `triggers` has changed. */
export function asReaction(translation: TaskTranslation, triggers: readonly TaskTranslation[]): TaskTranslation {
  const { resources } = translation;
  translation.triggers = triggers;
  translation.changesWhenTriggered = resources.some(({ type, run, creates, unless, state }) =>
    type === "command" ? run !== DAEMON_RELOAD && (creates ?? unless) === undefined : isRestart(state),
  );
  // Only the role as a whole shows whether this declares a stack or restarts it.
  if (resources[0]?.type === "compose") return translation;

  if (
    resources.every(
      ({ type, idempotent }) => (type === "command" && idempotent === undefined) || type === "systemd_unit",
    )
  )
    translation.resources = resources.map((fields) => {
      if (fields.type === "command") return withInlineGuard(fields);
      return isRestart(fields.state) && (fields.for_each ?? fields.enabled) === undefined
        ? fields
        : unitCommand(fields);
    });
  else
    translation.obstacle = {
      reason: "only restarts, reloads and commands can follow a change",
      instead: "Write a command with run_on.",
    };
  return translation;
}

export function isRestart(state: unknown): boolean {
  return state === "restarted" || state === "reloaded";
}

/** Moves a command's check into its text, because a failing `creates` or `unless` would run it without a trigger. */
function withInlineGuard({ creates, unless, ...fields }: ImportedResourceFields): ImportedResourceFields {
  const guard = creates === undefined ? unless && `(\n${String(unless).trimEnd()}\n)` : existenceCheck(creates);
  return guard ? { ...fields, run: `${guard} && exit 0\n${String(fields.run)}` } : fields;
}

/** Returns a command that does what a `service` task does, for the cases that `restarts` and `reloads` cannot express. */
export function unitCommand({ name, state, enabled, ...fields }: ImportedResourceFields): ImportedResourceFields {
  const enable = containsJinja(enabled)
    ? `{{ 'enable' if ${toJinjaExpression(enabled ?? false)} | bool else 'disable' }}`
    : enabled
      ? "enable"
      : "disable";

  const verb = containsJinja(state)
    ? `{{ ${toJinjaExpression(VERBS)}[${toJinjaExpression(state ?? "")}] }}`
    : VERBS[String(state)];
  const verbs = [...(enabled === undefined ? [] : [enable]), ...(verb === undefined ? [] : [verb])];
  const run = [DAEMON_RELOAD, ...verbs.map((verb) => `systemctl ${verb} ${shellWord(name ?? "")}`)].join(" && ");
  return { ...fields, type: "command", run };
}
