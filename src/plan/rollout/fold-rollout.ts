import { OTHER_CAUSE } from "../../model/node/failure-cause.ts";
import { isFinalOutcome, OUTCOMES } from "../../model/node/node-outcome.ts";
import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import { rolloutId } from "../../model/unit.ts";
import { isContinuousUnit } from "../../units/kinds.ts";
import { applySignal, checkSignal, namesToRetry, needsReason } from "./fold-rollout-signal.ts";
import type { Rollout, RolloutFailure, RolloutNode, RolloutState } from "./rollout.ts";
import type { RolloutDraft } from "./rollout-draft.ts";

export { checkSignal } from "./fold-rollout-signal.ts";

type Created = Extract<RolloutEvent, { event: "created" }>;
type NodeEvent = Extract<RolloutEvent, { event: `node-${string}` }>;

/**
 * Replays an event log into the rollout's state, in linear time and without throwing. Returns null if no waves were
 * ever formed.
 */
export function foldRollout(events: readonly RolloutEvent[]): Rollout | null {
  const known = folded.get(events);
  if (known?.length === events.length) return known.rollout;
  const rollout = fold(events);
  folded.set(events, { length: events.length, rollout });
  return rollout;
}

/**
 * Caches replayed logs, which status, board and metrics all request. Logs only grow, so their length identifies the
 * version.
 */
const folded = new WeakMap<readonly RolloutEvent[], { readonly length: number; readonly rollout: Rollout | null }>();

function fold(events: readonly RolloutEvent[]): Rollout | null {
  const draft = events.reduce(applyEventToDraft, null);
  if (draft === null) return null;
  const { supersededBy, digests: _, begun: __, due: ___, ...rollout } = draft;
  return { ...rollout, ...rolloutState(draft, supersededBy) };
}

const INFORMATIONAL = ["drift-found", "remark", "secrets-rotated", "witnesses"] as const;
type InformationalEvent = Extract<RolloutEvent, { event: (typeof INFORMATIONAL)[number] }>;

function isInformational(event: RolloutEvent): event is InformationalEvent {
  return INFORMATIONAL.some((name) => name === event.event);
}

/** Applies one event to a rollout draft, modifying the draft in place. */
export function applyEventToDraft(before: RolloutDraft | null, event: RolloutEvent): RolloutDraft | null {
  const draft = event.event === "created" ? withWaves(event, before) : before;
  if (draft === null) return null;
  if (event.event === "remark" && event.kind === "stopped") draft.stopped.set(event.node, event);
  if (isInformational(event)) return draft;

  if (event.event !== "created") advance(draft, event);
  return Object.assign(draft, { lastSeq: Math.max(draft.lastSeq, event.seq), lastAt: event.at });
}

/**
 * Starts a new round of waves, keeping signals and failures. The log is untrusted, so an inconsistent event is ignored.
 */
function withWaves(event: Created, before: RolloutDraft | null): RolloutDraft | null {
  const { unit, digest, round, generation, commit, strategy, waves, reasons, targets } = event;
  const listed = waves.flat();
  const inWaves = new Set(listed);
  const isWhole = listed.length === targets.length && inWaves.size === listed.length;
  const isOther = before !== null && (before.unit !== unit || before.digest !== digest);
  if (isOther || !isWhole || targets.length === 0 || targets.some(({ node }) => !inWaves.has(node))) return before;

  const digests = before?.digests ?? new Map<string, string>();
  for (const target of targets) digests.set(target.node, target.digest);

  return {
    id: rolloutId(unit, digest),
    unit,
    digest,
    round,
    generation,
    commit,
    strategy,
    waves,
    reasons,
    targets,
    ...carriedOver(before),
    due: new Set(),
    state: "pending",
    reason: null,
    supersededBy: null,
    createdBy: event.created_by,
    createdAt: event.at,
    leftOut: event.left_out,
    digests,
    nodes: new Map(waves.flatMap((names, index) => names.map((node) => [node, untouched(node, index + 1)]))),
    wave: 0,
    escapes: before?.escapes ?? [],
    stopped: before?.stopped ?? new Map(),
    ignored: before?.ignored ?? [],
    lastSeq: before?.lastSeq ?? 0,
    lastAt: event.at,
  };
}

type CarriedOver = Pick<
  RolloutDraft,
  | "hold"
  | "forced"
  | "acceptsAlreadyTrue"
  | "acceptsSilence"
  | "approved"
  | "succeeded"
  | "approvedNodes"
  | "rolledBack"
  | "skipped"
  | "failures"
  | "openVisits"
  | "begun"
  | "succeededDigests"
>;

