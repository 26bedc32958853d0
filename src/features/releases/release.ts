import { stableJson } from "../../kit/stable-json.ts";
import type { ForgeRun, MergeRefusalReason, PullRequest } from "../../model/github/forge.ts";
import { loadMergedState, type MergedState } from "../../workspace/merged-state.ts";
import { type Build, type BuildArguments, type BuildBase, readBuild, readBuildBase } from "./build.ts";
import { type BuildFate, findFate } from "./build-fate.ts";
import { BuildHistory } from "./build-history.ts";
import {
  closePullRequest,
  commentOnEnding,
  commitBuild,
  isEdited,
  isReplaced,
  listOpenBuilds,
  mayHaveConflicted,
  type OpenBuild,
  openPullRequest,
  type Proposal,
  recordOfBuild,
  reproduceProposal,
  titleOfBuild,
  tryMerge,
} from "./build-pull-request.ts";
import { buildRecordPath, MERGED_BY_RELEASE } from "./build-records.ts";
import { awaitEarlierChanges, listEarlierChanges } from "./earlier-changes.ts";
import { describeFailedPlan, judgeMerge, judgeRollout } from "./judge-build.ts";
import { type BuildPorts, type ReleasePorts, requireAnswer, requireValidFleet } from "./release-ports.ts";
import { type ReleaseResult, releaseResult, type Verdict } from "./release-result.ts";
import { POLL_MS, RetryPolicy } from "./retry-policy.ts";

export interface ReleaseOptions extends BuildArguments {
  readonly merge: boolean;
  readonly dryRun: boolean;
  readonly timeoutMs: number;
}

/** GitHub may refuse a merge for some seconds without saying that it will pass. */
const MAX_REFUSALS = 4;

interface Main extends BuildBase {
  readonly branch: string;
  readonly nodes: readonly string[];
}

/** Runs `release`. Each round starts from what git and GitHub have now, so a job can be killed, repeated or overtaken. */
export async function runRelease(ports: ReleasePorts, options: ReleaseOptions): Promise<ReleaseResult> {
  const build = await readBuild(ports, options);
  const builds = new BuildHistory(ports, build.application, build);
  const release = new Release({ ...ports, builds }, build, options);
  return options.dryRun ? release.preview() : release.run();
}

class Release {
  readonly #ports: BuildPorts;
  readonly #build: Build;
  readonly #options: ReleaseOptions;
  #fleet: MergedState | undefined;
  #main: Main | undefined;
  #pull: PullRequest | null = null;
  #proposal: Proposal | null = null;
  #isMerged = false;
  #refusals: MergeRefusalReason[] = [];

  constructor(ports: BuildPorts, build: Build, options: ReleaseOptions) {
    // A verdict may be repeated in each round, and its remarks with it.
    const reported = new Set<string>();
    const report = (line: string): void => {
      if (!reported.has(line)) ports.report(line);
      reported.add(line);
    };

    this.#ports = { ...ports, report };
    this.#build = build;
    this.#options = options;
  }

