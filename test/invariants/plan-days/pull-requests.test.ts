// Random pull requests in a fleet that is not at rest. Each comment is compared with what then happens on the machines.
import { expect, it } from "vitest";
import { debianNode } from "../../../src/simulation/adapters/debian-node.ts";
import { failsOn } from "../../support/github/team/shop.ts";
import { HOUR, Team } from "../../support/github/team/team.ts";
import { isDeep } from "../../tiers.ts";
import { randomNumbers } from "../laws/days.ts";
import { type Event, eventsOf, overstated, readMachines, understated } from "../laws/exactness.ts";
import { FleetModel, NODES, WEB } from "./fleet-model.ts";
import { falseSentences, hiddenDangers, idleDrains, isDrainInWords } from "./sentences.ts";

const PATHS = ["a", "b", "c"].map((name) => `/etc/${name}`);

class Days {
  readonly story: string[] = [];
  readonly #model = new FleetModel();
  readonly #team = new Team(this.#model.files);
  readonly #random: () => number;
  /** The unfolded text and the statements of every merged plan. */
  readonly #reviews = [];
  #count = 1;

  constructor(seed: number) {
    this.#random = randomNumbers(seed * 7919);
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[Math.floor(this.#random() * items.length)];
  }

  async play(): Promise<void> {
    await this.#prepare(() => {
      this.#model.stages = this.#pick(["none", "approval", "approval"]);
      if (this.#pick([true, false])) this.#edits["marks a node down"]();
    });

    for (let day = 0; day < 6; day++) {
      await this.#pick([this.#editByHand, this.#waitForLapse, null, null, null, null])?.call(this);
      await this.#mergePullRequest();
    }
    await this.#waitForLapse();
  }

  /** Merges and promotes one edit together with a new host key, which only the run can tell from a new machine. */
  async playWithHostKey(edit: string, stages: FleetModel["stages"], isNewMachine: boolean): Promise<void> {
    await this.#prepare(() => Object.assign(this.#model, { stages }));
    this.#replaceHostKey("web-01", isNewMachine);
    await this.#ship(edit);
  }

  /** Merges and promotes one edit after an audit has found an empty machine under a known host key. */
  async playAfterReinstallation(edit: string, stages: FleetModel["stages"]): Promise<void> {
    await this.#prepare(() => Object.assign(this.#model, { stages }));
    this.#team.nodes.set("web-01", debianNode({ name: "reinstalled" }));
    await this.#team.audit();
    await this.#ship(edit);
  }

  async #ship(edit: string): Promise<void> {
    this.#edits[edit]();
    const { number, review } = await this.#merge(edit);
    expect(review.text, "no other change waits").not.toMatch(/releases .* too|also releases/);

    await this.#reconcile(review);
    if (this.#model.stages === "approval") await this.#promote(number, review);
  }

  async #prepare(edit: () => unknown): Promise<void> {
    this.#giveSecret();
    const first = await this.#team.reconcile({ accept: "the first run" });
    expect(first.exitCode, first.text).toBe(0);

    edit();
    this.#team.push(this.#model.files);
    await this.#team.reconcile({ accept: "the test prepares the fleet" });
  }

