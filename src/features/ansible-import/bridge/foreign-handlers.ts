import { baseName } from "../../../kit/paths.ts";
import { expressionsInValue, roleTasks } from "../../../resources/ansible-role/analyze-role.ts";
import type { ShippedFiles } from "../../../resources/contract.ts";
import type { TemplateValue, TemplateValueMap } from "../../../templates/jinja/value.ts";
import type { FleetVariables } from "../playbooks/fleet-variables.ts";
import type { PlayStep } from "../playbooks/steps.ts";
import type { AnsibleVariableLayers } from "../playbooks/task-scope.ts";
import { ansibleList, ansibleMap, isSameJson } from "../playbooks/values.ts";
import { cannotBridge } from "./bridged-files.ts";
import { argumentReferences } from "./file-references.ts";
import { attempt, type BridgeObstacle } from "./obstacles.ts";
import type { RoleOccurrence } from "./role-occurrence.ts";
import { namesIn, possibleValuesOf } from "./section-variables.ts";

/** The keywords that a handler takes from its play, its role's entry or a block. */
const INHERITED_KEYWORDS = ["become_user", "become_flags", "environment", "module_defaults", "ignore_errors", "no_log"];

/** Returns the handlers of the play or its other roles that these files notify. One that cannot be copied is added to `obstacles`. */
export function foreignHandlers(
  occurrence: RoleOccurrence,
  fleet: FleetVariables,
  files: ShippedFiles,
  roleFiles: ShippedFiles,
  obstacles: BridgeObstacle[],
): readonly TemplateValueMap[] {
  const notified = new Set(roleTasks(files).flatMap(({ keywords }) => [keywords.notify ?? []].flat().map(String)));
  const own = roleTasks(roleFiles).filter(({ file }) => /^[^/]+\/handlers\//.test(file));
  const shipped = new Set(own.map(({ file }) => file.replace(/\/.*/s, "")));
  const foreign = occurrence.handlers.filter(({ directories }) => !shipped.has(roleOf(directories) ?? ""));

  const wanted = foreign.filter((step) => {
    const { name, written } = notifiedTask(step);
    const isLast = foreign.findLast((other) => notifiedTask(other).name === name) === step;
    const listens = ansibleList(written.listen).some((topic) => notified.has(String(topic)));
    return (name === "" || !own.some((task) => task.name === name)) && (listens || (isLast && notified.has(name)));
  });
  for (const step of wanted)
    attempt(obstacles, notifiedTask(step), () => refuseDependentHandler(step, occurrence, fleet));
  return [...new Map(wanted.map((step) => [JSON.stringify(notifiedTask(step).written), standalone(step)])).values()];
}

function roleOf(directories: readonly string[]): string | undefined {
  return directories.length > 1 ? baseName(directories[0] ?? "") : undefined;
}

/** A notification names the include around a handler. */
export function notifiedTask({ include, task }: PlayStep): PlayStep["task"] {
  return include ?? task;
}

function standalone(step: PlayStep): TemplateValueMap {
  const { module, written } = notifiedTask(step);
  const isInclude = step.include !== undefined;
  const all: TemplateValueMap = { ...step.keywords, when: step.when.map(({ text }) => text) };
  const keys = [...(module === "reboot" ? [] : INHERITED_KEYWORDS), ...(isInclude ? [] : ["when"])].filter(
    (key) => ansibleList(all[key]).length > 0 && !isSameJson(ansibleList(all[key]), ansibleList(written[key])),
  );
  const inherited = Object.fromEntries(keys.map((key) => [key, all[key] ?? null]));
  // An include does not accept these keywords itself.
  return isInclude && keys.length > 0 ? { ...inherited, block: [written] } : { ...written, ...inherited };
}

/** The copy of another role's handler has neither that role's files nor its parameters. */
function refuseDependentHandler(step: PlayStep, { play, section }: RoleOccurrence, fleet: FleetVariables): void {
  const role = roleOf(step.directories);
  if (role === undefined) return;

  const { name, module, args, written } = notifiedTask(step);
  const here = section.steps.find(({ directories }) => directories.length <= 2)?.environment ?? section.start;
  const values = (variable: string, layers: AnsibleVariableLayers): readonly TemplateValue[] =>
    possibleValuesOf(variable, { ...layers, assigned: new Map() }, fleet, play);
  const read = expressionsInValue(standalone(step))
    .flatMap(namesIn)
    .filter((variable) => !Object.hasOwn(ansibleMap(written.vars), variable));

  const needed =
    argumentReferences(module, args, "")[0]?.name ??
    read.find((variable) => !isSameJson(values(variable, step.environment), values(variable, here)));
  if (needed !== undefined)
    cannotBridge(
      `it notifies the handler "${name}", which needs ${needed} of the role ${role}`,
      "Give the role a handler of its own, and import again.",
    );
}
