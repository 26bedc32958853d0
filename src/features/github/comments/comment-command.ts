import { findClosestName } from "../../../desired/schema/nearest.ts";
import { parseUnit } from "../../../model/unit.ts";
import { quoteInMessage, readCommentArguments, type Token, tokenize } from "./comment-arguments.ts";
import { COMMENT_SYNTAX, type CommandRow, type CommandSyntax, type ValidCommand } from "./comment-syntax.ts";

/**
 * A command parsed from a GitHub comment. Anyone can comment, so its content is untrusted and never reaches a shell.
 */
export type CommentCommand = ValidCommand | UnclearCommand;

/** The comment starts with `/rollcall` but could not be parsed. */
interface UnclearCommand {
  readonly kind: "unclear";
  readonly message: string;
  readonly hint: string;
}

const SYNTAX: ReadonlyMap<string, CommandSyntax<ValidCommand>> = new Map(Object.entries(COMMENT_SYNTAX));

export const COMMAND_ROWS: readonly CommandRow[] = [...SYNTAX.values()];

const HELP_HINT = "`/rollcall help` shows all commands";
const COMMAND_START = /^\/rollcall(\s|$)/i;
/** Unit and node names contain only these characters. */
const NAME = /^[A-Za-z0-9][A-Za-z0-9._:@-]{0,199}$/;
const MAX_CHARACTERS = 4000;
/** A longer list of units and nodes is probably a mistake. */
const MAX_OPERANDS = 201;

/**
 * Parses the first line of a comment as a command, or returns null if it does not start with `/rollcall`. Capitals, smart
 * quotes and dashes from phones are accepted.
 */
export function parseCommentCommand(body: string): CommentCommand | null {
  const [first = "", ...rest] = ownLines(body);
  if (!COMMAND_START.test(first)) return null;

  const line = first.slice("/rollcall".length);
  if (line.length > MAX_CHARACTERS)
    return unclear(`the command has ${line.length} characters; at most ${MAX_CHARACTERS} are allowed`);
  if (rest.some((other) => COMMAND_START.test(other.trim())))
    return unclear("the comment has several commands; none was run", "write one command per comment");
  if (rest.some(looksLikeArguments))
    return unclear("a later line looks like more arguments", "write the whole command on the first line");

  const words = tokenize(line);
  return words === null ? unclear("a quote is not closed", 'write --reason "…"') : parseTokens(words);
}

/** Returns true if the comment has text below the command, which the reply must mention. */
export function hasTextBelowCommand(body: string): boolean {
  return ownLines(body.trimEnd()).length > 1;
}

/** Returns the hint that shows how a command is written. */
export function usageHint(verb: string): string {
  return `write /rollcall ${SYNTAX.get(verb)?.usage ?? "help"}`;
}

/** Returns the lines below any quoted reply. Four leading spaces are kept, because they mark an example in Markdown. */
function ownLines(body: string): readonly string[] {
  const lines = body.split(/\r\n|[\n\r]/).map((line) => line.replace(/^[ \u00a0]{1,3}(?=\S)/, ""));
  const first = lines.findIndex((line) => line.trim() !== "" && !line.startsWith(">"));
  return first < 0 ? [] : lines.slice(first);
}

/** Without such a line, `promote` would move more units than its author meant. */
function looksLikeArguments(line: string): boolean {
  const words = line.trim().split(/\s+/);
  const isUnit = (word: string): boolean => parseUnit(word.replace(/@.*/, "")) !== undefined;
  return /^(--|[\u2013\u2014])[a-z]/.test(line.trim()) || words.every(isUnit);
}

function parseTokens([first, ...rest]: readonly Token[]): CommentCommand {
  if (first === undefined) return { kind: "help" };

  const verb = first.text.toLowerCase();
  if (verb === "restore") return unclear("a comment cannot restore data", "run the command in a terminal");

  const syntax = SYNTAX.get(verb);
  if (syntax === undefined) {
    const near = findClosestName(verb, [...SYNTAX.keys()]);
    const hint = near === undefined ? HELP_HINT : `did you mean ${near}? ${HELP_HINT}`;
    return unclear(`there is no command ${quoteInMessage(verb)}`, hint);
  }

  const hint = usageHint(verb);
  const given = readCommentArguments(rest, syntax.flags ?? []);
  if ("problem" in given) return unclear(given.problem, hint);
  if (given.operands.length > MAX_OPERANDS) return unclear(`at most ${MAX_OPERANDS} names are allowed`, hint);

  const wrong = given.operands.find((operand) => !(syntax.operand ?? NAME).test(operand));
  if (wrong !== undefined) return unclear(`${quoteInMessage(wrong)} is not a valid name`, hint);
  return syntax.read(given) ?? unclear(`wrong arguments for ${verb}`, hint);
}

function unclear(message: string, hint: string = HELP_HINT): UnclearCommand {
  return { kind: "unclear", message, hint };
}
