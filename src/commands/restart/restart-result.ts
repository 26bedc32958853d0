import type { RestartRequest } from "../../engine/restart/run-restart.ts";
import type { RunStopReason } from "../../engine/run/stop-check.ts";
import { afterRepairOf, firstAdvice, withLead } from "../../model/combine-advice.ts";
import { type Advice, adviceOf } from "../../model/next-step.ts";
import { restartCommand } from "../../plan/restart/restart-command.ts";
import { isNodeDone, type RestartSummary } from "../../plan/restart/restart-summary.ts";
import { correctDrainStep } from "../../plan/status/drain-cause.ts";
import { renderRestart } from "../../render/restart/render-restart.ts";
import { restartJson } from "../json/restarts.ts";
import { type CommandResult, EXIT } from "../result.ts";

/** Builds the result of `restart` or `reboot`. It exits with 4 if only unreachable nodes are missing. */
export function restartResult(
  summary: RestartSummary,
  request: RestartRequest,
  stop: RunStopReason | null,
): CommandResult {
  const exitCode = exitCodeOf(summary, stop);
  const next = exitCode === EXIT.ok ? [] : nextCommands(summary, request, stop);
  const view = { ...summary, stopped: stop && describeStop(stop), next };
  return { exitCode, document: restartJson(view), text: (paint) => renderRestart(view, paint) };
}

function exitCodeOf({ nodes, detail, isDryRun }: RestartSummary, stop: RunStopReason | null): number {
  if (stop !== null || detail !== "") return EXIT.failed;
  const missing = nodes.filter((node) => !isNodeDone(node));
  if (isDryRun || missing.length === 0) return EXIT.ok;
  const isPartial = missing.length < nodes.length && missing.every(({ state }) => state === "unreachable");
  return isPartial ? EXIT.notObserved : EXIT.failed;
}

/** The same request continues with the nodes that are left, so it is always the last step. */
function nextCommands(
  { nodes, advice, driftedNode, awaitedNode }: RestartSummary,
  request: RestartRequest,
  stop: RunStopReason | null,
): readonly Advice[] {
  const again: Advice = [{ do: "run", command: restartCommand(request) }];
  const apply: Advice = driftedNode === null ? [] : [{ do: "apply", nodes: [driftedNode] }];
  const first = stop?.reason === "unrecorded" ? adviceOf(stop.hint) : firstAdvice(advice, apply);
  if (first.length > 0) return [first, again];
  const broken = nodes.find(({ state }) => state === "failed") ?? nodes.find(({ state }) => state === "unreachable");
  if (broken?.cause?.kind === "drain") return [withLead(`${correctDrainStep(broken.cause)}, then `, again)];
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