function carriedOver(before: RolloutDraft | null): CarriedOver {
  return {
    hold: before?.hold ?? null,
    forced: before?.forced ?? false,
    acceptsAlreadyTrue: before?.acceptsAlreadyTrue ?? false,
    acceptsSilence: before?.acceptsSilence ?? false,
    approved: before?.approved ?? false,
    succeeded: before?.succeeded ?? new Map(),
    approvedNodes: before?.approvedNodes ?? new Set(),
    rolledBack: before?.rolledBack ?? null,
    skipped: before?.skipped ?? new Set(),
    failures: before?.failures ?? new Map(),
    openVisits: before?.openVisits ?? new Map(),
    begun: before?.begun ?? new Map(),
    succeededDigests: before?.succeededDigests ?? new Map(),
  };
}

function untouched(node: string, wave: number): RolloutNode {
  return { node, state: "pending", wave, attempts: 0, grade: null, outcome: null, message: "", at: null };
}

function advance(draft: RolloutDraft, event: Exclude<RolloutEvent, Created | InformationalEvent>): void {
  switch (event.event) {
    case "signal": {
      // The log does not say whether a unit is verifiable. The command checked that before it wrote the signal.
      const wanted = {
        signal: event.signal,
        nodes: event.nodes,
        acceptAlreadyTrue: event.accept_already_true,
        mayBeClaimed: true,
      };
      const answer = checkSignal({ ...draft, ...rolloutState(draft, draft.supersededBy) }, wanted);

      const isMute = needsReason(wanted) && (event.reason ?? "").trim() === "";
      const why = answer.allowed ? (isMute ? "it needs a reason" : null) : answer.message;
      if (why === null) applySignal(draft, event);
      else draft.ignored.push({ seq: event.seq, event: `signal ${event.signal}`, why });
      return;
    }
    case "start-requested":
      draft.acceptsSilence ||=
        event.reason !== null && [...draft.failures.values()].some(({ cause }) => cause.kind === "not-listening");
      for (const node of namesToRetry(draft)) draft.due.add(node);
      Object.assign(draft, { hold: null, rolledBack: null, forced: false, skipped: new Set() });
      Object.assign(draft, { failures: new Map(), openVisits: new Map(), supersededBy: null, restartRequested: true });
      return;
    case "escape":
      draft.escapes.push({ gate: event.gate, reason: event.reason, by: event.actor, at: event.at });
      return;
    case "superseded":
      draft.supersededBy = event.by;
      return;
    case "wave-started":
      // A run learns of a hold only by pushing the start of its next wave, and then postpones all of its nodes.
      if (draft.hold === null) draft.wave = Math.min(event.wave, draft.waves.length);
      return;
    case "node-started":
    case "node-postponed":
    case "node-succeeded":
    case "node-failed":
      moveNode(draft, event);
      return;
    case "promoted":
    case "restart-requested":
    case "rollback-requested":
    case "rollback-ended":
    case "round-started":
    case "round-requested":
    case "run-ended":
      return;
    case "completed":
      draft.acceptsSilence = false;
      return;
  }
}

function moveNode(draft: RolloutDraft, event: NodeEvent): void {
  const node = draft.nodes.get(event.node);
  const digest = draft.digests.get(event.node);
  // A node from an earlier round can still fail later, so its failures are recorded too.
  if (digest === undefined || (node === undefined && event.event !== "node-failed")) return;

  if (event.event === "node-started") begin(draft, event);
  const address = draft.begun.get(event.node)?.address ?? null;
  if (event.event !== "node-started" && address !== null && isEnd(draft, event)) draft.openVisits.delete(address);
  if (event.event === "node-succeeded") markSucceeded(draft, event.node, address);

  if (event.event === "node-failed" && isFinalOutcome(event.outcome)) {
    const { outcome, message, at, cause = OTHER_CAUSE } = event;
    draft.failures.set(event.node, { node: event.node, address, digest, outcome, message, cause, at });
  }
  if (node === undefined) return;

  // A node that the same run starts and then postpones was not visited.
  const isCalledOff =
    event.event === "node-postponed" &&
    node.state === "in_progress" &&
    draft.begun.get(event.node)?.run === event.run_id;
  draft.nodes.set(event.node, nodeAfterEvent(isCalledOff ? { ...node, attempts: node.attempts - 1 } : node, event));
}

function begin(draft: RolloutDraft, event: Extract<NodeEvent, { event: "node-started" }>): void {
  const { node, address, machine, run_id: run } = event;
  // The machine with the unfinished visit has answered, possibly at another address. Nodes visited in the same run are
  // distinct even if their ids match.
  for (const [at, open] of draft.openVisits)
    if (machine !== null && open.machine === machine && draft.begun.get(open.node)?.run !== run)
      draft.openVisits.delete(at);
  draft.openVisits.set(address, { node, machine, at: event.at });
  draft.begun.set(node, { run, address });
}

