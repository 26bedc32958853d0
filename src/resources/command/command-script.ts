import { NOT_NEEDED } from "../../model/node/node-facts.ts";
import type { CheckQuery } from "../../model/node/node-query.ts";
import { CHECK_TIMEOUT_SECONDS } from "../../model/node/node-query.ts";
import type { StepText } from "../../model/node/step.ts";
import { renderStepCall, STEP_FUNCTIONS } from "../../shell/functions/steps.ts";
import { defineOperation, RUNS_COMMAND } from "../../shell/operations/contract.ts";
import { mayHideFailure } from "../../shell/strict-script.ts";
import { quote } from "../../shell/text.ts";
import { discardUnfinishedResult, noteUnfinishedResult } from "../../shell/unfinished-result.ts";
import { simulateCommand } from "../../simulation/commands.ts";
import type { MemoryNode } from "../../simulation/memory-node.ts";
import type { BoundResource, ResourceSpec } from "../contract.ts";

/** The user, working directory and environment for a command's `run`, `unless` and `undo`. */
export interface CommandExecutionOptions extends ResourceSpec {
  readonly type: "command" | "assert";
  readonly user?: string | undefined;
  readonly cwd?: string | undefined;
  readonly env?: Readonly<Record<string, string | { readonly secret_ref: string }>> | undefined;
}

/**
 * Builds a command's script with its environment exported inline. The script is passed on a file descriptor, so secrets
 * never appear in the process list.
 */
export function buildCommandScript(
  text: string,
  { cwd, env = {} }: Pick<CommandExecutionOptions, "cwd" | "env">,
  secretOf: (reference: string) => string | null,
): string {
  const exports = Object.entries(env).map(
    ([name, value]) =>
      `export ${name}=${quote(typeof value === "string" ? value : (secretOf(value.secret_ref) ?? ""))}`,
  );
  return [...(cwd === undefined ? [] : [`cd ${quote(cwd)} || exit`]), ...exports.sort(), text].join("\n");
}

export function commandStep(text: string, { spec, secrets }: BoundResource<CommandExecutionOptions>): StepText {
  const run = buildCommandScript(text, spec, (reference) => secrets?.valueOf(reference) ?? null);
  return { run, shell: "sh", runAs: spec.user ?? null, parcel: "none", node: "", payload: null };
}

/** Returns the step of a script that changes the node. A check keeps its last status, as one that newly fails would run its command again. */
export function changingStep(text: string, resource: BoundResource<CommandExecutionOptions>): StepText {
  return { ...commandStep(text, resource), ...(mayHideFailure(text, "pipe") && { stopsAt: "pipe" }) };
}

interface Execution {
  /** A key that identifies the command on the node. */
  readonly key: string;
  readonly run: StepText;
  readonly creates: string | null;
  readonly unless: CheckQuery | null;
  /** True if a `run_on` trigger fired, so the command runs regardless of `creates` and `unless`. */
  readonly isTriggered: boolean;
  readonly undo: StepText | null;
  /** True if the command reacts to changed files, so its `undo` must run after the old files are restored. */
  readonly undoesAfterFiles: boolean;
}

function timed(step: StepText): string {
  return `${renderStepCall(step, '"$rc_timeout"')}
set -- $?
[ "$1" != 124 ] || rc_fail step-timeout "still running after $rc_timeout seconds"
return "$1"`;
}

function isNotNeeded(node: MemoryNode, { creates, unless, isTriggered }: Execution): boolean {
  if (isTriggered || (creates === null && unless === null)) return false;
  return (
    (creates === null || node.files.get(creates) !== undefined) && (unless === null || node.passing.has(unless.key))
  );
}

/** Runs a command resource. The conditions are tested again first, because an earlier step may have satisfied them. */
export const executeCommandOperation = defineOperation<Execution>("execute", {
  shell: ({ key, run, creates, unless, isTriggered }) => {
    const conditions = [
      ...(creates === null ? [] : [`{ [ -e ${quote(creates)} ] || [ -L ${quote(creates)} ]; }`]),
      ...(unless === null
        ? []
        : [`{ ${renderStepCall(unless.step, String(CHECK_TIMEOUT_SECONDS))}\n} >/dev/null 2>&1`]),
    ];

    const skip =
      isTriggered || conditions.length === 0
        ? ""
        : `${conditions.join(" && ")} && { rc_code=${NOT_NEEDED}; return 0; }\n`;
    const begin = `${skip}[ -z "$rc_attempt" ] || { : >"$rc_attempt/${key}" && sync "$rc_attempt"; } || return 1`;
    const before =
      creates === null ? [begin] : [discardUnfinishedResult(creates), begin, noteUnfinishedResult(creates)];
    return [...before, timed(run)].join("\n");
  },
  functions: [STEP_FUNCTIONS],
  isNotNeeded,
  simulate: (node, execution) => {
    if (isNotNeeded(node, execution)) return null;
    const { run, creates, unless } = execution;
    const failure = simulateCommand(node, run.run, creates);
    if (failure === null && unless !== null) node.passing.add(unless.key);
    return failure;
  },
  inverse: ({ key, undo, creates, unless, undoesAfterFiles }) => {
    if (undo === null) return RUNS_COMMAND;
    const undone = undoesAfterFiles ? { creates: null, check: "" } : { creates, check: unless?.key ?? "" };
    return [{ phase: undoesAfterFiles ? "service" : "command", operation: executeUndo({ key, undo, ...undone }) }];
  },
  runsProgram: true,
  mayStartServices: true,
});

/** Runs a command's `undo`, unless the command was skipped because its result already existed. */
const executeUndo = defineOperation<{
  readonly key: string;
  readonly undo: StepText;
  readonly creates: string | null;
  readonly check: string;
}>("execute-undo", {
  shell: ({ key, undo }) => `[ -e "$rc_attempt/${key}" ] || return 0\n${timed(undo)}`,
  functions: [STEP_FUNCTIONS],
  simulate: (node, { creates, check }) => {
    node.passing.delete(check);
    if (creates !== null) node.files.remove(creates);
    return null;
  },
  inverse: () => [],
});
