import { describe, expect, it } from "vitest";
import type { NodeOperation } from "../../../src/model/node/node-operation.ts";
import { textContent } from "../../../src/model/text-content.ts";
import { MemoryTransport } from "../../../src/simulation/adapters/memory-transport.ts";
import { asking, node, path, request, step, target, unit } from "../../support/simulation/fixture.ts";

const NODES = 1000;
const prober = unit("gyrum-prober.service");
const content = textContent("heartbeat_interval_seconds: 60\n");
const write = (at: string): NodeOperation => {
  return { do: "write-file", path: at, content, mode: "0640", owner: "root", group: "gyrum" };
};
const directories = ["/etc/gyrum", "/etc/gyrum/conf.d", "/srv/gyrum"];
const files = [1, 2, 3, 4, 5, 6, 7, 8].map((number) => `/etc/gyrum/conf.d/${number}.yaml`);
const queries = asking({
  packages: ["gyrum-prober", "tool"],
  paths: [...directories, ...files].map(path),
  units: [prober],
});
const STEPS = [
  step([{ do: "install-package", name: "gyrum-prober", version: null, repair: false }]),
  ...directories.map((at) => step([{ do: "make-directory", path: at, mode: "0755", owner: "root", group: "gyrum" }])),
  ...files.map((at) => step([{ do: "note-pending", unit: prober, how: "restart", because: [at] }, write(at)])),
  step([
    { do: "enable-unit", unit: prober },
    { do: "start-unit", unit: prober },
    { do: "clear-pending", unit: prober },
  ]),
];

describe("a thousand simulated nodes", () => {
  /** Returns the CPU time of checking and changing every node twice. */
  async function applyTwice(count: number): Promise<number> {
    const fleet = new Map(Array.from({ length: count }, (_, index) => [`node-${index}`, node(`node-${index}`)]));
    const transport = new MemoryTransport(fleet);
    const before = process.cpuUsage();
    let done = 0;
    for (const name of fleet.keys()) {
      const to = target(name);
      for (const epoch of [1, 2]) {
        const seen = await transport.observe(to, queries);
        if (seen.kind !== "observed") throw new Error(seen.outcome);
        const result = await transport.change(
          to,
          request(STEPS, { epoch, seen: seen.facts.fence }, { queries }),
          () => {},
        );
        if (result.kind === "changed") done += result.steps.filter((one) => one.state === "done").length;
      }
    }
    const { user } = process.cpuUsage(before);
    expect(done).toBe(count * 2 * STEPS.length);
    expect(transport.calls("node-77")).toEqual({ observe: 2, change: 2, confirm: 0 });
    return user;
  }

  it("are checked and changed in linear time, with one round trip for each phase", async () => {
    const tenth = await applyTwice(NODES / 10);
    expect((await applyTwice(NODES)) / Math.max(tenth, 50_000)).toBeLessThan(40);
  });
});
