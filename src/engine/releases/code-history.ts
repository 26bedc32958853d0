import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { stageNameOf } from "../../desired/stage-of.ts";
import { type CodeHistory, type CommitCode, placementKey } from "../../model/code-history.ts";
import type { Code, Writer } from "../../model/node/release-record.ts";
import { ownerOf, parseUnit } from "../../model/unit.ts";
import { listPendingMoves } from "../../plan/record/fleet-moves.ts";
import { listConflicts, type Move } from "../../plan/record/judge-move.ts";
import { roleWithPresentPolicy } from "../../plan/record/present-policy.ts";
import { releaseOn } from "../../plan/record/release-on.ts";
import { canConvert, codeOfRole, convertAlike } from "../../plan/record/role-code.ts";
import { commitOfWriter, listWriters } from "../../plan/record/writers.ts";
import { attemptsOf } from "../../plan/releases/attempts.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import { TODAY } from "../deployed/earlier-commits.ts";
import type { FleetHistory } from "./fleet-history.ts";
import { findRevertedRelease } from "./list-releases.ts";
import { findCommitOfWriter, findMainAtVisit } from "./place-writer.ts";

/** Each earlier commit has to be rendered, so only this many of those that runs have applied are compared. */
const MAX_APPLIED_COMMITS = 30;
/** The commits just before a writer's are compared too, because a run may have applied several at once. */
const MAX_PRECEDING_COMMITS = 5;

/** Only a `thorough` reading tells a merged return from a step forward. A run applies both, so it does without. */
export type HistoryDepth = "thorough" | "for-runs";

/** Reads from main's history what `judgeMove` needs. */
export async function withCodeHistories<State extends DesiredState>(
  fleet: FleetHistory & { readonly state: State },
  depth: HistoryDepth,
): Promise<State> {
  const pending = Map.groupBy(listPendingMoves(fleet), ({ unit }) => unit);
  const changing = [...pending].filter(([, moves]) => moves.some((move) => mayChangeWriters(move, fleet)));
  if (changing.length === 0) return fleet.state;

  const codeHistories = await readWriters(
    changing.flatMap(([, moves]) => moves),
    fleet,
  );
  const state = { ...fleet.state, codeHistories };

  for (const [unit, moves] of changing) {
    const replaced = moves.flatMap((move) => listConflicts(move, { ...fleet, state })).map(({ writer }) => writer);
    const unplaced = replaced.filter((writer) => depth === "thorough" || commitOfWriter(writer, state) === null);
    const release = await findRevertedRelease(unit, fleet.state, fleet);
    codeHistories.set(unit, {
      writers: new Map(),
      ...codeHistories.get(unit),
      earlier: unplaced.length === 0 ? [] : await readEarlierCommits(unit, moves, unplaced, { ...fleet, state }),
      reverted: release === undefined ? null : await readWithTodaysPeers(release.latest.commit, unit, fleet),
    });
  }
  return state;
}

/** Reads all that the judge needs for a move that is no rollout. */
export async function withHistoryOfMove(move: Move, fleet: FleetHistory): Promise<FleetHistory> {
  const codeHistories = await readWriters([move], fleet);
  const informed = { ...fleet, state: { ...fleet.state, codeHistories } };

  const replaced = listConflicts(move, informed).map(({ writer }) => writer);
  const earlier = replaced.length === 0 ? [] : await readEarlierCommits(move.unit, [move], replaced, informed);
  codeHistories.set(move.unit, { writers: new Map(), reverted: null, ...codeHistories.get(move.unit), earlier });
  return informed;
}

/** After a failure, the writers may be those of main, and still differ from those of the verified release. */
function mayChangeWriters(move: Move, fleet: FleetHistory): boolean {
  const writers = listWriters(move, fleet);
  const converting = move.code.filter(({ parts }) => parts.some(canConvert));
  const marker = fleet.observedState.states.get(move.node)?.markers.find(({ unit }) => unit === move.unit);
  if (marker?.result !== "converged") return writers.length + converting.length > 0;

  const isKept = ({ code }: Writer): boolean =>
    converting.some(({ data, parts }) => data === code?.data && convertAlike(parts, code.parts));
  return writers.length !== converting.length || !writers.every(isKept);
}

/** Reads only the commits of the writers that these moves meet. */
export async function readWriters(moves: readonly Move[], fleet: FleetHistory): Promise<Map<string, CodeHistory>> {
  const { codeHistories: _read, ...state } = fleet.state;
  const writers = moves.flatMap((move) => {
    const { node } = move;
    const former = formerRolesOf(node, fleet).flatMap((unit) => releaseOn(node, unit, fleet.observedState).writers);
    return [...listWriters(move, { ...fleet, state }), ...former].map((writer) => ({ node, writer }));
  });

  const histories = new Map<string, CodeHistory>();
  for (const [unit, own] of Map.groupBy(writers, ({ writer }) => writer.unit))
    histories.set(unit, await readWritersOf(unit, own, fleet));
  return histories;
}

