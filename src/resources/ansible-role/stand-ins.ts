import { textContent } from "../../model/text-content.ts";
import type { ShippedFiles } from "../contract.ts";
import { type PlacedTask, textOf } from "./analyze-role.ts";
import { type RoleTask, readAnsibleDocument } from "./role-tasks.ts";

/** What takes the place of a task in the copy that a node runs. */
export type StandIn = "skip" | "stop";

/** The callback on the node recognizes a stand-in by its message. */
const MESSAGES: Readonly<Record<StandIn, string>> = { skip: "rollcall: skip", stop: "rollcall: stop" };

/** These decide whether a task is reached, or let later tasks see that it was not. */
const STOP_KEYWORDS = /^(name|listen|when|loop|loop_control|with_.+|vars|tags|register|ignore_errors)$/;
const SKIP_KEYWORDS = /^(name|listen)$/;

/** These override what a stand-in would inherit from a block or an import. */
const NEUTRAL_KEYWORDS = { delegate_to: null, run_once: false, check_mode: true, no_log: false };

export function isStandIn({ args }: RoleTask): boolean {
  return args.msg === MESSAGES.skip || args.msg === MESSAGES.stop;
}

function standInText({ ownKeywords }: RoleTask, kind: StandIn): string {
  const isKept = kind === "skip" ? SKIP_KEYWORDS : STOP_KEYWORDS;
  const kept = Object.fromEntries(Object.entries(ownKeywords).filter(([key]) => isKept.test(key)));
  // The tag keeps Ansible from evaluating the condition of a block, which may read the result of another skipped task.
  const never = kind === "skip" ? { when: false, tags: ["never"] } : {};
  return JSON.stringify({ ...kept, ...never, "ansible.builtin.fail": { msg: MESSAGES[kind] }, ...NEUTRAL_KEYWORDS });
}

/** Every task stays on its line, so that Ansible reports the places that the repository has. */
function replaceInText(text: string, tasks: readonly RoleTask[], kind: StandIn): string {
  return tasks.reduceRight((result, task) => {
    if (task.range === null) return result;
    const [start, end] = task.range;
    const lineBreaks = result.slice(start, end).replace(/[^\n]/g, "");
    // In a list with brackets, the text that follows may have to stay indented.
    const isInBraces = result[start] === "{";
    const standIn = standInText(task, kind);
    const indent = " ".repeat(start - result.lastIndexOf("\n", start));
    const padded = isInBraces
      ? `${standIn.slice(0, -1)}${lineBreaks.replaceAll("\n", `\n${indent}`)}}`
      : standIn + lineBreaks;
    return result.slice(0, start) + padded + result.slice(end);
  }, text);
}

function replaceInFile(file: ShippedFiles[number], tasks: readonly RoleTask[], kind: StandIn): ShippedFiles[number] {
  const inOrder = [...tasks].sort((one, other) => (one.range?.[0] ?? 0) - (other.range?.[0] ?? 0));
  return { name: file.name, content: textContent(replaceInText(textOf(file), inOrder, kind)) };
}

/** Returns the files with a stand-in for each of these tasks, which must be replaceable. Other files stay the same objects. */
export function withStandIns(files: ShippedFiles, tasks: readonly PlacedTask[], kind: StandIn): ShippedFiles {
  if (tasks.length === 0) return files;
  return files.map((file) => {
    const own = tasks.filter((task) => task.file === file.name);
    return own.length === 0 ? file : replaceInFile(file, own, kind);
  });
}

/** Returns whether replacing a task leaves all others as they are, which a YAML anchor or alias can prevent. */
export function isReplaceable(task: PlacedTask, files: ShippedFiles): boolean {
  const file = files.find(({ name }) => name === task.file);
  if (file === undefined || task.range === null) return false;

  const before = readAnsibleDocument(file.content)?.tasks ?? [];
  const after = readAnsibleDocument(replaceInFile(file, [task], "skip").content)?.tasks ?? [];
  const meaningOf = ({ line, module, args, keywords }: RoleTask): string =>
    JSON.stringify([line, module, args, keywords]);
  return (
    after.length === before.length &&
    after.every((replaced, index) => {
      const original = before[index] ?? replaced;
      return original.range?.[0] === task.range?.[0]
        ? isStandIn(replaced)
        : meaningOf(replaced) === meaningOf(original);
    })
  );
}
