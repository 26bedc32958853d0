import { runRelease } from "../../../src/features/releases/release.ts";
import { releaseFailure } from "../../../src/features/releases/release-result.ts";
import { readObservedState } from "../../../src/observed/read-observed-state.ts";
import { rollbacksByUnit } from "../../../src/plan/rollback/rollback-log.ts";
import { NO_FILES } from "../../../src/ports/no-files.ts";
import { snapshotBranch } from "../../../src/simulation/adapters/observed/memory-refs.ts";
import { applicationAt, applicationInFleet, fleetSettings } from "../../support/github/team/application-ci.ts";
import type { Turns } from "../../support/github/team/interleaving.ts";
import { MONTH_WORKFLOWS } from "../../support/github/team/month.ts";
import { type GitHubListener, ScheduledGitHub } from "../../support/github/team/scheduled-github.ts";
import { all, node } from "../../support/github/team/shop.ts";
import { parseWorkflows } from "../../support/github/team/started-runs.ts";
import { HOUR, type Ran, Team } from "../../support/github/team/team.ts";
import { randomNumbers } from "../laws/days.ts";
import { type Codes, PARTS, ReleaseLaws, type WeekBuild } from "./laws.ts";

const WORKFLOWS = parseWorkflows(MONTH_WORKFLOWS);
const NODES = { staging: "stg-01", shop: "web-01" };
const ROLES = Object.keys(NODES);
const GREEN = ["applied", "superseded", "unchanged"];
const MAX_STEPS = 5000;
/** Each part is released once for each change, and once more if a job sets both. */
const MAX_MERGES_OF_ONE_CHANGE = 4;

const stackRole = (role: string) => ({
  [`host-roles/${role}.yaml`]: `role: ${role}
description: Test.
resources:
  - type: compose
    name: shop
    source: shop
    env:
      TAG: c0
      WEB: c0
      EDIT: e0
`,
  [`host-roles/${role}/files/shop/compose.yaml`]: `services:
  app: { image: "shop/app:\${TAG}", restart: always, command: ["\${EDIT}"] }
  web: { image: "shop/web:\${WEB}", restart: always }
`,
  ...node(NODES[role], [role]),
});

/** A commit of the application. In the fleet's repository, several commits have the same code. */
interface Commit {
  readonly code: number;
  readonly tag: string;
  readonly application: object;
}

type Job = WeekBuild & Commit;

const readCodes = (text: string): Codes =>
  Object.fromEntries(PARTS.map((part) => [part, Number(new RegExp(`${part}\\W+c(\\d+)`).exec(text)[1])]));
const readTag = (text: string, part: string): string => new RegExp(`${part}\\W+(c[\\d-]+)`).exec(text)[1];
const nameJob = ({ role, parts, tag }: Job) => `${role} ${parts.join("+")}=${tag}`;

