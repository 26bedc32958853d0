import { stringValue } from "../../../templates/jinja/tokens.ts";
import { isMap, type Value, type ValueMap } from "../../../templates/jinja/value.ts";
import { type SourcePlace, untranslatable } from "./findings.ts";
import { ansibleList, ansibleMap, expressionOf, filtered, isComputed, splitWords } from "./values.ts";

export interface Task extends SourcePlace {
  readonly name: string;
  /** The module's name, without its collection prefix. */
  readonly module: string;
  /** The module's arguments. Free-form text is stored under `_raw`. */
  readonly args: ValueMap;
  readonly written: ValueMap;
}

export const KEYWORDS: ReadonlySet<string> = new Set(
  `action always any_errors_fatal args async become become_exe become_flags become_method become_user changed_when check_mode
  collections connection debugger delay delegate_facts delegate_to diff environment failed_when ignore_errors ignore_unreachable
  listen local_action loop loop_control module_defaults name no_log notify poll port register remote_user rescue retries run_once
  static tags throttle timeout until vars when`.split(/\s+/),
);

const COMMAND_OPTION = /(?:^|\s+)(creates|removes|chdir|executable|warn)=((?:\{\{.*?\}\}|"[^"]*"|'[^']*'|\S)+)/g;

export function readTask(written: ValueMap, place: SourcePlace): Task {
  const key = Object.keys(written).find((one) => !KEYWORDS.has(one) && !one.startsWith("with_"));
  const [name, given] = key === undefined ? splitAction(written.action ?? written.local_action) : [key, written[key]];
  const module = name.replace(/^(ansible\.(builtin|legacy|posix)|community\.\w+)\./, "");
  const extra = typeof written.args === "string" ? { args: written.args } : ansibleMap(written.args);
  const args = { ...extra, ...(typeof given === "string" ? freeForm(module, given) : ansibleMap(given)) };
  return { ...place, name: String(written.name ?? ""), module, args, written };
}

function splitAction(action: Value | undefined): [string, Value] {
  if (isMap(action)) {
    const { module, ...args } = action;
    return [String(module), args];
  }
  const [module = "", ...rest] = splitWords(String(action ?? ""));
  return [module, rest.join(" ")];
}

function freeForm(module: string, text: string): ValueMap {
  const args: Record<string, Value> = {};
  const take = (_whole: string, key: string, value: string): string => {
    args[key] = stringValue(/^(["']).*\1$/s.test(value) ? value : `"${value}"`);
    return "";
  };
  const rest = /^(command|shell|raw|script)$/.test(module)
    ? text.replace(COMMAND_OPTION, take)
    : splitWords(text)
        .map((word) => word.replace(/^(\w+)=(.*)$/s, take))
        .join(" ");
  return rest.trim() === "" ? args : { ...args, _raw: rest.trim() };
}

export function conditionsOf(when: Value | undefined): readonly string[] {
  return ansibleList(when)
    .flat()
    .map((condition) =>
      String(condition)
        .trim()
        .replace(/^\{\{\s*([^{]*?)\s*\}\}$/, "$1"),
    );
}

/** Returns the items that a task loops over, as a list or as a template that evaluates to a list. */
export function loopOf({ written }: Task): Value | undefined {
  const key = Object.keys(written).find((one) => one === "loop" || one.startsWith("with_"));
  if (key === undefined) return undefined;
  const value = written[key] ?? [];
  const items = ansibleList(value);
  const [first = [], ...rest] = items;
  switch (key) {
    case "loop":
    case "with_list":
      return value;
    case "with_items":
      // `with_items` flattens one level, and treats a single value as a list of one item.
      if (typeof value === "string" && isComputed(value)) return filtered([value], "flatten(2)");
      return items.some((item) => /^\{\{[^}]*\}\}$/.test(String(item))) ? filtered(items, "flatten(1)") : items.flat();
    case "with_flattened":
      return filtered(items, "flatten");
    case "with_dict":
      return filtered(first, [...rest.map((map) => `combine(${expressionOf(map)})`), "dict2items"].join(" | "));
    case "with_nested":
    case "with_cartesian":
      return filtered(first, `product(${rest.map(expressionOf).join(", ")}) | list`);
    case "with_subelements":
      return filtered(
        first,
        `subelements(${expressionOf(rest[0] ?? "")}${ansibleMap(rest[1]).skip_missing ? ", true" : ""})`,
      );
    default:
      return untranslatable(`${key} has no equivalent`, "List the items under for_each.");
  }
}
