import type { RunContext } from "../../../engine/node/run-context.ts";
import type { Heartbeat, NodeProxies, NodeReport } from "../../../model/observed/node-record.ts";
import { HEARTBEATS_FILE, liveReportPath, UPDATES_FILE } from "../../../model/observed/observed-layout.ts";
import type { StackReading } from "../../../model/observed/stack-reading.ts";
import { isNewerHeartbeat } from "../../../observed/next-heartbeat.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { filesWithWrites } from "../../../observed/overlaid-files.ts";
import {
  type PendingUpdatesByNode,
  pendingUpdatesText,
  readPendingUpdates,
} from "../../../observed/pending-updates.ts";
import { readObservedState } from "../../../observed/read-observed-state.ts";
import { type MarkerInvalidation, markerInvalidationWrites } from "../../../observed/recorded-change.ts";
import { proxiesWrites } from "../../../observed/reported-proxies.ts";
import { stackReadingWrites } from "../../../observed/stack-readings.ts";
import { heartbeatsText, nodeReportText, pathsOfRemovedNodes } from "../../../observed/stored-files.ts";
import { NO_FILES } from "../../../ports/no-files.ts";
import type { ObservedFiles, ObservedWrites, WriteResult } from "../../../ports/observed-store.ts";
import type { AuditSaveResult, AuditScope } from "./audit-scope.ts";
import { driftWrites } from "./record-drift.ts";

/** The audit results to write to observed state. */
interface AuditResults {
  readonly heartbeats: ReadonlyMap<string, Heartbeat>;
  /** The heartbeats when the audit began. */
  readonly seen: ReadonlyMap<string, Heartbeat>;
  readonly reports: ReadonlyMap<string, NodeReport>;
  readonly updates: PendingUpdatesByNode;
  readonly proxies: ReadonlyMap<string, NodeProxies>;
  readonly stacks: ReadonlyMap<string, StackReading>;
  readonly doubts: readonly MarkerInvalidation[];
  readonly states: ObservedState["states"];
  /** The files of observed state when the audit began. */
  readonly observed: ObservedFiles;
  /** The start time of the audit, in RFC 3339 format. */
  readonly startedAt: string;
  readonly run: Pick<RunContext, "clock" | "runId">;
}

/**
 * Writes heartbeats and full reports to the `observed-live` branch, which has no history. Changes in drift are also
 * committed to the `observed` branch.
 */
export async function publishAudit(
  { state, store, main }: AuditScope,
  { heartbeats, seen, reports, updates, proxies, stacks, doubts, states, observed, startedAt, run }: AuditResults,
): Promise<AuditSaveResult> {
  if (store === null) return { ok: null, why: "this directory has no git history, so there is no record" };
  if (!main.is) return { ok: null, why: `${main.why}; the observed state is of main only` };

  const known = new Set(state.nodes.map(({ name }) => name));
  const live = await store.publish((files) =>
    liveWrites(files, { known, heartbeats, seen, reports, updates, proxies, stacks, now: run.clock.now() }),
  );

  const finder = { at: startedAt, run_id: run.runId, actor: "audit" };
  const drift = (files: ObservedFiles) =>
    new Map([
      ...driftWrites(files, reports.values(), state, { ...finder, states, now: run.clock.now() }),
      ...markerInvalidationWrites(files, doubts),
    ]);
  if (live.kind === "failed" || live.kind === "lock-lost" || drift(observed).size === 0) return toSaveResult(live);

  const edit = (files: ObservedFiles) => {
    const writes = drift(files);
    const pages =
      writes.size === 0 ? [] : main.pages(state, readObservedState(filesWithWrites(files, writes), live.files));
    return new Map([...writes, ...pages]);
  };
  return toSaveResult(await store.record(edit, { message: "observe: drift on nodes changed", lock: null }));
}

function toSaveResult(answer: WriteResult): AuditSaveResult {
  if (answer.kind === "recorded" || answer.kind === "unchanged") return { ok: true };
  if (answer.kind === "lock-lost") throw new Error("an audit takes no lock and cannot lose one");
  const { code, message, hint } = answer;
  return { ok: false, code, message, hint };
}

interface LiveUpdate extends Pick<AuditResults, "heartbeats" | "seen" | "reports" | "updates" | "proxies" | "stacks"> {
  readonly known: ReadonlySet<string>;
  readonly now: Date;
}

/** Merges the audit's results into the current live files. If two runs contacted a node, the later attempt wins. */
function liveWrites(
  live: ObservedFiles,
  { known, heartbeats, seen, reports, updates, proxies, stacks, now }: LiveUpdate,
): ObservedWrites {
  const before = readObservedState(NO_FILES, live);
  const merged = new Map([...before.heartbeats].filter(([node]) => known.has(node)));
  const writes = new Map([...proxiesWrites(live, proxies, known), ...stackReadingWrites(live, stacks, known, now)]);
  for (const [node, heartbeat] of heartbeats) {
    const other = before.heartbeats.get(node);
    if (other !== undefined && isNewerHeartbeat(other, heartbeat, seen.get(node), now)) continue;
    merged.set(node, heartbeat);
    const report = reports.get(node);
    if (report !== undefined) writes.set(liveReportPath(node), nodeReportText(report));
  }

  writes.set(HEARTBEATS_FILE, heartbeatsText(merged));
  if (updates.size > 0) {
    const stored = readPendingUpdates(
      live,
      [...known].map((name) => ({ name })),
    );
    writes.set(UPDATES_FILE, pendingUpdatesText(new Map([...stored, ...updates])));
  }

  for (const path of pathsOfRemovedNodes(live, known)) writes.set(path, null);
  return writes;
}
