import type { Node } from "../../desired/desired-state.ts";
import type { RollbackPin } from "../../model/observed/rollback-events.ts";
import { type Attempt, attemptsOf } from "../../plan/releases/attempts.ts";
import type { RunningVersion } from "../../plan/releases/running-versions.ts";
import { type LoggedRollback, rollbacksByUnit } from "../../plan/rollback/rollback-log.ts";
import type { FleetHistory } from "./fleet-history.ts";

/** What a stage has got of one commit. */
export interface RecordedCommit {
  readonly commit: string;
  readonly generation: number;
  /** In the order of their log. It is empty if a node has only brought the commit along from another stage. */
  readonly attempts: readonly Attempt[];
  /** The request that took it off the stage, unless the stage has got it again. */
  readonly rolledBackBy: LoggedRollback | undefined;
  /** Set if `start` has ended the hold of that request. */
  readonly wasStarted: boolean;
  /** Set if it was rolled back, and a later rollback has returned the stage to it. */
  readonly isRestored: boolean;
  /** Set if the record cannot tell whether its nodes were in this stage when they got it. */
  readonly isDoubtful: boolean;
}

/** Reads from the logs and from git what each stage has got of a role. Neither today's roster nor a clock decides that. */
export class StageRecord {
  readonly #fleet: FleetHistory;
  readonly #attempts: Map<string, readonly Attempt[]>;
  readonly #rollbacks: readonly LoggedRollback[];
  readonly #nodes: ReadonlyMap<string, Node>;
  /** Maps an attempt that repeats what its node had verified to the attempt that did so. */
  readonly #firstTries = new Map<Attempt, Attempt>();

  private constructor(unit: string, fleet: FleetHistory) {
    this.#fleet = fleet;
    this.#attempts = new Map(Map.groupBy(attemptsOf(fleet.observedState.rollouts, unit), ({ commit }) => commit));
    this.#rollbacks = rollbacksByUnit(fleet.observedState).get(unit) ?? [];
    this.#nodes = new Map(
      fleet.state.nodes.flatMap((node) => [...node.aliases, node.name].map((alias) => [alias, node])),
    );

    const verified = new Map<string, Attempt>();
    for (const attempt of [...this.#attempts.values()].flat()) {
      const last = verified.get(this.nameOf(attempt.node));
      if (last?.digest === attempt.digest) this.#firstTries.set(attempt, last);
      else if (attempt.result === "verified") verified.set(this.nameOf(attempt.node), attempt);
    }
  }

