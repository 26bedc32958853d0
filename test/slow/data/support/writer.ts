import { setTimeout as pause } from "node:timers/promises";
import { expect } from "vitest";

const STORES = ["uploads", "postgres", "mariadb", "sqlite", "redis"];

export async function askShop(address: string, query: string): Promise<string> {
  const url = `http://${address}/cgi-bin/index.cgi?${query}`;
  const response = await fetch(url, { signal: AbortSignal.timeout(120_000), headers: { connection: "close" } });
  if (!response.ok) throw new Error(`${url}: status ${response.status}`);
  return (await response.text()).trim();
}

/** Asks each store whether it is intact, and for its orders. */
export async function readOrders(address: string, stores = STORES): Promise<Map<string, Set<number>>> {
  const lines = (await askShop(address, "orders")).split("\n").map((line) => line.trim().split(" "));
  expect(lines.map(([store, state]) => `${store} ${state}`)).toEqual(stores.map((store) => `${store} intact`));
  return new Map(lines.map(([store, , ...orders]) => [store, new Set(orders.map(Number))]));
}

/** The customer of the shop in image-stores.sh. It sends one order after the other, and knows which were acknowledged. */
export class Writer {
  readonly acknowledged: number[] = [];
  /** An order that failed may be in some stores, and not in others. */
  readonly failed = new Map<number, string>();
  /** The longest that an order has taken since `during` began. */
  slowestMs = 0;
  #last = 0;
  readonly #stores: readonly string[];

  constructor(stores = STORES) {
    this.#stores = stores;
  }

  async order(address: string): Promise<void> {
    const [number, startMs] = [++this.#last, Date.now()];
    const answer = await askShop(address, `order=${number}`).catch((error) => String(error.cause ?? error));
    this.slowestMs = Math.max(this.slowestMs, Date.now() - startMs);
    if (answer === String(number)) this.acknowledged.push(number);
    else this.failed.set(number, answer);
  }

  /** Keeps ordering at each address in turn while `act` runs. */
  async during<Result>(addresses: readonly string[], act: () => Promise<Result>): Promise<Result> {
    let isDone = false;
    this.slowestMs = 0;
    const loop = async (): Promise<void> => {
      while (!isDone)
        for (const address of addresses) {
          await this.order(address);
          await pause(this.failed.has(this.#last) ? 200 : 20);
        }
    };
    const ordering = loop();
    try {
      return await act();
    } finally {
      isDone = true;
      await ordering;
    }
  }

  /** Expects intact stores that all have these orders, and that show one moment: only one order may be under way. */
  async expectOrders(address: string, wanted: readonly number[] = this.acknowledged): Promise<Set<number>> {
    const stores = await readOrders(address, this.#stores);
    const lost = [...stores].map(([store, orders]) => [store, wanted.filter((one) => !orders.has(one))]);
    expect(lost).toEqual(this.#stores.map((store) => [store, []]));
    const all = new Set([...stores.values()].flatMap((orders) => [...orders]));
    const partial = [...all].filter(
      (one) => !this.failed.has(one) && [...stores.values()].some((own) => !own.has(one)),
    );
    expect(partial.filter((one) => !this.#wasUnderWay.has(one)).length, `in some stores: ${partial}`).toBeLessThan(2);
    for (const one of partial) this.#wasUnderWay.add(one);
    return all;
  }

  readonly #wasUnderWay = new Set<number>();
}
