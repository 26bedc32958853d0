// After a restore or a move, the plan claims no work that the run will not do.
import { expect, it } from "vitest";
import { isDeep } from "../../tiers.ts";
import { ShopFleet, type ShopNode } from "../data-days/shop-fleet.ts";
import { randomNumbers } from "../laws/days.ts";
import { eventsOf, overstated, readMachines, removedPaths, understated } from "../laws/exactness.ts";

class Days {
  readonly story: string[] = [];
  readonly #fleet = Object.assign(new ShopFleet(), { storage: "a mount" });
  readonly #keys = new Map<string, number>();
  readonly #random: () => number;
  #count = 1000;

  constructor(seed: number) {
    this.#random = randomNumbers(seed * 7919);
  }

  async play(): Promise<void> {
    const fleet = this.#fleet;
    let holder = fleet.add("n1", true);
    let spare = fleet.add("n2", false);
    this.#merge();
    await fleet.desk.reconcile();

    for (let day = 0; day < 4; day++) {
      fleet.setOrders(holder, `orders of day ${day}`);
      fleet.save(holder);
      const event = ["rebuild", "move", "rename", "release"][Math.floor(this.#random() * 4)];
      this.story.push(`${event} of ${holder.name}`);

      if (event === "rebuild") await this.#rebuild(holder);
      if (event === "rename") fleet.rename(holder, `n${++this.#count}`);
      if (event === "release") fleet.release++;
      if (event === "move") [holder, spare] = await this.#move(holder, spare);
      if (event === "rename" || event === "release") this.#merge();
      await this.#expectExactPlan(event);
    }
  }

  #merge(): void {
    const { desk, nodes } = this.#fleet;
    this.#fleet.merge();
    const lines = nodes
      .map(({ name, aliases }) => aliases[0] ?? name)
      .map((host) => `${host}.example.org ssh-ed25519 ${KEY}${this.#keys.get(host) ?? 1000}\n`);
    desk.files = { ...desk.files, "roster/known_hosts": lines.join("") };
  }

  async #rebuild(node: ShopNode): Promise<void> {
    this.#fleet.rebuild(node);
    this.#keys.set(node.aliases[0] ?? node.name, ++this.#count);
    this.#merge();
    await this.#type(`rollcall restore ${node.name}`);
  }

  async #move(from: ShopNode, to: ShopNode): Promise<readonly ShopNode[]> {
    [from.hasRole, to.hasRole] = [false, true];
    this.#merge();
    const { text } = await this.#fleet.desk.reconcile();
    await this.#type(/rollcall restore .*?--reason/s.exec(text)?.[0].replace(/\s+/g, " ") ?? expect.fail(text));
    return [to, from];
  }

  async #type(command: string): Promise<void> {
    const { exit, text } = await this.#fleet.type(command);
    this.story.push(`${command}\n${text}`);
    expect(exit).toBe(0);
  }

  async #expectExactPlan(event: string): Promise<void> {
    const { desk } = this.#fleet;
    const plan = await desk.plan();
    const paths = removedPaths(plan.document.statements ?? []);
    const before = readMachines(desk.nodes, paths);
    desk.sent.length = 0;
    this.story.push(plan.text, (await desk.reconcile()).text);

    const { statements = [], parts = [], decisions } = plan.document;
    const events = eventsOf(before, readMachines(desk.nodes, paths), desk.sent);
    expect([...overstated(statements, events), ...understated(statements, events)]).toEqual([]);

    const planned = parts.flatMap(({ items }) => items.filter(({ verb }) => verb !== "noop"));
    // A move ends with the removal of the role from its former node.
    const changes = planned.filter(({ verb }) => event !== "move" || verb !== "remove");
    expect(changes.map(({ resource }) => resource)).toEqual(event === "release" ? ["file:/etc/shop"] : []);
    expect(decisions.filter(({ code }) => code === "data-missing")).toEqual([]);
  }
}

const KEY = "AAAAC3NzaC1lZDI1NTE5AAAAIB9Mlm5YezB3GTahABTRNR199Dsh5qgFgkgNQJft";

it.each(Array.from({ length: isDeep ? 40 : 4 }, (_, index) => index + 1))(
  "in history %i, each plan after a restore, move or rename is exact",
  async (seed) => {
    const days = new Days(seed);
    await days.play().catch((error) => {
      error.message += `\n${days.story.join("\n")}`;
      throw error;
    });
  },
);
