import { isMap, type TemplateValue } from "../../../templates/jinja/value.ts";
import { untranslatable } from "./findings.ts";
import { splitAtOutputTags, wholeExpression } from "./jinja-tags.ts";
import type { AnsibleProject } from "./project.ts";
import type { AnsibleTask } from "./task.ts";
import {
  ansibleList,
  ansibleMap,
  containsJinja,
  isAnsibleTrue,
  parentDirectoryOf,
  toJinjaExpression,
} from "./values.ts";

/** An include, with the directories and task files that enclose it. */
interface IncludeStep {
  readonly task: AnsibleTask;
  readonly directories: readonly string[];
  readonly files: readonly string[];
}

/** A file that an include may load, with the condition that selects it. */
export interface IncludedFile {
  readonly path: string;
  readonly when: readonly string[];
}

const FIRST_FOUND = /^(?:lookup|query|q)\(\s*["'](?:ansible\.builtin\.)?first_found["']\s*,\s*(\w+)\s*\)$/;

/** Returns the terms of the `first_found` lookup that names an include's file, or undefined if it has none. */
function firstFoundTerms({ task }: IncludeStep, name: string): readonly TemplateValue[] | undefined {
  const { with_first_found: terms, vars, loop_control: control } = task.written;
  if (terms === undefined) {
    const variable = ansibleMap(vars)[FIRST_FOUND.exec(wholeExpression(name) ?? "")?.[1] ?? ""];
    return variable === undefined ? undefined : ansibleList(variable);
  }
  if (wholeExpression(name) !== (ansibleMap(control).loop_var ?? "item"))
    untranslatable("the name of the file is computed from with_first_found", "Name the file, and import again.");
  return ansibleList(terms);
}

function alternativeNames(term: TemplateValue): readonly string[] {
  if (!isMap(term)) return [String(term)];
  const files = ansibleList(term.files).map(String);
  const paths = ansibleList(term.paths).map((path) => String(path).replace(/^\{\{\s*role_path\s*\}\}\/?/, "./"));
  return paths.length === 0 ? files : paths.flatMap((path) => files.map((file) => `${path}/${file}`));
}

/** Returns the files that an include may load. `name` is its argument, which may contain variables. */
export function includedFiles(
  project: AnsibleProject,
  step: IncludeStep,
  name: string,
  kind: "tasks" | "vars",
): readonly IncludedFile[] {
  const { directories, files } = step;
  const here = files.slice(-1).map(parentDirectoryOf);
  const places = [
    ...(kind === "tasks" ? here : []),
    ...directories.flatMap((directory) => [`${directory}/${kind}`, directory]),
    ...here,
  ];

  const terms = firstFoundTerms(step, name);
  const names = terms?.flatMap(alternativeNames) ?? [name];
  const computed = names.find((name) => wholeExpression(name) !== undefined);
  if (computed !== undefined) untranslatable(`${computed} was not found`, `Add its ${kind} by hand.`);

  const found = names.flatMap((name) => project.candidates(places, name));
  const paths = new Map(
    found.filter(({ path }) => !(containsJinja(names) && files.includes(path))).map((file) => [file.name, file.path]),
  );
  if (paths.size === 0 && !terms?.some((term) => isMap(term) && isAnsibleTrue(term.skip)))
    untranslatable(`${names.join(", ")} was not found`, `Add its ${kind} by hand.`);
  if (!containsJinja(names)) return found.slice(0, 1).map(({ path }) => ({ path, when: [] }));

  const [prefix = "", code = "", suffix = "", ...more] = splitAtOutputTags(names.join());
  if (names.length === 1 && more.length === 0 && /^ansible_[^|]*(\|\s*lower)?$/.test(code))
    return [...paths].map(([choice, path]) => ({
      path,
      when: [`${code} == ${toJinjaExpression(choice.slice(prefix.length, choice.length - suffix.length))}`],
    }));

  const chosen =
    names.length === 1
      ? toJinjaExpression(names.join())
      : `${toJinjaExpression(names)} | select('in', ${toJinjaExpression([...paths.keys()])}) | first | default('')`;
  return [...paths].map(([choice, path]) => ({ path, when: [`${chosen} == ${toJinjaExpression(choice)}`] }));
}
