import { markdownCode, markdownText } from "../text/markdown-text.ts";

/** A rollcall command starts a word, unlike the one in `/rollcall` or in a path. */
const command = (words: string): RegExp => new RegExp(String.raw`(?<![\w./-])rollcall ${words}`, "g");

const NAME = String.raw`([\w.:@-]*\w)`;
const GENERATION = String.raw`(?: --generation \d+)?`;
const inNodeFile = (edit: string): string => `in a pull request, edit roster/nodes/$1.yaml and ${edit}`;

const withInput = (input: string): string => `start reconcile.yml under Actions with a reason in ${input}`;
const BUMP = "open a pull request with any edit in roster/, and comment /rollcall bump on it";

/** How to do on GitHub what each advised command does in a clone. The first match wins. */
const REWRITES: readonly (readonly [RegExp, string])[] = [
  [command("rollout (?:nodes|get) "), "/rollcall status "],
  [command("rollout "), "/rollcall "],
  [command(String.raw`(freeze|unfreeze)\b`), "/rollcall $1"],
  [command("board(?! -)"), "/rollcall status"],
  [command(String.raw`reconcile\b(?! --)`), "/rollcall reconcile"],
  [command("revert COMMIT"), "/rollcall revert on the merged pull request"],
  [command("parcel withdraw "), "/rollcall revert parcel:"],
  [command("parcel new ID"), "add parcels/ID/parcel.yaml in a pull request"],
  [command(`node (down|up) ${NAME}${GENERATION}`), "/rollcall $1 $2"],
  [command("node show "), "/rollcall check "],
  [command(`node set ${NAME} enabled=${GENERATION}`), inNodeFile("remove enabled: false")],
  [command(`node set ${NAME} --machine-id ${NAME}${GENERATION}`), inNodeFile("set machine_id: $2")],
  [command(`node decline ${NAME} ${NAME}${GENERATION}(?: --reason "…")?`), inNodeFile("add $2 to declines")],
  [command(`node claim ${NAME} ${NAME}${GENERATION}(?: --note "…")?`), inNodeFile("add $2 to claims")],
  [command(`node adopt ${NAME} --remove`), inNodeFile("remove adopt")],
  [command(`node adopt ${NAME} --reason "…"`), inNodeFile("add adopt")],
  [/Run: rollcall generation bump(?: --[a-z]+ \w+)*/g, BUMP],
  [/open a pull request with rollcall generation bump/g, BUMP],
  [command('reconcile --take-over-lock --reason "…"'), withInput("take_over_lock")],
  [command('reconcile --main-rewritten --reason "…"'), withInput("main_rewritten")],
  [command('reconcile --state-lost --reason "…"'), withInput("accept_escalation")],
  [command("(apply|check|audit) --unit "), "/rollcall $1 "],
  [command('(apply|check|revert|keep) (?=[\\w"])'), "/rollcall $1 "],
  [command(String.raw`audit\b(?! --| finds| reads)`), "/rollcall audit"],
];

/** Rewrites the commands that a text advises into comments, so that its reader needs no clone. */
export function withCommentCommands(text: string): string {
  return REWRITES.reduce((sofar, [pattern, replacement]) => sofar.replace(pattern, replacement), text);
}

/** Matches a comment up to the punctuation or the words with which its sentence continues. */
const COMMENT = /(\/rollcall [a-z-]+(?: (?!on |again\b)(?:"[^"]*"|[\w.:@/-]*\w))*)/;

/** Formats advice as Markdown, with each comment as code that can be copied. */
export function markdownAdvice(text: string): string {
  return withCommentCommands(text)
    .split(COMMENT)
    .map((part, index) => (index % 2 === 1 ? markdownCode(part) : markdownText(part)))
    .join("");
}
