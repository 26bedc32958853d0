import type { RunStopReason } from "../../../engine/run/stop-check.ts";
import { afterRepairOf, firstAdvice, withLead } from "../../../model/combine-advice.ts";
import { type Advice, adviceOf } from "../../../model/next-step.ts";
import { type CommandResult, EXIT } from "../../../output/result.ts";
import { actionCommand } from "../../../plan/actions/action-command.ts";
import { correctDrainStep } from "../../../plan/status/drain-cause.ts";
import { actionJson } from "./action-json.ts";
import { type ActionSummary, isNodeDone } from "./action-summary.ts";
import { renderAction } from "./render-action.ts";
import type { PreparedAction } from "./run-action.ts";

/** Builds the result of an operator's action. It exits with 4 if only unreachable nodes are missing. */
export function actionResult(
  summary: ActionSummary,
  prepared: PreparedAction,
  stop: RunStopReason | null,
): CommandResult {
  const exitCode = exitCodeOf(summary, stop);
  const next = exitCode === EXIT.ok ? [] : nextCommands(summary, prepared, stop);
  const view = { ...summary, stopped: stop && describeStop(stop), next };
  return { exitCode, document: actionJson(view), text: (paint) => renderAction(view, paint) };
}

function exitCodeOf({ nodes, detail, isDryRun }: ActionSummary, stop: RunStopReason | null): number {
  if (stop !== null || detail !== "") return EXIT.failed;
  const missing = nodes.filter((node) => !isNodeDone(node));
  if (isDryRun || missing.length === 0) return EXIT.ok;
  const isPartial = missing.length < nodes.length && missing.every(({ state }) => state === "unreachable");
  return isPartial ? EXIT.notObserved : EXIT.failed;
}

/** The same request continues with the nodes that are left, so it is always the last step. */
function nextCommands(
  { nodes, advice, driftedNode, awaitedNode }: ActionSummary,
  { request, logged }: PreparedAction,
  stop: RunStopReason | null,
): readonly Advice[] {
  const again: Advice = [{ do: "run", command: actionCommand(request.action.name, request.role, logged) }];
  const apply: Advice = driftedNode === null ? [] : [{ do: "apply", nodes: [driftedNode] }];
  const first = stop?.reason === "unrecorded" ? adviceOf(stop.hint) : firstAdvice(advice, apply);
  if (first.length > 0) return [first, again];

  const broken = nodes.find(({ state }) => state === "failed") ?? nodes.find(({ state }) => state === "unreachable");
  if (broken?.cause?.kind === "drain") return [withLead(`${correctDrainStep(broken.cause)}, then `, again)];
  if (broken?.cause?.kind === "unclassified-storage")
    return [withLead("classify that storage under the stack's data, merge and apply that, then ", again)];
  if (broken?.cause?.kind === "reboot-postponed")
    return [withLead(`wait until ${broken.node} has finished, then `, again)];

  const node = broken?.node ?? awaitedNode;
  return [node === null ? again : afterRepairOf(node, again)];
}

function describeStop(stop: RunStopReason): string {
  if (stop.reason === "unrecorded") return `${stop.code}: ${stop.message}`;
  if (stop.reason === "lock-lost") return `lock-lost: this run lost the fleet lock to ${stop.by}`;
  return "interrupted; no other run continues it";
}
