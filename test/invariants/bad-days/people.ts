import { expect } from "vitest";
import { failsOn, PRODUCTION } from "../../support/github/team/shop.ts";
import { HOUR, MINUTE, type RunOptions, type Team } from "../../support/github/team/team.ts";
import { randomNumbers } from "../laws/days.ts";
import { Author, DEFECTS, DISGUISES, type Draft, NOISE } from "./edits.ts";
import { type Change, Oracle } from "./oracle.ts";
import { Outcomes } from "./outcomes.ts";
import { runningSite, STAGES, stageOf } from "./site.ts";
import { UNRELATED } from "./unrelated.ts";

const ROLLBACK = '/rollcall rollback --reason "the site is broken"';
const EVENTS = Object.keys(NOISE);
const [OFFLINE] = PRODUCTION;

/** Returns the comments that a text offers, each with the words that follow it. */
function offers(text: string): { comment: string; words: string }[] {
  const found = text.matchAll(/(\/rollcall [\w-]+(?: (?:role:\w+|--[\w-]+(?: (?!--)(?:"…"|[\w:-]+))?))*)`?([^`/\n]*)/g);
  return [...found].map(([, comment, words]) => ({ comment: comment.replace('"…"', '"advised"'), words }));
}

const numbersIn = (text: string): number[] => [...text.matchAll(/#(\d+)/g)].map(([, number]) => Number(number));

/** Plays one bad day. The people know what they want, and learn how to get it from what rollcall prints. */
export class People {
  readonly story: string[] = [];
  readonly #random: () => number;
  /** The merged pull requests, newest first. */
  readonly #merged: number[] = [];
  /** The pull requests that a reply has called undone. */
  readonly #undone = new Set<number>();
  #team: Team;
  #oracle: Oracle;
  #author: Author;
  #isOffline = false;

  outcomes: Outcomes;
  /** Chooses the unrelated events, or is null if there are none. */
  readonly #unrelated: (() => number) | null;
  #inserted = 0;

  /** With `hasUnrelated`, the same story is played, and unrelated events happen in its pauses. */
  constructor(seed: number, hasUnrelated = false) {
    this.#random = randomNumbers(seed * 7919);
    this.#unrelated = hasUnrelated ? randomNumbers(seed * 104_729) : null;
  }

  async play({ isReferenced = false } = {}): Promise<void> {
    const site = {
      stages: this.#pick(Object.keys(STAGES)),
      allowed: this.#chance(0.25) ? ["rollback"] : ["rollback", "rollback-to"],
      third: this.#pick(["staging", "production"]),
    };
    this.story.push(JSON.stringify(site));
    this.#team = await runningSite(site, isReferenced);
    this.#oracle = new Oracle(this.#team, site.stages === "approval");
    this.#author = new Author(this.#team, this.#oracle, (items) => this.#pick(items));
    this.outcomes = new Outcomes(this.#team);
    await this.#ship(this.#author.change("release", false));
    await this.#sometimes(0.5, () => this.#ship(this.#noise(EVENTS)));
    await this.#sometimes(0.15, () => this.#rollBackFailedRelease());
    await this.#sometimes(0.2, () => this.#raiseFalseAlarm());
    // Production never gets this version on its own.
    const isSkipped = this.#chance(0.4);
    if (isSkipped) await this.#land(this.#author.noise("setting"));
    const defect = await this.#shipDefect();
    const early = this.#chance(0.25) ? this.#author.noise("bot") : null;
    const opened = early && (await this.#open(early, "renovate[bot]"));
    await this.#sometimes(0.15, () => this.#shipDefect());
    await this.#sometimes(isSkipped ? 0.6 : 0.15, () => this.#ship(this.#author.noise("moved node")));
    await this.#sometimes(0.4, () =>
      this.#chance(0.6) ? this.#ship(this.#noise(EVENTS)) : this.#land(this.#noise(EVENTS)),
    );
    await this.#sometimes(0.25, () => this.#guessWrong(defect));
    await this.#rollBack(defect);
    if (early) await this.#merge(opened, early);
    for (let count = this.#pick([0, 1, 1, 2, 3]); count > 0; count--) await this.#workDuringHold();
    this.#isOffline = false;
    await this.#sometimes(0.15, () => this.#shipBadFix(defect));
    await this.#fix();
    await this.#sometimes(0.3, () => this.#ship(this.#noise(EVENTS)));
    await this.#finish();
  }

  /** An innocent release is rolled back, and then released again. */
  async #raiseFalseAlarm(): Promise<void> {
    const number = await this.#ship(this.#author.noise("setting"));
    if ((await this.#comment(number, ROLLBACK)).exitCode !== 0) return;
    await this.#pause(["skews", "skews", "skews", "versions"]);
    await this.#comment(number, "/rollcall start role:web");
    await this.#approve(number);
    // The work that has waited for the hold follows within minutes.
    await this.#approve(await this.#land(this.#author.noise("setting")));
  }

  /** A scheduled run passes, before which something unrelated may happen. A wrong clock lasts for the next job. */
  async #pause(events = [...Object.keys(UNRELATED), "roster", "skews"]): Promise<void> {
    const random = this.#unrelated;
    const pick = (items) => items[Math.floor(random() * items.length)];
    const name = random !== null && random() < 0.5 ? pick(events) : null;
    const happen = async () => this.story.push(`(${await UNRELATED[name](this.#team, pick, `u${++this.#inserted}`)})`);
    if (name !== null && name !== "skews") await happen();
    await this.#run(name === "versions" ? { accept: "mail is pushed directly" } : {});
    if (name === "skews") await happen();
  }

  async #shipDefect(): Promise<Change> {
    const draft = this.#author.change(this.#pick(this.#author.untouched(DEFECTS)), true);
    await this.#ship(draft);
    return draft.change;
  }

  /** Somebody sees a red run and asks for a rollback, although the canary has already returned. */
  async #rollBackFailedRelease(): Promise<void> {
    const draft = this.#author.change("timeout", false);
    const faults = this.#oracle.nodes.map(failsOn);
    const number = await this.#land(draft, { faults });
    const texts = () => this.#oracle.nodes.map((node) => this.#oracle.textOn(node));
    const before = texts();
    const { number: issue } = this.#team.world.issue("octocat", { title: "The run is red" });
    this.outcomes.name(issue);
    await this.#comment(issue, '/rollcall rollback role:web --reason "the run is red"');
    expect(texts(), "a rollback after a failed release has changed nodes").toEqual(before);
    await this.#comment(number, "/rollcall retry");
    await this.#promote(number);
  }

  async #guessWrong(defect: Change): Promise<void> {
    const draft = this.#author.noise("setting");
    await this.#ship(draft);
    await this.#askForRollback(draft.change, defect);
  }

  async #rollBack(defect: Change): Promise<void> {
    this.#isOffline = this.#chance(0.2);
    if (this.#isOffline) this.story.push(`${OFFLINE} goes offline`);
    await this.#pause();
    await this.#askForRollback(defect, defect);
    await this.#comment(defect.number, "/rollcall history role:web");
    const having = this.#oracle.nodesWith(defect).filter((node) => !(this.#isOffline && node === OFFLINE));
    expect(having, `the advice has not removed #${defect.number}`).toEqual([]);
    for (const change of this.#oracle.defects) this.#oracle.ban(change);
  }

  /** Comments on the suspected pull request, and follows the replies until it runs nowhere. */
  async #askForRollback(suspect: Change, defect: Change): Promise<void> {
    const oracle = this.#oracle;
    const running = () => oracle.nodesWith(suspect).filter((node) => !(this.#isOffline && node === OFFLINE));
    // A refusal has recorded nothing, even if only a node that is offline has the change.
    const isDone = (exitCode: number) => (exitCode === 2 ? oracle.nodesWith(suspect) : running()).length === 0;
    const earlier = oracle.changes.filter((one) => one.number < suspect.number && oracle.nodesWith(one).length > 0);
    let comment = ROLLBACK;
    let isStep = false;
    for (let count = 0; count < 12 && comment !== undefined; count++) {
      const isCanceled = count === 0 && this.#chance(0.1);
      const { exitCode, reply } = await (isCanceled
        ? this.#cancelJobOf(suspect.number, comment)
        : this.#comment(suspect.number, comment));
      if (exitCode !== 2) for (const number of numbersIn(reply)) this.#undone.add(number);
      if (exitCode === 0 && !isCanceled && !isStep && !comment.includes("--stage"))
        expect(oracle.nodesWith(suspect), `"${comment}" is done:\n${reply}`).toEqual([]);
      if (isDone(exitCode)) break;
      const helpful = offers(reply).filter(
        (one) =>
          one.comment.includes(" rollback") &&
          (exitCode !== 2 || numbersIn(one.words).includes(suspect.number) || one.words.includes("then repeat")),
      );
      const isForStaging = ({ comment }) =>
        comment.includes("--stage staging") === running().some((node) => stageOf(this.#team, node) === "staging");
      const next = helpful.find((one) => !one.comment.includes("--stage")) ?? helpful.find(isForStaging) ?? helpful[0];
      isStep = next?.words.includes("then repeat") === true;
      comment = next?.comment ?? (exitCode === 2 ? undefined : ROLLBACK);
    }
    const lost = earlier.filter((one) => oracle.nodesWith(one).length === 0 && !this.#undone.has(one.number));
    expect(
      lost.filter((one) => one !== defect).map(({ number }) => number),
      "earlier changes were undone without being named",
    ).toEqual([]);
  }

  /** The request is recorded, but its job never runs. The next scheduled run follows, and reports in the status. */
  async #cancelJobOf(number: number, comment: string) {
    this.story.push(`${comment} on #${number}, whose job is canceled`);
    const answer = await this.#team.comment(number, comment);
    await this.#run();

    const [hold = ""] = /Held by the rollback of [#\d, ]+/.exec(this.#team.status(number)) ?? [];
    for (const undone of numbersIn(hold)) this.#undone.add(undone);
    return answer;
  }

  async #workDuringHold(): Promise<void> {
    const number = await this.#ship(this.#noise(this.#chance(0.6) ? EVENTS : DISGUISES));
    if (number !== null)
      expect(this.#team.status(number), "an innocent pull request is blamed").not.toMatch(/Rollout: rolled back/);
    await this.#sometimes(0.3, () => this.#audit());
    await this.#sometimes(0.15, () =>
      this.#comment(this.#merged[0], '/rollcall restart role:web --reason "it is slow"'),
    );
    expect(this.#team.issues().length, "open issues").toBeLessThanOrEqual(2);
  }

  /** The correction is wrong too, and is rolled back. Then somebody reverts it with GitHub's button. */
  async #shipBadFix(defect: Change): Promise<void> {
    if (["deleted line", "added file"].includes(defect.kind) || this.#oracle.defects.length > 1) return;
    const draft = this.#author.change(defect.kind, true);
    const files = this.#team.git.files();
    const before = Object.fromEntries(Object.keys(draft.edits).map((path) => [path, files[path]]));
    await this.#ship(draft);
    if (this.#oracle.nodesWith(draft.change).length === 0) return;
    await this.#rollBack(draft.change);
    this.#isOffline = false;
    await this.#sometimes(0.5, () => this.#ship({ name: "the revert button", edits: before }));
  }

  async #fix(): Promise<void> {
    if (this.#chance(0.5)) await this.#mergeAdvisedRevert();
    for (const defect of this.#oracle.defects) await this.#land(this.#author.correction(defect));
  }

  async #mergeAdvisedRevert(): Promise<void> {
    const team = this.#team;
    const advice = this.#advice().find(({ comment }) => comment.includes(" revert"));
    expect(advice, "no status offers a revert").toBeDefined();
    const { branch, reply } = await this.#comment(advice.on, advice.comment);
    if (branch === null) return void this.story.push("no revert could be prepared");
    const head = team.git.branches.get(branch);
    this.#oracle.judgeRevert(team.git.files(head));
    const lost = this.#oracle.changes.filter(
      ({ isIn, number }) =>
        isIn(this.#oracle.declared) &&
        !isIn(Object.values(team.git.files(head)).join("\n")) &&
        !this.#undone.has(number),
    );
    expect(
      lost.map(({ number }) => number).filter((number) => !numbersIn(reply).includes(number)),
      `the revert undoes other changes without naming them:\n${reply}`,
    ).toEqual([]);
    await this.#merge(this.#planned(await team.openBranch(head, "octocat", branch)), {
      name: "the prepared revert",
      edits: {},
    });
  }

  /** Main is correct now, so the people take any step that does not undo something. */
  async #finish(): Promise<void> {
    const tried = new Set<string>();
    for (let count = 0; count < 8; count++) {
      this.#team.world.now += HOUR;
      await this.#run();
      const advice = this.#advice().find(
        ({ comment, on }) => !/ (revert|rollback|status)/.test(comment) && !tried.has(`${on} ${comment}`),
      );
      if (advice === undefined) break;
      tried.add(`${advice.on} ${advice.comment}`);
      const { exitCode, reply } = await this.#comment(advice.on, advice.comment);
      if (exitCode === 0) tried.clear();
      else expect(advice.comment, `advice that is refused:\n${reply}`).toMatch(/promote/);
    }
    const { exitCode, text } = await this.#run();
    expect(exitCode, text).toBe(0);
    this.#oracle.judgeEnd();
    await this.#comment(this.#merged[0], "/rollcall history role:web");
    await this.#audit();
    // Nobody approves the unrelated commits of `mail`, so their rollout may still wait.
    const isOwn = ({ title }) => title !== "The run is red" && !title.startsWith("Rollout of role:mail,");
    expect(this.#team.issues().filter(isOwn)).toEqual([]);
  }

  /** Returns the steps that the statuses of the merged pull requests advise, newest first. */
  #advice() {
    return this.#merged.flatMap((on) => {
      const lines = this.#team.status(on).split("\n");
      return offers(lines.filter((line) => /next:|continues\./.test(line)).join("\n")).map((one) => ({ ...one, on }));
    });
  }

  #noise(names: readonly string[]): Draft {
    return this.#author.noise(this.#pick(names));
  }

  async #ship(draft: Draft): Promise<number | null> {
    const number = await this.#land(draft);
    if (number !== null) await this.#promote(number);
    return number;
  }

  async #promote(number: number): Promise<void> {
    this.#team.world.now += 40 * MINUTE;
    await this.#pause();
    await this.#approve(number);
  }

  async #approve(number: number): Promise<void> {
    if (this.#team.status(number).includes("/rollcall promote")) await this.#comment(number, "/rollcall promote");
  }

  async #audit(): Promise<void> {
    this.outcomes.addMentions("audit", (await this.#team.audit(this.#options())).body);
  }

  async #open({ edits }: Draft, author?: string): Promise<number> {
    return this.#planned(await this.#team.open(edits, author));
  }

  #planned(number: number): number {
    this.outcomes.name(number);
    this.outcomes.addPlan(number);
    return number;
  }

  async #land(draft: Draft, options: RunOptions = {}): Promise<number | null> {
    if (draft.happens) {
      this.story.push(draft.name);
      draft.happens();
      await this.#audit();
      await this.#run();
    }
    const files = this.#team.git.files();
    if (Object.entries(draft.edits).every(([path, text]) => files[path] === text)) return null;
    return this.#merge(await this.#open(draft), draft, options);
  }

  async #merge(number: number, { name, change, merged }: Draft, options: RunOptions = {}): Promise<number | null> {
    if (!this.#team.merge(number)) return null;
    this.story.push(`#${number}: ${name}`);
    this.#merged.unshift(number);
    if (change) this.#oracle.changes.push(Object.assign(change, { number }));
    merged?.();
    await this.#run({ isScheduled: false, ...options });
    return number;
  }

  async #run(options: RunOptions = {}) {
    const ran = await this.#team.reconcile({ isScheduled: true, ...this.#options(), ...options });
    this.outcomes.addMentions("run", ran.text);
    this.#afterJob();
    return ran;
  }

  #afterJob(): void {
    this.#team.skewMs = 0;
    this.#oracle.watch();
    for (const node of this.#oracle.nodes) this.outcomes.add(node, this.#oracle.textOn(node));
  }

  async #comment(number: number, body: string) {
    if (body.includes(" promote")) this.#oracle.approve();
    const answer = await this.#team.command(number, body, this.#options());
    this.story.push(`${body} on #${number}: exit ${answer.exitCode}`);
    if (answer.exitCode !== 0) this.story.push(answer.reply);
    this.outcomes.add(body.split(" ")[1], `exit ${answer.exitCode}\n${answer.reply}`);
    this.#afterJob();
    if (body.includes(" rollback")) await this.#tryOffers(number, answer.reply);
    return answer;
  }

  /** Types each rollback and revert that a reply offers, in a form that changes no node. */
  async #tryOffers(number: number, reply: string): Promise<void> {
    const lines = reply.split("\n").filter((line) => line.includes("next:"));
    for (const { comment } of offers(lines.join("\n")).filter((one) => / (rollback|revert)/.test(one.comment))) {
      const typed = await this.#team.comment(number, comment.replace('--reason "advised"', "--dry-run"));
      expect(typed.exitCode, `"${comment}" was offered, and is refused:\n${reply}\n${typed.reply}`).toBe(0);
    }
  }

  #options(): RunOptions {
    return { faults: this.#isOffline ? [{ node: OFFLINE, fault: "unreachable" }] : [] };
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[Math.floor(this.#random() * items.length)];
  }

  #chance(probability: number): boolean {
    return this.#random() < probability;
  }

  async #sometimes(probability: number, act: () => Promise<unknown>): Promise<void> {
    if (this.#chance(probability)) await act();
  }
}