  /** A marker can name a commit that no log has, because that was compacted, or its round began at an earlier one. */
  static async read(unit: string, running: readonly RunningVersion[], fleet: FleetHistory): Promise<StageRecord> {
    const record = new StageRecord(unit, fleet);
    const logged = new Set(
      [...record.#attempts.values()].flat().map((attempt) => record.#visitOf(attempt.node, attempt.commit)),
    );

    for (const { node, marker } of running) {
      if (!marker.proved?.commit || logged.has(record.#visitOf(node.name, marker.proved.commit))) continue;
      const { commit, unit_digest: unitDigest, digest, run_id: runId, at } = marker.proved;
      const generation = await record.#generationOf(commit);
      const attempt = { node: node.name, commit, generation, unitDigest, digest, runId, at } as const;
      record.#attempts.set(commit, [...(record.#attempts.get(commit) ?? []), { ...attempt, result: "verified" }]);
    }
    return record;
  }

  /** Returns the name that a logged node has today. */
  nameOf(logged: string): string {
    return this.#nodes.get(logged)?.name ?? logged;
  }

  attemptsAt(commit: string): readonly Attempt[] {
    return this.#attempts.get(commit) ?? [];
  }

  /** Returns the generation of the first commit that each node verified. */
  installs(): ReadonlyMap<string, number> {
    const verified = [...this.#attempts.values()].flat().filter(({ result }) => result === "verified");
    // The map keeps the last entry of each node, which is then its oldest.
    verified.sort((a, b) => b.generation - a.generation);
    return new Map(verified.map(({ node, generation }) => [this.nameOf(node), generation]));
  }

  /** Yields the commits that a stage has got, and those that its nodes run, newest first. */
  async *commitsOf(stage: string | null, running: readonly RunningVersion[]): AsyncGenerator<RecordedCommit> {
    const inUse = new Set(running.map(({ commit }) => commit));
    for await (const commit of this.#newestFirst()) {
      const attempts: Attempt[] = [];
      for (const attempt of this.attemptsAt(commit)) if (await this.#countsFor(stage, attempt)) attempts.push(attempt);
      if (attempts.length === 0 && !inUse.has(commit)) continue;

      yield {
        commit,
        generation: await this.#generationOf(commit),
        attempts,
        ...(await this.#findRollback(stage, commit, attempts)),
        isDoubtful: await this.#isDoubtful(stage, commit, attempts),
      };
    }
  }

  /** A repair of what a node has brought along from another stage has passed no gate of this one. */
  async #countsFor(stage: string | null, attempt: Attempt): Promise<boolean> {
    const { node, commit, hasMoved } = attempt;
    if (hasMoved || !(await this.#wasIn(stage, node, commit))) return false;
    const first = this.#firstTries.get(attempt);
    return first === undefined || this.#wasIn(stage, first.node, first.commit);
  }

  /** Generations order the commits of main. Only those that share one cost a question to git. */
  async *#newestFirst(): AsyncGenerator<string> {
    const byGeneration = Map.groupBy([...this.#attempts], ([, [first]]) => first?.generation ?? 0);
    for (const [, entries] of [...byGeneration].sort(([a], [b]) => b - a)) {
      const ordered: string[] = [];
      for (const [commit] of entries) {
        let index = 0;
        while (index < ordered.length && (await this.#isBefore(commit, ordered[index] ?? ""))) index++;
        ordered.splice(index, 0, commit);
      }
      yield* ordered;
    }
  }

  async #findRollback(
    stage: string | null,
    commit: string,
    attempts: readonly Attempt[],
  ): Promise<Pick<RecordedCommit, "rolledBackBy" | "wasStarted" | "isRestored">> {
    for (const rollback of this.#rollbacks) {
      const end = this.#endOf(rollback);
      for (const pin of rollback.request.pins) {
        const isUndone = (await this.#covers(pin, commit, end)) && (await this.#wasIn(stage, pin.node, rosterOf(pin)));
        if (!isUndone) continue;

        const wasStarted = end?.endedBy === "operator";
        const isRestored = await this.#hasReturnedTo(stage, commit, end);
        const isBack = isRestored || (wasStarted && this.#hasRunAgain(attempts, end));
        return { rolledBackBy: isBack ? undefined : rollback, wasStarted, isRestored };
      }
    }
    return { rolledBackBy: undefined, wasStarted: false, isRestored: false };
  }

  /** Returns whether a request after the end of a hold has taken the stage to this commit, as `--to` can. */
  async #hasReturnedTo(stage: string | null, commit: string, end: LoggedRollback | undefined): Promise<boolean> {
    if (end === undefined) return false;

    const pinsToCommit = ({ request }: LoggedRollback): readonly RollbackPin[] =>
      request.pins.filter(({ from, to }) => from !== null && to.commit === commit);
    // A request also carries the pins of the one before it.
    const carried = new Set(pinsToCommit(end).map(({ node }) => this.nameOf(node)));
    for (const pin of this.#rollbacks.slice(0, this.#rollbacks.indexOf(end)).flatMap(pinsToCommit))
      if (!carried.has(this.nameOf(pin.node)) && (await this.#wasIn(stage, pin.node, rosterOf(pin)))) return true;
    return false;
  }

  /** Returns the request with which a hold ended. A later request continues the hold of an earlier one. */
  #endOf(rollback: LoggedRollback): LoggedRollback | undefined {
    return this.#rollbacks.slice(0, this.#rollbacks.indexOf(rollback) + 1).findLast(({ endedBy }) => endedBy !== null);
  }

  /**
   * A pin covers the commits after its target: all of them during the hold, and those before the merge that ended it. After
   * `start` it covers what its node had: the release `from`, a later commit that changed only peers or `secrets`, or the one
   * of its last visit, with which a rebuilt machine was installed, for example.
   */
  async #covers(pin: RollbackPin, commit: string, end: LoggedRollback | undefined): Promise<boolean> {
    const { from, to, secrets } = pin;
    if (from === null || !(await this.#isBefore(to.commit, commit))) return false;
    if (end === undefined) return true;
    if (end.endedWith !== null) return this.#isBefore(commit, end.endedWith);

    const visit = this.#visitOf(pin.node, pin.visit);
    const isOfLastVisit = this.attemptsAt(commit).some(
      ({ node, runId, result }) => result === "verified" && this.#visitOf(node, runId) === visit,
    );
    return isOfLastVisit || !(await this.#isBefore(secrets, commit)) || !(await this.#isBefore(from.commit, commit));
  }

  /** Each pin names the node's last visit before its request, so a later one in the same log has followed `start`. */
  #hasRunAgain(attempts: readonly Attempt[], end: LoggedRollback): boolean {
    const pins = this.#rollbacks.flatMap((rollback) => (this.#endOf(rollback) === end ? rollback.request.pins : []));
    const visits = new Set(pins.map(({ node, visit }) => this.#visitOf(node, visit)));
    const last = attempts.findLastIndex(({ node, runId }) => visits.has(this.#visitOf(node, runId)));
    return last !== -1 && attempts.slice(last + 1).some(({ runId }) => runId !== attempts[last]?.runId);
  }

  /** Returns whether only rollbacks reached the commit, on nodes that may have come from another stage without a note in the log. */
  async #isDoubtful(stage: string | null, commit: string, attempts: readonly Attempt[]): Promise<boolean> {
    const pins = this.#rollbacks.flatMap(({ request }) => request.pins.filter((pin) => pin.to.commit === commit));
    const known = new Set(
      this.attemptsAt(commit)
        .filter(({ hasMoved }) => hasMoved)
        .map(({ node }) => this.nameOf(node)),
    );

    for (const name of attempts.map(({ node }) => this.nameOf(node))) {
      const pin = pins.find(({ node, from }) => from !== null && this.nameOf(node) === name);
      if (pin === undefined || known.has(name) || (await this.#wasIn(stage, pin.node, rosterOf(pin)))) return false;
    }
    return attempts.length > 0;
  }

  /** A commit that cannot be read counts for every stage, so that a rollback stops at it and does not skip it. */
  async #wasIn(stage: string | null, logged: string, commit: string): Promise<boolean> {
    const then = await this.#fleet.commits.stagesAt(commit);
    if (then === null) return true;

    const node = this.#nodes.get(logged);
    const names = node ? [logged, node.name, ...node.aliases] : [logged];
    const name = names.find((alias) => then.hasNode(alias));
    return name !== undefined && then.includes(stage, name);
  }

  async #isBefore(one: string, other: string): Promise<boolean> {
    if (one === other) return false;
    const difference = (await this.#generationOf(one)) - (await this.#generationOf(other));
    return difference === 0 ? this.#fleet.commits.isAncestor(one, other) : difference < 0;
  }

  async #generationOf(commit: string): Promise<number> {
    const logged = this.attemptsAt(commit)[0]?.generation;
    return logged ?? (await this.#fleet.commits.stagesAt(commit))?.generation ?? 0;
  }

  #visitOf(node: string, what: string): string {
    return `${this.nameOf(node)} ${what}`;
  }
}

/** Returns the commit whose roster was in force at a pin's request. */
function rosterOf({ peers, secrets }: RollbackPin): string {
  return peers ?? secrets;
}
