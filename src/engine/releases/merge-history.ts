import type { DesiredState } from "../../desired/desired-state.ts";
import { roleInputDigests } from "../../desired/expansion/input-digests.ts";
import { generationOf } from "../../desired/generation-fence.ts";
import { loadDesired } from "../../desired/load-desired.ts";
import { cached } from "../../kit/cached.ts";
import { ExpectedError } from "../../kit/expected-error.ts";
import { DESIRED_DIRECTORIES } from "../../model/desired-paths.ts";
import type { PullRequest } from "../../model/github/forge.ts";
import { ownerOf, parseUnit } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import {
  changedUnits,
  NO_UNITS,
  retargetedNodes,
  type UnitDigests,
  unitDigestsOf,
} from "../../plan/fleet/changed-units.ts";
import type { Forge } from "../../ports/forge.ts";
import type { Commit, History } from "../../ports/history.ts";
import type { Repository } from "../../ports/repository.ts";
import { hasNode } from "../../units/assignment-in.ts";

/** The fleet as a run or a command found it. */
export interface FleetOnMain {
  readonly branch: string;
  readonly commit: string;
  readonly state: DesiredState;
  readonly observedState: ObservedState;
  /** The issue that says why every run is refused, if there is one. */
  readonly blockedBy?: number | null;
}

export interface MergeHistoryPorts {
  readonly repository: Pick<Repository, "at">;
  readonly history: Pick<History, "commit" | "newestChange">;
  readonly forge: Pick<Forge, "pullRequestsOf">;
}

/** A first-parent commit of main that changed the fleet's files. */
type FleetCommit = Commit;

/** What one pull request brought to main. A rebase merge has several commits. */
export interface Merge {
  /** The commit of main before the merge, or null if there was none. */
  readonly before: string | null;
  readonly after: string;
}

/** A later change of a unit. `pullRequest` is null for a direct push. */
export interface Replacement {
  readonly commit: string;
  readonly pullRequest: number | null;
}

/** Makes each commit of main count as a change of its own. */
export const WITHOUT_GITHUB: MergeHistoryPorts["forge"] = { pullRequestsOf: async () => ({ kind: "ok", value: [] }) };

/** How many loaded fleets stay in memory. The units of one merge ask for the same few, and each can be large. */
const MAX_CACHED_STATES = 6;

/** How many commits a search without a known end examines. Each costs a request to GitHub, or loading the fleet. */
const MAX_EXAMINED = 100;

/** GitHub writes the number into the subject of a merge commit and of a squashed one. */
const MERGE_SUBJECT = /^Merge pull request #(\d+) |\(#(\d+)\)$/;

export function pullRequestInSubject(subject = ""): number | null {
  const [, merged, squashed] = MERGE_SUBJECT.exec(subject) ?? [];
  return Number(merged ?? squashed) || null;
}

/** Which commits of main a search yields. */
export interface Search {
  /** The newest one. By default, it is the tip of main. */
  readonly head?: string | undefined;
  /** The search ends before this commit. */
  readonly until?: string | undefined;
  /** Only those that changed one of these paths. */
  readonly paths?: readonly string[];
  /** Only those that can have changed one of these units. Passing over any other costs no rendering. */
  readonly units?: readonly string[];
}

/**
 * Relates units to the pull requests that changed them. It reads git and GitHub, so that nothing has to be stored. Its
 * methods throw an `ExpectedError` if either fails.
 */
export class MergeHistory {
  readonly #ports: MergeHistoryPorts;
  readonly #main: { readonly branch: string; readonly commit: string };
  readonly #commits = new Map<string, Promise<FleetCommit | undefined>>();
  readonly #digests = new Map<string, Promise<UnitDigests>>();
  readonly #states = new Map<string, DesiredState | null>();
  readonly #pullRequests = new Map<string, PullRequest | null>();

  constructor(ports: MergeHistoryPorts, main: { readonly branch: string; readonly commit: string }) {
    this.#ports = ports;
    this.#main = main;
  }

