// The law of Preservation: no machine starts empty in place of data that has existed, and the printed commands bring it back.
import { expect, it } from "vitest";
import { isDeep } from "../../tiers.ts";
import { randomNumbers } from "../laws/days.ts";
import { SAVED_STORAGE, ShopFleet, type ShopNode } from "./shop-fleet.ts";

class Days {
  readonly story: string[] = [];
  readonly #fleet = new ShopFleet();
  /** The nodes that have had orders, also on an earlier machine, and that have not handed them on. */
  readonly #holders = new Set<ShopNode>();
  /** The machines that may start empty. */
  readonly #allowed = new Set<unknown>();
  readonly #retired: ShopNode[] = [];
  readonly #random: () => number;
  #count = 0;
  #isFrozen = false;

  constructor(seed: number, isReferenced = false) {
    this.#fleet.desk.isReferenced = isReferenced;
    this.#random = randomNumbers(seed * 7919);
    this.#fleet.storage = SAVED_STORAGE[seed % SAVED_STORAGE.length];
    this.story.push(`the orders are in ${this.#fleet.storage}`);
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[Math.floor(this.#random() * items.length)];
  }

  async play(): Promise<void> {
    const fleet = this.#fleet;
    for (const stage of this.#pick([
      ["production"],
      ["production", "production"],
      ["production", "production", "production"],
      ["staging", "production"],
    ]))
      this.#allowed.add(this.#machine(fleet.add(`n${++this.#count}`, true, stage)));
    fleet.add(`n${++this.#count}`, false);
    fleet.merge();
    const first = await fleet.desk.reconcile();
    expect(first.exit, first.text).toBe(0);
    this.#takeOrders();
    for (let day = 0; day < 4; day++) {
      for (let count = this.#pick([1, 1, 2]); count > 0; count--) this.#happen();
      if (!this.#isFrozen && this.#pick([true, false, false])) await this.#setFreeze(true);
      fleet.merge();
      await this.#run(this.#pick(["reconcile", "reconcile", "apply", "audit"]));
      await this.#run("reconcile");
      if (this.#pick([true, true, false]) || day === 3) await this.#recover();
    }
    await this.#loseEverything();
  }

  /** A machine is lost together with observed state, and at first the repository may not answer. */
  async #loseEverything(): Promise<void> {
    const fleet = this.#fleet;
    const node = this.#pick(fleet.nodes.filter(({ hasRole }) => hasRole));
    this.story.push(`${node.name} is lost with observed state`);
    fleet.rebuild(node);
    fleet.loseObservedState();
    this.#isFrozen = false;

    fleet.outage = this.#pick([null, "the repository cannot be reached"]);
    await this.#run(this.#pick(["reconcile", "apply", "audit"]));
    fleet.outage = null;
    await this.#run("reconcile");
    await this.#recover();
  }

  async #setFreeze(isFrozen: boolean): Promise<void> {
    const { desk } = this.#fleet;
    const { exit, text } = await (isFrozen ? desk.freeze("an incident") : desk.unfreeze());
    expect(exit, text).toBe(0);
    this.story.push(text);
    this.#isFrozen = isFrozen;
  }

  #machine({ name }: ShopNode): unknown {
    return this.#fleet.desk.nodes.get(name);
  }

