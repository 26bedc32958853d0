import { baseName } from "../../../kit/paths.ts";
import { expressionsInValue } from "../../../resources/ansible-role/analyze-role.ts";
import { isList, isMap, type TemplateValue } from "../../../templates/jinja/value.ts";
import type { FleetVariables } from "../playbooks/fleet-variables.ts";
import { splitAtOutputTags, wholeExpression } from "../playbooks/jinja-tags.ts";
import type { PlayStep } from "../playbooks/steps.ts";
import { loopVariableOf } from "../playbooks/task.ts";
import { argumentReferences, type FileReference, loopReferences, referencesInText } from "./file-references.ts";
import type { RoleOccurrence } from "./role-occurrence.ts";
import { possibleValuesOf } from "./section-variables.ts";

const KNOWN_DIRECTORY = /^\{\{\s*(role_path|playbook_dir)\s*\}\}/;
const MAX_DEPTH = 8;

/**
 * Returns the files whose names start with a variable, once for each value that the variable may have. Those of the
 * section's tasks are found here, and `others` are read with the variables of its last task.
 */
export function computedReferences(
  { play, section }: RoleOccurrence,
  fleet: FleetVariables,
  others: readonly FileReference[],
): readonly FileReference[] {
  const steps = section.steps.filter(({ isForOtherSystems }) => !isForOtherSystems);
  return steps.flatMap((step) => {
    const { task, directories } = step;
    const from = directories.length > 1 ? `${baseName(directories[0] ?? "")}/tasks/main.yml` : "./main.yml";
    const names = new PossibleNames(step, (name) => possibleValuesOf(name, step.environment, fleet, play));
    return [
      ...argumentReferences(task.module, task.args, from),
      ...loopReferences(task.module, { args: task.args, keywords: task.written }, from),
      ...referencesInText(expressionsInValue(task.args).join("\n"), from),
      ...(step === steps.at(-1) ? others : []),
    ]
      .filter(({ name }) => name.startsWith("{{") && !KNOWN_DIRECTORY.test(name))
      .flatMap((reference) => [...new Set(names.of(reference.name))].map((name) => ({ ...reference, name })));
  });
}

/** Follows variables, their keys, `default`, `mandatory` and a task's loop. Any other expression gives no name. */
class PossibleNames {
  readonly #step: PlayStep;
  readonly #variable: (name: string) => readonly TemplateValue[];

  constructor(step: PlayStep, variable: (name: string) => readonly TemplateValue[]) {
    this.#step = step;
    this.#variable = variable;
  }

  /** Replaces the expression at the start of a text with each text that it may give. */
  of(text: string, depth = 0): readonly string[] {
    if (!text.startsWith("{{") || KNOWN_DIRECTORY.test(text)) return [text];
    const [, code = "", ...rest] = splitAtOutputTags(text);
    const ending = rest.map((part, index) => (index % 2 === 0 ? part : `{{ ${part} }}`)).join("");
    return this.#evaluate(code, depth)
      .flat()
      .flatMap((value) => (typeof value === "string" && value !== "" ? this.of(value + ending, depth + 1) : []));
  }

  #evaluate(written: string, depth: number): readonly TemplateValue[] {
    if (depth > MAX_DEPTH) return [];
    const code = written.replace(/\s*\|\s*mandatory\s*$/, "");

    const [, first = code, fallback] = /^(.*?)\s*\|\s*(?:default|d)\(\s*(.*?)\s*(?:,\s*true\s*)?\)$/i.exec(code) ?? [];
    const others = fallback === undefined ? [] : this.#evaluate(fallback, depth + 1);
    if (/^(["'])[^"']*\1$/.test(first)) return [first.slice(1, -1), ...others];
    if (!/^\w+(\.\w+|\[["']\w+["']\])*$/.test(first)) return others;

    const [name = "", ...keys] = first.match(/\w+/g) ?? [];
    const { task } = this.#step;
    const loop = name === loopVariableOf(task) ? (task.written.loop ?? task.written.with_items) : undefined;
    let values = loop === undefined ? this.#resolved(this.#variable(name), depth) : this.#items([loop], depth);

    for (const key of keys) {
      const members = values.flatMap((value) =>
        isMap(value) && Object.hasOwn(value, key) ? [value[key] ?? null] : [],
      );
      values = this.#resolved(members, depth);
    }
    return [...values, ...others];
  }

  #resolved(values: readonly TemplateValue[], depth: number): readonly TemplateValue[] {
    return values.flatMap((value) => {
      const code = typeof value !== "string" || KNOWN_DIRECTORY.test(value) ? undefined : wholeExpression(value);
      return code === undefined ? [value] : this.#evaluate(code, depth + 1);
    });
  }

  #items(values: readonly TemplateValue[], depth: number): readonly TemplateValue[] {
    return this.#resolved(values, depth).flatMap((value) => (isList(value) ? this.#items(value, depth + 1) : [value]));
  }
}