  /** Yields the commits that changed the fleet, newest first. Every search of main uses it, and it has no limit of its own. */
  async *commits({ head = this.#main.commit, until, paths, units }: Search = {}): AsyncGenerator<FleetCommit> {
    const end = until === undefined ? undefined : await this.fleetCommitAt(until);
    for (let next: string | null = head; next !== null;) {
      const commit = await this.fleetCommitAt(next, paths);
      if (commit === undefined || (end !== undefined && (await this.hasReached(commit.id, end.id)))) return;
      if (units === undefined || (await this.#mayChange(units, commit))) yield commit;
      next = commit.firstParent;
    }
  }

  /** Returns whether a search has arrived at `end`, or has passed it because a local merge took it off the first parents. */
  async hasReached(commit: string, end: string): Promise<boolean> {
    if (commit === end) return true;
    const files = [await this.#ports.repository.at(commit), await this.#ports.repository.at(end)];
    const [own, last] = files.map((files) => files && generationOf(files)?.generation);
    return own !== undefined && last !== undefined && own < last;
  }

  async changesUnit(unit: string, commit: FleetCommit): Promise<boolean> {
    const merge = { before: commit.firstParent, after: commit.id };
    return (await this.#mayChange([unit], commit)) && (await this.unitsOf(merge)).includes(unit);
  }

  /** Compares only what the rendering of a role can read. Any other kind of unit may always have changed. */
  async #mayChange(units: readonly string[], { id, firstParent }: FleetCommit): Promise<boolean> {
    const { repository } = this.#ports;
    if (firstParent === null || units.some((unit) => parseUnit(unit)?.kind !== "role")) return true;

    const before = await repository.at(firstParent);
    const after = await repository.at(id);
    if (before === undefined || after === undefined) return true;

    const old = roleInputDigests(before);
    const now = roleInputDigests(after);
    return units.map(ownerOf).some((role) => old.get(role) !== now.get(role));
  }

  /** Returns the merged pull request that brought a commit to main, or null for a direct push. */
  async pullRequestOf(commit: string): Promise<PullRequest | null> {
    const known = this.#pullRequests.get(commit);
    if (known !== undefined) return known;

    const answer = await this.#ports.forge.pullRequestsOf(commit);
    if (answer.kind === "failed")
      throw new ExpectedError(`the merged pull requests cannot be read: ${answer.message}`, answer);

    const branch = this.#main.branch.replace(/^origin\//, "");
    const found = answer.value.find(({ state, baseBranch }) => state === "merged" && baseBranch === branch) ?? null;
    this.#pullRequests.set(commit, found);
    return found;
  }

  /** Finds a pull request's commits on main. Returns null if it changed no fleet file, or is an old rebase merge. */
  async mergeOf(number: number): Promise<Merge | null> {
    let after: string | null = null;
    let before: string | null = null;
    let count = 0;
    for await (const { id, firstParent, subject } of this.commits()) {
      // Far back, GitHub is asked only about a commit whose subject has the number.
      count += 1;
      if (after === null && count > MAX_EXAMINED && pullRequestInSubject(subject) !== number) continue;

      const belongsToIt = (await this.pullRequestOf(id))?.number === number;
      if (belongsToIt) {
        after ??= id;
        before = firstParent;
      } else if (after !== null) break;
    }
    return after === null ? null : { before, after };
  }

  /** Returns the whole pull request that a commit belongs to, or else that commit alone. */
  async mergeOfChange({ commit, pullRequest }: Replacement): Promise<Merge> {
    const merge = pullRequest === null ? null : await this.mergeOf(pullRequest);
    return merge ?? { before: (await this.fleetCommitAt(commit))?.firstParent ?? null, after: commit };
  }

  async unitsOf({ before, after }: Merge): Promise<readonly string[]> {
    return changedUnits(await this.#digestsAt(before), await this.#digestsAt(after));
  }

  /** Returns the nodes that a merge adds to a unit or takes from it, or null if it revises the unit. */
  async retargetedNodes(unit: string, { before, after }: Merge): Promise<readonly string[] | null> {
    return retargetedNodes(unit, await this.#digestsAt(before), await this.#digestsAt(after));
  }

  /** Returns whether a merge does nothing to a unit but give it to nodes that join the roster. */
  async onlyAddsNodes(unit: string, merge: Merge): Promise<boolean> {
    const nodes = (await this.retargetedNodes(unit, merge)) ?? [];
    const before = nodes.length === 0 || merge.before === null ? null : await this.stateAt(merge.before);
    return before !== null && nodes.every((node) => !hasNode(before, node));
  }

  /**
   * Returns the commits that a unit's rollout to these nodes comes from, newest first. A commit that only changes which
   * nodes have the unit explains those nodes alone, so the search continues behind it for the others. Callers show an
   * empty list as an unknown origin.
   */
  async originsOf(unit: string, nodes: readonly string[], head?: string): Promise<readonly string[]> {
    const origins: string[] = [];
    const unexplained = new Set(nodes);
    let count = 0;
    for await (const { id, firstParent } of this.commits({ head, units: [unit] })) {
      if (count++ === MAX_EXAMINED) break;
      const merge = { before: firstParent, after: id };
      if (!(await this.unitsOf(merge)).includes(unit)) continue;

      origins.push(id);
      const retargeted = await this.retargetedNodes(unit, merge);
      for (const node of retargeted ?? []) unexplained.delete(node);
      if (retargeted === null || unexplained.size === 0) break;
    }
    return origins;
  }

  async changeOf(commit: string): Promise<Replacement> {
    return { commit, pullRequest: (await this.pullRequestOf(commit))?.number ?? null };
  }

  /** Returns the newest revision of each of the units that came after the commit `until`. It has taken over the rollout. */
  async replacements(units: readonly string[], until?: string): Promise<ReadonlyMap<string, Replacement>> {
    const found = new Map<string, Replacement>();
    const wanted = new Set(units);
    if (wanted.size === 0) return found;

    for await (const { id, firstParent } of this.commits({ until, units })) {
      const merge = { before: firstParent, after: id };
      for (const unit of await this.unitsOf(merge)) {
        const isRevised = wanted.has(unit) && (await this.retargetedNodes(unit, merge)) === null;
        if (!isRevised) continue;

        wanted.delete(unit);
        found.set(unit, await this.changeOf(id));
      }
      if (wanted.size === 0) break;
    }
    return found;
  }

  /** Loads the fleet at a commit, or returns null if it is missing or invalid. */
  async stateAt(commit: string): Promise<DesiredState | null> {
    let state = this.#states.get(commit);
    if (state === undefined) {
      const files = await this.#ports.repository.at(commit);
      state = files === undefined ? null : loadDesired(files).state;
    }

    // A map keeps the order of insertion, so the least recently used states come first.
    this.#states.delete(commit);
    this.#states.set(commit, state);
    for (const old of [...this.#states.keys()].slice(0, -MAX_CACHED_STATES)) this.#states.delete(old);
    return state;
  }

  /** Returns the newest commit at or before `head` that changed the fleet, or else these paths. */
  fleetCommitAt(head: string, paths: readonly string[] = DESIRED_DIRECTORIES): Promise<FleetCommit | undefined> {
    const { history } = this.#ports;
    return cached(this.#commits, [head, ...paths].join("\n"), async () => {
      const id = await history.newestChange(paths, head);
      return id === null ? undefined : history.commit(id);
    });
  }

  /** No run applies an invalid commit, so it counts as its nearest valid ancestor. */
  async #digestsAt(head: string | null): Promise<UnitDigests> {
    const commit = head === null ? undefined : await this.fleetCommitAt(head);
    if (commit === undefined) return NO_UNITS;
    return cached(this.#digests, commit.id, async () => {
      const state = await this.stateAt(commit.id);
      return state === null ? this.#digestsAt(commit.firstParent) : unitDigestsOf(state);
    });
  }
}
