import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { stageOf } from "../../desired/stage-of.ts";
import { ownerOf } from "../../model/unit.ts";
import { withCurrentNodeNames } from "../../observed/observed-state.ts";
import { type Attempt, MAX_RELEASES } from "../../plan/releases/attempts.ts";
import { renderAlike } from "../../plan/releases/rendering.ts";
import { type RunningVersion, runningVersions } from "../../plan/releases/running-versions.ts";
import type { LoggedRollback } from "../../plan/rollback/rollback-log.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import { type EarlierCommits, TODAY } from "../deployed/earlier-commits.ts";
import type { FleetHistory } from "./fleet-history.ts";
import { type RecordedCommit, StageRecord } from "./stage-record.ts";

/** A version of a role that a stage has got, or was getting. A new peer or a rotated secret makes none. */
export interface Release {
  /** The commit with which it first reached the stage. */
  readonly commit: string;
  readonly generation: number;
  readonly at: string;
  readonly version: number | null;
  /** The last time that a node verified it, or else the last attempt. */
  readonly latest: Attempt;
  readonly isVerified: boolean;
  /** Set if the record cannot tell whether this stage verified it, or another one. */
  readonly isDoubtful: boolean;
  readonly state: "verified" | "failed" | "unfinished" | "rolled-back";
  readonly rolledBackBy: LoggedRollback | undefined;
  /** Whether a node has since got other secrets or peers with it. */
  readonly hasChangedSince: boolean;
  /** The nodes that have it, or a part of it. */
  readonly nodes: readonly RunningVersion[];
}

export interface StageReleases {
  /** Null in a fleet without stages. */
  readonly name: string | null;
  /** The nodes to which main gives the role. */
  readonly nodes: readonly Node[];
  readonly running: readonly RunningVersion[];
  /** Newest first. Those before the requested number of verified ones are left out. */
  readonly releases: readonly Release[];
}

/** Lists the releases of a role for each stage. Each costs loading a commit, so `depth` limits the verified ones. */
export async function listReleases(
  unit: string,
  fleet: FleetHistory,
  depth: number = MAX_RELEASES,
): Promise<readonly StageReleases[]> {
  const { state } = fleet;
  const all = runningVersions(unit, state, withCurrentNodeNames(fleet.observedState, state.nodes));
  const record = await StageRecord.read(unit, all, fleet);
  const members = state.nodes.filter(({ name }) => assignmentIn(state, unit, name) !== undefined);
  const byStage = Map.groupBy(members, (node) => stageOf(node, state.fleet.stages, state.roles));

  const stages: StageReleases[] = [];
  for (const [index, nodes] of [...byStage].sort(([a], [b]) => a - b)) {
    const own = new Set(nodes);
    const stage = {
      name: state.fleet.stages[index]?.name ?? null,
      nodes,
      running: all.filter((version) => own.has(version.node)),
    };
    stages.push({ ...stage, releases: await new ReleaseReader(unit, stage, record, fleet).read(depth) });
  }
  return stages;
}

/** Returns whether two commits, each rendered with today's peers, declare the same for these nodes. */
export async function declareAlike(
  unit: string,
  nodes: readonly Node[],
  [one, other]: readonly [string, string],
  commits: EarlierCommits,
): Promise<boolean> {
  if (one === other) return true;
  return renderAlike([await commits.load(one, unit, TODAY), await commits.load(other, unit, TODAY)], unit, nodes);
}

/** Returns the newest release that the last stage has verified, and that differs from `declared`. It is what `revert` restores. */
export async function findRevertedRelease(
  unit: string,
  declared: DesiredState | null,
  fleet: FleetHistory,
): Promise<Release | undefined> {
  const releases = (await listReleases(unit, fleet, 2)).at(-1)?.releases ?? [];

  for (const release of releases.filter(({ state }) => state === "verified")) {
    const earlier = await fleet.commits.load(release.commit, unit, TODAY);
    if (!renderAlike([earlier, declared], unit, fleet.state.nodes)) return release;
  }
  return undefined;
}

/** Returns the newest release that a node of the stage has. */
export function runningRelease({ releases }: StageReleases): Release | undefined {
  return releases.find(({ nodes }) => nodes.length > 0);
}

/** Returns the release that the stage verified before this one, and has not rolled back. */
export function releaseBefore({ releases }: StageReleases, release: Release): Release | undefined {
  return releases.slice(releases.indexOf(release) + 1).find(({ state }) => state === "verified");
}

/** The commits of one release, oldest first. */
type Commits = readonly [RecordedCommit, ...RecordedCommit[]];

function rollbackOf(commits: Commits | undefined): LoggedRollback | undefined {
  return commits?.at(-1)?.rolledBackBy;
}

class ReleaseReader {
  readonly #unit: string;
  readonly #stage: Omit<StageReleases, "releases">;
  readonly #record: StageRecord;
  readonly #commits: EarlierCommits;
  readonly #installs: ReadonlyMap<string, number>;

  constructor(unit: string, stage: Omit<StageReleases, "releases">, record: StageRecord, { commits }: FleetHistory) {
    this.#unit = unit;
    this.#stage = stage;
    this.#record = record;
    this.#commits = commits;
    this.#installs = record.installs();
  }

