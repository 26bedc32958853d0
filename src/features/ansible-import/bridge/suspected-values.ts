import { isList, isMap, type TemplateValue } from "../../../templates/jinja/value.ts";
import { ansibleYamlValue, parseAnsibleYaml } from "../inventory/ansible-yaml.ts";
import { isConfidential, replaceSecrets } from "../playbooks/secrets.ts";
import { readTask } from "../playbooks/task.ts";
import { ansibleMap, containsJinja, isSameJson, mapAnsibleTexts } from "../playbooks/values.ts";
import { findSuspectedSecretLine } from "../suspected-secrets.ts";

function yamlValue(text: string): TemplateValue {
  const parsed = parseAnsibleYaml(text);
  return "line" in parsed ? null : ansibleYamlValue(parsed.root);
}

/**
 * Returns whether YAML has a secret that only its structure shows, such as a value on the line below its key. Values with
 * Jinja are left to the search by lines.
 */
export function hasSuspectedValue(text: string): boolean {
  const value = mapAnsibleTexts(yamlValue(text), (part) => (containsJinja(part) ? "" : part));
  return (
    typeof value === "object" &&
    !isSameJson(
      value,
      replaceSecrets(value, [], () => null),
    )
  );
}

/** Returns whether a list of tasks has a secret, including the fixed content of a confidential task. */
export function hasSuspectedTask(text: string): boolean {
  return hasSuspectedValue(text) || hasConfidentialContent(yamlValue(text));
}

function hasConfidentialContent(tasks: TemplateValue | undefined): boolean {
  return (isList(tasks) ? tasks : []).filter(isMap).some((written) => {
    const task = readTask(written, { file: "", line: 1 });
    const content = task.args.content ?? task.args.value ?? task.args.line ?? task.args._raw ?? "";
    const isFixed = String(content).trim() !== "" && !containsJinja(content);
    return (
      (isFixed && isConfidential(task)) || [written.block, written.rescue, written.always].some(hasConfidentialContent)
    );
  });
}

/**
 * Cuts entries out of a file of variables, so that the others keep their spelling and with it their types. Returns null if
 * that would change another value.
 */
export function withoutEntries(text: string, names: readonly string[]): string | null {
  let isCut = false;
  const lines = text.split("\n").filter((line) => {
    const name = /^["']?(\w+)["']?\s*:/.exec(line)?.[1];
    if (name !== undefined) isCut = names.includes(name);
    return !isCut;
  });
  const result = withoutSecretLikeComments(`${lines.join("\n")}${isCut ? "\n" : ""}`);
  const rest = Object.entries(ansibleMap(yamlValue(text))).filter(([name]) => !names.includes(name));
  return result !== null && rest.length > 0 && isSameJson(yamlValue(result), Object.fromEntries(rest)) ? result : null;
}

/** Removes the comments of YAML that look like secrets. Returns null if that would change a value. */
export function withoutSecretLikeComments(text: string): string | null {
  const result = text.replace(/(^|[ \t]+)#.*/gm, (comment) =>
    findSuspectedSecretLine(comment) === null ? comment : "",
  );
  return result === text || isSameJson(yamlValue(result), yamlValue(text)) ? result : null;
}
