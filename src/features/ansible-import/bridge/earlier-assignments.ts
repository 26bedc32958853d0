import { expressionsInValue } from "../../../resources/ansible-role/analyze-role.ts";
import type { ShippedFiles } from "../../../resources/contract.ts";
import type { TemplateValue, TemplateValueMap } from "../../../templates/jinja/value.ts";
import { tryTranslate, Untranslatable } from "../playbooks/findings.ts";
import type { FleetVariables } from "../playbooks/fleet-variables.ts";
import type { AnsibleVariableLayers, VariableAssignment } from "../playbooks/task-scope.ts";
import { ansibleMap, isSameJson } from "../playbooks/values.ts";
import { cannotBridge, generatedYamlFile } from "./bridged-files.ts";
import type { RoleOccurrence } from "./role-occurrence.ts";
import { namesIn, possibleValuesOf } from "./section-variables.ts";
import { withSecretVariables } from "./withheld-secrets.ts";

/** Tasks that repeat the `set_fact` and `include_vars` of a play's earlier roles. */
export interface RepeatedAssignments {
  readonly tasks: readonly TemplateValueMap[];
  /** The variable files that the tasks include. */
  readonly files: ShippedFiles;
  /** The variables that stand for the secrets in their values. */
  readonly secrets: TemplateValueMap;
}

/** These would have another value when an assignment is repeated in a later run, or in another role. */
const UNREPEATABLE = /^(lookup|query|q|random|shuffle|now|ansible_date_time|role_path|vars|hostvars)$/;

/** Finds the variables that a bridged role reads from earlier tasks of its play, and builds tasks that set them again. */
export class EarlierAssignments {
  readonly #occurrence: RoleOccurrence;
  readonly #fleet: FleetVariables;
  /** The variables in scope at the start of the section's own tasks. */
  readonly #layers: AnsibleVariableLayers;

