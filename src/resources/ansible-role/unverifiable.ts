import { plural } from "../../kit/text.ts";

const EXPLANATIONS = {
  skipped: ["check mode skips", "add creates or removes, or an entry under verify"],
  changed: [
    "check mode always reports a change for",
    "add when or changed_when, or for restarted, reloaded and touch an entry under verify",
  ],
  excluded: ["ansible_check_mode leaves out", "remove that condition, or add an entry under verify"],
  dependent: ["check mode lacks the result that decides about", "add an entry under verify"],
  ended: ["the play ends, and leaves the rest unchecked, at", "make its condition false, or add an entry under verify"],
  hidden: ["changed_when hides the changes of", "remove changed_when"],
  failed: ["check mode fails at", "give check_mode: false to the reading task whose result it needs"],
  unapproved: ["check mode stopped before it would really run", "move it into the role, and list it under allow.tasks"],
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
  return `${EXPLANATIONS[kind][0]} the task ${task}`;
}

/** Names these of `count` tasks by kind, and says how to guard them. */
export function describeUnverifiable(tasks: readonly Unverifiable[], count: number): string {
  if (tasks.length === 0) return "check mode cannot verify it";
  const parts = [...Map.groupBy(tasks, ({ kind }) => kind)].map(([kind, those]) => {
    const [what, guard] = EXPLANATIONS[kind];
    const names = those.map(({ task }) => task).join(", ");
    return `${what} ${those.length === 1 ? "the task" : "the tasks"} ${names}; ${guard}`;
  });
  return `${parts.join("; ")}${count > tasks.length ? ` (and ${plural(count - tasks.length, "more task")})` : ""}`;
}
