import type { NodeAuthority, NodeFence, RunRecord } from "../../../src/model/node/node-facts.ts";
import type { Step, UnitRollback } from "../../../src/model/node/node-operation.ts";
import { NO_QUERIES } from "../../../src/model/node/node-query.ts";
import type { OwnedChange } from "../../../src/model/node/owned-resource.ts";
import { type ChangeVerdict, parseVerdict, renderChange } from "../../../src/shell/change-script.ts";
import { STEP_FUNCTIONS } from "../../../src/shell/functions/steps.ts";
import { type IdentityFacts, parseIdentity, renderIdentity } from "../../../src/shell/queries/identity.ts";
import { type Answer, answerOf } from "./real-shells.ts";

export interface Trial {
  readonly runId: string;
  readonly epoch: number;
  readonly seen: NodeFence | null;
  readonly lastRun?: RunRecord | null;
  readonly authority?: NodeAuthority;
  readonly steps: readonly Step[];
  readonly stepTimeoutMs?: number;
  readonly owned?: OwnedChange;
  readonly rollbacks?: readonly UnitRollback[];
}

export interface TrialResult {
  readonly verdict: ChangeVerdict | undefined;
  readonly facts: IdentityFacts;
  readonly answer: Answer;
}

/** Builds a step that runs one line of shell. */
export function commandStep(run: string, role = "role", needs: readonly string[] = [role]): Step {
  return { role, resource: `command:${run}`, needs, operations: [{ do: "run-command", run, creates: null }] };
}

export function changeBody(trial: Trial): string {
  const request = {
    runId: trial.runId,
    fence: {
      epoch: trial.epoch,
      seen: trial.seen,
      ...(trial.authority === undefined ? {} : { authority: trial.authority }),
      ...(trial.lastRun === undefined ? {} : { lastRun: trial.lastRun }),
    },
    steps: trial.steps,
    ...(trial.owned === undefined ? {} : { owned: trial.owned }),
    ...(trial.rollbacks === undefined ? {} : { rollbacks: trial.rollbacks }),
    queries: NO_QUERIES,
    stepTimeoutMs: trial.stepTimeoutMs ?? 20_000,
  };
  return `${STEP_FUNCTIONS}\n${renderChange(request, renderIdentity())}`;
}

/** Runs one change on this machine, with `directory` as the node's state directory. */
export async function tryChange(shell: readonly string[], directory: string, trial: Trial): Promise<TrialResult> {
  return resultOf(await answerOf(shell, changeBody(trial), directory));
}

export async function tryObserve(shell: readonly string[], directory: string): Promise<IdentityFacts> {
  return parseIdentity((await answerOf(shell, renderIdentity(), directory)).frame.sections);
}

function resultOf(answer: Answer): TrialResult {
  const { sections } = answer.frame;
  return { verdict: parseVerdict(sections), facts: parseIdentity(sections), answer };
}