  constructor(occurrence: RoleOccurrence, fleet: FleetVariables) {
    const { start, source } = occurrence.section;
    const use = typeof source === "string" ? null : source;
    this.#occurrence = occurrence;
    this.#fleet = fleet;
    this.#layers = {
      ...start,
      variables: { ...start.variables, ...ansibleMap(use?.keywords.vars) },
      parameters: { ...use?.parameters, ...start.parameters },
    };
  }

  /** Returns the assigned variables that this Jinja reads, directly or through other variables. */
  readBy(code: readonly string[]): readonly string[] {
    return [...this.#reads(code, this.#layers)].filter((name) => this.#isAssigned(name, this.#layers));
  }

  canRepeat(name: string): boolean {
    return !(tryTranslate(() => this.#ordered([name])) instanceof Untranslatable);
  }

  /** Returns the tasks of the role `owner` that give these variables their values, or throws `Untranslatable`. */
  repeat(names: readonly string[], owner: string): RepeatedAssignments {
    const secrets: Record<string, TemplateValue> = {};
    const files: ShippedFiles[number][] = [];
    const tasks = this.#ordered(names).map(
      ({ name, assignment: { value, when, isEager } }, index): TemplateValueMap => {
        const variables = { [name]: withSecretVariables(value, secrets) };
        const file = `earlier-${index + 1}-${name}.yml`;
        if (!isEager) files.push(generatedYamlFile(`${owner}/vars/${file}`, variables));
        return {
          name: `Set ${name} as an earlier task of the play did`,
          ...(isEager ? { set_fact: variables } : { include_vars: file }),
          ...(when.length > 0 && { when: when.map(({ text }) => text) }),
        };
      },
    );
    return { tasks, files, secrets };
  }

  #isAssigned(name: string, { assigned, parameters }: AnsibleVariableLayers): boolean {
    return assigned.has(name) && !Object.hasOwn(parameters, name);
  }

  /** A value of `set_fact` was rendered when it was assigned, so what it read then is not followed. */
  #reads(code: readonly string[], layers: AnsibleVariableLayers): ReadonlySet<string> {
    const names = new Set(code.flatMap(namesIn));
    for (const name of names) {
      const assignment = this.#isAssigned(name, layers) ? layers.assigned.get(name) : undefined;
      if (assignment instanceof Untranslatable || (assignment?.isEager && assignment.when.length === 0)) continue;
      const values = possibleValuesOf(name, layers, this.#fleet, this.#occurrence.play);
      for (const word of expressionsInValue(values).flatMap(namesIn)) names.add(word);
    }
    return names;
  }

  /** Returns the assignments that these variables need, in the order of the play. */
  #ordered(names: readonly string[]): readonly Repetition[] {
    const found = new Map<VariableAssignment, Repetition>();
    const collect = (wanted: string, [name, assignment]: Need): void => {
      if (assignment instanceof Untranslatable) refuse(wanted);
      if (assignment === undefined || found.has(assignment)) return;
      const needs = this.#needsOf(name, assignment) ?? refuse(wanted);
      found.set(assignment, { name, assignment, needs, wanted });
      for (const need of needs) collect(wanted, need);
    };
    for (const name of names) collect(name, [name, this.#layers.assigned.get(name)]);

    const all = [...found.values()];
    const ranks = new Map(
      all.map((repetition) => [repetition, all.filter((other) => precedes(other, repetition)).length]),
    );
    const order = all.toSorted((one, other) => (ranks.get(one) ?? 0) - (ranks.get(other) ?? 0));

    // The play may have evaluated a condition or a value before an assignment that comes first here.
    const current = new Map<string, VariableAssignment>();
    for (const { name, assignment, needs, wanted } of order) {
      if (needs.some(([read, expected]) => current.get(read) !== expected)) refuse(wanted);
      current.set(name, assignment);
    }

    for (const name of names) if (current.get(name) !== this.#layers.assigned.get(name)) refuse(name);
    return order;
  }

  /** Returns the assignments that another one depends on, or null if it would give another result here. */
  #needsOf(name: string, { value, when, before, isEager }: VariableAssignment): readonly Need[] | null {
    const evaluations = [
      { code: isEager ? expressionsInValue(value) : [], layers: before },
      ...when.map(({ text, testedIn }) => ({ code: [text], layers: testedIn ?? before })),
    ];
    const reads = evaluations.flatMap(({ code, layers }) =>
      [...this.#reads(code, layers)].map((read) => ({ read, layers })),
    );

    const { play } = this.#occurrence;
    const isSameHere = ({ read, layers }: (typeof reads)[number]): boolean =>
      isSameJson(
        possibleValuesOf(read, layers, this.#fleet, play),
        possibleValuesOf(read, { ...this.#layers, assigned: layers.assigned }, this.#fleet, play),
      );
    if (reads.some((read) => UNREPEATABLE.test(read.read) || !isSameHere(read))) return null;

    return [
      ...(when.length === 0 ? [] : [[name, before.assigned.get(name)] as const]),
      ...reads.map(({ read, layers }): Need => [read, layers.assigned.get(read)]),
    ];
  }
}

/** A variable with the assignment that must be its latest, which is `undefined` if it must not have one yet. */
type Need = readonly [name: string, assignment: VariableAssignment | Untranslatable | undefined];

interface Repetition {
  readonly name: string;
  readonly assignment: VariableAssignment;
  readonly needs: readonly Need[];
  /** The variable of the section for which it is repeated. */
  readonly wanted: string;
}

function precedes({ name, assignment }: Repetition, later: Repetition): boolean {
  let found = later.assignment.before.assigned.get(name);
  while (found !== undefined && found !== assignment && !(found instanceof Untranslatable))
    found = found.before.assigned.get(name);
  return found === assignment;
}

function refuse(name: string): never {
  return cannotBridge(
    `it reads ${name}, which an earlier task of the play sets`,
    `Replace that task with a variable of the inventory, or pass --extra-vars ${name}=VALUE, and import again.`,
  );
}