  async preview(): Promise<ReleaseResult> {
    const subject = { unit: this.#build.unit, pull: null };
    const main = await this.#readMain();
    const fate = await this.#findFate(main);
    if (fate !== null) return releaseResult({ ending: fate.kind }, { ...subject, preview: [] });

    const { head } = await commitBuild(this.#ports, this.#build, main);
    const obstacle = await judgeMerge(this.#ports, this.#build, main, head);
    const earlier = await listEarlierChanges(this.#ports, this.#build, main);
    const verdict: Verdict = obstacle ?? {
      ending: earlier.every(({ isBuild }) => isBuild) ? "ready" : "earlier-change",
    };

    // The log may be public, and a referenced directory may be named after a node.
    const namesNode = (path: string): boolean => main.nodes.some((node) => path.includes(node));
    const paths = main.changedFiles.map(({ path, name }) => (namesNode(path) ? name : path));
    return releaseResult(verdict, { ...subject, preview: [...paths, buildRecordPath(this.#build)] });
  }

  async run(): Promise<ReleaseResult> {
    const verdict = (await this.#advanceUntilTimeout()) ?? { ending: this.#nameTimeout() };
    if (this.#pull !== null) await commentOnEnding(this.#ports, this.#pull, verdict, this.#refusals.at(-1));
    return releaseResult(verdict, { unit: this.#build.unit, pull: this.#pull, preview: null });
  }

  /** A job that waits anyway also waits for the end of an outage, because the rollout continues without it. */
  async #advanceUntilTimeout(): Promise<Verdict | null> {
    const { clock, sleep, report } = this.#ports;
    const deadline = clock.now().getTime() + this.#options.timeoutMs;
    const isOver = (): boolean => clock.now().getTime() >= deadline;
    const retries = new RetryPolicy();

    for (;;) {
      let pause = POLL_MS;
      try {
        const verdict = await this.#advance();
        if (verdict !== null || isOver()) return verdict;
        retries.noteSuccess();
      } catch (error) {
        // After the merge, an outage leaves the result unknown, which is no failure.
        const retry = this.#options.merge ? retries.pauseAfter(error) : null;
        if (retry !== null && isOver() && this.#hasMerged()) return null;
        if (retry === null || isOver()) throw error;

        report(`a request to GitHub has failed (${retry.code}); trying again`);
        pause = retry.milliseconds;
      }
      await sleep(pause);
    }
  }

  #hasMerged(): boolean {
    return this.#isMerged || this.#pull?.state === "merged";
  }

  #nameTimeout(): Verdict["ending"] {
    if (this.#hasMerged()) return "rollout-timeout";
    return this.#refusals.length > 0 ? "merge-timeout" : "plan-timeout";
  }

  /** Takes the next step. Returns null if there is something to wait for. */
  async #advance(): Promise<Verdict | null> {
    // This is read before main, so that main has its merge. GitHub may not find a new pull request at first.
    if (this.#pull?.state === "open") {
      const answer = await this.#ports.openForge().pullRequest(this.#pull.number);
      if (answer.kind === "failed" && answer.code === "not-found") return null;
      this.#pull = await requireAnswer(answer, "Pull requests: write");
    }

    const main = await this.#readMain();
    const fate = await this.#findFate(main);
    if (fate?.kind === "merged") return this.#follow(main, fate);
    if (fate !== null) return this.#withdraw(fate);
    if (this.#isMerged) return { ending: "reverted" };

    if (this.#pull === null || this.#proposal === null) return this.#propose(main);
    if (this.#pull.state === "open") return this.#merge(main, this.#pull, this.#proposal);
    if (this.#pull.state === "merged") return null;

    // The build that has replaced this one may never be merged.
    return isReplaced(this.#pull) ? this.#propose(main) : { ending: "closed" };
  }

  async #readMain(): Promise<Main> {
    const { repository } = this.#ports;
    this.#fleet = requireValidFleet(await loadMergedState(repository, this.#fleet));
    if (this.#main?.commit === this.#fleet.commit) return this.#main;

    const { branch, state } = this.#fleet;
    const base = await readBuildBase(repository, this.#build, this.#fleet);
    this.#main = { ...base, branch: branch.replace(/^origin\//, ""), nodes: state.nodes.map(({ name }) => name) };
    return this.#main;
  }

  #findFate(main: Main): Promise<BuildFate | null> {
    return findFate(this.#ports, this.#build, main, { merges: this.#options.merge, isMerged: this.#hasMerged() });
  }

  async #withdraw({ kind, merged }: BuildFate): Promise<Verdict> {
    if (this.#pull?.state === "open") await closePullRequest(this.#ports, this.#pull);
    if (kind !== "superseded") return { ending: kind };

    // The result does not depend on this link.
    const pulls = await this.#ports.openForge().pullRequestsOf(merged.mergedIn);
    return {
      ending: kind,
      detail: this.#hasMerged() ? undefined : "this job has deployed nothing",
      successor: pulls.kind === "ok" ? pulls.value[0] : undefined,
    };
  }

  /** Opens a pull request from main's tip, unless another job has left one. */
  async #propose(main: Main): Promise<Verdict | null> {
    const { merge } = this.#options;
    const given = this.#pull;
    const open = await this.#listOthers(main);
    const newer = open.find(({ order }) => order === "newer");
    if (newer !== undefined && !merge) return { ending: "superseded", successor: newer.pull };

    const earlier = open.filter(({ order }) => order === "same").map(({ pull }) => pull);
    const edited = earlier.find(isEdited);
    if (edited !== undefined) {
      this.#pull = edited;
      return { ending: "edited" };
    }

    const resumed = await reproduceProposal(this.#ports, this.#build, main, earlier);
    const proposal = resumed?.proposal ?? (await commitBuild(this.#ports, this.#build, main));
    this.#pull = resumed?.pull ?? (await openPullRequest(this.#ports, this.#build, proposal, main.branch));
    this.#proposal = proposal;
    this.#refusals = [];

    this.#ports.report(`${resumed === null ? "opened" : "resumed"} ${this.#pull.url}`);
    if (main.writes.length === 0)
      this.#ports.report("this build changes nothing in the role; a new image needs a new tag or digest");

    if (given?.state === "open") await closePullRequest(this.#ports, given);
    if (merge) return null;

    await this.#closeOlder(open);
    return { ending: "opened" };
  }

  async #listOthers({ branch }: Main): Promise<readonly OpenBuild[]> {
    const open = await listOpenBuilds(this.#ports, this.#build, branch);
    return open.filter(({ pull }) => pull.number !== this.#pull?.number);
  }

  async #closeOlder(open: readonly OpenBuild[]): Promise<void> {
    const older = open.filter(({ order }) => order === "older" || order === "same").map(({ pull }) => pull);
    for (const pull of older) if (pull.number !== this.#pull?.number) await closePullRequest(this.#ports, pull);
  }

  /** Ends with a pull request that can still be merged. Older ones would otherwise pile up, as in a freeze. */
  async #leaveOpen(main: Main, verdict: Verdict): Promise<Verdict> {
    await this.#closeOlder(await this.#listOthers(main));
    return verdict;
  }

  async #merge(main: Main, pull: PullRequest, proposal: Proposal): Promise<Verdict | null> {
    const ports = this.#ports;
    if (pull.headSha !== proposal.head) return { ending: "edited" };

    // GitHub starts no run for a pull request with conflicts.
    const merge = await tryMerge(ports, main, proposal);
    if (merge === null) return this.#propose(main);

    const runs = await requireAnswer(ports.openForge().workflowRuns({ commit: proposal.head }), "Actions: read");
    const planRun = runs.find(({ workflow }) => workflow === "pull-request.yml");
    // Nor does it start one later, when a revert on main ends the conflict.
    if (planRun === undefined) return (await mayHaveConflicted(ports, main, proposal)) ? this.#propose(main) : null;

    const { conclusion } = planRun;
    if (conclusion === null) return null;
    if (conclusion === "action_required") return { ending: "plan-approval" };

    // Written counters only need a newer base. The run may have seen a newer main than this round has.
    const isBehind = proposal.base !== main.commit;
    if (conclusion !== "success") {
      if ((await this.#readMain()).commit !== main.commit) return null;
      return isBehind ? this.#propose(main) : describeFailedPlan(ports, this.#build, main, merge);
    }

    // The merge run relies on the record to name every rollback and build that the verdict covers.
    const record = await recordOfBuild(ports, this.#build, main);
    if (stableJson(record) !== stableJson(proposal.record)) return this.#propose(main);

    const earlier = await awaitEarlierChanges(ports, this.#build, main);
    if (earlier === "wait") return null;
    if (earlier === "held") return this.#leaveOpen(main, { ending: "earlier-change" });

    const obstacle = await judgeMerge(ports, this.#build, main, merge);
    if (obstacle?.ending === "plan-failed") return isBehind ? this.#propose(main) : obstacle;
    if (obstacle !== null) return this.#leaveOpen(main, obstacle);

    const refusal = await this.#requestMerge(pull);
    return refusal === null ? null : this.#judgeRefusal(main, refusal, runs, isBehind);
  }

  async #requestMerge(pull: PullRequest): Promise<MergeRefusalReason | null> {
    const { openForge, branches, report } = this.#ports;
    const { number, headSha, headBranch } = pull;
    const commit = { head: headSha, title: `${titleOfBuild(this.#build)} (#${number})`, body: MERGED_BY_RELEASE };
    const refusal = await requireAnswer(openForge().mergePullRequest(number, commit), "Contents: write");
    if (refusal !== null) return refusal;

    this.#pull = { ...pull, state: "merged" };
    report("merged; waiting for the rollout");
    await branches.push(headBranch, null);
    return null;
  }

  async #judgeRefusal(
    main: Main,
    refusal: MergeRefusalReason,
    runs: readonly ForgeRun[],
    isBehind: boolean,
  ): Promise<Verdict | null> {
    // A refusal counts only once all checks have ended.
    const isChecking = refusal.kind === "check-running" || runs.some(({ conclusion }) => conclusion === null);
    this.#refusals = isChecking ? [refusal] : [...this.#refusals, refusal];
    if (this.#refusals.length < MAX_REFUSALS) return null;

    // GitHub reports a branch that is not up to date as one whose checks have not begun.
    if (isBehind) return this.#propose(main);
    if (refusal.kind === "not-ready") return null;
    return this.#leaveOpen(main, { ending: refusal.kind === "unsigned" ? "unsigned" : "merge-refused" });
  }

  async #follow(main: Main, { merged }: BuildFate): Promise<Verdict | null> {
    if (!this.#isMerged) {
      if (this.#proposal !== null) await this.#closeOlder(await this.#listOthers(main));
      if (this.#pull?.state !== "merged") await this.#adoptMerge(merged.mergedIn);
      this.#isMerged = true;
    }

    const ending = this.#options.merge ? await judgeRollout(this.#ports, this.#build, main) : "merged";
    return ending && { ending };
  }

  /** Takes over the pull request by which another job has merged the same values. */
  async #adoptMerge(commit: string): Promise<void> {
    const [pull] = await requireAnswer(this.#ports.openForge().pullRequestsOf(commit), "Pull requests: write");
    if (pull === undefined) return;

    if (this.#pull?.state === "open" && this.#pull.number !== pull.number)
      await closePullRequest(this.#ports, this.#pull);
    this.#pull = pull;
  }
}
