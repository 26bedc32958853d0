import { testCommand } from "../conditions/test-command.ts";
import type { ShellScope } from "../world/evaluation.ts";
import type { ShellValue } from "../world/value.ts";
import { type ShellExecution, withStatus } from "../world/world.ts";
import { DOWNLOAD_BEHAVIOURS } from "./behaviours/downloads.ts";
import { FILTER_BEHAVIOURS } from "./behaviours/filters.ts";
import { FIND_AND_XARGS_BEHAVIOURS } from "./behaviours/found-files.ts";
import { grepBehaviour } from "./behaviours/grep.ts";
import { PLAIN_BEHAVIOURS } from "./behaviours/plain-behaviours.ts";
import { PROGRAM_SPECIFIC_BEHAVIOURS } from "./behaviours/program-specific.ts";
import { inlineScriptBehaviour } from "./behaviours/scripts.ts";
import { WRAPPER_BEHAVIOURS } from "./behaviours/wrappers.ts";
import { createProgramCall, evaluateAsQuery, evaluateAsUnknown, type ProgramBehaviour } from "./call.ts";
import { findProgramRule } from "./classify.ts";

export const BEHAVIOURS: Readonly<Record<string, ProgramBehaviour>> = {
  ...PLAIN_BEHAVIOURS,
  ...FILTER_BEHAVIOURS,
  ...WRAPPER_BEHAVIOURS,
  ...DOWNLOAD_BEHAVIOURS,
  ...FIND_AND_XARGS_BEHAVIOURS,
  ...PROGRAM_SPECIFIC_BEHAVIOURS,
  grep: grepBehaviour,
  script: inlineScriptBehaviour,
  test: ({ words, world, scope, name }) => testCommand(words, world, scope, name),
};

const STARTS = {
  reason: "the step proves only that the program starts",
  hint: "test the version, for example with `| grep -q 1.2`",
};

/** Evaluates a program call symbolically, and returns one shell state for each possible result. */
export function evaluateProgram(
  name: string,
  words: readonly ShellValue[],
  world: ShellExecution,
  scope: ShellScope,
): ShellExecution[] {
  const call = createProgramCall(name, words, world, scope);
  if (/^[A-Z][a-z]+-[A-Z]\w+$/.test(name))
    return [
      withStatus(world, 127, {
        reason: `\`${name}\` is a PowerShell cmdlet, but this step runs in ${scope.dialect}`,
        hint: "use a command that the node's shell supports",
      }),
    ];
  if (asksVersion(name, call.args)) return evaluateAsQuery(call, "weak", STARTS);

  const rule = findProgramRule(call);
  const behaviour = BEHAVIOURS[rule.behaviour];
  if (behaviour !== undefined) return behaviour({ ...call, advice: rule.advice });

  return evaluateAsUnknown(call, {
    reason: `rollcall does not know \`${name}\`, and relies on its exit status to reflect the node's state`,
    hint: "if the exit status does not reflect the state, test the output with `| grep -q TEXT`",
  });
}

const OTHER_MEANING = /^(grep|test|\[|sh|bash|dash|iptables|echo|pkill|pgrep|ps|lsof|php)$/;

/** Matches programs that do their work without operands, for which `-v` means verbose rather than version. */
const WORKS_ALONE = /^(update-.*|ldconfig|depmod|newaliases|updatedb|mandb|freshclam|certbot|unattended-upgrades?)$/;

function asksVersion(name: string, args: readonly string[]): boolean {
  if (OTHER_MEANING.test(name)) return false;
  if (args.some((arg) => arg === "--version" || arg === "--help")) return true;
  if (args.length !== 1 || (args[0] === "-v" && WORKS_ALONE.test(name))) return false;
  return /^(-v|-V|-version|version)$/.test(args[0] ?? "");
}
