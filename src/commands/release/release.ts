import { ExpectedError } from "../../kit/expected-error.ts";
import type { PullRequest } from "../../model/github/forge.ts";
import { lastRollbackOf } from "../../plan/unattended/needs-person.ts";
import { loadMergedState, type MergedState } from "../merged-state.ts";
import { readBoard } from "../plan/read-board.ts";
import { type Build, type BuildArguments, type BuildBase, readBuild, readBuildBase } from "./build.ts";
import {
  closePullRequest,
  commitBuild,
  isEdited,
  listOpenBuilds,
  openPullRequest,
  type Proposal,
  titleOfBuild,
} from "./build-pull-request.ts";
import { buildRecordPath, isSameBuild, MERGED_BY_RELEASE } from "./build-records.ts";
import { findEndedRun, judgeMerge, judgeRollout } from "./judge-build.ts";
import { type ReleasePorts, requireAnswer, requireValidFleet } from "./release-ports.ts";
import { describeEnding, type ReleaseEnding, type ReleaseResult, releaseResult } from "./release-result.ts";

export interface ReleaseOptions extends BuildArguments {
  readonly merge: boolean;
  readonly dryRun: boolean;
  readonly timeoutMs: number;
}

const POLL_MS = 10_000;

/** GitHub also refuses a merge for some seconds after another one. */
const MAX_REFUSALS = 4;

const OUTAGE_CODES: readonly string[] = ["server", "network", "remote-unreachable"];

interface Main extends BuildBase {
  readonly branch: string;
}

/** Runs `release`. Each round starts from what git and GitHub have now, so a job can be killed, repeated or overtaken. */
export async function runRelease(ports: ReleasePorts, options: ReleaseOptions): Promise<ReleaseResult> {
  const release = new Release(ports, await readBuild(ports.application, options), options);
  return options.dryRun ? release.preview() : release.run();
}

class Release {
  readonly #ports: ReleasePorts;
  readonly #build: Build;
  readonly #options: ReleaseOptions;
  #fleet: MergedState | undefined;
  #pull: PullRequest | null = null;
  #proposal: Proposal | null = null;
  #isMerged = false;
  #refusals = 0;

  constructor(ports: ReleasePorts, build: Build, options: ReleaseOptions) {
    this.#ports = ports;
    this.#build = build;
    this.#options = options;
  }

