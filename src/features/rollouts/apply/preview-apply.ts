import { contentDiffs } from "../../../engine/node/content-diffs.ts";
import { affectedRoles } from "../../../engine/node/node-work.ts";
import type { ObservedNode } from "../../../engine/node/observe-node.ts";
import { driftReport } from "../../../engine/node/observe-node.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import type { CheckResult } from "../../../engine/run/check.ts";
import { checkOutcome } from "../../../engine/run/check.ts";
import { describeStoppedChanges } from "../../../engine/visit/describe-stop.ts";
import { uncontactedNodeCheck } from "../../../engine/visit/node-check.ts";
import type { NodeOutcome } from "../../../model/node/node-outcome.ts";
import { itemName } from "../../../model/node/resource-name.ts";
import { filesWithWrites } from "../../../observed/overlaid-files.ts";
import { unitOfItem } from "../../../observed/recorded-items.ts";
import type { DriftEntry } from "../../../plan/drift/drift.ts";
import { findStops, listStoppedChanges } from "../../../plan/drift/stops.ts";
import type { ObservedFiles, ObservedStore, ObservedWrites, WriteResult } from "../../../ports/observed-store.ts";
import { NO_PROGRESS } from "../../../ports/progress.ts";
import type { RecordedApplyRequest } from "./apply-recorded.ts";
import { applyRecorded } from "./apply-recorded.ts";
import type { DeferredUnit } from "./apply-turns.ts";
import type { PreviewLog } from "./preview-visits.ts";
import { PreviewVisits } from "./preview-visits.ts";
/** What `apply` would do now, if every step succeeded. */
export interface ApplyPreview extends CheckResult {
  readonly visits: readonly { readonly node: string; readonly unit: string }[];
  /** The units that are due on these nodes and would not be applied. */
  readonly held: readonly DeferredUnit[];
  /** Whether `apply` would change nothing, because other nodes must go first. */
  readonly isRefused: boolean;
  /** The drain commands, such as `drain out web-01`, each with the node that would run it. */
  readonly drains: PreviewLog["commands"];
}

/**
 * Runs the real `apply` with visits that change nothing, so that there is no second implementation to disagree with it.
 * The recorder must write to {@link unwrittenStore}.
 */
export async function previewApply(
  request: RecordedApplyRequest,
  run: RunContext,
  diff: boolean,
): Promise<ApplyPreview> {
  const { state, secrets, recorder, nodes, units } = request;
  const log: PreviewLog = { visits: [], commands: [] };
  const visits = new PreviewVisits(
    { state, secrets, observedState: recorder.observedState, now: run.clock.now() },
    log,
  );
  run.progress.event({ kind: "begin", task: "check", nodes });

  const result = await applyRecorded(request, { ...run, progress: NO_PROGRESS }, visits);
  const isRefused = result.kind === "refused";
  const applied = new Map((result.kind === "applied" ? result.outcomes : []).map((outcome) => [outcome.node, outcome]));
  const visited = Map.groupBy(log.visits, ({ observed }) => observed.work.node.name);
  const waiting = Map.groupBy(result.held, ({ node }) => node);
  const read = nodes.filter((node) => applied.get(node)?.outcome !== "skipped");
  const checks = new Map((await visits.checks.check(read, run)).map((check) => [check.node, check]));

  const observations: ObservedNode[] = [];
  const outcomes = nodes.map((node): NodeOutcome => {
    const whole = visits.checks.observation(node);
    const left = checks.has(node) ? checks.get(node)?.outcome : applied.get(node);
    if (left || whole?.kind !== "observed") return left ?? uncontactedNodeCheck(node).outcome;

    const own = visited.get(node) ?? [];
    const held = waiting.get(node) ?? [];
    const decided = new Set([...own, ...held].map(({ unit }) => unit));
    const others = whole.observed.entries.filter(
      ({ item }) => !isRefused && !decided.has(unitOfItem(item)) && units?.has(unitOfItem(item)) !== false,
    );

    const previews = own.map(({ observed }) => previewStop(observed));
    const entries = [...others, ...previews.flatMap((preview) => preview.entries)];
    const observed = {
      ...whole.observed,
      entries: [...new Map(entries.map((entry) => [`${entry.item.role} ${entry.item.resource.id}`, entry])).values()],
    };
    observations.push(observed);

    const found = checkOutcome(observed);
    const waits = held.map(({ unit, why }) => `${unit} waits: ${why}`);
    const stops = previews.map((preview) => preview.message);
    const message = [found.message, ...stops, applied.get(node)?.message ?? waits.join("; ")]
      .filter(Boolean)
      .join("; ");
    return { node, outcome: held.length > 0 ? "not-converged" : found.outcome, message };
  });
  for (const { node, outcome } of outcomes) run.progress.event({ kind: "finished", node, outcome });

  return {
    reports: observations.map((observed) => driftReport(observed, run, { dryRun: true })),
    outcomes,
    visits: log.visits.map(({ unit, observed }) => ({ node: observed.work.node.name, unit })),
    held: result.held,
    isRefused,
    drains: log.commands,
    ...(diff && {
      diffs: await contentDiffs(
        observations.map((observed) => ({ kind: "observed", observed })),
        run,
      ),
    }),
  };
}

/** Leaves out the changes of a visit that an error is certain to stop, and names them instead. */
function previewStop({ entries, work }: ObservedNode): { entries: readonly DriftEntry[]; message: string } {
  const roles = affectedRoles(work);
  const [error] = findStops(entries, roles).final;
  const stopped = listStoppedChanges(entries, roles);
  if (error === undefined || stopped.length === 0) return { entries, message: "" };

  return {
    entries: entries.filter((entry) => !stopped.includes(entry)),
    message: `${itemName(error.item)} has an error; ${describeStoppedChanges(stopped)}`,
  };
}

/** Returns a store that starts with these files, and keeps every write in memory. */
export function unwrittenStore(stored: Awaited<ReturnType<ObservedStore["read"]>>): ObservedStore {
  const files = { observed: { ...stored.observed, commit: null } as ObservedFiles, live: stored.live };
  const write = async (
    branch: keyof typeof files,
    edit: (files: ObservedFiles) => ObservedWrites,
  ): Promise<WriteResult> => {
    files[branch] = filesWithWrites(files[branch], edit(files[branch]));
    return { kind: "recorded", files: files[branch] };
  };

  return {
    read: async () => files,
    record: (edit) => write("observed", edit),
    publish: (edit) => write("live", edit),
    lock: () => Promise.reject(new Error("a dry run takes no lock")),
    objection: async () => null,
  };
}
