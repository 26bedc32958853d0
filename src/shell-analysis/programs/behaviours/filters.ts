import { existsOnEveryNode } from "../../conditions/everywhere.ts";
import { withOutput } from "../../world/evaluation.ts";
import {
  constantValue,
  EMPTY_VALUE,
  isNonEmptyValue,
  NODE_DEPENDENT_VALUE,
  type ShellValue,
  UNKNOWN_CONSTANT_VALUE,
} from "../../world/value.ts";
import { hasWritten, markHanging, recordNodeRead, type ShellExecution, withStatus } from "../../world/world.ts";
import { hasOption } from "../arguments.ts";
import {
  evaluateAsChange,
  evaluateAsQuery,
  type ProgramBehaviour,
  type ProgramCall,
  programOutputOf,
} from "../call.ts";

/** Matches programs whose first operand is a script or a character set rather than a file. */
const TAKES_SCRIPT = /^(sed|awk|gawk|mawk|tr|jq|yq)$/;
/** Matches filters whose output is empty only if their input is empty. */
const KEEPS_LINES = /^(cat|tac|sort|uniq|rev|nl|tee|head|tail|fold|column|expand|wc)$/;

/** Matches filter options that can drop a header, and with it the whole output. */
const DROPS_LINES = /^(tail .*\+|head .*-n ?-|uniq .*-[dDu])/;

/** Returns a filter's input: the content of its file operands if it has any, and otherwise stdin. */
function inputOf(call: ProgramCall): ShellValue {
  const { name, operands, scope } = call;
  const ownScript = TAKES_SCRIPT.test(name) && !hasOption(call, "-e", "-f", "--expression", "--file", "--from-file");
  const files = operands.slice(ownScript ? 1 : 0).filter((operand) => operand !== "-" && !/^\d+$|^\w+=/.test(operand));
  return files.length > 0 && name !== "tr" ? NODE_DEPENDENT_VALUE : (scope.input ?? EMPTY_VALUE);
}

/** Models a filter that transforms its input and always exits 0. */
const filter: ProgramBehaviour = (call) => {
  const { name, world } = call;
  const input = inputOf(call);
  const own = input.source === "constant";
  const advice = {
    reason: `\`${name}\` exits 0 regardless of its input`,
    hint: "append `| grep -q TEXT`, where TEXT is the expected output",
  };
  const after = own ? withStatus(world, 0) : recordNodeRead(withStatus(world, 0, advice), call.line);
  return [withOutput(after, outcome(call, input))];
};

function outcome(call: ProgramCall, input: ShellValue): ShellValue {
  const { name, line } = call;
  if (input.text !== undefined) {
    if (/^(cat|sort|tac|tee)$/.test(name)) return input;
    return name === "wc" ? constantValue(String(input.text.split("\n").length - 1)) : UNKNOWN_CONSTANT_VALUE;
  }

  const filled = name === "wc" || (KEEPS_LINES.test(name) && isNonEmptyValue(input) && !DROPS_LINES.test(line));
  return {
    ...input,
    filled,
    nonzero: name === "wc" && isNonEmptyValue(input),
    path: false,
    origin: input.origin === undefined ? line : `${input.origin} | ${line}`,
  };
}

/** Models awk, whose exit status depends on the `exit` statements in its program. */
const awk: ProgramBehaviour = (call) => {
  const [program = "", file] = call.operands;
  const exits = /\bexit\s*\(?\s*[^0;}\s)]/.test(program);
  if (/^\s*BEGIN\s*\{[^}]*\}\s*$/.test(program) && !/getline|system|ENVIRON/.test(program))
    return [withStatus(call.world, /\bexit\s*\(?\s*[1-9]/.test(program) ? 1 : 0)];
  if (!exits) return filter(call);
  return inputOf(call).source === "constant" && file === undefined
    ? [withStatus(call.world, 0)]
    : evaluateAsQuery(call);
};

const sed: ProgramBehaviour = (call) => {
  if (hasOption(call, "-i", "-i*", "--in-place")) return evaluateAsChange(call);
  return call.args.some((arg) => /(^|[;{/\d$ ])[qQ]\s?[1-9]/.test(arg)) ? evaluateAsQuery(call) : filter(call);
};

/** Models tee, which succeeds even with empty input and then writes an empty file. */
const tee: ProgramBehaviour = (call) => {
  const { scope, world, words } = call;
  const files = words.filter((word) => !word.text?.startsWith("-"));
  const lasting = files.filter((file) => !file.temporary && !/^\/dev\/(null|std(out|err)|tty)$/.test(file.text ?? ""));
  if (lasting.length === 0) return filter({ ...call, operands: [] });
  return evaluateAsChange({ ...call, world: markFailedOutputUsed(world, scope.input) });
};

/** Records that a command consumed the output of a pipeline stage that may have failed. */
export function markFailedOutputUsed(world: ShellExecution, input: ShellValue | undefined): ShellExecution {
  return input?.writerFailed && world.lostFailure === "possible" ? { ...world, lostFailure: "used" } : world;
}

const JQ_EMPTY = {
  reason: "in jq 1.6, `jq -e` exits 0 for empty input, so the step passes when the service is down",
  hint: 'compare the output: [ "$(… | jq -r .KEY)" = VALUE ]',
};

const jq: ProgramBehaviour = (call) => {
  const { operands, scope } = call;
  if (call.name === "yq" && hasOption(call, "-i", "--inplace", "--in-place")) return evaluateAsChange(call);
  if (operands[0] === "empty") return evaluateAsQuery(call);
  if (!hasOption(call, "-e", "--exit-status")) return filter(call);
  if (operands.length > 1) return evaluateAsQuery(call);
  const { input } = scope;
  return input?.text === undefined && input !== undefined
    ? evaluateAsQuery(call, "weak", JQ_EMPTY)
    : evaluateAsQuery(call, "environment");
};

/** Models programs such as `cat`, which fail for a missing file but not when they read stdin. */
const filterOrFile: ProgramBehaviour = (call) => {
  const files = call.operands.filter((operand) => operand !== "-");
  return files.every((file) => existsOnEveryNode(file) || hasWritten(call.world, file))
    ? filter(call)
    : evaluateAsQuery(call);
};

const follow: ProgramBehaviour = (call) => {
  if (!hasOption(call, "-f", "-F", "--follow")) return filter(call);
  if (call.scope.bounded) return evaluateAsQuery(call);
  return [
    markHanging(
      withOutput(call.world, programOutputOf(call)),
      "`tail -f` never exits",
      "remove `-f`, or limit the command with `timeout`",
    ),
  ];
};

export const FILTER_BEHAVIOURS: Readonly<Record<string, ProgramBehaviour>> = {
  filter,
  awk,
  sed,
  tee,
  jq,
  "filter-or-file": filterOrFile,
  follow,
};
