import type { TemplateValueMap } from "../../../templates/jinja/value.ts";
import type { TranslationObstacle } from "./findings.ts";
import { registeringTasks } from "./registered-results.ts";
import type { PlayStep } from "./steps.ts";
import { loopKeyOf } from "./task.ts";
import type { TaskTranslation } from "./translate-step.ts";
import { containsJinja, escapePattern, isAnsibleTrue, isSameJson } from "./values.ts";

const MISSING = /^(?:not (\w+)\.stat\.exists|(\w+)\.stat\.exists\s*==\s*[Ff]alse)$/;

const MAY_NOT_CREATE: TranslationObstacle = {
  reason: "the command now has to create the path that stat tested",
  instead: "If it does not, replace creates with an unless that passes after it has run.",
};

export interface GuardedStep {
  readonly step: PlayStep;
  readonly caveats: readonly TranslationObstacle[];
}

/**
 * Turns "stat the path, then act if it is missing" into `creates` or `force: false`. Those test the path later than
 * `stat` did, so no task in between may be able to create it. `earlier` holds the role's tasks so far.
 */
export function withStatGuard(step: PlayStep, earlier: readonly TaskTranslation[]): GuardedStep {
  for (const condition of step.when) {
    const name = MISSING.exec(condition.text)?.slice(1).join("");
    const last = name === undefined ? undefined : registeringTasks(name, step, earlier).at(-1);
    const index = last === undefined ? -1 : earlier.indexOf(last);
    const probe = earlier[index]?.step;
    const path = probe === undefined ? undefined : testedPath(probe, step);
    if (path === undefined || earlier.slice(index + 1).some((translation) => mayCreate(translation, path))) continue;
    const guarded = guardedBy(path, { ...step, when: step.when.filter((other) => other !== condition) });
    if (guarded !== undefined) return guarded;
  }
  return { step, caveats: [] };
}

function guardedBy(path: string, step: PlayStep): GuardedStep | undefined {
  const { module, args } = step.task;
  const withArguments = (more: TemplateValueMap): PlayStep => ({
    ...step,
    task: { ...step.task, args: { ...args, ...more } },
  });

  // Unlike `copy`, `get_url` sets the attributes of a file that exists.
  const setsMore = Object.keys(args).some((key) => /^(owner|group|mode|checksum|sha256sum)$/.test(key));
  if ((/^(copy|template)$/.test(module) || (module === "get_url" && !setsMore)) && args.dest === path)
    return { step: withArguments({ force: false }), caveats: [] };
  if (module === "unarchive" && args.creates === undefined) {
    const isInside = path.startsWith(String(args.dest).replace(/\/*$/, "/"));
    return isInside ? { step: withArguments({ creates: path }), caveats: [] } : undefined;
  }

  const text = String(args._raw ?? args.cmd ?? args.argv);
  if (!(/^(command|shell)$/.test(module) && text.includes(path) && (args.creates ?? path) === path)) return undefined;

  const isCreated = args.creates !== undefined || writesPath(text, path);
  return { step: withArguments({ creates: path }), caveats: isCreated ? [] : [MAY_NOT_CREATE] };
}

/** Returns the path of a `stat` that runs once, on the node, whenever `step` does and with the same variables. */
function testedPath(probe: PlayStep, step: PlayStep): string | undefined {
  const { module, args } = probe.task;
  const path = args.path ?? args.dest ?? args.name;
  const { delegate_to: host, run_once: once, local_action: local } = probe.keywords;
  const isLooped = [probe, step].some((step) => (loopKeyOf(step.task) ?? step.loop) !== undefined);
  if (module !== "stat" || typeof path !== "string" || isLooped || host || local || isAnsibleTrue(once))
    return undefined;
  if (!probe.when.every(({ text }) => step.when.some((condition) => condition.text === text))) return undefined;

  const one = probe.environment;
  const other = step.environment;
  const changed = [...other.assigned].filter(([name, value]) => one.assigned.get(name) !== value);
  const hasSameVariables =
    isSameJson([probe.scopedVariables, one.parameters], [step.scopedVariables, other.parameters]) &&
    changed.every(([, value]) => !("value" in value));
  return !containsJinja(path) || hasSameVariables ? path : undefined;
}

function mayCreate({ resources, obstacle }: TaskTranslation, path: string): boolean {
  const isElsewhere = ({ type, path: other, source }: TaskTranslation["resources"][number]): boolean =>
    (/^(file|line|block)$/.test(String(type)) || (type === "directory" && source === undefined)) &&
    !containsJinja([other ?? "", path]) &&
    !`${String(other)}/`.startsWith(`${path}/`);
  return obstacle !== null || !resources.every(isElsewhere);
}

/** Returns whether a command has the path in a position where programs usually take their output. */
function writesPath(command: string, path: string): boolean {
  const before = String.raw`>\s*|\bof=|\s-(?:o|O|f|out|keyout|-output)[ =]|\b(?:touch|mkdir|tee|cp|mv|ln|install|fallocate|clone|venv)\s(?:[^;&|\n]*\s)?`;
  return new RegExp(`(?:${before})["']?${escapePattern(path)}(?![\\w.-])`).test(command);
}