/**
 * Marks a node as succeeded and clears its failures, including those recorded under another name at the same address.
 */
function markSucceeded(draft: RolloutDraft, node: string, address: string | null): void {
  for (const [name, failure] of draft.failures)
    if (name === node || (address !== null && failure.address === address)) draft.failures.delete(name);
  draft.due.delete(node);
  draft.succeeded.set(node, address);
  // New values of a role's variables arrive in the same rollout, and an earlier approval does not cover them.
  const digest = draft.digests.get(node) ?? "";
  if (draft.approvedNodes.has(node) && draft.succeededDigests.get(node) !== digest && isContinuousUnit(draft.unit))
    draft.approvedNodes = new Set([...draft.approvedNodes].filter((other) => other !== node));
  draft.succeededDigests.set(node, digest);
}

/** Returns whether an event settles an unfinished visit. A later run that cannot reach the node does not settle it. */
function isEnd({ begun }: RolloutDraft, event: NodeEvent): boolean {
  if (event.event !== "node-failed") return true;
  return (
    isFinalOutcome(event.outcome) || (!OUTCOMES[event.outcome].open && begun.get(event.node)?.run === event.run_id)
  );
}

function nodeAfterEvent({ node, wave, attempts }: RolloutNode, event: NodeEvent): RolloutNode {
  const shared = { node, wave, attempts, grade: null, outcome: null, message: "", at: event.at };
  switch (event.event) {
    case "node-started":
      return { ...shared, state: "in_progress", attempts: attempts + 1 };
    case "node-postponed":
      return { ...shared, state: "pending" };
    case "node-succeeded":
      return { ...shared, state: "succeeded", grade: event.grade, outcome: "converged" };
    case "node-failed":
      return {
        ...shared,
        outcome: event.outcome,
        message: event.message,
        state: event.outcome === "in-work" ? "in_progress" : "failed",
      };
  }
}

/** Derives a rollout's state and the reason for it. */
export function rolloutState(draft: RolloutDraft, supersededBy: string | null): Pick<Rollout, "state" | "reason"> {
  const { hold, failures, skipped, openVisits, nodes } = draft;
  if (hold !== null) {
    const state = hold.signal === "pause" ? "paused" : "canceled";
    return { state, reason: { code: "signal", detail: hold.detail } };
  }
  if (draft.rolledBack !== null)
    return { state: backState(draft), reason: { code: "signal", detail: describeRollback(draft.rolledBack) } };
  if (supersededBy !== null) return { state: "superseded", reason: { code: "superseded", detail: supersededBy } };

  const failure = [...failures.values()].find(({ node }) => !skipped.has(node));
  if (failure?.outcome === "inconclusive" || failure?.outcome === "health-unknown")
    return { state: "paused", reason: { code: failure.outcome, detail: describeFailure(failure) } };
  if (failure !== undefined) return { state: "failed", reason: { code: "failed", detail: describeFailure(failure) } };

  const open = [...openVisits.values()].find(({ node }) => nodes.get(node)?.state === "failed");
  if (open !== undefined)
    return {
      state: "failed",
      reason: { code: "no-answer", detail: `${open.node} has not answered since the change started` },
    };
  return { state: progressOf(draft), reason: null };
}

/** Returns `rolled_back` once every node has been restored, `failed` while one cannot be, and otherwise `running`. */
function backState({ targets, nodes, failures, skipped, digest }: RolloutDraft): RolloutState {
  // The visits of a rollback have other digests than the parcel.
  if ([...failures.values()].some((failure) => failure.digest !== digest && !skipped.has(failure.node)))
    return "failed";
  const isBack = targets.every(({ action }) => action === "release");
  return isBack && [...nodes.values()].every(({ state }) => state === "succeeded") ? "rolled_back" : "running";
}

export function describeRollback({ by, reason }: NonNullable<Rollout["rolledBack"]>): string {
  return `rolled back by ${by}${reason === "" ? "" : `: ${reason}`}`;
}

export function describeFailure({
  node,
  outcome,
  message,
}: Pick<RolloutFailure, "node" | "outcome" | "message">): string {
  return message === "" ? `${node} ${outcome}` : `${node} ${outcome}: ${message}`;
}

function progressOf({ nodes, wave, due }: RolloutDraft): RolloutState {
  if (due.size === 0 && [...nodes.values()].every(({ state }) => state === "succeeded")) return "completed";
  return wave > 0 ? "running" : "pending";
}
