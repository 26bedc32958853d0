import { groupBy } from "../../kit/group-by.ts";
import { plural } from "../../kit/text.ts";

const EXPLANATIONS = {
  skipped: ["check mode skips the task", "add creates or removes to it, or give it an entry under verify"],
  changed: [
    "check mode always reports a change for the task",
    "guard it with creates, when or changed_when, or if it is written as restarted, reloaded or touch, give it an entry under verify",
  ],
  excluded: ["ansible_check_mode leaves out the task", "remove that condition, or give it an entry under verify"],
  hidden: ["changed_when hides the changes of the task", "remove changed_when from it"],
  failed: ["check mode fails at the task", "give check_mode: false to the reading task whose result it needs"],
  unapproved: [
    "check mode stopped before it would really run the task",
    "move it into the role, and list it under allow.tasks",
  ],
} as const;

/** A task whose result check mode cannot read back. `task` has its name and place. */
export interface Unverifiable {
  readonly kind: keyof typeof EXPLANATIONS;
  readonly task: string;
}

export function isUnverifiableKind(word: string): word is Unverifiable["kind"] {
  return Object.hasOwn(EXPLANATIONS, word);
}

export function explainUnverifiable({ kind, task }: Unverifiable): string {
  return `${EXPLANATIONS[kind][0]} ${task}`;
}

/** Names these of `count` tasks by kind, and says how to guard them. */
export function describeUnverifiable(tasks: readonly Unverifiable[], count: number): string {
  if (tasks.length === 0) return "check mode cannot verify it";
  const parts = [...groupBy(tasks, ({ kind }) => kind)].map(([kind, those]) => {
    const [what, guard] = EXPLANATIONS[kind];
    return `${what} ${those.map(({ task }) => task).join(", and ")}; ${guard}`;
  });
  return `${parts.join("; ")}${count > tasks.length ? ` (and ${plural(count - tasks.length, "more task")})` : ""}`;
}