  async read(depth: number): Promise<readonly Release[]> {
    const stage = this.#stage;
    const read: RecordedCommit[] = [];
    let joined: readonly Commits[] = [];
    const verified = () => joined.filter((release) => this.#stateOf(release) === "verified");

    for await (const commit of this.#record.commitsOf(stage.name, stage.running)) {
      read.unshift(commit);
      const isBatchComplete = read.length % (depth + 1) === 0;
      if (!isBatchComplete) continue;

      joined = await this.#join(read, stage.nodes);
      // The oldest one may have begun at a commit that has not been read.
      if (verified().length > depth) break;
    }

    joined = await this.#join(read, stage.nodes);
    const last = verified().at(-depth);
    const listed = joined.slice(last === undefined ? 0 : joined.indexOf(last)).toReversed();

    const places = await this.#placeNodes(listed);
    const nodesOf = (commits: Commits) => stage.running.filter((version) => places.get(version) === commits);
    return (await Promise.all(listed.map((release) => this.#describe(release, nodesOf(release))))).flat();
  }

  /** Finds each node's release. No rollback visits a node for which the release changed nothing, so that has the one before. */
  async #placeNodes(listed: readonly Commits[]): Promise<ReadonlyMap<RunningVersion, Commits | undefined>> {
    const places = new Map<RunningVersion, Commits | undefined>();
    for (const running of this.#stage.running) {
      const index = listed.findIndex((commits) => commits.some(({ commit }) => commit === running.commit));
      const before =
        rollbackOf(listed[index]) && listed.slice(index).find((release) => this.#stateOf(release) === "verified");
      const isBack =
        before && (await declareAlike(this.#unit, [running.node], [running.commit, before[0].commit], this.#commits));
      places.set(running, isBack ? before : listed[index]);
    }
    return places;
  }

  /** Joins the commits that declare the same. One that only undoes failed or rolled-back releases joins the one before them. */
  async #join(commits: readonly RecordedCommit[], nodes: readonly Node[]): Promise<readonly Commits[]> {
    const joined: Commits[] = [];
    for (const next of commits) {
      const previous = joined.at(-1);
      const hasSameFate = Boolean(rollbackOf(previous)) === Boolean(next.rolledBackBy);
      // After `start` or a return to it, a release runs again, whether with its own commit or with a later one.
      const mayJoin = hasSameFate || previous?.at(-1)?.wasStarted === true || next.isRestored;
      // A commit that was rolled back would take the state `verified` from the release that it joins.
      const lastVerified = next.rolledBackBy
        ? undefined
        : joined.findLast((release) => this.#stateOf(release) === "verified");

      const ifAlike = async (release: Commits | undefined): Promise<Commits | undefined> => {
        if (release === undefined) return undefined;
        const isAlike = await declareAlike(this.#unit, nodes, [release[0].commit, next.commit], this.#commits);
        return isAlike ? release : undefined;
      };
      const same = (await ifAlike(mayJoin ? previous : undefined)) ?? (await ifAlike(lastVerified));

      if (same === undefined) joined.push([next]);
      else joined[joined.indexOf(same)] = [...same, next];
    }
    return joined;
  }

  #stateOf(commits: Commits): Release["state"] {
    return rollbackOf(commits) === undefined ? this.#resultOf(commits) : "rolled-back";
  }

  /** A new machine that fails says nothing about a release that others have verified, nor a departed one if all have. */
  #resultOf(commits: Commits): "verified" | "failed" | "unfinished" {
    const attempts = commits.flatMap((commit) => commit.attempts);
    const nodesWith = (result: Attempt["result"]): readonly string[] =>
      attempts.filter((attempt) => attempt.result === result).map((attempt) => this.#record.nameOf(attempt.node));
    const verified = new Set(nodesWith("verified"));
    const failed = nodesWith("failed").filter((node) => !verified.has(node));
    if (verified.size === 0) return failed.length > 0 ? "failed" : "unfinished";

    const [{ generation }] = commits;
    const wasInstalled = (node: string): boolean => (this.#installs.get(node) ?? generation) < generation;
    const blamed = failed.filter(wasInstalled);
    if (blamed.length === 0) return "verified";

    // A node may have verified it in the stage that it was in before.
    const successes = commits
      .flatMap(({ commit }) => this.#record.attemptsAt(commit))
      .filter(({ result }) => result === "verified");
    const has = new Set(successes.map(({ node }) => this.#record.nameOf(node)));
    return this.#stage.nodes.every(({ name }) => has.has(name) || !wasInstalled(name)) ? "verified" : "failed";
  }

  async #describe(commits: Commits, nodes: readonly RunningVersion[]): Promise<readonly Release[]> {
    const own = commits.flatMap((commit) => commit.attempts);
    const attempts = own.length > 0 ? own : this.#record.attemptsAt(commits[0].commit);
    const [first] = attempts;
    const latest = attempts.findLast((attempt) => attempt.result === "verified") ?? attempts.at(-1);
    const result = this.#resultOf(commits);
    const hasLeftNothing = result === "unfinished" && nodes.length === 0;
    if (first === undefined || latest === undefined || hasLeftNothing) return [];

    const { commit, generation, at } = first;
    const byNode = Map.groupBy(
      own.filter((attempt) => attempt.result === "verified"),
      ({ node }) => this.#record.nameOf(node),
    );

    const declared = await this.#commits.load(commit, this.#unit, TODAY);
    return [
      {
        commit,
        generation,
        at,
        version: declared?.roles.get(ownerOf(this.#unit))?.version ?? null,
        latest,
        isVerified: result === "verified",
        isDoubtful: commits.every((commit) => commit.isDoubtful || commit.attempts.length === 0) && own.length > 0,
        state: this.#stateOf(commits),
        rolledBackBy: rollbackOf(commits),
        hasChangedSince: [...byNode.values()].some((all) => all[0]?.digest !== all.at(-1)?.digest),
        nodes,
      },
    ];
  }
}
