import type { Advice } from "../world/advice.ts";
import {
  branchOn,
  branchOnNodeState,
  type NodeConditionKind,
  type ShellScope,
  withOutput,
  withOutputAlways,
} from "../world/evaluation.ts";
import { NODE_DEPENDENT_VALUE, type ShellValue, shellValueText } from "../world/value.ts";
import { recordNodeChange, type ShellExecution } from "../world/world.ts";
import { alwaysPrints } from "./always-prints.ts";
import { type ProgramArguments, readArguments } from "./arguments.ts";

/** A program call with its arguments, in one possible execution of a step. */
export interface ProgramCall extends ProgramArguments {
  /**
   * The arguments as shell values. `args` has the same words as text, with unknown values shown as their source
   * expressions.
   */
  readonly words: readonly ShellValue[];
  /** The whole command line as text. */
  readonly line: string;
  readonly advice: Advice | undefined;
  readonly world: ShellExecution;
  readonly scope: ShellScope;
}

export type ProgramBehaviour = (call: ProgramCall) => ShellExecution[];

export function createProgramCall(
  name: string,
  words: readonly ShellValue[],
  world: ShellExecution,
  scope: ShellScope,
): ProgramCall {
  const given = readArguments(name, words.map(shellValueText));
  return { ...given, words, line: [name, ...given.args].join(" "), advice: undefined, world, scope };
}

/** Matches programs that query a daemon or another machine, and so also fail when it does not respond. */
const QUERIES_A_SERVER =
  /^(systemctl|loginctl|service|docker|podman|nerdctl|docker-compose|kubectl|curl|wget|nc|ncat|ssh|psql|mysql|mariadb|mysqladmin|redis-cli|pg_isready|supervisorctl|virsh|nmcli|host|dig|nslookup)$/;

export const programOutputOf = (call: ProgramCall, more: Partial<ShellValue> = {}): ShellValue => ({
  ...NODE_DEPENDENT_VALUE,
  origin: call.line,
  mayNotAnswer: QUERIES_A_SERVER.test(call.name),
  ...more,
  ...(alwaysPrints(call.line) && { filled: true }),
});

/** Models a read-only program whose exit status depends on the node's state. */
export function evaluateAsQuery(
  call: ProgramCall,
  kind: NodeConditionKind = "fact",
  advice = call.advice,
  output = programOutputOf(call),
): ShellExecution[] {
  const question = { kind, advice, mayNotAnswer: QUERIES_A_SERVER.test(call.name) };
  const worlds = branchOnNodeState(call.world, call.scope, call.line, question);
  return alwaysPrints(call.line) ? worlds.map((world) => withOutput(world, output)) : withOutputAlways(worlds, output);
}

/** Models a program that changes the node and fails if it cannot. */
export function evaluateAsChange(call: ProgramCall): ShellExecution[] {
  const after = branchOn(recordNodeChange(call.world, call.line), call.scope, call.line, { kind: "change" });
  return withOutputAlways(after, programOutputOf(call));
}

/** Models an unknown program, which may succeed or fail. */
export function evaluateAsUnknown(call: ProgramCall, advice: Advice): ShellExecution[] {
  const world = { ...call.world, ranUnknown: true };
  return withOutputAlways(branchOn(world, call.scope, call.line, { kind: "unknown", advice }), programOutputOf(call));
}
