import type { DesiredState } from "../../desired/desired-state.ts";
import type { EarlierCommits } from "../../engine/deployed/earlier-commits.ts";
import { withHistory } from "../../engine/releases/with-history.ts";
import { cached } from "../../kit/cached.ts";
import type { Board } from "../../model/document/board.ts";
import { EMPTY_OBSERVED_STATE, type ObservedState } from "../../observed/observed-state.ts";
import { readPendingUpdates } from "../../observed/pending-updates.ts";
import { readObservedState } from "../../observed/read-observed-state.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../../output/result.ts";
import type { NodePendingUpdates } from "../../output/text/pending-updates.ts";
import { boardOf } from "../../plan/fleet/board.ts";
import { findBrokenResources } from "../../plan/status/broken-resources.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { ObservedStore } from "../../ports/observed-store.ts";
import type { Repository } from "../../ports/repository.ts";
import { checkMergeFence } from "../../workspace/check-merge-fence.ts";
import { createAncestorReader } from "../../workspace/earlier-commits.ts";
import { loadState } from "../../workspace/load-state.ts";
import type { Ports } from "../../workspace/ports.ts";
import { refuseNewInput } from "../../workspace/refuse-new-input.ts";
import { withTrustedParcels } from "../../workspace/trusted-parcels.ts";
import { withStacks } from "./board-stacks.ts";
import { withBrokenResources } from "./broken-todos.ts";

export type BoardPorts = Pick<Ports, "repository" | "clock" | "signatures"> & {
  readonly store: (branch: string) => Pick<ObservedStore, "read">;
  /** True when showing a past time. Heartbeats have no history, so no node then counts as unreachable. */
  readonly isPast?: true;
};

export interface RecordedFleet {
  readonly board: Board;
  readonly state: DesiredState;
  readonly observedState: ObservedState;
  readonly commits: EarlierCommits;
  /** Reads the pending updates that audits found. Most commands do not show them, and so do not parse them. */
  readonly readUpdates: () => readonly NodePendingUpdates[];
  /** Returns the board with its stacks, which only its own displays need. */
  readonly readFullBoard: () => Board;
}

interface StoredState {
  readonly stored: Awaited<ReturnType<ObservedStore["read"]>> | undefined;
  readonly recorded: ObservedState;
}

/** Loads the desired state for a board. It may consult the observed state on a branch, which is read only once. */
export type BoardLoader = (
  files: DesiredFiles,
  readStored: (branch: string) => Promise<StoredState>,
) => Promise<DesiredState | CommandResult>;

/** Builds the board from the repository and the observed state, without contacting any node. */
export async function readBoard(
  ports: BoardPorts,
  load: BoardLoader = async (files) => loadState(files),
): Promise<RecordedFleet | CommandResult> {
  const { desired, files, history } = await wantedState(ports.repository);
  const reads = new Map<string, Promise<StoredState>>();
  const readStored = (branch: string) => cached(reads, branch, () => readStore(history ? ports.store(branch) : null));
  const loaded = await load(files, readStored);
  if ("exitCode" in loaded) return loaded;

  const { stored, recorded } = await readStored(loaded.fleet.observedBranch);
  const { isOpen, begins } = stored ?? {};
  const now = ports.clock.now();
  if (begins !== undefined) return notKept(now, begins);

  const observedState = ports.isPast ? { ...recorded, heartbeats: lastVisits(loaded, recorded, now) } : recorded;
  const trust = { files, trusted: files, verifier: ports.signatures, now, observedState, named: null };
  const trusted = await withTrustedParcels(ports.isPast ? neverStale(loaded) : loaded, trust);
  const commits = createAncestorReader(ports.repository, { commit: desired.commit, files }, null, now);
  const state = await withHistory(trusted, observedState, commits);

  const refusal = ports.isPast
    ? null
    : await refusalOf(ports.repository, { desired, files, state: loaded }, observedState);
  const wanted = refusal === null ? desired : { ...desired, refused: refusal };
  const { observed: seen, ...rest } = boardOf(state, observedState, now, wanted);
  const board = { ...rest, observed: { ...seen, unsigned: isOpen === true } };

  const readUpdates = (): readonly NodePendingUpdates[] => {
    if (stored === undefined || ports.isPast) return [];
    const active = state.nodes.filter(({ inactive }) => inactive === undefined);
    return [...readPendingUpdates(stored.live, active)].map(([node, pending]) => ({ node, ...pending }));
  };
  const shown = ports.isPast ? asPastBoard(board, now) : board;
  const readFullBoard = (): Board => {
    if (ports.isPast) return shown;
    const withJobs = withBrokenResources(shown, findBrokenResources(observedState.reports.values(), state, now));
    return withStacks(withJobs, state, observedState.stackReadings?.() ?? new Map());
  };
  return { board: shown, state, observedState, commits, readUpdates, readFullBoard };
}

