import type { TemplateValue, TemplateValueMap } from "../../../templates/jinja/value.ts";
import type { TranslationObstacle } from "./findings.ts";
import type { AnsibleTask } from "./task.ts";
import { ansibleList, ansibleMap, containsJinja, isAnsibleFalse } from "./values.ts";

/** A way in which a keyword is not reproduced. */
export interface KeywordDifference extends TranslationObstacle {
  /** True if the task must be left out. Otherwise it is translated, and the difference is reported. */
  readonly blocks: boolean;
}

type KeywordRule = (
  value: TemplateValue,
  keywords: TemplateValueMap,
  task: AnsibleTask,
) => KeywordDifference | undefined;

const blocking = (reason: string, instead: string): KeywordDifference => ({ reason, instead, blocks: true });
const differing = (reason: string, instead: string): KeywordDifference => ({ reason, instead, blocks: false });

function unlessFalse(difference: KeywordDifference): KeywordRule {
  return (value) => (isAnsibleFalse(value) ? undefined : difference);
}

const ELSEWHERE = blocking(
  "it runs on another machine",
  "Declare it in a role of that node, which can read the others with nodes().",
);
export const FAILURE_IGNORED = differing(
  "a failure is no longer ignored, and fails the role",
  "Add a condition for the nodes where it would fail.",
);
const NOT_RETRIED = differing(
  "it is no longer retried, so its first failure fails the role",
  "Put a loop into the command, or rely on the next run.",
);

/** The keywords that only concern Ansible's output, or how it connects to hosts and schedules them. */
const WITHOUT_EFFECT = `name no_log diff debugger throttle timeout any_errors_fatal ignore_unreachable become_exe become_method
  delay poll delegate_facts force_handlers max_fail_percentage strategy order gather_facts gather_subset gather_timeout fact_path`;

/** The keywords that other parts of the importer translate, or report where they cannot. */
const TRANSLATED = `action args when vars register notify listen changed_when environment become become_user loop
  remote_user user port serial hosts roles tasks pre_tasks post_tasks handlers vars_files vars_prompt block always`;

/** Every keyword that the importer knows. Any other keyword on or around a task makes the task untranslatable. */
const RULES: ReadonlyMap<string, KeywordRule> = new Map(
  Object.entries<KeywordRule>({
    ...Object.fromEntries(`${WITHOUT_EFFECT} ${TRANSLATED}`.split(/\s+/).map((name) => [name, () => undefined])),
    async: (_value, { poll }) =>
      String(poll) === "0" || containsJinja(poll)
        ? blocking("it runs in the background", "Write a systemd unit for it.")
        : undefined,
    become_flags: () =>
      differing("become_flags is not passed to sudo", "Set what the command needs from a login under env and cwd."),
    check_mode: unlessFalse(blocking("it only checks", "Declare it in a role with mode: observe.")),
    collections: (names) =>
      ansibleList(names).every((name) => /^(ansible|community)\./.test(String(name)))
        ? undefined
        : differing("a listed collection may have its own module of this name", "Check which module Ansible runs."),
    connection: (name) => (/(^|\.)(ssh|smart|paramiko(_ssh)?)$/.test(String(name)) ? undefined : ELSEWHERE),
    delegate_to: (host) => (/^\{\{\s*inventory_hostname\s*\}\}$/.test(String(host)) ? undefined : ELSEWHERE),
    failed_when: (value) =>
      isAnsibleFalse(value)
        ? FAILURE_IGNORED
        : differing("failed_when is not evaluated", "Put the condition into a command, or a check under health."),
    ignore_errors: unlessFalse(FAILURE_IGNORED),
    local_action: () => ELSEWHERE,
    loop_control: (value) =>
      Object.keys(ansibleMap(value)).every((key) => /^(loop_var|label|pause|extended(_allitems)?)$/.test(key))
        ? undefined
        : blocking("the loop has an index", "Add the number to each item."),
    module_defaults: (value, _keywords, { module }) =>
      containsJinja(Object.keys(ansibleMap(value))) ||
      typeof value === "string" ||
      Object.keys(ansibleMap(value)).some((name) => name.endsWith(module))
        ? blocking("it has module_defaults", "Write the defaults into the task and import again.")
        : undefined,
    rescue: (tasks) => (ansibleList(tasks).length === 0 ? undefined : FAILURE_IGNORED),
    retries: () => NOT_RETRIED,
    run_once: unlessFalse(
      blocking("it runs on only one of the hosts", "Name that node under only, or write a parcel."),
    ),
    tags: (tags) =>
      containsJinja(tags) ? differing("a tag is computed, and may be never", "Check that the task runs.") : undefined,
    until: () => NOT_RETRIED,
  }),
);

/** Compares all keywords of a task, including the inherited ones, with what the importer reproduces. */
export function keywordDifferences(keywords: TemplateValueMap, task: AnsibleTask): readonly KeywordDifference[] {
  const differences = Object.entries(keywords).flatMap(([name, value]) => {
    // `loopOf` reports the lookups that it does not know.
    if (value === null || name.startsWith("with_")) return [];
    const rule = RULES.get(name);
    if (rule !== undefined) return rule(value, keywords, task) ?? [];
    return blocking(`the keyword ${name} is not known`, "Remove it if it has no effect, and import again.");
  });
  return [...new Set(differences)];
}

/** Returns the keywords that apply inside a play, role entry, block, include or task. */
export function inheritKeywords(outer: TemplateValueMap, own: TemplateValueMap): TemplateValueMap {
  const joined = (name: string): readonly TemplateValue[] => [...ansibleList(outer[name]), ...ansibleList(own[name])];
  return {
    ...outer,
    ...own,
    tags: joined("tags").flatMap((tags) => (typeof tags === "string" ? tags.split(/\s*,\s*/) : tags)),
    environment: joined("environment"),
    module_defaults: typeof own.module_defaults === "string" ? own.module_defaults : joined("module_defaults"),
    rescue: joined("rescue"),
  };
}

/** Returns whether a run without `--tags` skips the task. */
export function isTaggedNever({ tags }: TemplateValueMap): boolean {
  return ansibleList(tags).includes("never") && !ansibleList(tags).includes("always");
}
