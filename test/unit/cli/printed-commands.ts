import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "@typescript/typescript6";
import { type Command, CommanderError } from "commander";
import { commandLine } from "../../../src/cli/program.ts";

/** A rollcall command shown to users, and where it appears. */
export interface PrintedCommand {
  readonly where: string;
  /** The text after `rollcall `, up to the end of the line. */
  readonly text: string;
  /** A bare command name in backticks is a reference, not a command line to type. */
  readonly isQuoted: boolean;
}

/** A placeholder for a value that a message interpolates. */
const FILLED = "\uE000";

/** These files use `rollcall WORD` as a label: in a unit's description, and in the first line of a signed statement. */
const NAMES = ["src/units/agents/service-files.ts", "src/desired/parcels/statement.ts"];

/** Collects commands from source strings, documentation and golden files. */
export function printedCommands(): readonly PrintedCommand[] {
  const sources = filesBelow("src", /\.ts$/).filter((path) => !NAMES.includes(path));
  const pages = [...filesBelow("docs", /\.md$/), ...filesBelow(".github", /\.md$/), "README.md"];
  const seen = filesBelow("test/golden", /\.\w+$/);
  return [
    ...sources.flatMap((path) => stringsOf(path).flatMap((text) => commandsIn(text, path))),
    ...pages.flatMap((path) => codeIn(readFileSync(path, "utf8")).flatMap((text) => commandsIn(text, path))),
    ...seen.flatMap((path) => commandsIn(readFileSync(path, "utf8"), path)),
  ];
}

function filesBelow(directory: string, ending: RegExp): readonly string[] {
  const all = readdirSync(directory, { recursive: true, encoding: "utf8" });
  return all.filter((path) => ending.test(path)).map((path) => join(directory, path));
}

function stringsOf(path: string): readonly string[] {
  const found: string[] = [];
  const walk = (node: ts.Node): void => {
    if (ts.isStringLiteral(node) || ts.isNoSubstitutionTemplateLiteral(node)) found.push(node.text);
    else if (ts.isTemplateExpression(node))
      found.push(node.head.text + node.templateSpans.map(({ literal }) => FILLED + literal.text).join(""));
    ts.forEachChild(node, walk);
  };
  walk(ts.createSourceFile(path, readFileSync(path, "utf8"), ts.ScriptTarget.Latest));
  return found;
}

/** Extracts the code blocks and code spans from Markdown. */
function codeIn(page: string): readonly string[] {
  const all = [...page.matchAll(/^ *```(\w*)\n(.*?)^ *```/gms)];
  const blocks = all.flatMap(([, language, text = ""]) => (language === "" || language === "sh" ? text : []));
  return [
    ...blocks,
    ...(page
      .replace(/^ *```.*?^ *```/gms, "")
      .replace(/(?<!\n)\n(?!\n)/g, " ")
      .match(/`[^`\n]+`/g) ?? []),
  ];
}

function commandsIn(text: string, where: string): readonly PrintedCommand[] {
  const plain = text.replace(/<\/?[a-z]+>/g, "`").replaceAll("&quot;", '"');
  return [...plain.matchAll(/(?<![\w./-])rollcall ([a-z][^\n`]*)/g)].map(({ 1: command = "", index }) => ({
    where,
    text: command,
    isQuoted: plain[index - 1] === "`",
  }));
}

/** Splits a command into words, and stops where the surrounding prose continues. */
export function wordsOf({ text }: PrintedCommand, program: Command): readonly string[] {
  const words: string[] = [];
  let command = program;
  for (const [written] of text.matchAll(/(?:"[^"]*"|'[^']*'|[^\s"'])+/g)) {
    const word = written.replace(/(?<=.)[,;:.)\]]+$/, "").replace(/(?<=[a-z])\uE000$/u, "");
    const verb = command.commands.find((one) => one.name() === word);
    const isValue = command.options.some(({ long, required }) => required && long === (words.at(-1) ?? ""));
    // The names of facts are plain words, which would otherwise be taken for prose.
    const isFact = words.join() === "ask";
    const isArgument = isFact || /^-|^["']|[\uE000\d…=:/~<]|^[A-Z]+$|\.\w|\w[-_]\w/u.test(word);
    if (/^(&&|\|\|?|#|>>?|>&2|<|→|·)$/.test(written) || (verb === undefined && !isValue && !isArgument)) break;
    words.push(word.replaceAll(FILLED, "1").replace(/["']/g, ""));
    command = verb ?? command;
    if (word !== written) break;
  }
  return words;
}

/** Returns the parser's error message, or null if the command line is valid. */
export async function complaintOf(words: readonly string[]): Promise<string | null> {
  const program = commandLine("0", () => async () => {});
  const quiet = (command: Command): void => {
    command.exitOverride().configureOutput({ writeOut: () => {}, writeErr: () => {} });
    command.commands.forEach(quiet);
  };
  quiet(program);
  try {
    await program.parseAsync(words, { from: "user" });
    return null;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? null : error.message;
    throw error;
  }
}
