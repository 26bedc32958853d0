import { isEverywhere, isInEveryShell } from "../../conditions/everywhere.ts";
import { printing } from "../../world/evaluation.ts";
import { constant, NODE_LINE, SOME_TEXT } from "../../world/value.ts";
import { hangs, hasWritten, reading, type World, withStatus } from "../../world/world.ts";
import { hasOption } from "../arguments.ts";
import { asks, type Behaviour, type Call, changes, outputOf } from "../call.ts";

const isFlag = (arg: string): boolean => arg.startsWith("-");

const always: Behaviour = ({ world }) => [printing(withStatus(world, 0), SOME_TEXT)];

const fails: Behaviour = ({ world }) => [withStatus(world, 1, { reason: "false always fails", hint: "leave it out" })];

const lists: Behaviour = (call) => {
  const advice = call.advice ?? {
    reason: `${shortName(call)} exits 0 whatever it finds`,
    hint: "add | grep -q TEXT, with the text that must be there",
  };
  const filled = ALWAYS_PRINTS.test(call.name) || (call.name === "ls" && call.operands.every(isEverywhere));
  return [printing(reading(withStatus(call.world, 0, advice), call.line), outputOf(call, { filled }))];
};

/** Returns a program's name with its subcommand, such as `docker ps`, for use in messages. */
const shortName = ({ name, operands: [verb = ""] }: Call): string =>
  /^[a-z][a-z-]+$/.test(verb) && !/^(ps|ls|df|du|last|id|w)$/.test(name) ? `${name} ${verb}` : name;

const ALWAYS_PRINTS =
  /^(hostname|uname|whoami|nproc|id|arch|uptime|df|free|ps|env|printenv|mount|lsblk|lscpu|getconf|pwd)$/;

const findsProgram: Behaviour = (call) =>
  call.operands.length > 0 && call.operands.every(isInEveryShell) ? lists(call) : asks(call);

const fact: Behaviour = (call) => {
  const { operands, name } = call;
  const isThere = (path: string) => isEverywhere(path) || hasWritten(call.world, path);
  if (/^(cat|ls|stat|file)$/.test(name) && operands.length > 0 && operands.every(isThere)) return lists(call);
  return asks(call);
};

const weak: Behaviour = (call) => asks(call, "weak");

const reads: Behaviour = (call) =>
  asks(
    call,
    "weak",
    call.advice ?? {
      reason: `rollcall does not know what the exit status of ${shortName(call)} says`,
      hint: "add | grep -q TEXT, with the text that must be there",
    },
  );

/**
 * Models a program that changes files. Changing only temporary files from mktemp does not count as changing the node.
 */
const changing: Behaviour = (call) => {
  const files = call.words.filter((word) => word.text === undefined || !isFlag(word.text));
  if (files.length > 0 && files.every((file) => file.temporary)) return [withStatus(call.world, 0)];
  return changes(call);
};

const ANSWERED = [
  ..."-y --yes --assume-yes --assumeyes --non-interactive --noninteractive --noconfirm --force -f --quiet --batch --auto-approve -auto-approve".split(
    " ",
  ),
];

const asksFirst: Behaviour = (call) => {
  const { name, scope, world } = call;
  const quiet = hasOption(call, name === "zypper" ? "-n" : "-qq");
  const frontend =
    world.variables.get("DEBIAN_FRONTEND")?.text === "noninteractive" && /^(dpkg-reconfigure|debconf)/.test(name);
  const answers = scope.input?.filled || (scope.input?.text ?? "") !== "";
  if (hasOption(call, ...ANSWERED) || quiet || frontend || answers || scope.bounded) return changes(call);
  const { reason, hint } = call.advice ?? {
    reason: `${shortName(call)} asks a question, and nobody answers`,
    hint: "add -y, or the option with which it does not ask",
  };
  return [hangs(world, reason, hint)];
};

const endless: Behaviour = (call) => {
  if (call.scope.bounded) return asks(call);
  const advice = call.advice ?? {
    reason: `${call.name} does not end, or waits for a person`,
    hint: "use a command that ends by itself, or put timeout before it",
  };
  return [hangs(printing(call.world, outputOf(call)), advice.reason, advice.hint)];
};

const temporaryFile: Behaviour = ({ world, line }) => [
  printing(withStatus(world, 0), {
    text: undefined,
    source: "environment",
    filled: true,
    path: true,
    temporary: true,
    origin: line,
  }),
];

const sleep: Behaviour = ({ args, world, scope }) => {
  if (!args[0]?.startsWith("inf")) return [withStatus(world, 0)];
  return scope.bounded
    ? [withStatus(world, 124)]
    : [hangs(world, "sleep infinity never ends", "give it a number of seconds")];
};

const clock: Behaviour = ({ world, line }) => [printing(withStatus(world, 0), { ...NODE_LINE, origin: line })];

const nothing: Behaviour = ({ world }) => [printing(withStatus(world, 0), constant(""))];

/** Models `ps`. A listing that shows arguments also contains the `grep` that reads it. */
const processes: Behaviour = (call) => {
  const { args } = call;
  if (hasOption(call, "-p", "-C", "--pid", "-q")) return asks(call);
  const shows = hasOption(call, "-f", "-F") || args.some((arg) => /^-?[aux]{2,}|args|cmd|command/.test(arg));
  const [world] = lists(call);
  return world === undefined ? [] : [{ ...world, output: { ...world.output, processes: shows ? "all" : undefined } }];
};

export const PLAIN_BEHAVIOURS: Readonly<Record<string, Behaviour>> = {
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

export const listing = (call: Call): World[] => lists(call);