async function readStore(store: Pick<ObservedStore, "read"> | null): Promise<StoredState> {
  const stored = await store?.read();
  const recorded = stored === undefined ? EMPTY_OBSERVED_STATE : readObservedState(stored.observed, stored.live);
  return { stored, recorded };
}

/**
 * Returns the refusal that the next run would give for main, or null if there is none or the clone is too shallow to
 * know.
 */
async function refusalOf(
  repository: Repository,
  { desired, files, state }: { desired: Board["desired"]; files: DesiredFiles; state: DesiredState },
  observedState: ObservedState,
): Promise<Refusal | null> {
  if (desired.source !== "main" || desired.commit === null) return null;
  const { refusal, lineage } = await checkMergeFence(
    repository,
    { state, commit: desired.commit, files },
    observedState,
  );
  return lineage.shallow ? null : (refusal ?? refuseNewInput(repository, state, observedState));
}

function notKept(then: Date, begins: string): CommandResult {
  const message = `the observed state of ${then.toISOString()} is not kept: its history here begins at ${begins}`;
  const hint = [
    { do: "show-history", after: " for what happened before" },
    { do: "run", command: "git fetch --unshallow", after: " in a shallow clone" },
  ] as const;
  return refused({ code: "record-not-kept", message, hint }, EXIT.refused);
}

/** Adapts a board to a past time by removing the last check time and the suggested commands. */
function asPastBoard(board: Board, then: Date): Board {
  const units = board.units.map((unit) => ({
    ...unit,
    next: { ...unit.next, advice: [] },
    pending: unit.pending.map((node) => ({ ...node, advice: [] })),
  }));
  return { ...board, units, observed: { ...board.observed, read_at: null }, at: then.toISOString() };
}

/**
 * Approximates past heartbeats from each node's latest marker, because checks that changed nothing leave no history.
 */
function lastVisits({ nodes }: DesiredState, { states }: ObservedState, now: Date): ObservedState["heartbeats"] {
  return new Map(
    nodes.map(({ name }) => {
      const visits = (states.get(name)?.markers ?? []).map((marker) => marker.at);
      const at = visits.sort((a, b) => Date.parse(a) - Date.parse(b)).at(-1) ?? now.toISOString();
      const heartbeat = { observed_at: at, attempted_at: at, outcome: "converged" as const, message: "" };
      return [name, { ...heartbeat, failing_since: null, recheck: null }];
    }),
  );
}

function neverStale({ fleet, ...rest }: DesiredState): DesiredState {
  return { ...rest, fleet: { ...fleet, rollout: { ...fleet.rollout, heartbeatStaleMs: Number.POSITIVE_INFINITY } } };
}

/** Returns the desired files from main, or from the working tree if there is no main branch. */
async function wantedState(repository: Repository): Promise<{
  readonly desired: Board["desired"];
  readonly files: DesiredFiles;
  /** False if the repository has no commits, and therefore no observed state. */
  readonly history: boolean;
}> {
  const main = await repository.main();
  const tree = await repository.workingTree();
  const { head, dirty, merged } = await repository.status(tree);
  const history = head !== null;
  const unmerged = dirty.length > 0 || !merged;

  const files = main === null ? undefined : await repository.at(main.commit);
  if (main === null || files === undefined) {
    const commit = dirty.length === 0 ? head : null;
    const desired = { source: "working-tree" as const, branch: null, commit, unmerged: true };
    return { desired, files: tree, history };
  }
  return { desired: { source: "main", branch: main.branch, commit: main.commit, unmerged }, files, history };
}
