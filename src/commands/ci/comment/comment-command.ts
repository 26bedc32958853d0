import { findClosestName } from "../../../desired/schema/nearest.ts";
import { escapeUnprintable } from "../../../render/text/printable.ts";
import type { OperatorCommand } from "../../rollout/rollout-signal.ts";

/**
 * A command parsed from a GitHub comment. Anyone can comment, so its content is untrusted and never reaches a shell.
 */
export type CommentCommand =
  | { readonly kind: "help" }
  | { readonly kind: "plan"; readonly live: boolean }
  | { readonly kind: "status"; readonly unit: string }
  | ({ readonly kind: "word" } & Pick<OperatorCommand, "say" | "unit" | "nodes" | "reason" | "acceptAlreadyTrue">)
  /** A command that needs SSH access to nodes. `about` is either one unit or a list of node names. */
  | { readonly kind: "run"; readonly verb: "apply" | "check" | "audit"; readonly about: readonly string[] }
  | { readonly kind: "bump" }
  /** The comment starts with `/rollcall` but could not be parsed. */
  | { readonly kind: "unclear"; readonly message: string; readonly hint: string };

/** One row of `/rollcall help`. */
export interface CommandRow {
  readonly usage: string;
  readonly does: string;
}

const HELP_HINT = "`/rollcall help` shows all commands";

const ROWS = {
  plan: { usage: "plan", does: "post the plan of this pull request again" },
  "plan --live": {
    usage: "plan --live",
    does: "read the nodes now and post the plan; changes nothing",
  },
  status: { usage: "status UNIT", does: "show status, reason and next command" },
  check: { usage: "check UNIT or NODE…", does: "read nodes now and show how they differ; changes nothing" },
  audit: { usage: "audit NODE…", does: "read nodes now and record whether they answer; changes nothing" },
  apply: { usage: "apply UNIT or NODE…", does: "apply what main declares there, changes by hand undone" },
  bump: {
    usage: "bump",
    does: "merge main into the branch of this pull request, increment the generation there, and check it again",
  },
  pause: { usage: "pause UNIT", does: "start no further wave until `resume`" },
  resume: {
    usage: 'resume UNIT [--accept-already-true --reason "…"]',
    does: "continue a paused rollout; failed nodes wait for retry",
  },
  cancel: { usage: "cancel UNIT", does: "start no further wave until `start`; applied changes stay" },
  retry: { usage: "retry UNIT [NODE…]", does: "retry the failed nodes, or the nodes named" },
  skip: {
    usage: 'skip UNIT NODE… --reason "…"',
    does: "parcels only: continue without these nodes; recorded as an override",
  },
  force: {
    usage: 'force UNIT --reason "…"',
    does: "parcels only: continue without verification; recorded as an override",
  },
  promote: { usage: "promote UNIT", does: "approve the next stage" },
  "approve-canary": {
    usage: "approve-canary UNIT",
    does: "let the other nodes follow a claimed canary, or the canary of a breaking upgrade",
  },
  start: { usage: "start UNIT", does: "restart a canceled rollout with all nodes that are due" },
  rollback: { usage: "rollback UNIT", does: "roll back; for a role, prints the revert command" },
  help: { usage: "help", does: "show this table" },
} as const satisfies Record<string, CommandRow>;

export const COMMAND_ROWS: readonly CommandRow[] = Object.values(ROWS);

const VERBS = Object.keys(ROWS).filter((verb): verb is Verb => verb !== "plan --live");

/** The maximum length of a comment command, in characters. */
const LONGEST = 4000;
/** The maximum number of nodes in a comment command. A longer list is probably a mistake. */
const MAX_NODES = 200;

/**
 * Parses the first line of a comment as a command, or returns null if it does not start with `/rollcall`. Smart quotes
 * and dashes from phones are accepted.
 */
export function parseCommentCommand(body: string): CommentCommand | null {
  const [first = "", ...rest] = body.split(/\r\n|[\n\r]/);
  if (!/^\/rollcall(\s|$)/.test(first)) return null;
  const line = first.slice("/rollcall".length);
  if (line.length > LONGEST)
    return unclear(`the command has ${line.length} characters; at most ${LONGEST} are allowed`);
  if (rest.some((other) => /^\/rollcall(\s|$)/.test(other)))
    return unclear("the comment has several commands; none was run", "write one command per comment");
  const words = tokenize(line);
  return words === null ? unclear("a quote is not closed", 'write --reason "…"') : parseTokens(words);
}

function parseTokens(words: readonly Token[]): CommentCommand {
  const [first, ...rest] = words;
  if (first === undefined) return { kind: "help" };
  const verb = VERBS.find((one) => one === first.text);
  if (verb === undefined) {
    const near = findClosestName(first.text, VERBS);
    const hint = near === undefined ? HELP_HINT : `did you mean ${near}? ${HELP_HINT}`;
    return unclear(`there is no command ${shown(first.text)}`, hint);
  }
  const given = argumentsOf(rest);
  if ("kind" in given) return given;
  const allowed = FLAGS[verb] ?? ["reason"];
  if (given.flags.some((flag) => !allowed.includes(flag))) return usage(verb);
  if (verb === "help" || verb === "bump") return given.operands.length === 0 ? { kind: verb } : usage(verb);
  if (verb === "apply" || verb === "check" || verb === "audit")
    return given.operands.length === 0 ? usage(verb) : { kind: "run", verb, about: given.operands };
  if (verb === "plan") {
    const live = given.flags.includes("live");
    return given.operands.length === 0 ? { kind: "plan", live } : usage("plan --live");
  }
  return aboutUnit(verb, given);
}

