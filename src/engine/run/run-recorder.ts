import type { Node } from "../../desired/desired-state.ts";
import { addressesOf } from "../../desired/node-address.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { Reconciled } from "../../model/observed/node-record.ts";
import { segmentPath } from "../../model/observed/observed-layout.ts";
import type { NewRolloutEvent, RolloutEventBody } from "../../model/observed/rollout-event.ts";
import { rolloutId } from "../../model/unit.ts";
import { appendEvents } from "../../observed/append-events.ts";
import { driftEvents, type FoundDrift, foundDrift } from "../../observed/found-drift.ts";
import { LiveNotes } from "../../observed/live-branch.ts";
import { mergedReport, type NewReport } from "../../observed/merge-report.ts";
import { type ObservedState, type Renamed, renamedNodes } from "../../observed/observed-state.ts";
import { overlaid } from "../../observed/overlaid-files.ts";
import type { ReadBefore } from "../../observed/read-cache.ts";
import { readObservedState } from "../../observed/read-observed-state.ts";
import {
  affectedIn,
  applyChange,
  changedFiles,
  doubtfulMarkers,
  type RecordedChange,
  type WorkingState,
  workingCopy,
} from "../../observed/recorded-change.ts";
import { unitOfItem } from "../../observed/recorded-items.ts";
import { forgotten } from "../../observed/stored-files.ts";
import { type Notification, runNotifications } from "../../plan/rollout/notifications.ts";
import type { Clock } from "../../ports/clock.ts";
import type {
  HeldLock,
  ObservedFiles,
  ObservedStore,
  ObservedWrites,
  WriteResult,
} from "../../ports/observed-store.ts";
import type { Secrets } from "../../ports/secrets.ts";
import { recordedWords } from "../node/masked.ts";
import { heldAgainst } from "../node/node-report.ts";
import type { NodeCheck } from "../visit/node-check.ts";

/** Whose ledger it is, and what it may say. */
export interface RecorderContext {
  readonly runId: string;
  /** Who stands behind the run, on every event. */
  readonly actor: string;
  readonly clock: Clock;
  readonly secrets: Pick<Secrets, "redact">;
  /** null: nothing excludes another run, and no record is bound to it. */
  readonly lock: HeldLock | null;
  readonly nodes: readonly Node[];
  /** They are main's roster: files of others leave the observed refs. */
  readonly isMain: boolean;
  /** Pages that are made from the record, by their path; left out: none is written. */
  readonly pages?: (observedState: ObservedState) => ReadonlyMap<string, string>;
  /** Is told what this run did, as soon as it is recorded. */
  readonly notify?: (notifications: readonly Notification[]) => void;
}

/** Who is on a branch alone says nothing of those who are on main. */
const EVERYBODY = { has: () => true };

interface OwnLog {
  readonly unit: string;
  readonly digest: string;
  /** All that this run ever appended, in order: what its segment lacks of them is not recorded yet. */
  readonly events: NewRolloutEvent[];
  /** How many of them others were told of. */
  told: number;
}

/**
 * What a run knows and has to write (DESIGN §4). It begins with what the refs say; what the run finds out is part of
 * {@link record} at once, and of the refs with the next {@link flush}, which also brings what others wrote: signals.
 */
export class RunRecorder {
  readonly #store: ObservedStore;
  readonly #context: RecorderContext;
  readonly #live: LiveNotes;
  #liveFiles: ObservedFiles;
  readonly #addresses: ReadonlyMap<string, string>;
  /** Each flush reads the record anew, of which hardly anything has changed. */
  readonly #before: ReadBefore = new Map();
  readonly #logs = new Map<string, OwnLog>();
  #changes: RecordedChange[] = [];
  #found: FoundDrift[] = [];
  #known: WorkingState;
  #flushedAt: Date;
  #revision = 0;