  #replaceHostKey(name: string, isNewMachine: boolean): void {
    this.#model.keys.set(name, ++this.#count);
    if (isNewMachine) this.#team.nodes.set(name, debianNode({ name: `machine-${this.#count}` }));
  }

  #giveSecret(): void {
    this.#team.secrets[`age:password@${this.#model.revision}`] = `password-number-${this.#model.secret.value}`;
  }

  readonly #edits = {
    "edits the first line": () => this.#model.api.first++,
    "edits the second line": () => this.#model.api.second++,
    "takes the first line back": () => this.#model.api.first--,
    "adds a migration": () => this.#model.api.commands.push(`step-${++this.#count}`),
    "splits or joins a role": () => Object.assign(this.#model.api, { isSplit: !this.#model.api.isSplit }),
    "edits the balancer": () => this.#model.balancer++,
    "updates an image": () => this.#model.stack[this.#pick(["app", "db"])]++,
    "moves a port": () => this.#model.stack.port++,
    "adds or drops the worker": () => Object.assign(this.#model.stack, { hasWorker: !this.#model.stack.hasWorker }),
    "stops declaring a file": () => this.#model.base.files.pop(),
    "declares a file absent": () => this.#model.base.absent.push(...this.#model.base.files.splice(0, 1)),
    "removes an account": () => this.#model.base.leavers.push(this.#pick(["ana", "ben"])),
    "switches a mode": () => {
      const role = this.#pick([this.#model.base, this.#model.stack]);
      role.mode = role.mode === "enforce" ? "observe" : "enforce";
    },
    "marks a node down": () =>
      this.#model.down.set(this.#pick(WEB.slice(1)), new Date(this.#team.world.now).toISOString()),
    "marks the nodes up": () => this.#model.down.clear(),
    "drops the approval": () => Object.assign(this.#model, { stages: this.#model.stages === "none" ? "none" : "open" }),
    "turns on healing": () => Object.assign(this.#model, { heals: true }),
    "rotates the secret": () => Object.assign(this.#model.secret, { value: ++this.#count, earlier: [] }),
    "encrypts the secret again": () => {
      this.#model.secret.earlier.unshift(this.#model.revision);
      this.#model.secret.encryption++;
    },
    "gives a node another host key": () => this.#replaceHostKey(this.#pick(WEB), this.#pick([true, false])),
  };

  async #editByHand(): Promise<void> {
    const node = this.#pick(WEB.filter((name) => !this.#model.down.has(name) && this.#team.read(name, "/etc/motd")));
    if (node === undefined) return;

    this.story.push(`someone edits /etc/motd on ${node}, and the audit runs`);
    this.#team.write(node, "/etc/motd", "edited\n");
    await this.#team.audit();
  }

  /** Runs something, and returns what the machines went through. */
  async #watch(run: () => Promise<unknown>): Promise<readonly Event[]> {
    const team = this.#team;
    const before = readMachines(team.nodes, PATHS);
    const edited = NODES.filter((node) => team.read(node, "/etc/motd") === "edited\n");
    const migrations = this.#listMigrations();
    team.sent.length = 0;
    await run();

    const events = eventsOf(before, readMachines(team.nodes, PATHS), team.sent);
    const dangers = [
      ...events.filter(({ kind }) => kind === "removes"),
      ...this.#listMigrations().filter(
        (step) => !migrations.some((old) => JSON.stringify(old) === JSON.stringify(step)),
      ),
      ...edited
        .filter((node) => team.read(node, "/etc/motd") !== "edited\n")
        .map((node) => ({ subject: "file:/etc/motd", node })),
    ];
    this.#dangers = dangers;
    return events;
  }

  #dangers: readonly { subject: string; node: string }[] = [];

  #listMigrations() {
    return NODES.flatMap((node) =>
      this.#model.api.commands
        .filter((id) => this.#team.nodes.get(node).files.get(`/var/lib/${id}`))
        .map((id) => ({ subject: `command:${id}`, node })),
    );
  }

  async #mergePullRequest(): Promise<void> {
    const names = Array.from({ length: this.#pick([1, 1, 2]) }, () => this.#pick(Object.keys(this.#edits)));
    const earlier = JSON.stringify(this.#model.files);
    for (const name of names) this.#edits[name]();
    if (JSON.stringify(this.#model.files) === earlier) return;

    const { number, review, canary } = await this.#merge(names.join(" and "));
    if (canary !== undefined && this.#pick([true, false, false, false, false, false]))
      return this.#fail(canary, review);

    await this.#reconcile(review);
    const isWaiting = this.#team.status(number).includes("`/rollcall promote");
    if (isWaiting && !this.#pick([true, false, false])) await this.#promote(number, review);
  }

  async #merge(title: string) {
    const team = this.#team;
    this.#giveSecret();
    const number = await team.open(this.#model.files);
    const { plan } = (await team.check(number)).document;
    const text = team.plan(number).split("<details>")[0];
    const review = { text, statements: plan.statements ?? [], parts: plan.parts ?? [] };
    this.story.push(`#${number} ${title}\n${text}`);
    expect(plan.blocks).toEqual([]);
    expect(idleDrains(review)).toEqual([]);

    team.merge(number);
    this.#reviews.push(review);
    const [canary] = plan.units.flatMap(({ waves }) => waves[0]?.nodes ?? []);
    return { number, review, canary };
  }

  async #reconcile(review): Promise<void> {
    const events = await this.#watch(async () => this.story.push((await this.#team.reconcile()).text));
    this.#compare(review, "now", events);
  }

  async #promote(number: number, review): Promise<void> {
    const team = this.#team;
    this.story.push(`#${number} is promoted`);
    const command = team.status(number).includes("--partial") ? "/rollcall promote --partial" : "/rollcall promote";
    const promoted = await this.#watch(() => team.command(number, command));
    this.#compare(review, "later", promoted);
  }

  #compare(review, when: "now" | "later", events: readonly Event[]): void {
    // A soak of no length ends within the merge's run.
    const isOfRun = (statement) =>
      statement.when === when || (when === "now" && statement.when === "later" && this.#model.stages !== "approval");
    const statements = review.statements.filter(isOfRun);
    const ofChanges = events.filter((event) => !isDrainInWords(review.text, event));
    expect([...overstated(statements, events), ...understated(statements, ofChanges)]).toEqual([]);
    expect(hiddenDangers(this.#dangers, [review])).toEqual([]);
    if (when === "now") expect(falseSentences(review.text, events, this.#model.stages === "approval")).toEqual([]);
    this.#expectClosedPorts(review, when);
  }

  /**
   * A port that the comment calls closed is closed on every node whose stack the run has changed.
   * A node that gets its earlier version back before the approval must not have the new port instead.
   */
  #expectClosedPorts({ text }, when: "now" | "later"): void {
    const [, port] = /`publishes port (\d+):80`(?: no longer| →)/.exec(text) ?? [];
    if (port === undefined) return;

    expect(this.#model.stack.mode, "a role that only observes closes a port").toBe("enforce");
    for (const { node } of this.#team.sent.filter(({ steps }) => steps.some(({ role }) => role === "stack"))) {
      const getsEarlierVersion = new RegExp(`of role:stack \\(commit \\w+\\) is applied on ${node}:`).test(text);
      const isUnapproved = getsEarlierVersion && when === "now" && this.#model.stages === "approval";

      const { containers, configurations } = this.#team.nodes.get(node).engine;
      const ports = containers.flatMap(({ configuration }) => configurations.get(configuration).ports);
      expect(ports.map(({ published }) => published)).not.toContain(isUnapproved ? `${this.#model.stack.port}` : port);
    }
  }

  /** The first step on the canary fails. A node that the plan promised to roll back has its earlier files. */
  async #fail(canary: string, { statements }): Promise<void> {
    const read = () => ["/etc/api", "/var/cache/size", "/etc/lb.conf"].map((path) => this.#team.read(canary, path));
    const before = read();
    const { text } = await this.#team.reconcile({ faults: [failsOn(canary)] });
    this.story.push(`the change fails on ${canary}\n${text}`);

    const outcomes = statements.filter(
      ({ kind, nodes }) => ["rolls-back", "stays"].includes(kind) && nodes.includes(canary),
    );
    const isPromised =
      outcomes.length === 1 && outcomes[0].kind === "rolls-back" && outcomes[0].certainty === "certain";
    if (isPromised) expect(read()).toEqual(before);
  }

  /** No review stands between the end of a down mark and the backlog, so earlier comments must have shown its dangers. */
  async #waitForLapse(): Promise<void> {
    if (this.#model.down.size === 0) return;

    this.story.push("31 days pass");
    this.#team.world.now += 31 * 24 * HOUR;
    await this.#watch(async () => this.story.push((await this.#team.reconcile({ isScheduled: true })).text));
    // Healing overwrites the edits that audits find, which no pull request has caused.
    const dangers = this.#dangers.filter(({ subject }) => subject !== "file:/etc/motd" || !this.#model.heals);
    expect(hiddenDangers(dangers, this.#reviews)).toEqual([]);
  }
}

const SEEDS = process.env.PLAN_SEEDS?.split(",").map(Number);

/**
 * These have a node that needs no change beside one that is drained, an unknown machine in a later stage, a new host
 * key on a machine that needs no drain, a rotation in a role whose split waits, and the removal of an account that a
 * failed installation never created.
 */
const RARE_SEEDS = [18, 25, 74, 75, 111];

async function tell(days: Days, playing: Promise<void>): Promise<void> {
  await playing.catch((error) => {
    error.message += `\n${days.story.join("\n")}`;
    throw error;
  });
}

it.each(SEEDS ?? [...Array.from({ length: isDeep ? 150 : 8 }, (_, index) => index + 1), ...(isDeep ? [] : RARE_SEEDS)])(
  "in history %i, every plan comment is exact and hides nothing",
  async (seed) => {
    const days = new Days(seed);
    await tell(days, days.play());
  },
);

const EDITS = ["adds or drops the worker", "moves a port", "stops declaring a file", "edits the first line"];
const STAGES = ["none", "approval", ...(isDeep ? (["open"] as const) : [])] as const;
const CASES = EDITS.flatMap((edit) => STAGES.map((stages) => ({ edit, stages })));
const HOST_KEY_CASES = CASES.flatMap((keys) => [
  { ...keys, machine: "the same" },
  ...(isDeep ? [{ ...keys, machine: "a new" }] : []),
]);

it.each(HOST_KEY_CASES)(
  "the plan is exact if a change $edit and gives $machine machine another host key, with stages: $stages",
  async ({ edit, stages, machine }) => {
    const days = new Days(1);
    await tell(days, days.playWithHostKey(edit, stages, machine === "a new"));
  },
);

it.each(CASES)(
  "the plan is exact if a change $edit after a reinstallation, with stages: $stages",
  async ({ edit, stages }) => {
    const days = new Days(1);
    await tell(days, days.playAfterReinstallation(edit, stages));
  },
);