  #happen(): void {
    const fleet = this.#fleet;
    const node = this.#pick(fleet.nodes.filter(({ hasRole }) => hasRole));
    const join = (): ShopNode => fleet.add(`n${++this.#count}`, true, node.stage);
    const events = {
      "is rebuilt": () => fleet.rebuild(node),
      "is renamed": () => fleet.rename(node, `n${++this.#count}`),
      "gets a replica": join,
      "moves its role": () => {
        const spare = fleet.nodes.find(({ hasRole, stage }) => !hasRole && stage === node.stage) ?? join();
        [spare.hasRole, node.hasRole] = [true, false];
      },
      "is replaced by another node": () => {
        join();
        this.#retired.push(node);
        fleet.nodes = fleet.nodes.filter((one) => one !== node);
      },
      "gets a release": () => fleet.release++,
      "has its role renamed": () => Object.assign(fleet, { role: `shop${++this.#count}` }),
    };
    const name = this.#pick(Object.keys(events));
    this.story.push(`${node.name} ${name}`);
    events[name]();
  }

  async #run(command: string): Promise<void> {
    const { text } = await this.#fleet.desk[command]();
    this.story.push(`${command}\n${text}`);
    this.#takeOrders();
  }

  /** Each shop that answers takes an order, and is saved at night. Only a replica may begin empty. */
  #takeOrders(): void {
    const fleet = this.#fleet;
    const serving = fleet.nodes.filter((node) => node.hasRole && fleet.serves(node));
    for (const node of serving.filter((one) => fleet.orders(one) === "" && !this.#allowed.has(this.#machine(one)))) {
      expect(this.#holders.has(node), `${node.name} has started without its orders`).toBe(false);
      const others = [...this.#holders].filter(
        (one) => one.stage === node.stage && one.hasRole && fleet.nodes.includes(one),
      );
      const left = [...this.#holders].filter((one) => one.stage === node.stage && !others.includes(one));
      expect(left.length, `${node.name} has started empty, although the data of another node has no place`).toBe(0);
      expect(others.length, `${node.name} has started empty, and is no replica`).toBeGreaterThan(0);
    }
    for (const node of serving) {
      fleet.setOrders(node, `${fleet.orders(node)}${++this.#count} `);
      fleet.save(node);
      this.#holders.add(node);
    }
  }

  /** Types the first command that the board prints, until nothing waits. A freeze ends only once no restore is offered. */
  async #recover(): Promise<void> {
    const fleet = this.#fleet;
    let answer = await fleet.desk.board();
    for (let tries = 0; answer.exit !== 0 || !answer.text.includes("units applied"); tries++) {
      expect(tries, answer.text).toBeLessThan(24);
      const [command] = /rollcall restore .*?--reason/.exec(answer.text) ?? [];
      if (command === undefined && this.#isFrozen) await this.#setFreeze(false);
      if (command === undefined) await this.#run("reconcile");
      const result = command === undefined ? null : await this.#restore(command);
      answer = result?.exit === 2 ? result : await fleet.desk.board();
    }
    expect(fleet.nodes.filter((node) => node.hasRole && !fleet.serves(node))).toEqual([]);
  }

  async #restore(command: string) {
    const fleet = this.#fleet;
    const named = (name?: string) =>
      [...fleet.nodes, ...this.#retired].find((one) => [one.name, ...one.aliases].includes(name));
    const node = named(/restore (?:role:\S+ )?(\S+)/.exec(command)[1]);
    const source = named(/--from (\S+)/.exec(command)?.[1]) ?? node;
    const wanted = fleet.saved.get(source.aliases[0] ?? source.name);
    for (const alias of [source.name, ...source.aliases]) fleet.saved.set(alias, wanted);
    const answer = await fleet.type(command);
    this.story.push(`${command}\n${answer.text}`);
    expect(answer.exit, answer.text).not.toBe(1);
    if (answer.exit !== 0) return answer;
    if (command.includes("--empty")) this.#allowed.add(this.#machine(node));
    else expect([fleet.serves(node), fleet.orders(node)]).toEqual([true, wanted]);
    expect(source.stage).toBe(node.stage);
    if (source !== node) this.#holders.delete(source);
    this.#takeOrders();
    return answer;
  }
}

it.each(Array.from({ length: isDeep ? 200 : 12 }, (_, index) => index + 1))(
  "history %i preserves the data",
  async (seed) => {
    const days = new Days(seed);
    await days.play().catch((error) => {
      error.message += `\n${days.story.join("\n")}`;
      throw error;
    });
  },
);

it.each(Array.from({ length: isDeep ? 40 : 2 }, (_, index) => index + 1))(
  "history %i is the same with a referenced stack",
  async (seed) => {
    const copied = new Days(seed);
    const referenced = new Days(seed, true);
    await copied.play();
    await referenced.play();
    expect(referenced.story).toEqual(copied.story);
  },
);
