import type { NodeOutcome } from "../model/node/node-outcome.ts";
import { type Heartbeat, type NodeReport, nodeReportSchema } from "../model/observed/node-record.ts";
import { HEARTBEATS, liveReportPath } from "../model/observed/observed-layout.ts";
import { NO_FILES } from "../ports/no-files.ts";
import type { ObservedFiles, ObservedWrites } from "../ports/observed-store.ts";
import { mergedReport, type NewReport } from "./merge-report.ts";
import { isOvertaken, nextHeartbeat } from "./next-heartbeat.ts";
import { readObservedState } from "./read-observed-state.ts";
import { forgotten, heartbeatsText, nodeReportText } from "./stored-files.ts";

interface LiveReport {
  readonly node: string;
  readonly newReport: NewReport;
}

/** What a run has for `observed-live` (DESIGN §4): signs of life and reports, on top of what others put there. */
export class LiveNotes {
  readonly #nodes: Pick<ReadonlySet<string>, "has">;
  readonly #heartbeats = new Map<string, Heartbeat>();
  readonly #reports: LiveReport[] = [];

  /** `nodes`: of all others what is there goes. */
  constructor(nodes: Pick<ReadonlySet<string>, "has">) {
    this.#nodes = nodes;
  }

  /** `at`: RFC 3339, when the node was last tried. */
  heartbeat(outcome: NodeOutcome, at: string, before: Heartbeat | undefined): Heartbeat {
    const next = nextHeartbeat(before, { outcome, at, recheck: before?.recheck ?? null });
    this.#heartbeats.set(outcome.node, next);
    return next;
  }

  /** As it was known under another name. */
  keep(node: string, heartbeat: Heartbeat): void {
    this.#heartbeats.set(node, heartbeat);
  }

  report(node: string, newReport: NewReport): void {
    this.#reports.push({ node, newReport });
  }

  /** In the order in which they were made. */
  reports(): readonly LiveReport[] {
    return this.#reports;
  }

  writes(files: ObservedFiles, now: Date): ObservedWrites {
    const writes = new Map<string, string | null>(forgotten(files, this.#nodes).map((path) => [path, null]));
    const reports = new Map<string, NodeReport>();
    for (const { node, newReport } of this.#reports) {
      const before = reports.get(node) ?? nodeReportSchema.safeParse(parsed(files, liveReportPath(node))).data;
      reports.set(node, mergedReport(before, newReport));
    }
    for (const [node, report] of reports) writes.set(liveReportPath(node), nodeReportText(report));
    const heartbeats = heartbeatsIn(files);
    for (const [node, own] of this.#heartbeats) heartbeats.set(node, newerOf(heartbeats.get(node), own, now));
    for (const node of heartbeats.keys()) if (!this.#nodes.has(node)) heartbeats.delete(node);
    if (heartbeats.size > 0) writes.set(HEARTBEATS, heartbeatsText(heartbeats));
    return writes;
  }
}

/** Somebody else may have asked the node after us, or its verdict's recheck. */
function newerOf(there: Heartbeat | undefined, own: Heartbeat, now: Date): Heartbeat {
  if (there === undefined) return own;
  return isOvertaken(own.attempted_at, there.attempted_at, now)
    ? there
    : { ...own, recheck: there.recheck ?? own.recheck };
}

/** One that is damaged does not silence the others. */
function heartbeatsIn(live: ObservedFiles): Map<string, Heartbeat> {
  const paths = live.paths.filter((path) => path === HEARTBEATS);
  return new Map(
    readObservedState(NO_FILES, { commit: live.commit, paths, read: (path) => live.read(path) }).heartbeats,
  );
}

function parsed(files: ObservedFiles, path: string): unknown {
  try {
    return JSON.parse(files.read(path) ?? "null");
  } catch {
    return null;
  }
}
