import { randomUUID } from "node:crypto";
import type { FleetNode } from "../../fleet/fleet-node.ts";

const PAUSE_SECONDS = 0.25;

export interface TrafficReport {
  /** The names of the requests that failed at least once. */
  readonly interrupted: readonly string[];
  /** The names of those that also failed in a last round, which begins after `stop` is called. */
  readonly down: readonly string[];
}

/** Repeats named shell commands on a client, each in a loop of its own. */
export class Traffic {
  readonly #loops: readonly Promise<{ name: string; results: readonly boolean[] }>[];
  readonly #client: FleetNode;
  readonly #stopFile = `/run/stop-${randomUUID()}`;

  constructor(client: FleetNode, requests: Readonly<Record<string, string>>) {
    this.#client = client;
    this.#loops = Object.entries(requests).map(async ([name, command]) => {
      // The loop runs on the client, because entering it costs more than a request.
      const script = `request() { (${command}) >/dev/null 2>&1; echo $?; }
while request; sleep ${PAUSE_SECONDS}; [ ! -e ${this.#stopFile} ]; do :; done; request`;
      const { code, stdout } = await client.exec(script, { timeoutMs: 1_800_000 });
      const results = stdout
        .trim()
        .split("\n")
        .map((status) => status === "0");
      return { name, results: code === 0 ? results : [...results, false] };
    });
  }

  async stop(): Promise<TrafficReport> {
    await this.#client.exec(`touch ${this.#stopFile}`);
    const loops = await Promise.all(this.#loops);
    return {
      interrupted: loops.filter(({ results }) => results.includes(false)).map(({ name }) => name),
      down: loops.filter(({ results }) => !results.at(-1)).map(({ name }) => name),
    };
  }
}
