import { plural } from "../../kit/text.ts";

const EXPLANATIONS = {
  skipped: [
    "check mode skips the task",
    "add creates or removes to it, or if it only reads, check_mode: false and changed_when: false",
  ],
  changed: [
    "check mode always reports a change for the task",
    "guard it with creates, when or changed_when, or make it a handler",
  ],
  excluded: ["ansible_check_mode leaves out the task", "remove that condition"],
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

/** Names the first of `count` tasks, and says how to guard it. */
export function describeUnverifiable([first]: readonly Unverifiable[], count: number): string {
  if (first === undefined) return "check mode cannot verify it";
  const [what, guard] = EXPLANATIONS[first.kind];
  return `${what} ${first.task}; ${guard}${count > 1 ? ` (and ${plural(count - 1, "more task")})` : ""}`;
}
