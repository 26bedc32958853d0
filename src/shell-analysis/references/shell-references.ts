import {
  type Command,
  type CommandArgument,
  forEachChild,
  type Redirection,
  type SyntaxNode,
  type Word,
  type WordPart,
} from "unbash";
import { innerCommandAt, readArguments } from "../programs/arguments.ts";
import { findProgramRule } from "../programs/classify.ts";
import { isBuiltin } from "../shell/builtins.ts";
import { parseShell } from "../syntax/parse-shell.ts";
import { type CollectedReferences, collectHomePaths } from "./found.ts";
import { filesUsedByProgram } from "./read-files.ts";

/** The context at one point of the script while references are collected. */
interface Place {
  readonly dialect: "sh" | "bash";
  /**
   * The working directory: the initial one, the payload after `cd "$PAYLOAD"`, or somewhere else after another `cd`.
   */
  directory: "start" | "payload" | "elsewhere";
  /** The files that the step has written so far, and the functions that it has defined. */
  readonly own: Set<string>;
  /** The number of wrappers around this command, as in `sudo env timeout 5 …`. */
  readonly callers: number;
}

/** The maximum depth of wrapper commands to follow, which real steps never reach. */
const MAX_CALLERS = 12;

/** Matches the standard `PATH` directories, whose programs are identified by name alone. */
const ON_PATH = /^(\/usr)?(\/local)?\/s?bin\//;

export function collectShellReferences(text: string, dialect: "sh" | "bash", found: CollectedReferences): void {
  inText(text, { dialect, directory: "start", own: new Set(), callers: 0 }, found);
}

function inText(text: string, place: Place, found: CollectedReferences): void {
  const parsed = parseShell(text, place.dialect);
  if (parsed.kind === "script") visit(parsed.script, place, found);
}

function visit(node: SyntaxNode, place: Place, found: CollectedReferences): void {
  if (node.type === "Word") addPaths(node, found);
  if (node.type === "Function") place.own.add(node.name.value);
  // A `cd` inside a subshell does not affect the rest of the script.
  const inside = node.type === "Subshell" || node.type === "CommandExpansion" ? { ...place } : place;
  if (node.type === "Command") command(node, inside, found);
  forEachChild(node, (child) => visit(child, inside, found));
}

function addPaths(word: Word, found: CollectedReferences): void {
  const written = writtenWord(word);
  collectHomePaths(written, found);
  const payload = /^(?:[\w-]+=)?\$PAYLOAD\/([^$*?[]+)$/.exec(written)?.[1];
  if (payload !== undefined) found.payload.add(payload);
}

function command(node: Command, place: Place, found: CollectedReferences): void {
  const words = [node.name, ...node.args].flatMap((word) => (word === undefined ? [] : writtenWord(word)));
  call(words, place, found);
  for (const redirection of node.redirects) redirected(redirection, place, found);
}

function redirected(redirection: Redirection, place: Place, found: CollectedReferences): void {
  if (redirection.type !== "Redirect" || redirection.target === undefined) return;
  const file = writtenWord(redirection.target);
  if (redirection.operator === "<") readFile(file, place, found);
  else place.own.add(file);
}

function call(words: readonly string[], place: Place, found: CollectedReferences): void {
  const [first, ...args] = words;
  if (first === undefined) return;

  const name = first.replace(ON_PATH, "");
  if (name === "cd") {
    place.directory = args[0]?.startsWith("$PAYLOAD") ? "payload" : "elsewhere";
    return;
  }

  if (!isBuiltin(name) && !place.own.has(name) && !name.startsWith("$")) found.programs.add(name);
  if (name.includes("/")) readFile(name, place, found);

  const inner = place.callers < MAX_CALLERS ? innerCommand(name, args) : undefined;
  const inside = { ...place, callers: place.callers + 1 };
  if (inner?.kind === "text") inText(inner.text, inside, found);
  if (inner?.kind === "words") {
    call(inner.words, inside, found);
    place.directory = inside.directory;
    return;
  }

  const { read, written } = filesUsedByProgram(name, args);
  for (const file of read) readFile(file, place, found);
  for (const file of written) place.own.add(file);
}

/** Records a relative path that the step reads. Absolute paths, `-` and computed names cannot refer to the payload. */
function readFile(file: string, place: Place, found: CollectedReferences): void {
  if (
    !/^[\w.][\w./@+-]*$/.test(file) ||
    /^\.{0,2}\/?$/.test(file) ||
    place.directory === "elsewhere" ||
    place.own.has(file)
  )
    return;
  if (place.directory === "payload") found.payload.add(file.replace(/^\.\//, ""));
  else found.relative.add(file);
}

/** Returns a word without its quotes. `$NAME` and `${NAME}` become `$NAME`, and other expansions become `$…`. */
function writtenWord(word: CommandArgument): string {
  if (word.type === "Assignment") return `${word.name}=${word.value.type === "Word" ? writtenWord(word.value) : ""}`;
  return word.parts === undefined ? word.value : word.parts.map(writtenPart).join("");
}

function writtenPart(part: WordPart): string {
  switch (part.type) {
    case "Literal":
    case "SingleQuoted":
    case "AnsiCQuoted":
    case "Glob":
      return part.value;
    case "DoubleQuoted":
    case "LocaleString":
      return part.parts.map(writtenPart).join("");
    case "SimpleExpansion":
      return part.text;
    case "ParameterExpansion":
      return part.operation === undefined ? `$${part.parameter}` : "$…";
    default:
      return "$…";
  }
}

type InnerCommand =
  { readonly kind: "words"; readonly words: readonly string[] } | { readonly kind: "text"; readonly text: string };

/**
 * Returns the command that a wrapper such as `sudo`, `timeout` or `sh -c` runs on this node, or undefined if there is
 * none.
 */
function innerCommand(name: string, args: readonly string[]): InnerCommand | undefined {
  if (name === "eval") return { kind: "text", text: args.join(" ") };
  if (name === "exec" || name === "command")
    return { kind: "words", words: args.filter((arg) => !arg.startsWith("-")) };

  const call = readArguments(name, args);
  const { behaviour } = findProgramRule(call);
  const option = args.findIndex((arg) => /^(-[a-z]*c|--command)$/.test(arg));
  if ((behaviour === "shell" || behaviour === "shell-option") && option >= 0)
    return { kind: "text", text: args[option + 1] ?? "" };
  if (behaviour !== "wraps" && behaviour !== "wraps-after-one" && behaviour !== "xargs") return undefined;
  return { kind: "words", words: args.slice(innerCommandAt(call, behaviour === "wraps-after-one" ? 1 : 0)) };
}
