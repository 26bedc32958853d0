import { existsOnEveryNode, isAlwaysAvailableProgram } from "../../conditions/everywhere.ts";
import { withOutput } from "../../world/evaluation.ts";
import { constantValue, NON_EMPTY_NODE_DEPENDENT_VALUE, UNKNOWN_CONSTANT_VALUE } from "../../world/value.ts";
import { hasWritten, markHanging, recordNodeRead, type ShellExecution, withStatus } from "../../world/world.ts";
import { hasOption } from "../arguments.ts";
import {
  evaluateAsChange,
  evaluateAsQuery,
  type ProgramBehaviour,
  type ProgramCall,
  programOutputOf,
} from "../call.ts";

const isFlag = (arg: string): boolean => arg.startsWith("-");

const always: ProgramBehaviour = ({ world }) => [withOutput(withStatus(world, 0), UNKNOWN_CONSTANT_VALUE)];

const fails: ProgramBehaviour = ({ world }) => [
  withStatus(world, 1, { reason: "`false` always fails", hint: "remove `false`" }),
];

const lists: ProgramBehaviour = (call) => {
  const advice = call.advice ?? {
    reason: `\`${shortName(call)}\` exits 0 regardless of the result`,
    hint: "append `| grep -q TEXT`, where TEXT is the expected output",
  };
  const filled = ALWAYS_PRINTS.test(call.name) || (call.name === "ls" && call.operands.every(existsOnEveryNode));
  return [withOutput(recordNodeRead(withStatus(call.world, 0, advice), call.line), programOutputOf(call, { filled }))];
};

/** Returns a program's name with its subcommand, such as `docker ps`, for use in messages. */
const shortName = ({ name, operands: [verb = ""] }: ProgramCall): string =>
  /^[a-z][a-z-]+$/.test(verb) && !/^(ps|ls|df|du|last|id|w)$/.test(name) ? `${name} ${verb}` : name;

const ALWAYS_PRINTS =
  /^(hostname|uname|whoami|nproc|id|arch|uptime|df|free|ps|env|printenv|mount|lsblk|lscpu|getconf|pwd)$/;

const findsProgram: ProgramBehaviour = (call) =>
  call.operands.length > 0 && call.operands.every(isAlwaysAvailableProgram) ? lists(call) : evaluateAsQuery(call);

const fact: ProgramBehaviour = (call) => {
  const { operands, name } = call;
  const isThere = (path: string) => existsOnEveryNode(path) || hasWritten(call.world, path);
  if (/^(cat|ls|stat|file)$/.test(name) && operands.length > 0 && operands.every(isThere)) return lists(call);
  return evaluateAsQuery(call);
};

const weak: ProgramBehaviour = (call) => evaluateAsQuery(call, "weak");

const reads: ProgramBehaviour = (call) =>
  evaluateAsQuery(
    call,
    "weak",
    call.advice ?? {
      reason: `rollcall does not know what the exit status of \`${shortName(call)}\` means`,
      hint: "append `| grep -q TEXT`, where TEXT is the expected output",
    },
  );

/**
 * Models a program that changes files. Changing only temporary files from mktemp does not count as changing the node.
 */
const changing: ProgramBehaviour = (call) => {
  const files = call.words.filter((word) => word.text === undefined || !isFlag(word.text));
  if (files.length > 0 && files.every((file) => file.temporary)) return [withStatus(call.world, 0)];
  return evaluateAsChange(call);
};

const ANSWERED = [
  ..."-y --yes --assume-yes --assumeyes --non-interactive --noninteractive --noconfirm --force -f --quiet --batch --auto-approve -auto-approve".split(
    " ",
  ),
];

const asksFirst: ProgramBehaviour = (call) => {
  const { name, scope, world } = call;
  const quiet = hasOption(call, name === "zypper" ? "-n" : "-qq");
  const frontend =
    world.variables.get("DEBIAN_FRONTEND")?.text === "noninteractive" && /^(dpkg-reconfigure|debconf)/.test(name);
  const answers = scope.input?.filled || (scope.input?.text ?? "") !== "";
  if (hasOption(call, ...ANSWERED) || quiet || frontend || answers || scope.bounded) return evaluateAsChange(call);

  const { reason, hint } = call.advice ?? {
    reason: `\`${shortName(call)}\` prompts for input, but steps are not interactive`,
    hint: "add `-y`, or the program's option that disables prompts",
  };
  return [markHanging(world, reason, hint)];
};

const endless: ProgramBehaviour = (call) => {
  if (call.scope.bounded) return evaluateAsQuery(call);
  const advice = call.advice ?? {
    reason: `\`${call.name}\` never exits, or waits for user input`,
    hint: "use a command that exits on its own, or limit the command with `timeout`",
  };
  return [markHanging(withOutput(call.world, programOutputOf(call)), advice.reason, advice.hint)];
};

const temporaryFile: ProgramBehaviour = ({ world, line }) => [
  withOutput(withStatus(world, 0), {
    text: undefined,
    source: "environment",
    filled: true,
    path: true,
    temporary: true,
    origin: line,
  }),
];

const sleep: ProgramBehaviour = ({ args, world, scope }) => {
  if (!args[0]?.startsWith("inf")) return [withStatus(world, 0)];
  return scope.bounded
    ? [withStatus(world, 124)]
    : [markHanging(world, "`sleep infinity` never exits", "specify a number of seconds")];
};

const clock: ProgramBehaviour = ({ world, line }) => [
  withOutput(withStatus(world, 0), { ...NON_EMPTY_NODE_DEPENDENT_VALUE, origin: line }),
];

const nothing: ProgramBehaviour = ({ world }) => [withOutput(withStatus(world, 0), constantValue(""))];

/** Models `ps`. A listing that shows arguments also contains the `grep` that reads it. */
const processes: ProgramBehaviour = (call) => {
  const { args } = call;
  if (hasOption(call, "-p", "-C", "--pid", "-q")) return evaluateAsQuery(call);
  const shows = hasOption(call, "-f", "-F") || args.some((arg) => /^-?[aux]{2,}|args|cmd|command/.test(arg));
  const [world] = lists(call);
  return world === undefined ? [] : [{ ...world, output: { ...world.output, processes: shows ? "all" : undefined } }];
};

export const PLAIN_BEHAVIOURS: Readonly<Record<string, ProgramBehaviour>> = {
  constant: always,
  fails,
  lists,
  fact,
  weak,
  reads,
  changes: changing,
  asks: asksFirst,
  hangs: endless,
  "temporary-file": temporaryFile,
  "finds-program": findsProgram,
  sleep,
  clock,
  nothing,
  processes,
};

export const listingBehaviour = (call: ProgramCall): ShellExecution[] => lists(call);
