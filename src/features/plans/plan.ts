import type { DesiredState } from "../../desired/desired-state.ts";
import type { PlanDocument, PlanFinding } from "../../model/document/plan-document.ts";
import { formatAdvice, formatCommand } from "../../model/next-step.ts";
import { FLEET_STATE_FILE } from "../../model/observed/observed-layout.ts";
import { isExceptedFromFreeze } from "../../observed/freeze.ts";
import { pickJsonFields } from "../../output/json/fields.ts";
import { reconcileJson } from "../../output/json/runs.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import { boardExitCode, boardOf } from "../../plan/fleet/board.ts";
import type { MergeRefusal } from "../../plan/fleet/merge-fence.ts";
import type { Repository, RepositoryStatus } from "../../ports/repository.ts";
import { modelOf } from "../../resources/compose/compose-spec.ts";
import { presentStack } from "../../resources/compose/find-stack.ts";
import { declarationOf } from "../../units/index.ts";
import { checkGenerationFence } from "../../workspace/check-merge-fence.ts";
import { commitCommand, deployCommands, howToReachMainHint } from "../../workspace/next-step-to-main.ts";
import { boardJson } from "../board/board-json.ts";
import { FAULT_HINT, parseFaults } from "./document/simulated-faults.ts";
import {
  type PlanOrRefusal,
  type PlanPorts,
  type PlanRequest,
  type PlanWithInputs,
  planDocumentOf,
} from "./plan-document-of.ts";
import { simulateReconcile } from "./predict/simulate.ts";
import { renderBriefPlan } from "./terminal/brief-plan.ts";
import { type PlanView, renderPlan } from "./terminal/render-plan.ts";
import { renderSimulation } from "./terminal/render-simulation.ts";
import { warnOfUnusedStacks } from "./unused-stacks.ts";

/** Runs `plan`, which shows what a merge would do. It exits with 2 if the plan is blocked. */
export async function runPlan(ports: PlanPorts, request: PlanRequest, view: PlanView): Promise<CommandResult> {
  const answer = await readPlan(ports, request);
  if ("refusal" in answer) return refused(answer.refusal, answer.exitCode);
  const { document, made } = answer;
  if (made === null) return planResult(document, view);

  const readBase = () => ports.repository.at(document.base?.commit ?? "HEAD");
  const warnings = [...document.warnings, ...(await warnOfUnusedStacks(made.files, readBase))];
  const next = nextStep(made.repositoryStatus, document);
  return planResult(
    { ...document, warnings },
    { ...view, next, unchecked: listUncheckedServices(document, made.state) },
  );
}

/** Databases and jobs are left out, because they end if they cannot work. */
function listUncheckedServices({ units }: PlanDocument, state: DesiredState): ReadonlySet<string> {
  const stacks = units
    .flatMap(({ unit }) => declarationOf(unit, state)?.resources ?? [])
    .flatMap((resource) => presentStack(resource) ?? []);
  return new Set(
    stacks.flatMap((stack) =>
      modelOf(stack)
        .services.filter(({ hasHealthCheck, isJob, isDatabase }) => !hasHealthCheck && !isJob && !isDatabase)
        .map(({ name }) => `compose:${stack.name}/${name}`),
    ),
  );
}

/** Suggests the next command towards applying the plan: commit, get it onto main, or reconcile. */
function nextStep(repositoryStatus: RepositoryStatus, { counts, freeze, units }: PlanDocument): string | null {
  const isFrozen = freeze !== undefined && !units.some(({ unit }) => isExceptedFromFreeze(freeze, unit));
  const commit = commitCommand(repositoryStatus);
  const deploy = isFrozen || counts.units === 0 ? [] : deployCommands(repositoryStatus);
  if (commit !== null) return [commit, ...deploy].join(" && ");
  if (repositoryStatus.unpushed && deploy.length > 0) return deploy.join(" && ");

  return (
    howToReachMainHint(repositoryStatus) ??
    (counts.units === 0 ? null : isFrozen ? formatCommand("unfreeze") : formatCommand("reconcile"))
  );
}

