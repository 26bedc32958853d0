import { addToGroup } from "../kit/add-to-group.ts";
import type { NodeOutcome } from "../model/node/node-outcome.ts";
import { type Heartbeat, type NodeProxies, type NodeReport, nodeReportSchema } from "../model/observed/node-record.ts";
import { HEARTBEATS_FILE, liveReportPath } from "../model/observed/observed-layout.ts";
import type { StackReading } from "../model/observed/stack-reading.ts";
import { NO_FILES } from "../ports/no-files.ts";
import type { ObservedFiles, ObservedWrites } from "../ports/observed-store.ts";
import { mergedReport, type NewReport } from "./merge-report.ts";
import { isNewerHeartbeat, nextHeartbeat } from "./next-heartbeat.ts";
import { readObservedState } from "./read-observed-state.ts";
import { proxiesWrites } from "./reported-proxies.ts";
import { stackReadingWrites } from "./stack-readings.ts";
import { heartbeatsText, nodeReportText, pathsOfRemovedNodes } from "./stored-files.ts";

/** Collects a run's heartbeats and reports, and merges them with what others wrote to the `observed-live` branch. */
export class LiveBranchUpdates {
  readonly #nodes: Pick<ReadonlySet<string>, "has">;
  readonly #heartbeats = new Map<string, Heartbeat>();
  /** The heartbeat that each node had before this run contacted it. */
  readonly #seen = new Map<string, Heartbeat | undefined>();
  /** The reports of each node, oldest first. */
  readonly #reports = new Map<string, NewReport[]>();
  readonly #proxies = new Map<string, NodeProxies>();
  readonly #stacks = new Map<string, StackReading>();

  /** `nodes` are the nodes to keep. The files of all other nodes are deleted. */
  constructor(nodes: Pick<ReadonlySet<string>, "has">) {
    this.#nodes = nodes;
  }

  /** Records an attempt to contact a node. `at` is its time in RFC 3339 format. */
  heartbeat(outcome: NodeOutcome, at: string, before: Heartbeat | undefined): Heartbeat {
    const next = nextHeartbeat(before, { outcome, at, recheck: before?.recheck ?? null });
    if (!this.#seen.has(outcome.node)) this.#seen.set(outcome.node, before);
    this.#heartbeats.set(outcome.node, next);
    return next;
  }

  /** Carries a heartbeat over to a node's new name. */
  keep(node: string, heartbeat: Heartbeat): void {
    this.#heartbeats.set(node, heartbeat);
  }

  report(node: string, newReport: NewReport): void {
    addToGroup(this.#reports, node, newReport);
  }

  containers(node: string, { proxies, stacks }: Pick<NewReport, "proxies" | "stacks">): void {
    if (proxies !== undefined) this.#proxies.set(node, proxies);
    if (stacks !== undefined) this.#stacks.set(node, stacks);
  }

  /** Returns whether any collected report of a node covers a unit, or null if the node has no report. */
  comparedOn(node: string): NewReport["isCompared"] | null {
    const reports = this.#reports.get(node);
    return reports === undefined ? null : (unit) => reports.some(({ isCompared }) => isCompared(unit));
  }

  writes(files: ObservedFiles, now: Date): ObservedWrites {
    const writes = new Map<string, string | null>(pathsOfRemovedNodes(files, this.#nodes).map((path) => [path, null]));
    for (const [node, newReports] of this.#reports) {
      const stored = nodeReportSchema.safeParse(parsed(files, liveReportPath(node))).data;
      const report = newReports.reduce<NodeReport | undefined>(mergedReport, stored);
      if (report !== undefined) writes.set(liveReportPath(node), nodeReportText(report));
    }

    const heartbeats = heartbeatsIn(files);
    for (const [node, own] of this.#heartbeats)
      heartbeats.set(node, newerOf(heartbeats.get(node), own, this.#seen.get(node), now));
    for (const node of heartbeats.keys()) if (!this.#nodes.has(node)) heartbeats.delete(node);
    if (heartbeats.size > 0) writes.set(HEARTBEATS_FILE, heartbeatsText(heartbeats));
    return new Map([
      ...writes,
      ...proxiesWrites(files, this.#proxies, this.#nodes),
      ...stackReadingWrites(files, this.#stacks, this.#nodes, now),
    ]);
  }
}

/**
 * Merges this run's heartbeat with the stored one, since another run may have contacted or rechecked the node more
 * recently.
 */
function newerOf(there: Heartbeat | undefined, own: Heartbeat, seen: Heartbeat | undefined, now: Date): Heartbeat {
  if (there === undefined) return own;
  return isNewerHeartbeat(there, own, seen, now) ? there : { ...own, recheck: there.recheck ?? own.recheck };
}

/** Reads the stored heartbeats, skipping any that are damaged. */
function heartbeatsIn(live: ObservedFiles): Map<string, Heartbeat> {
  const paths = live.paths.filter((path) => path === HEARTBEATS_FILE);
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
