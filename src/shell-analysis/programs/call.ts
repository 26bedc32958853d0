import type { Advice } from "../world/advice.ts";
import {
  askNode,
  branchOn,
  printing,
  printingAnyway,
  type QuestionKind,
  type ShellScope,
} from "../world/evaluation.ts";
import { NODE_TEXT, type ShellValue, shown } from "../world/value.ts";
import { changing, type World } from "../world/world.ts";
import { alwaysPrints } from "./always-prints.ts";
import { type Arguments, readArguments } from "./arguments.ts";

/** A program call with its arguments, in one possible execution of a step. */
export interface Call extends Arguments {
  /**
   * The arguments as shell values. `args` has the same words as text, with unknown values shown as their source
   * expressions.
   */
  readonly words: readonly ShellValue[];
  /** The whole command line as text. */
  readonly line: string;
  readonly advice: Advice | undefined;
  readonly world: World;
  readonly scope: ShellScope;
}

export type Behaviour = (call: Call) => World[];

export function callOf(name: string, words: readonly ShellValue[], world: World, scope: ShellScope): Call {
  const given = readArguments(name, words.map(shown));
  return { ...given, words, line: [name, ...given.args].join(" "), advice: undefined, world, scope };
}

/** Matches programs that query a daemon or another machine, and so also fail when it does not respond. */
const ASKS_SOMEBODY =
  /^(systemctl|loginctl|service|docker|podman|nerdctl|docker-compose|kubectl|curl|wget|nc|ncat|ssh|psql|mysql|mariadb|mysqladmin|redis-cli|pg_isready|supervisorctl|virsh|nmcli|host|dig|nslookup)$/;

export const outputOf = (call: Call, more: Partial<ShellValue> = {}): ShellValue => ({
  ...NODE_TEXT,
  origin: call.line,
  mayNotAnswer: ASKS_SOMEBODY.test(call.name),
  ...more,
  ...(alwaysPrints(call.line) && { filled: true }),
});

/** Models a read-only program whose exit status depends on the node's state. */
export function asks(call: Call, kind: QuestionKind = "fact", advice = call.advice, output = outputOf(call)): World[] {
  const question = { kind, advice, mayNotAnswer: ASKS_SOMEBODY.test(call.name) };
  const worlds = askNode(call.world, call.scope, call.line, question);
  return alwaysPrints(call.line) ? worlds.map((world) => printing(world, output)) : printingAnyway(worlds, output);
}

/** Models a program that changes the node and fails if it cannot. */
export function changes(call: Call): World[] {
  const after = branchOn(changing(call.world, call.line), call.scope, call.line, { kind: "change" });
  return printingAnyway(after, outputOf(call));
}

/** Models an unknown program, which may succeed or fail. */
export function unknown(call: Call, advice: Advice): World[] {
  const world = { ...call.world, ranUnknown: true };
  return printingAnyway(branchOn(world, call.scope, call.line, { kind: "unknown", advice }), outputOf(call));
}