/** Computes the plan of the working tree, with the checks that the next run would make if that is main. */
export async function readPlan(ports: PlanPorts, request: PlanRequest): Promise<PlanOrRefusal> {
  const answer = await planDocumentOf(ports, request);
  return "refusal" in answer || request.base !== null ? answer : fencedPlan(answer, ports.repository);
}

function planResult(document: PlanDocument, view: PlanView): CommandResult {
  return {
    exitCode: document.blocks.length > 0 ? EXIT.refused : EXIT.ok,
    document,
    text: (paint) => (paint.isBrief ? renderBriefPlan : renderPlan)(document, paint, view),
  };
}

/**
 * Runs `plan --simulate`, which simulates the merge run with injected faults. It exits with 64 for an unknown fault and
 * 2 if the plan is blocked.
 */
export async function runSimulation(
  ports: Omit<PlanPorts, "open">,
  request: PlanRequest,
  text: string,
): Promise<CommandResult> {
  const answer = await readPlan({ ...ports, open: null }, { ...request, needsAllRoles: true });
  if ("refusal" in answer) return refused(answer.refusal, answer.exitCode);

  const { document, made } = answer;
  if (made === null || document.blocks.length > 0) return planResult(document, { diff: false });

  const faults = parseFaults(text, new Set(made.state.nodes.map(({ name }) => name)));
  if ("problem" in faults) {
    return refused({ code: "unknown-fault", message: faults.problem, hint: FAULT_HINT }, EXIT.usage);
  }

  const commit = document.head.commit ?? "0".repeat(40);
  const { state, input, observed, live } = made;
  const { runs, observedState } = await simulateReconcile({ ...input, state, commit, observed, live, faults });
  const desired = { source: "main" as const, branch: "simulated", commit: document.head.commit, unmerged: false };
  const board = boardOf(state, observedState, input.now, desired);

  return {
    exitCode: EXIT.ok,
    document: {
      simulated: text,
      runs: runs.map((run) => ({
        run_id: run.run_id,
        rollouts: run.rollouts.map((rollout) => pickJsonFields(rollout, "id", "events")),
        result: run.result && reconcileJson(run.result),
      })),
      board: boardJson(board),
    },
    text: (paint) => renderSimulation({ simulated: text, runs, board, boardExit: boardExitCode(board) }, paint),
  };
}

/**
 * Adds the generation check that the next run would make to a plan of main itself. Uncommitted changes, older commits
 * and other branches are left unchanged.
 */
async function fencedPlan(
  planned: PlanWithInputs,
  repository: Pick<Repository, "lineage" | "at">,
): Promise<PlanWithInputs> {
  const { document, made } = planned;
  const { commit } = document.head;
  if (made === null || commit === null || !made.repositoryStatus.merged) return planned;

  const { refusal } = await checkGenerationFence(repository, { state: made.state, commit }, made.input.observedState);
  if (refusal === null) return planned;
  // An older checkout of main is harmless. Only a tip that does not descend from the last run indicates rewritten
  // history.
  if (refusal.code === "not-descending" && made.repositoryStatus.behind) return planned;

  const isOfRecord = refusal.code === "record-damaged" || refusal.code === "record-newer";
  if (refusal.code !== "shallow-clone")
    return blocked(planned, refusal, isOfRecord ? FLEET_STATE_FILE : "roster/fleet.yaml");

  // A shallow clone cannot decide this, so it is only a warning. The clone that reconciles may have the full history.
  const finding: PlanFinding = findingOf(refusal, null);
  return { document: { ...document, warnings: [...document.warnings, finding] }, made };
}

function blocked({ document, made }: PlanWithInputs, refusal: MergeRefusal, file: string): PlanWithInputs {
  return { document: { ...document, blocks: [...document.blocks, findingOf(refusal, file)] }, made };
}

function findingOf({ code, message, hint }: MergeRefusal, file: string | null): PlanFinding {
  return { code, message, hint: formatAdvice(hint), file, line: null };
}
