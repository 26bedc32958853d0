import { decodeStringLiteral } from "../../../templates/jinja/tokens.ts";
import { isMap, type TemplateValue, type TemplateValueMap } from "../../../templates/jinja/value.ts";
import { type SourcePlace, untranslatable } from "./findings.ts";
import { maskJinjaTags, wholeExpression } from "./jinja-tags.ts";
import { ansibleList, ansibleMap, containsJinja, splitWords, toJinjaExpression, withJinjaFilters } from "./values.ts";

export interface AnsibleTask extends SourcePlace {
  readonly name: string;
  /** The module's name, without its collection prefix. */
  readonly module: string;
  /** The module's arguments. Free-form text is stored under `_raw`. */
  readonly args: TemplateValueMap;
  readonly written: TemplateValueMap;
}

const TASK_KEYWORDS: ReadonlySet<string> = new Set(
  `action always any_errors_fatal args async become become_exe become_flags become_method become_user changed_when check_mode
  collections connection debugger delay delegate_facts delegate_to diff environment failed_when ignore_errors ignore_unreachable
  listen local_action loop loop_control module_defaults name no_log notify poll port register remote_user rescue retries run_once
  static tags throttle timeout until vars when`.split(/\s+/),
);

const COMMAND_OPTION =
  /(?:^|\s+)(creates|removes|chdir|executable|warn|stdin|stdin_add_newline|strip_empty_ends)=((?:"[^"]*"|'[^']*'|\S)+)|"(?:\\.|[^"\\])*"|'[^']*'/g;

function moduleKeyOf(written: TemplateValueMap): string | undefined {
  return Object.keys(written).find((key) => !TASK_KEYWORDS.has(key) && !key.startsWith("with_"));
}

/** Returns everything that a task has besides its module, whether or not Ansible knows it as a keyword. */
export function taskKeywords({ written }: AnsibleTask): TemplateValueMap {
  const module = moduleKeyOf(written);
  return Object.fromEntries(Object.entries(written).filter(([key]) => key !== module));
}

export function loopKeyOf({ written }: AnsibleTask): string | undefined {
  return Object.keys(written).find((key) => key === "loop" || key.startsWith("with_"));
}

export function loopVariableOf({ written }: AnsibleTask): string {
  return String(ansibleMap(written.loop_control).loop_var ?? "item");
}

export function readTask(written: TemplateValueMap, place: SourcePlace): AnsibleTask {
  const key = moduleKeyOf(written);
  const [name, given] = key === undefined ? splitAction(written.action ?? written.local_action) : [key, written[key]];
  const module = name.replace(/^(ansible\.(builtin|legacy|posix)|community\.\w+)\./, "");
  const extra = typeof written.args === "string" ? { args: written.args } : ansibleMap(written.args);
  const args = { ...extra, ...(typeof given === "string" ? freeForm(module, given) : ansibleMap(given)) };
  return { ...place, name: String(written.name ?? ""), module, args, written };
}

function splitAction(action: TemplateValue | undefined): [string, TemplateValue] {
  if (isMap(action)) {
    const { module, ...args } = action;
    return [String(module), args];
  }
  const [module = "", ...rest] = splitWords(String(action ?? ""));
  return [module, rest.join(" ")];
}

function freeForm(module: string, text: string): TemplateValueMap {
  const args: Record<string, TemplateValue> = {};
  const { masked, unmask } = maskJinjaTags(text);
  const take = (whole: string, key: string | undefined, value: string): string => {
    if (key === undefined) return whole;
    const literal = unmask(/^(["']).*\1$/s.test(value) ? value : `"${value}"`);
    args[key] = decodeStringLiteral(literal);
    return "";
  };

  const rest = unmask(
    /^(command|shell|raw|script)$/.test(module)
      ? masked.replace(COMMAND_OPTION, take)
      : splitWords(masked)
          .map((word) => word.replace(/^(\w+)=(.*)$/s, take))
          .join(" "),
  );
  return rest.trim() === "" ? args : { ...args, _raw: rest.trim() };
}

/** Returns the items that a task loops over, as a list or as a template that evaluates to a list. */
export function loopOf(task: AnsibleTask): TemplateValue | undefined {
  const key = loopKeyOf(task);
  if (key === undefined) return undefined;

  const value = task.written[key] ?? [];
  const items = ansibleList(value);
  const [first = [], ...rest] = items;
  switch (key) {
    case "loop":
    case "with_list":
      return value;
    case "with_items":
      // `with_items` flattens one level, and treats a single value as a list of one item.
      if (typeof value === "string" && containsJinja(value)) return withJinjaFilters([value], "flatten(2)");
      return items.some((item) => wholeExpression(item) !== undefined)
        ? withJinjaFilters(items, "flatten(1)")
        : items.flat();
    case "with_file":
      // A variable may hold a list of names.
      if (items.some((item) => typeof item !== "string" || wholeExpression(item) !== undefined)) break;
      return items.map((name) => `{{ lookup('file', ${toJinjaExpression(name).replace(/^\((.*)\)$/s, "$1")}) }}`);
    case "with_flattened":
      return withJinjaFilters(items, "flatten");
    case "with_dict":
      return `{{ ${[first, ...rest].map((map) => `${toJinjaExpression(map)} | dict2items`).join(" + ")} }}`;
    case "with_nested":
    case "with_cartesian":
      // An item that is a list contributes each of its members.
      return withJinjaFilters(
        first,
        `product(${rest.map(toJinjaExpression).join(", ")}) | map('flatten', 1, false) | list`,
      );
    case "with_subelements":
      return withJinjaFilters(
        first,
        `subelements(${toJinjaExpression(rest[0] ?? "")}${ansibleMap(rest[1]).skip_missing ? ", true" : ""})`,
      );
  }
  return untranslatable(`${key} has no equivalent`, "List the items under for_each.");
}