function aboutUnit(
  verb: Exclude<Verb, "help" | "plan" | "bump" | "apply" | "check" | "audit">,
  given: Given,
): CommentCommand {
  const [unit, ...nodes] = given.operands;
  if (unit === undefined) return usage(verb);
  if (verb === "status") return nodes.length === 0 ? { kind: "status", unit } : usage(verb);
  if (nodes.length > MAX_NODES) return unclear(`${nodes.length} nodes are named; at most ${MAX_NODES} are allowed`);
  const { reason, flags } = given;
  return { kind: "word", say: verb, unit, nodes, reason, acceptAlreadyTrue: flags.includes("accept-already-true") };
}

type Verb = Exclude<keyof typeof ROWS, "plan --live">;
type Flag = "reason" | "live" | "accept-already-true";

/** The flags that each command allows. Commands that are not listed allow only `--reason`. */
const FLAGS: Partial<Record<Verb, readonly Flag[]>> = {
  help: [],
  bump: [],
  check: [],
  audit: [],
  apply: [],
  plan: ["live"],
  status: [],
  resume: ["reason", "accept-already-true"],
};

interface Given {
  readonly operands: readonly string[];
  readonly flags: readonly Flag[];
  readonly reason: string | null;
}

function argumentsOf(words: readonly Token[]): Given | Extract<CommentCommand, { kind: "unclear" }> {
  const operands: string[] = [];
  const flags: Flag[] = [];
  let reason: string | null = null;
  for (let index = 0; index < words.length; index++) {
    const { text, quoted } = words[index] as Token;
    const option = quoted ? null : OPTION.exec(text);
    if (option === null) {
      // Unit and node names contain only these characters.
      if (!/^[A-Za-z0-9][A-Za-z0-9._:@-]{0,199}$/.test(text))
        return unclear(`${shown(text)} is neither a unit nor a node`, 'a reason is written --reason "…"');
      operands.push(text);
      continue;
    }
    const [, name = "", inline] = option;
    const flag = FLAG_NAMES.find((one) => one === name);
    if (flag === undefined || flags.includes(flag) || (flag !== "reason" && inline !== undefined))
      return unclear(`${shown(text)} cannot be used here`);
    flags.push(flag);
    if (flag !== "reason") continue;
    reason = inline ?? words[++index]?.text ?? null;
    if (reason === null) return unclear("--reason has no text", 'write --reason "…"');
  }
  return { operands, flags, reason };
}

const FLAG_NAMES: readonly Flag[] = ["reason", "live", "accept-already-true"];

/** Matches an option. En and em dashes are accepted because phones substitute them for `--`. */
const OPTION = /^(?:--|[\u2013\u2014])([^\s=]*)(?:=(.*))?$/s;

interface Token {
  readonly text: string;
  /** True if the token starts with a quote, in which case it is never an option. */
  readonly quoted: boolean;
}

const CLOSES: ReadonlyMap<string, string> = new Map([
  ['"', '"'],
  ["\u201c", "\u201d"],
  ["\u201d", "\u201d"],
  ["\u201e", "\u201c"],
]);

/** Splits a line into words, honouring double quotes and `\"`. Returns null if a quote is not closed. */
function tokenize(line: string): readonly Token[] | null {
  const words: Token[] = [];
  let text: string | null = null;
  let quoted = false;
  for (let at = 0; at < line.length; at++) {
    const character = line.charAt(at);
    const close = CLOSES.get(character);
    if (close !== undefined) {
      quoted ||= text === null;
      const inner = quotation(line, at + 1, close);
      if (inner === null) return null;
      text = (text ?? "") + inner.text;
      at = inner.end;
    } else if (/\s/.test(character)) {
      if (text !== null) words.push({ text, quoted });
      text = null;
      quoted = false;
    } else text = (text ?? "") + character;
  }
  if (text !== null) words.push({ text, quoted });
  return words;
}

function quotation(line: string, from: number, close: string): { readonly text: string; readonly end: number } | null {
  let text = "";
  for (let at = from; at < line.length; at++) {
    const character = line.charAt(at);
    const next = line.charAt(at + 1);
    if (character === close) return { text, end: at };
    if (character === "\\" && (next === close || next === "\\")) at += 1;
    text += line.charAt(at);
  }
  return null;
}

function usage(verb: keyof typeof ROWS): CommentCommand {
  return unclear(`wrong arguments for ${verb}`, `write /rollcall ${ROWS[verb].usage}`);
}

function unclear(message: string, hint: string = HELP_HINT): Extract<CommentCommand, { kind: "unclear" }> {
  return { kind: "unclear", message, hint };
}

/** Escapes and truncates user input for use in an error message. */
function shown(text: string): string {
  const seen = escapeUnprintable(text);
  return seen.length > 60 ? `${seen.slice(0, 60)}…` : seen;
}
