import { isList, isMap, type TemplateValue } from "../../../templates/jinja/value.ts";
import { ansibleYamlValue, parseAnsibleYaml } from "../inventory/ansible-yaml.ts";
import { yamlText } from "../playbooks/manifest-text.ts";
import { confidentialArgument, type FoundSecret, replaceSecrets } from "../playbooks/secrets.ts";
import { readTask } from "../playbooks/task.ts";
import { ansibleMap, containsJinja, isSameJson, mapAnsibleTexts } from "../playbooks/values.ts";
import { findSuspectedSecretLine } from "../suspected-secrets.ts";

function yamlValue(text: string): TemplateValue {
  const parsed = parseAnsibleYaml(text);
  return "line" in parsed ? null : ansibleYamlValue(parsed.root);
}

/**
 * Returns the secrets that only the structure of YAML shows, such as a value on the line below its key. Values with
 * Jinja are left to the search by lines.
 */
export function suspectedValues(text: string): readonly FoundSecret[] {
  const value = mapAnsibleTexts(yamlValue(text), (part) => (containsJinja(part) ? "" : part));
  const found: FoundSecret[] = [];
  if (typeof value === "object") replaceSecrets(value, [], (secret) => found.push(secret));
  return found;
}

/** Returns the secrets of a list of tasks, including the fixed content of a confidential task. */
export function suspectedInTasks(text: string): readonly FoundSecret[] {
  return [...suspectedValues(text), ...confidentialContents(yamlValue(text))];
}

function confidentialContents(tasks: TemplateValue | undefined): readonly FoundSecret[] {
  return (isList(tasks) ? tasks : []).filter(isMap).flatMap((written) => {
    const own = confidentialArgument(readTask(written, { file: "", line: 1 }), ["content", "value", "line", "_raw"]);
    return [own ?? [], ...[written.block, written.rescue, written.always].map(confidentialContents)].flat();
  });
}

/**
 * Returns the values of generated YAML that the search by lines suspects. Its lines are not those of the project, so
 * only a value leads back to a place there.
 */
export function suspectedByLines(text: string): readonly FoundSecret[] {
  if (findSuspectedSecretLine(text) === null) return [];

  const search = (value: TemplateValue, name: string): readonly FoundSecret[] => {
    if (isList(value)) return value.flatMap((item) => search(item, name));
    if (isMap(value)) return Object.entries(value).flatMap(([key, member]) => search(member, key));
    return findSuspectedSecretLine(yamlText({ [name]: value })) === null ? [] : [{ path: [name], name, value }];
  };
  const found = search(yamlValue(text), "");
  return found.length > 0 ? found : [{ path: [], name: "", value: text }];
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