  private constructor(store: ObservedStore, context: RecorderContext, observed: ObservedFiles, live: ObservedFiles) {
    this.#store = store;
    this.#context = context;
    this.#addresses = addressesOf(context.nodes);
    this.#live = new LiveNotes(context.isMain ? this.#addresses : EVERYBODY);
    this.#liveFiles = live;
    this.#known = workingCopy(readObservedState(observed, live, this.#before));
    this.#flushedAt = context.clock.now();
    if (context.isMain) for (const one of renamedNodes(this.#known, context.nodes)) this.#rename(one);
  }

  #rename(renamed: Renamed): void {
    const { node, report } = renamed;
    this.#change({ kind: "renamed", ...renamed });
    const heartbeat = report === null ? undefined : this.#known.heartbeats.get(report);
    if (heartbeat === undefined) return;
    this.#known.heartbeats.set(node, heartbeat);
    this.#live.keep(node, heartbeat);
  }

  static async open(store: ObservedStore, context: RecorderContext): Promise<RunRecorder> {
    const { observed, live } = await store.read();
    return new RunRecorder(store, context, observed, live);
  }

  /** As the refs said when they were last read, and all that this run has found out since. */
  get observedState(): ObservedState {
    return this.#known;
  }

  /** Another one whenever {@link record} has changed. */
  get revision(): number {
    return this.#revision;
  }

  /** When the refs were last written or read anew. */
  get flushedAt(): Date {
    return this.#flushedAt;
  }

  append(unit: string, digest: string, body: RolloutEventBody): void {
    const id = rolloutId(unit, digest);
    const { runId, actor, clock, secrets } = this.#context;
    const event: NewRolloutEvent = {
      // Why a run ended is one of our codes.
      ...(body.event === "run-ended" ? body : recordedWords(body, secrets)),
      at: clock.now().toISOString(),
      run_id: runId,
      actor,
    };
    // An earlier process of this run may have begun the log.
    const own = this.#logs.has(id) ? [] : (this.#known.rollouts.get(id) ?? []).filter((one) => one.run_id === runId);
    const log = this.#logs.get(id) ?? { unit, digest, events: own, told: own.length };
    this.#logs.set(id, log);
    log.events.push(event);
    this.#revision += 1;
    placeEvent(this.#known, id, event);
  }

  /** What a visit has to say of a unit there (DESIGN §3.4). `machineId`: who answered; left out: as it is known. */
  mark(node: string, marker: Marker, machineId?: string | null): void {
    const change = { kind: "marker" as const, node, marker };
    this.#change(machineId === undefined ? change : { ...change, machineId });
    if (marker.run_id === this.#context.runId) this.#castDoubt(node, marker);
  }

  #castDoubt(visited: string, { unit, address }: Pick<Marker, "unit" | "address">): void {
    const doubts = doubtfulMarkers(this.#known, { visited, unit, address }, this.#addresses);
    for (const doubt of doubts) this.#change(doubt);
  }

  markerOn(node: string, unit: string): Marker | undefined {
    return this.#known.states.get(node)?.markers.find((marker) => marker.unit === unit);
  }

  /** The node was read just now. */
  report(node: string, newReport: NewReport): void {
    const held = heldAgainst(newReport, this.#known);
    const { reports, states } = this.#known;
    const at = this.#context.clock.now().toISOString();
    const seen = mergedReport(reports.get(node), held);
    this.#found.push(...foundDrift(reports.get(node), seen, states.get(node)?.markers ?? [], at));
    this.#change({ kind: "looked", node, newReport: held });
    this.#live.report(node, held);
    const address = this.#addresses.get(node) ?? "";
    for (const unit of new Set(newReport.report.items.map(unitOfItem))) this.#castDoubt(node, { unit, address });
  }

  /** All that one look says. */
  recordCheck({ node, newReport, outcome }: Pick<NodeCheck, "node" | "newReport" | "outcome">): void {
    if (newReport !== null) this.report(node, newReport);
    this.heartbeat(outcome ?? { node, outcome: "converged", message: "" });
  }

  /** The node was tried just now, with this outcome. */
  heartbeat(outcome: NodeOutcome): void {
    const clean = recordedWords(outcome, this.#context.secrets);
    const before = this.#known.heartbeats.get(outcome.node);
    const at = this.#context.clock.now().toISOString();
    this.#revision += 1;
    this.#known.heartbeats.set(outcome.node, this.#live.heartbeat(clean, at, before));
  }

  /** Whether any of these nodes answered the last time, or was never asked. */
  mayAnswer(nodes: readonly string[]): boolean {
    return nodes.some((node) => (this.#known.heartbeats.get(node)?.failing_since ?? null) === null);
  }

  /** What is carried out from now on (DESIGN §3.1): set when a run starts. */
  reconciled(reconciled: Reconciled): void {
    this.#change({ kind: "reconciled", reconciled });
  }

  /** Nodes whose visit came to an end that the refs do not have. */
  unrecorded(): readonly string[] {
    const visited = this.#changes.flatMap((change) =>
      change.kind === "marker" && change.machineId !== undefined ? change.node : [],
    );
    return [...new Set(visited)].sort();
  }

  /** One commit with all that is new, or none; then what others wrote is known too. `message`: the commit's subject. */
  async flush(message: string): Promise<WriteResult> {
    let taken = { changes: 0, found: 0 };
    const answer = await this.#store.record(
      (files) => {
        taken = { changes: this.#changes.length, found: this.#found.length };
        return this.#writes(files);
      },
      { message, lock: this.#context.lock },
    );
    if (answer.kind === "recorded" || answer.kind === "unchanged") {
      this.#refresh(answer.files, taken);
      this.#notify();
    }
    return answer;
  }

  #notify(): void {
    const { notify, runId } = this.#context;
    if (notify === undefined) return;
    for (const [id, log] of this.#logs) {
      const { notifications, own } = runNotifications(this.#known.rollouts.get(id) ?? [], runId, log.told);
      log.told = own;
      if (notifications.length > 0) notify(notifications);
    }
  }

  /** Heartbeats and full reports to `observed-live`: at the end of a run, and wherever it is worth a push. `isLast`: nothing is recorded after it. */
  async publish(isLast = false): Promise<WriteResult> {
    const writes = (files: ObservedFiles) => this.#live.writes(files, this.#context.clock.now());
    const answer = await this.#store.publish(writes, isLast ? this.#context.lock : null);
    if (answer.kind === "recorded" || answer.kind === "unchanged") this.#liveFiles = answer.files;
    return answer;
  }

  #change(change: RecordedChange): void {
    this.#changes.push(change);
    this.#revision += 1;
    applyChange(this.#known, change);
  }

  #writes(files: ObservedFiles): ObservedWrites {
    const affected = affectedIn(files, this.#changes);
    for (const change of this.#changes) applyChange(affected, change);
    const writes = new Map<string, string | null>(changedFiles(affected));
    for (const { unit, digest, events } of this.#logs.values()) {
      const missing = events.slice(linesIn(files, segmentPath(unit, digest, this.#context.runId)));
      for (const [path, text] of appendEvents(files, unit, digest, this.#context.runId, missing))
        writes.set(path, text);
    }
    if (this.#found.length > 0) {
      const { runId: run_id, actor, clock } = this.#context;
      for (const [path, text] of driftEvents(overlaid(files, writes), this.#found, { run_id, actor }, clock.now()))
        writes.set(path, text);
    }
    for (const path of forgotten(files, this.#context.isMain ? this.#addresses : EVERYBODY)) writes.set(path, null);
    const { pages } = this.#context;
    const hasNews = [...writes].some(([path, text]) => (files.read(path) ?? null) !== text);
    // Only beside other news: a board that says the same a day later is none.
    if (pages === undefined || !hasNews) return writes;
    return new Map([...writes, ...pages(readObservedState(overlaid(files, writes), this.#liveFiles, this.#before))]);
  }

  #refresh(files: ObservedFiles, taken: { readonly changes: number; readonly found: number }): void {
    this.#changes = this.#changes.slice(taken.changes);
    this.#found = this.#found.slice(taken.found);
    this.#flushedAt = this.#context.clock.now();
    const own = this.#known;
    // Nobody wrote, and what this run has to say was nothing new: reading it all again would give the same.
    if (files.commit !== null && files.commit === own.commit) return;
    this.#revision += 1;
    this.#known = workingCopy(readObservedState(files, this.#liveFiles, this.#before));
    for (const [node, heartbeat] of own.heartbeats) this.#known.heartbeats.set(node, heartbeat);
    this.#overlayLive();
    for (const change of this.#changes) applyChange(this.#known, change);
    for (const [id, { unit, digest, events }] of this.#logs) {
      const recorded = linesIn(files, segmentPath(unit, digest, this.#context.runId));
      for (const event of events.slice(recorded)) placeEvent(this.#known, id, event);
    }
  }

  #overlayLive(): void {
    for (const { node, newReport } of this.#live.reports())
      applyChange(this.#known, { kind: "looked", node, newReport });
  }
}

/** Its place is only supposed: it is given anew when it is recorded. */
function placeEvent({ rollouts }: WorkingState, id: string, event: NewRolloutEvent): void {
  const log = rollouts.get(id) ?? [];
  rollouts.set(id, log);
  log.push({ ...event, seq: (log.at(-1)?.seq ?? 0) + 1 });
}

function linesIn(files: ObservedFiles, path: string): number {
  return files.paths.includes(path) ? (files.read(path) ?? "").split("\n").length - 1 : 0;
}
