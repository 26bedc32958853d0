import type { TemplateValue } from "../../../templates/jinja/value.ts";
import { Untranslatable } from "../playbooks/findings.ts";
import type { FleetVariables } from "../playbooks/fleet-variables.ts";
import type { Play } from "../playbooks/plays.ts";
import type { AnsibleVariableLayers } from "../playbooks/task-scope.ts";

/** Returns every value that a variable may have on one of the play's hosts, still in Ansible's Jinja. */
export function possibleValuesOf(
  name: string,
  { defaults, variables, assigned, parameters }: AnsibleVariableLayers,
  fleet: FleetVariables,
  play: Play,
): readonly TemplateValue[] {
  if (Object.hasOwn(parameters, name)) return [parameters[name] ?? null];

  const values: TemplateValue[] = [];
  for (
    let assignment = assigned.get(name);
    assignment !== undefined;
    assignment = assignment.before.assigned.get(name)
  ) {
    if (assignment instanceof Untranslatable) return values;
    values.push(assignment.value);
    if (assignment.when.length === 0) return values;
  }
  if (Object.hasOwn(variables, name)) return [...values, variables[name] ?? null];

  const definitions = fleet.names.has(name) ? [...fleet.definitions(name, play)] : [undefined];
  const fallback = Object.hasOwn(defaults, name) ? defaults[name] : undefined;
  return [
    ...values,
    ...definitions.map((definition) => definition ?? fallback).filter((definition) => definition !== undefined),
  ];
}

/**
 * Returns the words of Jinja code that may name a variable, so neither attributes nor the words of strings. The keys
 * of the maps that hold a host's variables do count.
 */
export function namesIn(code: string): readonly string[] {
  const bare = code.replace(
    /\b(?:ansible_facts|vars|hostvars\[inventory_hostname\])(?:\.(\w+)|\[["'](\w+)["']\])/g,
    " $1$2 ",
  );
  return bare.replace(/\.\w+|"[^"\n{]*"|'[^'\n{]*'/g, " ").match(/\w+/g) ?? [];
}
