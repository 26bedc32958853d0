import { describe, expect, it } from "vitest";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { run } from "../run-in-memory.ts";
import { NODE, smallFleet } from "../small-fleet.ts";

const SECOND = 1000;
const FILE = "/etc/systemd/system/app.service";
const service = (restart: string) => [
  { type: "file", path: FILE, content: `[Service]\nExecStart=/bin/app\nRestart=${restart}\n` },
  { type: "systemd_unit", name: "app.service", state: "started", unit_file: FILE },
];

/** Applies a role whose service crashes after `afterMs`, with the role's health wait or the default of 10 seconds. */
async function applied(afterMs: number, restart: string, health_wait?: string, says = "") {
  const web = debianNode({ name: NODE });
  web.crashing.set("app.service", { afterMs, says });
  const rollout = health_wait === undefined ? {} : { rollout: { health_wait } };
  const state = smallFleet({ app: { ...rollout, resources: service(restart) } });
  const { result } = await run("apply", state, new Map([[NODE, web]]));
  return { outcome: result.outcomes[0]?.outcome, message: result.outcomes[0]?.message };
}

describe("the health wait after apply starts a service", () => {
  it.each([
    ["dies within the wait", 2 * SECOND, "no", undefined, "not-converged"],
    ["outlives the wait", 11 * SECOND, "no", undefined, "converged"],
    ["is started again within it", 9 * SECOND, "always", undefined, "not-converged"],
    ["is started again long before its end", 40 * SECOND, "always", "1m", "not-converged"],
    ["dies within the wait of its role", 11 * SECOND, "no", "1m", "not-converged"],
    ["dies after the wait of its role", 2 * SECOND, "no", "1s", "converged"],
  ])(
    "converges only if the service stays up for the whole wait, given one that %s",
    async (_what, afterMs, restart, wait, outcome) => {
      expect(await applied(afterMs, restart, wait)).toMatchObject({ outcome });
    },
  );

  it("fails a crash-looping service, and spends no further pass on released directories", async () => {
    const web = debianNode({ name: NODE });
    const fleet = new Map([[NODE, web]]);
    const resources = ["/srv/a", "/srv/a/b"].map((path) => ({ type: "directory", path }));
    const left = { resources, on_release: "remove" as const };
    await run("apply", smallFleet({ left }), fleet);
    web.crashing.set("app.service", { afterMs: 40 * SECOND, says: "" });
    const app = { resources: service("always"), rollout: { health_wait: "1m" } };
    const { outcomes, calls } = await run("apply", smallFleet({ app, left }, ["app"]), fleet);
    expect(calls(NODE).change).toBe(1);
    expect(outcomes).toEqual(["not-converged"]);
  });

  it("reports a failed service with the end of its log", async () => {
    expect(await applied(SECOND, "no", undefined, "cannot bind port 80")).toEqual({
      outcome: "not-converged",
      message: "app.service did not start or stay up: failed, exit-code; its log ends with: cannot bind port 80",
    });
  });
});
