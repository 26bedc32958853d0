import { type StepJudgement, stepJudgement } from "./verdict.ts";
import type { Advice } from "./world/advice.ts";
import type { NodeCondition } from "./world/evaluation.ts";
import { type ShellExecution, succeeded } from "./world/world.ts";

type Questions = ReadonlyMap<string, NodeCondition>;

/** Derives a step's verdict from all its possible executions. If several verdicts apply, the first is returned. */
export function deriveVerdict(
  ends: readonly ShellExecution[],
  questions: Questions,
  field: "apply" | "verify",
): StepJudgement {
  const endless = ends.find((end) => end.ending === "hangs");
  if (endless !== undefined) return stepJudgement("hangs", endless.advice ?? NO_END);
  if (!ends.some(succeeded)) return stepJudgement("constant-fail", adviceOf(ends) ?? NEVER_GREEN);
  const deciding = [...questions].filter(([key]) => decides(key, ends));
  return field === "verify" ? onVerify(ends, questions, deciding) : onApply(ends, questions, deciding);
}

type Deciding = readonly (readonly [string, NodeCondition])[];

const NO_END: Advice = { reason: "the step never exits", hint: "limit the command with `timeout`" };
const NEVER_GREEN: Advice = { reason: "the step never exits 0", hint: "check the last command of the step" };

const adviceOf = (ends: readonly ShellExecution[]): Advice | undefined => ends.find((end) => end.advice)?.advice;

function onVerify(ends: readonly ShellExecution[], questions: Questions, deciding: Deciding): StepJudgement {
  const changed = ends.flatMap((end) => end.changes)[0];
  if (changed !== undefined)
    return stepJudgement("mutates", {
      reason: `the step changes the node (${brief(changed)}), but checks run repeatedly and must be read-only`,
      hint: "move the change to `apply`, and use only read-only commands here",
    });

  if (ends.every(succeeded)) {
    const read = ends.find((end) => end.read)?.read;
    if (read === undefined && !ends.some((end) => end.ranUnknown))
      return stepJudgement("noop", adviceOf(ends) ?? ALWAYS_GREEN);
    return stepJudgement("masked", adviceOf(ends) ?? lost(read));
  }

  const facts = deciding.filter(([, { kind }]) => kind === "fact" || kind === "download");
  if (facts.length === 0) return stepJudgement("weak", weakness(deciding) ?? OWN_VALUE);
  return silentPass(ends, questions, deciding) ? stepJudgement("weak", SILENCE) : stepJudgement("provable", READS_FACT);
}

const ALWAYS_GREEN: Advice = {
  reason: "the step exits 0 on every node",
  hint: "test the state that the change produces",
};
const READS_FACT: Advice = { reason: "the exit status depends on the node's state", hint: "" };
const OWN_VALUE: Advice = {
  reason: "the step tests a variable, not the node's state",
  hint: "test the state that the change produces",
};
const SILENCE: Advice = {
  reason: "the step also passes when the bus, daemon or network is unavailable",
  hint: 'compare the output instead: [ "$(…)" = inactive ]',
};

const lost = (read: string | undefined): Advice => ({
  reason: `the step exits 0 regardless of the result of ${read === undefined ? "the program" : `\`${brief(read)}\``}`,
  hint: "make the test the last command, or append `|| exit 1` to the test",
});

function onApply(ends: readonly ShellExecution[], questions: Questions, deciding: Deciding): StepJudgement {
  const changes = ends.some((end) => end.changes.length > 0);
  if (!changes && !ends.some((end) => end.ranUnknown))
    return ends.some((end) => end.read)
      ? stepJudgement("reads-only", ONLY_READS)
      : stepJudgement("noop", CHANGES_NOTHING);
  if (ends.every(succeeded)) return stepJudgement("masked", FAILURE_LOST);
  if (ends.some((end) => end.lostFailure === "used")) return stepJudgement("masked", EMPTY_PIPE);
  if (ends.some((end) => isHollow(end, questions))) return stepJudgement("masked", EMPTY_DOWNLOAD);

  const handedOn = deciding.some(
    ([, { kind }]) => kind !== "weak" && kind !== "environment" && kind !== "count" && kind !== "constant",
  );
  return handedOn ? stepJudgement("provable", CHANGES_NODE) : stepJudgement("weak", NOT_HANDED_ON);
}

const ONLY_READS: Advice = {
  reason: "the step only reads the node's state",
  hint: "specify a command that changes the node",
};
const CHANGES_NOTHING: Advice = { reason: "the step changes nothing", hint: "specify a command that changes the node" };
const CHANGES_NODE: Advice = { reason: "the step changes the node, and fails when the change fails", hint: "" };
const FAILURE_LOST: Advice = {
  reason: "the step exits 0 even when the change fails",
  hint: "remove the construct that hides the failure: `|| true`, `; true`, a pipe or `&`",
};
const EMPTY_PIPE: Advice = {
  reason: "the step exits 0 even when the command before the pipe fails",
  hint: "write the output to a file, then chain the next command with `&&`",
};
const EMPTY_DOWNLOAD: Advice = {
  reason: "the step exits 0 even when the download fails",
  hint: "download to a file, then chain the next command with `&&`",
};
const NOT_HANDED_ON: Advice = {
  reason: "the exit status does not come from the command that changes the node",
  hint: "end the step with the command that changes the node",
};

/** Returns whether an execution succeeded without changing anything, although a download failed. */
function isHollow(end: ShellExecution, questions: Questions): boolean {
  if (!succeeded(end) || end.changes.length > 0) return false;
  return [...end.answers].some(([key, answer]) => !answer && questions.get(key)?.kind === "download");
}

/**
 * Returns whether a condition decides the exit status: two executions that differ only in this condition end
 * differently.
 */
function decides(key: string, ends: readonly ShellExecution[]): boolean {
  const yes = ends.filter((end) => end.answers.get(key) === true);
  const no = ends.filter((end) => end.answers.get(key) === false);
  return yes.some((one) => no.some((other) => succeeded(one) !== succeeded(other) && agree(one, other, key)));
}

const agree = (one: ShellExecution, other: ShellExecution, except: string): boolean =>
  [...one.answers].every(([key, answer]) => key === except || (other.answers.get(key) ?? answer) === answer);

/**
 * Returns whether every successful execution relies on a negative result that could also mean that a daemon did not
 * respond.
 */
function silentPass(ends: readonly ShellExecution[], questions: Questions, deciding: Deciding): boolean {
  const keys = new Set(deciding.map(([key]) => key));
  return ends
    .filter(succeeded)
    .every((end) =>
      [...end.answers].some(([key, answer]) => !answer && keys.has(key) && questions.get(key)?.mayNotAnswer),
    );
}

const weakness = (deciding: Deciding): Advice | undefined => deciding.find(([, { advice }]) => advice)?.[1].advice;

const brief = (text: string): string => {
  const line = text.replace(/\s+/g, " ");
  return line.length > 60 ? `${line.slice(0, 59)}…` : line;
};