/** A team that releases two images to two roles. Odd seeds keep the application in the fleet's repository. */
export class Week implements GitHubListener {
  readonly laws = new ReleaseLaws();
  readonly log: string[] = [];
  readonly #team = new Team(
    all(fleetSettings({ fleet: { id: "a".repeat(32), home: "github.com/acme/fleet" } }), ...ROLES.map(stackRole)),
  );
  readonly #github: ScheduledGitHub;
  readonly #random: () => number;
  readonly #isInside: boolean;
  readonly #chooseJobs: () => string[][];
  readonly #commits: Commit[] = [];
  readonly #started: Job[] = [];
  readonly #proposals = new Map<string, { job: Job; rollbacks: number }>();
  readonly #merges: { job: Job; number: number; commit: string }[] = [];
  readonly #brokenCodes = new Set<number>();
  readonly #rollbacks = { staging: 0, shop: 0 };
  readonly #watchers = new Set<() => void>();
  /** The roles with a revert that was planned before a rollout had ended, and that has not been deployed. */
  readonly #earlyReverts = new Set<string>();
  /** The jobs that a hold has stopped during a merge run. The run records a hold at once, but reports it at its end. */
  readonly #stoppedDuringRun: { role: string; result: string }[] = [];
  #code = 0;
  #isRunning = false;
  #hasDeadRun = false;

  constructor(seed: number) {
    this.#random = randomNumbers(seed);
    this.#isInside = seed % 2 === 1;
    this.#github = new ScheduledGitHub(this.#team, WORKFLOWS, this.#random, this);
    this.#github.faultRate = this.#pick([0, 0.03, 0.1]);
    this.#chooseJobs = this.#pick([
      () => [["TAG"]],
      () => [["TAG"], ["WEB"]],
      () => [[this.#pick(PARTS)]],
      () => [this.#pick([["TAG"], PARTS])],
    ]);
  }

  async play(): Promise<void> {
    const { tasks } = this.#github;
    await this.#team.reconcile({ accept: "the first run" });
    this.#push();

    // People act either while jobs run, or when all have ended.
    const pace = this.#pick([8, 30, 150]);
    let actions = this.#pick([4, 6, 8, 10]);
    for (let steps = 0; actions > 0 || !tasks.isIdle; steps++) {
      this.laws.require(steps < MAX_STEPS, "events end", "jobs still run");
      if (this.laws.broken.has("events end")) return;

      const acts = actions > 0 && (tasks.isIdle || this.#random() * pace < 1);
      if (acts) actions -= 1;
      await this.#watched(acts ? this.#act() : tasks.step());
    }

    if (this.#hasDeadRun) this.#github.schedule();
    while (!tasks.isIdle) await tasks.step();
    for (const [role, { isPinned, isHeld }] of Object.entries(this.laws.roles))
      this.laws.require(
        isPinned || isHeld || this.#runsMain(role),
        "good builds need nobody",
        `${role} lags behind main`,
      );
  }

  /** Plays steps such as `TAG 3` and `review` in staging, each to its end. Random weeks rarely have such a sequence. */
  async playStory(steps: readonly string[]): Promise<void> {
    const { tasks } = this.#github;
    this.#github.faultRate = 0;
    await this.#team.reconcile({ accept: "the first run" });

    for (const [part, number] of steps.map((step) => step.split(" "))) {
      const code = Number(number);
      if (part === "review") await this.#review();
      else if (part === "revert") await this.#revert(this.#merges.at(-1));
      else if (part === "rollback") this.#rollBack(this.#merges.at(-1));
      else this.#startJob({ role: "staging", parts: [part], code, tag: `c${code}`, application: applicationAt(code) });

      while (!tasks.isIdle) await this.#watched(tasks.step());
    }
  }

  async #watched(step: unknown): Promise<void> {
    await step;
    for (const watch of this.#watchers) watch();
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[Math.floor(this.#random() * items.length)];
  }

  #act(): unknown {
    const role = this.#pick(["staging", "staging", "shop"]);
    const last = this.#merges.findLast(({ job }) => job.role === role);
    const push = () => this.#push();
    const tag = () => this.#startJobs("shop", this.#commits.at(-this.#pick([1, 1, 2, 3])) ?? this.#commits[0]);
    const repeat = () => this.#startJob(this.#pick(this.#started));
    const review = () => this.#review();
    const rollBack = () => this.#rollBack(last);

    const undo = last === undefined ? [] : [rollBack, rollBack, () => this.#revert(last), () => this.#revert(last)];
    return this.#pick([push, push, push, tag, tag, repeat, repeat, review, review, () => this.#edit(role), ...undo])();
  }

  #push(): void {
    this.#code += 1;
    if (this.#random() < 0.12) this.#brokenCodes.add(this.#code);

    const comment = { "roster/fleet.yaml": `${this.#team.git.files()["roster/fleet.yaml"]}# A remark.\n` };
    if (this.#isInside) this.#github.push({ "app/main.js": `${this.#code}` }, ...this.#pick([[], [], [comment]]));
    else this.#addCommit(applicationAt(this.#code));
  }

  #addCommit(application: object): void {
    const code = this.#code;
    const tag = `c${code}${this.#isInside ? `-${this.#commits.length}` : ""}${this.#brokenCodes.has(code) ? "+" : ""}`;
    this.#commits.push({ code, tag, application });
    this.#startJobs("staging", this.#commits.at(-1));
  }

  async #review(): Promise<void> {
    const open = [...this.#team.world.issues.values()].filter(({ state, pull }) => state === "open" && pull);
    const number = this.#pick(open)?.number;
    if (number !== undefined && (await this.#team.check(number))?.exitCode === 0) this.#github.merge(number);
  }

  async #edit(role: string): Promise<void> {
    const path = `host-roles/${role}.yaml`;
    const text = this.#team.git.files()[path].replace(/EDIT: e(\d+)/, (_, count) => `EDIT: e${Number(count) + 1}`);
    this.log.push(`a person edits ${role}`);
    this.#github.merge(await this.#team.open({ [path]: text }));
  }

  #rollBack({ number }): void {
    this.#github.comment(number, '/rollcall rollback --reason "prices are 0"');
  }

  async #revert({ job, number, commit }): Promise<void> {
    const team = this.#team;
    const before = this.laws.roles[job.role].declared;
    const edits = this.#pick([team.git.reverting(commit), null]);
    const revert = await (edits === null ? team.openRevert(number) : team.open(edits));
    if (revert === null) return;

    this.log.push(`${edits === null ? "rollcall" : "git"} revert of ${nameJob(job)}`);
    if (this.#isRunning || !this.#runsMain(job.role)) this.#earlyReverts.add(job.role);
    this.#github.merge(revert);
    this.laws.noteRevert(job.role, before);
  }

  #startJobs(role: string, commit: Commit): void {
    for (const parts of this.#chooseJobs()) this.#startJob({ ...commit, role, parts });
  }

  #startJob(job: Job): void {
    this.#started.push(job);
    this.log.push(`start ${nameJob(job)}`);
    this.#github.tasks.start((turns) => this.#runJob(job, turns));
  }

  async #runJob(job: Job, turns: Turns): Promise<void> {
    const { laws } = this;
    // A result must have been true at some time in the job's last round.
    const seen = new Set<string>();
    const watch = () => {
      for (const where of ["declared", "deployed"]) if (laws.has(job, where)) seen.add(where);
      if (laws.isDoubtful(job)) seen.add("doubtful");
      if (this.#hasDeadRun) seen.add("dead run");
    };
    const sleep = async (milliseconds: number) => {
      this.#team.world.now += milliseconds;
      await turns.sleep();
      for (const fact of ["declared", "deployed", "doubtful"]) seen.delete(fact);
      watch();
    };

    watch();
    this.#watchers.add(watch);
    const { state, reason = "error" } = await this.#release(job, { ...turns, sleep });
    this.#watchers.delete(watch);

    const result = `${nameJob(job)} ends as ${state} (${reason})`;
    const isExcused = seen.has("doubtful") || (reason === "run-failed" && seen.has("dead run"));
    const mayStop = state === "failed" ? this.#brokenCodes.has(job.code) : isExcused && state !== "timed-out";
    const isTrue = seen.has("declared") && (state !== "applied" || seen.has("deployed"));
    const awaitsReport = !mayStop && reason === "stopped" && this.#isRunning;
    this.log.push(result);
    if (GREEN.includes(state)) laws.require(isTrue, "green means declared", result);
    else if (awaitsReport) this.#stoppedDuringRun.push({ role: job.role, result });
    else laws.require(mayStop, "good builds need nobody", result);
  }

  async #release(job: Job, turns: Turns) {
    const forge = this.#github.connect(turns);
    const writer = this.#team.git.branchWriter();
    const commit = async (...request) => {
      const head = await writer.commit(...request);
      this.#proposals.set(head, { job, rollbacks: this.laws.rollbacks });
      return head;
    };
    const ports = {
      ...this.#team.job("push", {}),
      application: job.application,
      branches: { ...writer, commit },
      openForge: () => forge,
      report: () => {},
      sleep: turns.sleep,
    };

    const set = job.parts.map((part) => `${part}=${job.tag}`);
    const options = { role: job.role, set, files: null, stack: null, merge: true, dryRun: false, timeoutMs: 6 * HOUR };
    const result = await runRelease(ports, options).catch((error) => {
      if (error.code === undefined) throw error;
      return releaseFailure(error);
    });
    return result.document;
  }

  #runsMain(role: string): boolean {
    const values = (text: string) => `${text.match(/(TAG|WEB|EDIT)\W+[\w-]+/g).sort()}`.replace(/\W/g, "");
    return values(this.#readNode(role)) === values(this.#readMain(role));
  }

  #readNode(role: string): string {
    return this.#team.read(NODES[role], "/srv/shop/.env");
  }

  #readMain(role: string, commit?: string): string {
    return this.#team.git.files(commit)[`host-roles/${role}.yaml`];
  }

  onPush(commit: string, number: number | null, actor: string): void {
    const proposal = number === null ? undefined : this.#proposals.get(this.#team.pull(number).headSha);
    if (proposal !== undefined) {
      const { job, rollbacks } = proposal;
      this.log.push(`${actor} merges ${nameJob(job)}`);
      this.laws.noteMerge(job, actor === "octocat", rollbacks);
      this.#merges.push({ job, number, commit });

      const same = this.#merges.filter((merge) => merge.job.role === job.role && merge.job.code === job.code);
      this.laws.require(same.length <= MAX_MERGES_OF_ONE_CHANGE, "events end", `${nameJob(job)} is released again`);
    }

    for (const role of ROLES) this.laws.roles[role].declared = readCodes(this.#readMain(role));
    if (this.#isInside) this.#addCommit(applicationInFleet(this.#team.git, commit));
  }

  onChange(): void {
    for (const role of ROLES) {
      const codes = readCodes(this.#readNode(role));
      const hasChanged = PARTS.some((part) => codes[part] !== this.laws.roles[role].deployed[part]);
      if (hasChanged) this.log.push(`${role} runs ${Object.values(codes)}`);
      this.laws.noteNode(role, codes);
    }
  }

  /** A comment may be refused, so only the log shows which rollbacks were accepted. */
  onComment(): void {
    const logged = rollbacksByUnit(readObservedState(snapshotBranch(this.#team.record.observed), NO_FILES));
    for (const role of ROLES.filter((name) => logged.get(`role:${name}`)?.length > this.#rollbacks[name])) {
      this.#rollbacks[role] += 1;
      this.log.push(`rollback of ${role}`);

      const [{ from, to }] = logged.get(`role:${role}`)[0].request.pins;
      const texts = [from ?? to, to].map(({ commit }) => this.#readMain(role, commit));
      const [undone, restored] = texts.map(readCodes);
      const isRebuilt = (part: string) =>
        undone[part] === restored[part] && readTag(texts[0], part) !== readTag(texts[1], part);
      this.laws.noteRollback(role, undone, restored, PARTS.filter(isRebuilt));
    }
  }

  onRunStart(): void {
    this.#isRunning = true;
    this.laws.noteRunStart();
  }

  onRunEnd(ran: Ran | null): void {
    const { laws } = this;
    this.#isRunning = false;
    this.#hasDeadRun ||= ran === null;
    this.log.push(ran === null ? "a merge run dies" : `a merge run exits ${ran.exitCode}`);

    const findHold = (role: string) => ran?.document.review?.escalations.find(({ unit }) => unit === `role:${role}`);
    for (const { role, result } of this.#stoppedDuringRun.splice(0))
      laws.require(findHold(role) !== undefined, "good builds need nobody", result);

    if (!ran?.document.review) return;
    this.#hasDeadRun = false;

    // Only a rollback or a revert can make a job's verdict wrong. A revert that is planned before its build has
    // been recorded as deployed shows too little, and is held if that rollout continues.
    for (const [role, facts] of Object.entries(laws.roles)) {
      const hold = findHold(role);
      const isRace = laws.rollbacks + laws.reverts > 0 && /a release needs a person/.test(hold?.text);
      const isEarlyRevert =
        this.#earlyReverts.has(role) && /would be restarted|was not in the reviewed plan/.test(hold?.text);
      if (hold !== undefined) this.log.push(`${role} is held: ${hold.text}`);
      laws.require(
        hold === undefined || isRace || isEarlyRevert || facts.isHeld,
        "good builds need nobody",
        `${role} is held`,
      );

      facts.isHeld = hold !== undefined;
      if (!this.#runsMain(role)) continue;

      laws.noteCaughtUp(role);
      this.#earlyReverts.delete(role);
    }
  }
}
