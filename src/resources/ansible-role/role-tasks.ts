import { isMap, isScalar, isSeq, LineCounter, parseDocument, type Tags, type YAMLMap } from "yaml";
import { cached } from "../../kit/cached.ts";
import type { FileContent } from "../../model/file-content.ts";

/** A task or handler of an Ansible role, as it is written. */
export interface RoleTask {
  readonly line: number;
  /** The task's name, or an empty string. */
  readonly name: string;
  /** The module as written, such as `apt` or `community.general.ufw`. */
  readonly module: string;
  /** The module's arguments. Free-form text is under `_raw`, and its `key=value` words are also split out. */
  readonly args: Readonly<Record<string, unknown>>;
  /** The task's keywords, including those of the blocks around it. */
  readonly keywords: Readonly<Record<string, unknown>>;
  /** The keywords that the task itself has. */
  readonly ownKeywords: Readonly<Record<string, unknown>>;
  /** Each `when` of the task and of the blocks around it. */
  readonly conditions: readonly string[];
  readonly isInRescue: boolean;
  /** Where its text starts and ends in the file, or null if it is an alias. */
  readonly range: readonly [start: number, end: number] | null;
}

/** What a task inherits from the blocks around it. */
type Surroundings = Pick<RoleTask, "keywords" | "conditions" | "isInRescue">;

const TOP_LEVEL: Surroundings = { keywords: {}, conditions: [], isInRescue: false };

export interface AnsibleDocument {
  readonly value: unknown;
  /** The tasks, if the document is a list of them. */
  readonly tasks: readonly RoleTask[];
}

const KEYWORDS: ReadonlySet<string> = new Set(
  `action always any_errors_fatal args async become become_exe become_flags become_method become_user changed_when check_mode
  collections connection debugger delay delegate_facts delegate_to diff environment failed_when ignore_errors ignore_unreachable
  listen local_action loop loop_control module_defaults name no_log notify poll port register remote_user rescue retries run_once
  static tags throttle timeout until vars when block`.split(/\s+/),
);

const BLOCK_PARTS = ["block", "rescue", "always"];

/** Ansible's parser reads a lone `y` or `n` as text, although YAML 1.1 has them as booleans. */
function withoutSingleLetterBooleans(tags: Tags): Tags {
  return tags.map((tag) =>
    typeof tag !== "string" && tag.tag.endsWith(":bool") && "test" in tag && tag.test !== undefined
      ? { ...tag, test: new RegExp(`(?!.$)${tag.test.source}`) }
      : tag,
  );
}

const documents = new WeakMap<FileContent, AnsibleDocument | null>();

/** Parses a YAML file of a role as Ansible does. Returns null if it is not YAML. */
export function readAnsibleDocument(content: FileContent): AnsibleDocument | null {
  return cached(documents, content, () => {
    const lineCounter = new LineCounter();
    const text = new TextDecoder().decode(content.bytes());
    const document = parseDocument(text, {
      version: "1.1",
      customTags: withoutSingleLetterBooleans,
      uniqueKeys: false,
      logLevel: "silent",
      lineCounter,
    });
    if (document.errors.length > 0) return null;

    try {
      const value: unknown = document.toJS();
      const lineOf = (node: YAMLMap | undefined): number => lineCounter.linePos(node?.range?.[0] ?? 0).line;
      return { value, tasks: tasksIn(value, document.contents, TOP_LEVEL, lineOf) };
    } catch {
      // The library throws for an alias that has no anchor or expands too far.
      return null;
    }
  });
}

/** Tasks are read from the values, in which aliases are resolved. `node` only supplies their lines. */
function tasksIn(
  list: unknown,
  node: unknown,
  outer: Surroundings,
  lineOf: (node: YAMLMap | undefined) => number,
): readonly RoleTask[] {
  if (!Array.isArray(list)) return [];
  return list.flatMap((item: unknown, index): readonly RoleTask[] => {
    const written = mapOrEmpty(item);
    const source = isSeq(node) ? node.items[index] : undefined;
    const map = isMap(source) ? source : undefined;

    const own = Object.entries(written).filter(([key]) => isKeyword(key) && !BLOCK_PARTS.includes(key));
    const ownKeywords = Object.fromEntries(own);
    const keywords = { ...outer.keywords, ...ownKeywords };
    const conditions = [...outer.conditions, ...conditionsOf(written.when)];
    if (BLOCK_PARTS.some((part) => part in written))
      return BLOCK_PARTS.flatMap((part) => {
        const inner = map?.items.find(({ key }) => isScalar(key) && key.value === part)?.value;
        const isInRescue = outer.isInRescue || part === "rescue";
        return tasksIn(written[part], inner, { keywords, conditions, isInRescue }, lineOf);
      });

    const [module, given] = moduleOf(written);
    if (module === "") return [];

    const args = { ...mapOrEmpty(written.args), ...(typeof given === "string" ? freeForm(given) : mapOrEmpty(given)) };
    const name = String(written.name ?? "").trim();
    const range = map?.range ? ([map.range[0], map.range[1]] as const) : null;
    const { isInRescue } = outer;
    return [{ line: lineOf(map), name, module, args, keywords, ownKeywords, conditions, isInRescue, range }];
  });
}

/** Returns the expressions of a `when`, without those that always hold. */
export function conditionsOf(when: unknown): readonly string[] {
  return [when ?? []]
    .flat()
    .map(String)
    .filter((condition) => condition !== "" && !isLiterally(condition, true));
}

function isKeyword(key: string): boolean {
  return KEYWORDS.has(key) || key.startsWith("with_");
}

function moduleOf(written: Readonly<Record<string, unknown>>): readonly [module: string, given: unknown] {
  const key = Object.keys(written).find((name) => !isKeyword(name));
  if (key !== undefined) return [key, written[key]];
  const action = written.action ?? written.local_action ?? "";
  if (typeof action !== "string") return [String(mapOrEmpty(action).module ?? ""), action];
  const [, module = "", rest = ""] = /^\s*(\{\{.*?\}\}|\S*)(.*)$/s.exec(action) ?? [];
  return [module, rest.trim()];
}

function freeForm(text: string): Readonly<Record<string, string>> {
  const pairs = [...text.matchAll(/(?:^|\s)(\w+)=((?:\{\{.*?\}\}|"[^"]*"|'[^']*'|\S)+)/g)];
  return {
    ...Object.fromEntries(pairs.map(([, key, value = ""]) => [key, value.replace(/^(["'])(.*)\1$/s, "$2")])),
    _raw: text,
  };
}

export function mapOrEmpty(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value) ? (value as Record<string, unknown>) : {};
}

/** Returns a module's name without its collection. */
export function shortModuleName({ module }: RoleTask): string {
  return module.slice(module.lastIndexOf(".") + 1);
}

/** Returns whether Ansible reads a keyword's value as this boolean, whatever the variables are. */
export function isLiterally(value: unknown, wanted: boolean): boolean {
  return (wanted ? /^(true|yes|y|on|1)$/i : /^(false|no|n|off|0)$/i).test(String(value));
}
