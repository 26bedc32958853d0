import { setTimeout as pause } from "node:timers/promises";
import type { FleetNode } from "../../fleet/fleet-node.ts";

const PAUSE_MS = 250;

export interface TrafficReport {
  /** The names of the requests that failed at least once. */
  readonly interrupted: readonly string[];
  /** The names of those that also failed in a last round, which begins after `stop` is called. */
  readonly down: readonly string[];
}

/** Repeats named shell commands on a client, each in a loop of its own. */
export class Traffic {
  readonly #loops: readonly Promise<{ name: string; results: readonly boolean[] }>[];
  #isStopped = false;

  constructor(client: FleetNode, requests: Readonly<Record<string, string>>) {
    this.#loops = Object.entries(requests).map(async ([name, command]) => {
      const succeeds = async (): Promise<boolean> => client.isOn && (await client.exec(command)).code === 0;
      const results: boolean[] = [];
      while (!this.#isStopped && client.isOn) {
        results.push(await succeeds());
        await pause(PAUSE_MS);
      }
      return { name, results: [...results, await succeeds()] };
    });
  }

  async stop(): Promise<TrafficReport> {
    this.#isStopped = true;
    const loops = await Promise.all(this.#loops);
    return {
      interrupted: loops.filter(({ results }) => results.includes(false)).map(({ name }) => name),
      down: loops.filter(({ results }) => !results.at(-1)).map(({ name }) => name),
    };
  }
}
