// Random pull requests in a fleet that is not at rest. Each comment is compared with what then happens on the machines.
import { expect, it } from "vitest";
import { debianNode } from "../../../src/adapters/memory/debian-node.ts";
import { failsOn } from "../../support/github/team/shop.ts";
import { HOUR, Team } from "../../support/github/team/team.ts";
import { isDeep } from "../../tiers.ts";
import { randomNumbers } from "../laws/days.ts";
import { type Event, eventsOf, overstated, readMachines, understated } from "../laws/exactness.ts";
import { FleetModel, NODES, WEB } from "./fleet-model.ts";
import { falseSentences, hiddenDangers } from "./sentences.ts";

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
    const model = this.#model;
    this.#giveSecret();
    const first = await this.#team.reconcile({ accept: "the first run" });
    expect(first.exitCode, first.text).toBe(0);

    model.stages = this.#pick(["none", "approval", "approval"]);
    if (this.#pick([true, false])) this.#edits["marks a node down"]();
    this.#team.push(model.files);
    await this.#team.reconcile({ accept: "the test prepares the fleet" });

    for (let day = 0; day < 6; day++) {
      await this.#pick([this.#editByHand, this.#waitForLapse, null, null, null, null])?.call(this);
      await this.#mergePullRequest();
    }
    await this.#waitForLapse();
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
    "gives a node another host key": () => {
      const name = this.#pick(WEB);
      this.#model.keys.set(name, ++this.#count);
      if (this.#pick([true, false])) this.#team.nodes.set(name, debianNode({ name: `machine-${this.#count}` }));
    },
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
    const team = this.#team;
    const names = Array.from({ length: this.#pick([1, 1, 2]) }, () => this.#pick(Object.keys(this.#edits)));
    const earlier = JSON.stringify(this.#model.files);
    for (const name of names) this.#edits[name]();
    if (JSON.stringify(this.#model.files) === earlier) return;

    this.#giveSecret();
    const number = await team.open(this.#model.files);
    const { plan } = (await team.check(number)).document;
    const text = team.plan(number).split("<details>")[0];
    const review = { text, statements: plan.statements ?? [], parts: plan.parts ?? [] };
    this.story.push(`#${number} ${names.join(" and ")}\n${text}`);
    expect(plan.blocks).toEqual([]);

    team.merge(number);
    this.#reviews.push(review);
    const [canary] = plan.units.flatMap(({ waves }) => waves[0]?.nodes ?? []);
    if (canary !== undefined && this.#pick([true, false, false, false, false, false]))
      return this.#fail(canary, review);

    const events = await this.#watch(async () => this.story.push((await team.reconcile()).text));
    this.#compare(review, "now", events);
    if (!team.status(number).includes("`/rollcall promote") || this.#pick([true, false, false])) return;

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
    expect([...overstated(statements, events), ...understated(statements, events)]).toEqual([]);
    expect(hiddenDangers(this.#dangers, [review])).toEqual([]);
    if (when === "now") expect(falseSentences(review.text, events, this.#model.stages === "approval")).toEqual([]);
    this.#expectClosedPorts(review);
  }

  /** A port that the comment calls closed is closed on every node whose stack the run has changed. */
  #expectClosedPorts({ text }): void {
    const [, port] = /`publishes port (\d+):80`(?: no longer| →)/.exec(text) ?? [];
    if (port === undefined) return;

    expect(this.#model.stack.mode, "a role that only observes closes a port").toBe("enforce");
    for (const { node } of this.#team.sent.filter(({ steps }) => steps.some(({ role }) => role === "stack"))) {
      const { containers, configurations } = this.#team.nodes.get(node).engine;
      const ports = containers.flatMap(({ configuration }) => configurations.get(configuration).ports);
      expect(ports.map(({ published }) => published)).not.toContain(port);
    }
  }

  /** The first step on the canary fails. A node that the plan promised to roll back has its earlier files. */
  async #fail(canary: string, { statements }): Promise<void> {
    const read = () => ["/etc/api", "/etc/cache", "/etc/lb"].map((path) => this.#team.read(canary, path));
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
 * These have a node that needs no change beside one that is drained, an unknown machine in a later stage, and a new
 * host key on a machine that needs no drain.
 */
const RARE_SEEDS = [18, 25, 74];

it.each(SEEDS ?? [...Array.from({ length: isDeep ? 150 : 8 }, (_, index) => index + 1), ...(isDeep ? [] : RARE_SEEDS)])(
  "in history %i, every plan comment is exact and hides nothing",
  async (seed) => {
    const days = new Days(seed);
    await days.play().catch((error) => {
      error.message += `\n${days.story.join("\n")}`;
      throw error;
    });
  },
);
