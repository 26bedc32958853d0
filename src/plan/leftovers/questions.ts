import { formatCommand } from "../../model/next-step.ts";

export const LEFTOVER = "leftover";

/** The reason of a removal that waits, because another resource of its role has an open question. */
export const AWAITS_ANSWER = "awaits-answer";

/** Why rollcall asks before it removes a resource, as a clause about that resource. */
export const QUESTIONS = {
  found: "rollcall did not add it",
  "unknown-origin": "an earlier version may have created it without recording that",
  changed: "it was changed on the node",
  "package-file": "it belongs to a package",
  "replaced-line": "it took the place of another line",
  "partly-declared": "only a part of it is still declared",
  "own-account": "it is rollcall's own account, which keeps all its keys",
  "too-large": "it is too large to copy",
  "emptied-list": "its for_each has become empty",
  "own-login": "rollcall's own login may need it",
  "other-login": "it can still log in with a key or password that was not declared",
  "unknown-role": "the history does not have the last version of its role",
  storage: "data may be stored behind it",
  certificate: "a site may still use it",
  backup: "the node would have no more backups",
  "create-only": "the application may have filled it",
  "lock-out": "its removal may lock out SSH",
} as const;

export type Question = keyof typeof QUESTIONS;

/** A removal would not bring back what was there before, or would take what is still needed. */
const KEEP_ONLY: ReadonlySet<Question> = new Set(["package-file", "replaced-line", "partly-declared", "own-account"]);

export function offersRemoval(question: Question): boolean {
  return !KEEP_ONLY.has(question);
}

/** Returns the open question in the parameters of a finding or an item. */
export function questionIn(params: Readonly<Record<string, unknown>> | undefined): Question | undefined {
  const question = String(params?.question);
  return Object.hasOwn(QUESTIONS, question) ? (question as Question) : undefined;
}

/** With more nodes than this, a command selects all that have the leftover. */
const MAX_NAMED_NODES = 3;

/** Returns the commands that answer questions. Without an id, they cover all that has left the role. */
export function answeringCommands(
  nodes: readonly string[],
  role: string,
  id: string | null,
  canRemove: boolean,
): readonly string[] {
  const selector = nodes.length > MAX_NAMED_NODES ? "all" : nodes.join(",");
  const ids = id === null ? [] : [id];
  const keep = formatCommand("node leftover", selector, role, ...ids, "--keep");
  return canRemove ? [keep, formatCommand("node leftover", selector, role, ...ids, "--remove")] : [keep];
}
