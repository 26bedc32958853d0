import type { DesiredState } from "../../../desired/desired-state.ts";
import { loadDesired } from "../../../desired/load-desired.ts";
import { cached } from "../../../kit/cached.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import { DESIRED_DIRECTORIES } from "../../../model/desired-directories.ts";
import type { PullRequest } from "../../../model/github/forge.ts";
import { changedUnits, NO_UNITS, type UnitDigests, unitDigestsOf } from "../../../plan/fleet/changed-units.ts";
import type { Forge } from "../../../ports/forge.ts";
import type { History } from "../../../ports/history.ts";
import type { Repository } from "../../../ports/repository.ts";

export interface MergeHistoryPorts {
  readonly repository: Pick<Repository, "at">;
  readonly history: Pick<History, "commit" | "newestChange">;
  readonly forge: Pick<Forge, "pullRequestsOf">;
}

/** A first-parent commit of main that changed the fleet's files. */
interface FleetCommit {
  readonly id: string;
  readonly firstParent: string | null;
}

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

/** How many commits are searched. Each costs a request to GitHub, or loading the fleet. */
export const MAX_SEARCHED_COMMITS = 100;

/**
 * Relates units to the pull requests that changed them. It reads git and GitHub, so that nothing has to be stored. Its
 * methods throw an `ExpectedError` if either fails.
 */
export class MergeHistory {
  readonly #ports: MergeHistoryPorts;
  readonly #main: { readonly branch: string; readonly commit: string };
  readonly #commits = new Map<string, Promise<FleetCommit | undefined>>();
  readonly #digests = new Map<string, Promise<UnitDigests>>();
  readonly #pullRequests = new Map<string, PullRequest | null>();

  constructor(ports: MergeHistoryPorts, main: { readonly branch: string; readonly commit: string }) {
    this.#ports = ports;
    this.#main = main;
  }

  /** Yields the commits that changed the fleet, from `head` backwards. */
  async *commits(head: string = this.#main.commit): AsyncGenerator<FleetCommit> {
    let next: string | null = head;
    for (let count = 0; next !== null && count < MAX_SEARCHED_COMMITS; count++) {
      const commit = await this.fleetCommitAt(next);
      if (commit === undefined) return;
      yield commit;
      next = commit.firstParent;
    }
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

  /** Finds a pull request's commits on main. Returns null if it changed no fleet file, or is too old. */
  async mergeOf(number: number): Promise<Merge | null> {
    let after: string | null = null;
    let before: string | null = null;
    for await (const { id, firstParent } of this.commits()) {
      if ((await this.pullRequestOf(id))?.number === number) [after, before] = [after ?? id, firstParent];
      else if (after !== null) break;
    }
    return after === null ? null : { before, after };
  }

  async unitsOf({ before, after }: Merge): Promise<readonly string[]> {
    return changedUnits(await this.#digestsAt(before), await this.#digestsAt(after));
  }

  /** Maps each of the units to the newest commit that changed it. The search ends before the commit `until`. */
  async newestChanges(
    units: readonly string[],
    { head = this.#main.commit, until }: { readonly head?: string; readonly until?: string } = {},
  ): Promise<ReadonlyMap<string, string>> {
    const found = new Map<string, string>();
    const wanted = new Set(units);
    for await (const { id, firstParent } of this.commits(head)) {
      if (wanted.size === 0 || id === until) break;
      for (const unit of await this.unitsOf({ before: firstParent, after: id }))
        if (wanted.delete(unit)) found.set(unit, id);
    }
    return found;
  }

  /** Returns the newest change of each of the units that came after the commit `until`. */
  async replacements(units: readonly string[], until?: string): Promise<ReadonlyMap<string, Replacement>> {
    const found = new Map<string, Replacement>();
    for (const [unit, commit] of await this.newestChanges(units, until === undefined ? {} : { until }))
      found.set(unit, { commit, pullRequest: (await this.pullRequestOf(commit))?.number ?? null });
    return found;
  }

  /** Loads the fleet at a commit, or returns null if it is missing or invalid. */
  async stateAt(commit: string): Promise<DesiredState | null> {
    const files = await this.#ports.repository.at(commit);
    return files === undefined ? null : loadDesired(files).state;
  }

  /** Returns the newest commit at or before `head` that changed the fleet. */
  fleetCommitAt(head: string): Promise<FleetCommit | undefined> {
    const { history } = this.#ports;
    return cached(this.#commits, head, async () => {
      const id = await history.newestChange(DESIRED_DIRECTORIES, head);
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
