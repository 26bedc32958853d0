// The law of Preservation for releases: a stack that takes requests runs the version that has written its data, and data that
// has been open goes back only by a person's command.
import { expect, it } from "vitest";
import { runAutomaticRollback } from "../../../src/adapters/memory/undo.ts";
import { isDeep } from "../../tiers.ts";
import { randomNumbers } from "../laws/days.ts";
import { MigratingFleet } from "./migrating-fleet.ts";

/** What the operations on one machine have done to its data. */
class Data {
  version = "1";
  /** The version in the snapshot of a release that has not opened. */
  #closed: string | null = null;
  #read = 0;

  follow(journal: readonly { operation }[]): void {
    for (const { name, input } of journal.slice(this.#read).map(({ operation }) => operation)) {
      const tag = input?.change?.groups.flat().find((one) => one.name === "migrate")?.image;
      if (name === "close-stack") [this.#closed, this.version] = [this.version, tag.replace("app:", "")];
      if (name === "change-stack" && input.data === "kept")
        expect(this.#closed, "a closed stack was opened").toBe(null);
      if (name === "try-stack") this.#closed = null;
      if (name !== "restore-stack-data" && !(name === "restore-stack" && input.wasClosed)) continue;
      const discards = this.#closed === null && name === "restore-stack-data";
      expect(discards, "data that was open has gone back without a command").toBe(false);
      this.version = this.#closed ?? this.version;
      this.#closed = null;
    }
    this.#read = journal.length;
  }
}

class Days {
  readonly story: string[] = [];
  readonly #fleet: MigratingFleet;
  readonly #data = new Map<string, Data>();
  readonly #random: () => number;
  #count = 1;

  constructor(seed: number) {
    this.#random = randomNumbers(seed * 7919);
    this.#fleet = new MigratingFleet(
      this.#pick([{ n1: "production" }, { n1: "production", n2: "production" }, { n1: "staging", n2: "production" }]),
    );
    for (const name of this.#fleet.desk.nodes.keys()) this.#data.set(name, new Data());
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[Math.floor(this.#random() * items.length)];
  }

  async play(): Promise<void> {
    const [fleet, { desk }] = [this.#fleet, this.#fleet];
    const drained = { drain: { out: "take out", in: "put back" }, rollout: { max_unavailable: "1" } };
    fleet.merge({ role: this.#pick([{}, drained, { rollout: { on_failure: "print" } }]) });
    expect(await this.#run("the first rollout", desk.reconcile())).toBe(0);
    for (let day = 0; day < 5; day++) {
      await this.#happen();
      desk.faults = this.#pick([false, true]) ? [this.#kill()] : [];
      await this.#run(`reconcile ${JSON.stringify(desk.faults)}`, desk.reconcile());
      desk.faults = [];
      desk.nowMs += 3 * 3_600_000;
      for (const node of desk.nodes.values()) runAutomaticRollback(Object.assign(node, { nowMs: node.nowMs + 60_000 }));
      await this.#run("audit", desk.audit());
      await this.#run("reconcile", desk.reconcile(true));
    }
    await desk.unfreeze();
    for (const name of this.#data.keys()) if (fleet.hasRequest(name)) await this.#run("restore", desk.restore(name));
    fleet.merge({ tag: String(++this.#count) });
    await desk.signal("start", "role:shop", { reason: "it is correct" });
    expect(await this.#run("the last release", desk.reconcile())).toBe(0);
    for (const name of this.#data.keys()) expect(fleet.tagOn(name)).toBe(fleet.options.tag);
  }

  #kill() {
    const at = { step: this.#pick([3, 4, 5, 6]), operation: this.#pick([0, 1]) };
    const [node, orphan] = [this.#pick([...this.#data.keys()]), this.#pick(["dies", "finishes"])];
    return { node, on: { kind: "change" }, fault: "link-lost", at, orphan };
  }

  async #happen(): Promise<void> {
    const [fleet, { desk }] = [this.#fleet, this.#fleet];
    const tag = String(++this.#count);
    const events = {
      "a good release": () => fleet.merge({ tag }),
      "a release that crashes": () => [fleet.crashes(tag), fleet.merge({ tag })],
      "a release that fails once it is open": () => [fleet.late.add(tag), fleet.merge({ tag })],
      "another setting": () => fleet.merge({ greeting: tag }),
      "another secret": () => Object.assign(desk.secrets, { "env:TOKEN": `token-number-${tag}` }),
      "a freeze": () => desk.freeze("an incident"),
      "the end of a freeze": () => desk.unfreeze(),
      "a retry": () => desk.signal("retry", "role:shop"),
    };
    const name = this.#pick(Object.keys(events));
    this.story.push(`${name} (${tag})`);
    await events[name]();
  }

  async #run(what: string, answer: ReturnType<MigratingFleet["desk"]["reconcile"]>): Promise<number> {
    const { exit, text } = await answer;
    this.story.push(`${what}\n${text}`);
    for (const [name, data] of this.#data) {
      data.follow(this.#fleet.desk.nodes.get(name).journal);
      const tag = this.#fleet.tagOn(name);
      if (tag !== undefined && !this.#fleet.hasRequest(name)) expect(tag, `the data on ${name}`).toBe(data.version);
    }
    return exit;
  }
}

it.each(Array.from({ length: isDeep ? 200 : 10 }, (_, index) => index + 1))(
  "history %i never runs a version on the data of another",
  async (seed) => {
    const days = new Days(seed);
    await days.play().catch((error) => {
      error.message += `\n${days.story.join("\n")}`;
      throw error;
    });
  },
);