async function readWritersOf(
  unit: string,
  own: readonly { readonly node: string; readonly writer: Writer }[],
  fleet: FleetHistory,
): Promise<CodeHistory> {
  const nodes = own.map(({ node }) => node);
  const writers = new Map<string, CommitCode | null>();
  const read = async (commit: string | null): Promise<CommitCode | null> => {
    if (commit === null) return null;

    if (!writers.has(commit)) writers.set(commit, await readCommitOfWriter(commit, unit, nodes, fleet));
    return writers.get(commit) ?? null;
  };

  const placed = new Map<string, CommitCode>();
  for (const { node, writer } of own) {
    const isOnMain = (await read(writer.commit)) !== null;
    if (isOnMain) continue;

    const found = await read(await findCommitOfWriter(node, writer, fleet));
    if (found !== null) placed.set(placementKey(node, writer), found);
  }
  return { writers, placed, earlier: [], reverted: null };
}

/** Today's roster does not show what a node got if it has lost the role since, or has changed its stage and so its variables. */
async function readCommitOfWriter(
  commit: string,
  unit: string,
  names: readonly string[],
  fleet: FleetHistory,
): Promise<CommitCode | null> {
  const { state, commits } = fleet;
  const today = await readWithTodaysPeers(commit, unit, fleet);
  if (today === null) return null;

  const stages = state.fleet.stages.length > 1 ? await commits.stagesAt(commit) : null;
  const hasChangedStage = (node: Node): boolean =>
    stages?.hasNode(node.name) === true && !stages.includes(stageNameOf(node, state), node.name);
  const wanted = new Set(names);
  const changed = state.nodes.filter(
    (node) => wanted.has(node.name) && (!today.byNode.has(node.name) || hasChangedStage(node)),
  );
  const then = changed.length === 0 ? null : await commits.load(commit, unit);
  if (then === null) return today;
  return {
    ...today,
    byNode: new Map([...today.byNode, ...describeCommit(commit, then, [unit], fleet, changed).byNode]),
  };
}

/** Lists the roles that a node has had, and that main no longer gives it. */
function formerRolesOf(node: string, { state, observedState }: FleetHistory): readonly string[] {
  const units = (observedState.states.get(node)?.markers ?? []).map(({ unit }) => unit);
  return units.filter((unit) => parseUnit(unit)?.kind === "role" && assignmentIn(state, unit, node) === undefined);
}

async function readWithTodaysPeers(commit: string, unit: string, fleet: FleetHistory): Promise<CommitCode | null> {
  const then = await fleet.commits.load(commit, unit, TODAY);
  return then && describeCommit(commit, then, [unit], fleet);
}

async function readEarlierCommits(
  unit: string,
  moves: readonly Move[],
  writers: readonly Writer[],
  fleet: FleetHistory,
): Promise<readonly CommitCode[]> {
  const { observedState, commits } = fleet;
  const formerRoles = moves.flatMap(({ node }) => formerRolesOf(node, fleet));
  const units = [...new Set([unit, ...writers.map((writer) => writer.unit), ...formerRoles])];

  const attempts = units
    .flatMap((id) => attemptsOf(observedState.rollouts, id))
    .sort((a, b) => a.generation - b.generation);
  const applied = [...new Set(attempts.map(({ commit }) => commit))].slice(-MAX_APPLIED_COMMITS);
  // The order of a writer's ancestors survives the sort if they share a generation.
  const candidates = [...(await listPrecedingCommits(writers, fleet)), ...applied];

  const read: CommitCode[] = [];
  for (const commit of new Set(candidates)) {
    const then = await commits.load(commit, unit, TODAY);
    const own = then?.roles.has(ownerOf(unit)) ? describeCommit(commit, then, [unit], fleet) : null;
    // Before a rename or a split, other roles had the code.
    const whole = then !== null && own === null ? await commits.load(commit, unit) : null;
    const declared = whole === null ? own : describeCommit(commit, whole, units, fleet);
    if (declared !== null) read.push(declared);
  }
  return read.sort((a, b) => a.generation - b.generation);
}

/** Lists the place of each writer on main, after the commits just before it. */
async function listPrecedingCommits(writers: readonly Writer[], fleet: FleetHistory): Promise<readonly string[]> {
  const distinct = new Map(writers.map((writer) => [`${writer.commit} ${writer.generation}`, writer]));

  const listed: string[] = [];
  for (const writer of distinct.values()) {
    const head = commitOfWriter(writer, fleet.state)?.commit ?? (await findMainAtVisit(writer, fleet));
    const newestFirst = await fleet.commits.listFrom?.(head ?? TODAY.peers, MAX_PRECEDING_COMMITS + 1);
    listed.push(...(newestFirst ?? []).toReversed());
  }
  return listed;
}

function describeCommit(
  commit: string,
  then: DesiredState,
  units: readonly string[],
  fleet: FleetHistory,
  nodes: readonly Node[] = fleet.state.nodes,
): CommitCode {
  const byNode = new Map<string, readonly Code[]>();
  for (const { name, aliases } of nodes) {
    const roles = units.flatMap((unit) => [name, ...aliases].flatMap((known) => assignmentIn(then, unit, known) ?? []));
    const code = roles.flatMap((role) => codeOfRole(roleWithPresentPolicy(role, name, fleet)));
    if (roles.length > 0) byNode.set(name, code);
  }
  return { commit, generation: then.fleet.generation, byNode };
}
