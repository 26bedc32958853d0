import type { Advice } from "../../world/advice.ts";
import { branchOn, withOutput, withOutputOnSuccess } from "../../world/evaluation.ts";
import {
  NODE_DEPENDENT_VALUE,
  NON_EMPTY_NODE_DEPENDENT_VALUE,
  type ShellValue,
  shellValueText,
  UNKNOWN_CONSTANT_VALUE,
} from "../../world/value.ts";
import { recordNodeRead, type ShellExecution, withStatus } from "../../world/world.ts";
import { ALWAYS_PRINTS_ADVICE } from "../always-prints.ts";
import { hasOption } from "../arguments.ts";
import type { ProgramBehaviour, ProgramCall } from "../call.ts";

/** Models grep, which exits 0 if a line matches and 1 if none does. */
export const grepBehaviour: ProgramBehaviour = (call) => {
  const { operands, scope, world } = call;
  const given = call.args.findIndex((arg) => /^(-[a-zA-Z]*[ef]|--regexp|--file)$/.test(arg));
  const pattern = given >= 0 ? call.args[given + 1] : operands[0];

  const files = (given >= 0 ? operands : operands.slice(1)).filter((file) => file !== "-");
  const searchesFiles = files.length > 0 || hasOption(call, "-r", "-R", "--recursive");
  const input = searchesFiles ? NODE_DEPENDENT_VALUE : scope.input;
  if (input === undefined)
    return [
      withStatus(world, 1, {
        reason: "`grep` has no input",
        hint: "specify a file, or pipe a command's output into `grep`",
      }),
    ];

  if (input.source === "constant") return constantMatch(call, pattern ?? "", input);
  if (input.filled && ANY_TEXT.test(pattern ?? "") && !hasOption(call, "-v", "--invert-match", "-x", "-F")) {
    const after = withStatus(recordNodeRead(world, call.line), 0, ALWAYS_PRINTS_ADVICE);
    return [
      quiet(call)
        ? after
        : withOutput(after, {
            ...NON_EMPTY_NODE_DEPENDENT_VALUE,
            origin: `${shellValueText(input)} | ${call.line}`,
            nonzero: hasOption(call, "-c"),
          }),
    ];
  }
  return search(call, pattern ?? "", input, files);
};

const ANY_TEXT = /^\^?((\.|\\S)(\*|\\?\+)?)?$/;

const quiet = (call: ProgramCall): boolean => hasOption(call, "-q", "--quiet", "--silent");
const inverted = (call: ProgramCall): boolean => hasOption(call, "-v", "--invert-match");

function constantMatch(call: ProgramCall, pattern: string, input: ShellValue): ShellExecution[] {
  const found =
    input.text === undefined || input.text.split("\n").some((line) => line !== "" && lineFits(call, pattern, line));
  if (found === inverted(call)) return [withStatus(call.world, 1)];
  const after = withStatus(call.world, 0, {
    reason: "`grep` searches text that is the same on every node",
    hint: "search a file on the node, or the output of a command that reads the node's state",
  });
  return [quiet(call) ? after : withOutput(after, UNKNOWN_CONSTANT_VALUE)];
}

/**
 * Matches patterns with nested or adjacent repetition, which are not evaluated because they could take exponential
 * time.
 */
const REPEATS = /\)[*+{]|[^\\][*+{].*[^\\][*+{]/;

function lineFits(call: ProgramCall, pattern: string, line: string): boolean {
  const source = hasOption(call, "-F") ? pattern.replace(/\W/g, "\\$&") : pattern;
  if (REPEATS.test(source) || line.length > 1000) return true;
  try {
    return new RegExp(source, hasOption(call, "-i") ? "i" : "").test(line);
  } catch {
    return true;
  }
}

const ANY_OTHER_LINE: Advice = {
  reason: "`grep -v` exits 0 if any line does not match",
  hint: "use `! grep -q TEXT` to test that the text is absent",
};
const EVERY_LINE: Advice = {
  reason: "an empty pattern matches every line",
  hint: "use the expected text as the pattern",
};
const FINDS_ITSELF: Advice = { reason: "`ps … | grep` matches the grep process itself", hint: "use `pgrep -x NAME`" };
/**
 * The advice for a pattern that also matches its opposite, as `systemctl is-active api | grep active` matches
 * "inactive".
 */
const IN_ITS_OPPOSITE: Advice = {
  reason: 'the pattern also matches the opposite state, such as "inactive" or "not running"',
  hint: "match the whole line with `grep -qx`, or use the command's exit status without `grep`",
};

function fitsOpposite(call: ProgramCall, pattern: string, input: ShellValue): boolean {
  if (input.origin === undefined || hasOption(call, "-x")) return false;
  const word = pattern.toLowerCase();
  if (word === "running") return /^(service|rc-service) /.test(input.origin);
  return word === "active" && !hasOption(call, "-w") && /^(systemctl|ufw|service|loginctl) /.test(input.origin);
}

function search(call: ProgramCall, pattern: string, input: ShellValue, files: readonly string[]): ShellExecution[] {
  const { world, scope, args } = call;
  const own = input.source === "environment" || input.source === "count";

  const processes = input.processes !== undefined && !/[[\]^$]/.test(pattern) && !hasOption(call, "-x");
  const advice = inverted(call)
    ? ANY_OTHER_LINE
    : pattern === ""
      ? EVERY_LINE
      : processes
        ? FINDS_ITSELF
        : fitsOpposite(call, pattern, input)
          ? IN_ITS_OPPOSITE
          : undefined;
  const kind = own ? input.source : advice === undefined ? "fact" : "weak";

  const text = `grep ${args.join(" ")} < ${files.join(" ") || shellValueText(input)}`;
  const asked = branchOn(own ? world : recordNodeRead(world, call.line), scope, text, {
    kind,
    advice,
    mayNotAnswer: input.mayNotAnswer === true,
  });
  if (quiet(call)) return asked;

  const output: ShellValue = {
    ...NON_EMPTY_NODE_DEPENDENT_VALUE,
    origin: text,
    mayNotAnswer: input.mayNotAnswer === true,
  };
  if (hasOption(call, "-c", "--count")) return asked.map((at) => withOutput(at, output));
  return withOutputOnSuccess(asked, { ...output, processes: processes ? "others" : undefined });
}