  async preview(): Promise<ReleaseResult> {
    const subject = { unit: this.#build.unit, pull: null };
    const main = await this.#readMain();
    const fate = await this.#findFate(main);
    if (fate !== null) return releaseResult(fate, { ...subject, preview: [] });

    const { head } = await this.#commit(main);
    const ending = (await judgeMerge(this.#ports, this.#build, main, head)) ?? "ready";
    const preview = [...main.names, buildRecordPath(this.#build)];
    return releaseResult(ending, { ...subject, preview });
  }

  async run(): Promise<ReleaseResult> {
    const { clock, sleep, openForge } = this.#ports;
    const deadline = clock.now().getTime() + this.#options.timeoutMs;

    let ending = await this.#tryAdvance(deadline);
    while (ending === null && clock.now().getTime() < deadline) {
      await sleep(POLL_MS);
      ending = await this.#tryAdvance(deadline);
    }
    ending ??= this.#isMerged ? "rollout-timeout" : "plan-timeout";

    // Whoever merges it instead may never see the application's log.
    const { state, message } = describeEnding(ending);
    if (state === "needs-person" && this.#pull !== null)
      await openForge().createComment(this.#pull.number, `This release needs a person: ${message}.`);
    return releaseResult(ending, { unit: this.#build.unit, pull: this.#pull, preview: null });
  }

  /** A job that waits anyway also waits for the end of an outage, because the rollout continues without it. */
  async #tryAdvance(deadline: number): Promise<ReleaseEnding | null> {
    const { clock, report } = this.#ports;
    try {
      return await this.#advance();
    } catch (error) {
      const isOutage = error instanceof ExpectedError && OUTAGE_CODES.includes(error.code);
      const canWait = this.#options.merge && clock.now().getTime() < deadline;
      if (!isOutage || !canWait) throw error;

      report(`GitHub is unavailable (${error.code}); trying again`);
      return null;
    }
  }

  /** Takes the next step. Returns null if there is something to wait for. */
  async #advance(): Promise<ReleaseEnding | null> {
    // This is read before main, so that main has its merge.
    if (this.#pull?.state === "open")
      this.#pull = await requireAnswer(this.#ports.openForge().pullRequest(this.#pull.number), "Pull requests: write");

    const main = await this.#readMain();
    const fate = await this.#findFate(main);
    if (fate === "merged") return this.#follow(main);
    if (fate !== null) return this.#withdraw(fate);

    if (this.#pull === null || this.#proposal === null) return this.#propose(main);
    if (this.#pull.state === "open") return this.#merge(main, this.#pull, this.#proposal);
    if (this.#pull.state === "merged") return null;

    const open = await listOpenBuilds(this.#ports, this.#build, main.branch);
    return open.some(({ order }) => order === "newer" || order === "same") ? "superseded" : "closed";
  }

  async #readMain(): Promise<Main> {
    const { repository } = this.#ports;
    this.#fleet = requireValidFleet(await loadMergedState(repository, this.#fleet));
    const base = await readBuildBase(repository, this.#build, this.#fleet);
    return { ...base, branch: this.#fleet.branch.replace(/^origin\//, "") };
  }

  /** Returns what has become of the build on main, or null if it has yet to get there. */
  async #findFate({ record, writes }: Main): Promise<"merged" | "superseded" | "reverted" | null> {
    const isDeclared = writes.length === 0;
    if (isSameBuild(this.#build, record)) return isDeclared ? "merged" : "reverted";

    const order = record === undefined ? "older" : await this.#ports.application.orderOf(record.commit);
    if (order === "older") return this.#isMerged ? "reverted" : null;
    if (isDeclared && order !== "diverged") return "merged";

    const isReplaced = order === "newer" && this.#build.parts.every((part) => record?.parts.includes(part));
    return isReplaced || this.#isMerged ? "superseded" : null;
  }

  async #withdraw(ending: ReleaseEnding): Promise<ReleaseEnding> {
    if (this.#pull?.state === "open") await closePullRequest(this.#ports, this.#pull);
    return ending;
  }

  async #commit(base: BuildBase): Promise<Proposal> {
    const { observedState } = requireValidFleet(await readBoard(this.#ports));
    return commitBuild(this.#ports, this.#build, base, lastRollbackOf(observedState, this.#build.unit));
  }

  /** Opens a pull request from main's tip, unless an earlier job has left one, and closes those that it replaces. */
  async #propose(main: Main): Promise<ReleaseEnding | null> {
    const open = await listOpenBuilds(this.#ports, this.#build, main.branch);
    if (open.some(({ order }) => order === "newer")) return this.#withdraw("superseded");

    const earlier = open.find(({ order }) => order === "same")?.pull;
    if (earlier !== undefined && isEdited(earlier)) {
      this.#pull = earlier;
      return "edited";
    }

    const isGivenUp = earlier?.number === this.#pull?.number;
    const resumed = earlier === undefined || isGivenUp ? null : await this.#reproduce(earlier, main);
    const proposal = resumed ?? (await this.#commit(main));
    const resumedPull = resumed === null ? undefined : earlier;
    this.#pull = resumedPull ?? (await openPullRequest(this.#ports, this.#build, proposal, main.branch));
    this.#proposal = proposal;

    this.#ports.report(`${resumed === null ? "opened" : "resumed"} ${this.#pull.url}`);
    if (main.writes.length === 0)
      this.#ports.report("this build changes nothing in the role; a new image needs a new tag or digest");

    const replaced = open.filter(({ order, pull }) => order !== "diverged" && pull !== this.#pull);
    for (const { pull } of replaced) await closePullRequest(this.#ports, pull);
    return this.#options.merge ? null : "opened";
  }

  /** Anyone with write access can open a pull request, so it is resumed only if this job would make the same commit. */
  async #reproduce({ headSha }: PullRequest, main: Main): Promise<Proposal | null> {
    const { commits, history, repository } = this.#ports;
    if (!(await commits.fetch(headSha))) return null;

    const commit = (await history.commit(headSha))?.firstParent;
    if (!commit) return null;

    const { descends: isOnMain } = await repository.lineage(main.commit, commit);
    const files = isOnMain ? await repository.at(commit) : undefined;
    if (files === undefined) return null;

    const proposal = await this.#commit(await readBuildBase(repository, this.#build, { commit, files }));
    if (proposal.head !== headSha) return null;

    const hasConflict = (await this.#tryMerge(main, proposal)) === null;
    return hasConflict ? null : proposal;
  }

  /** Returns the commit that a merge would give, or null after a conflict. */
  async #tryMerge(main: Main, { base, head }: Proposal): Promise<string | null> {
    return base === main.commit ? head : this.#ports.history.merged(main.commit, head);
  }

  async #merge(main: Main, pull: PullRequest, proposal: Proposal): Promise<ReleaseEnding | null> {
    const { head } = proposal;
    if (pull.headSha !== head) return "edited";

    // GitHub starts no run for a pull request with conflicts.
    const merge = await this.#tryMerge(main, proposal);
    if (merge === null) return this.#propose(main);

    const runs = await requireAnswer(this.#ports.openForge().workflowRuns({ commit: head }), "Actions: read");
    const conclusion = runs.find(({ workflow }) => workflow === "pull-request.yml")?.conclusion ?? null;
    if (conclusion === null) return null;

    const obstacle = conclusion === "success" ? await judgeMerge(this.#ports, this.#build, main, merge) : "plan-failed";
    const mayStillBeAdmitted = obstacle === "earlier-change" && !(await findEndedRun(this.#ports, main))?.hasFailed;
    if (mayStillBeAdmitted) return null;

    // Written counters, and a rule that requires branches to be up to date, only need a newer base.
    const isBehind = proposal.base !== main.commit;
    if (obstacle !== null) return obstacle === "plan-failed" && isBehind ? this.#propose(main) : obstacle;

    if (await this.#requestMerge(pull)) return null;

    // A required check may still be running, so a refusal counts only once all runs have ended.
    if (runs.every((run) => run.conclusion !== null)) this.#refusals += 1;
    if (this.#refusals < MAX_REFUSALS) return null;

    this.#refusals = 0;
    return isBehind ? this.#propose(main) : "merge-refused";
  }

  async #requestMerge({ number, headSha, headBranch }: PullRequest): Promise<boolean> {
    const { openForge, branches, report } = this.#ports;
    const commit = { head: headSha, title: `${titleOfBuild(this.#build)} (#${number})`, body: MERGED_BY_RELEASE };
    if (!(await requireAnswer(openForge().mergePullRequest(number, commit), "Contents: write"))) return false;

    report("merged; waiting for the rollout");
    await branches.push(headBranch, null);
    return true;
  }

  async #follow(main: Main): Promise<ReleaseEnding | null> {
    const { history, openForge } = this.#ports;
    if (this.#pull === null && !this.#isMerged) {
      const commit = (await history.newestChange([buildRecordPath(this.#build)], main.commit)) ?? main.commit;
      this.#pull = (await requireAnswer(openForge().pullRequestsOf(commit), "Pull requests: write"))[0] ?? null;
    }

    this.#isMerged = true;
    return this.#options.merge ? judgeRollout(this.#ports, this.#build, main) : "merged";
  }
}
