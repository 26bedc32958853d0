// What witnesses add to a rollout with default waits. test/bench/README.md has the method.

import { expect, test } from "vitest";
import { startFleet } from "../fleet/fleet.ts";
import { serviceResources } from "../fleet/resources/two-services.ts";
import { buildEdited } from "./edited-build.ts";
import { BENCH_TIMEOUT_MS, median, RUNS } from "./measured-fleet.ts";
import { rollcallTool } from "./tools/rollcall.ts";

const SIZES = process.env.BENCH_NODES === undefined ? [10, 100] : [Number(process.env.BENCH_NODES)];
const PORTS = "/etc/app/ports";
const ROLE_KEYS = { health: ["systemctl is-active --quiet app.service"] };
const RESET = "systemctl disable --now app; rm -rf /etc/app /var/lib/rollcall";

/** With this edit, no wave is guarded, so no check is read between waves. Visits still run their own. */
const WITHOUT_WITNESSES = [
  ["src/engine/witnesses/witnesses.ts", 'return guard === "judged" &&', 'return false && guard === "judged" &&'],
] as const;

/** Returns the service with a file whose new text restarts it. */
function workload(port: number) {
  const resources = serviceResources("app").map((one) => (one.path === PORTS ? { ...one, content: `${port}\n` } : one));
  return { app: resources };
}

test.each(SIZES)("a rollout on %i nodes, with and without witnesses", { timeout: BENCH_TIMEOUT_MS }, async (nodes) => {
  const builds = [buildEdited(WITHOUT_WITNESSES), buildEdited([])];
  const fleet = await startFleet({ id: "witnesses-bench", nodes });
  const rows = builds.map((main) => ({ tool: rollcallTool(fleet, "rollcall", ROLE_KEYS, main), seconds: [] }));

  try {
    // The builds take turns in alternating order, so that a machine that gets slower affects both alike.
    for (let run = 0; run < RUNS; run++)
      for (const { tool, seconds } of run % 2 === 0 ? rows : rows.toReversed()) {
        await Promise.all(fleet.nodes.map((node) => node.exec(RESET)));
        await tool.prepare(workload(1))();

        const rollOut = tool.prepare(workload(2), "app");
        const start = performance.now();
        await rollOut();
        seconds.push((performance.now() - start) / 1000);
        expect((await fleet.nodes.at(-1).exec(`cat ${PORTS}`)).stdout).toBe("2\n");
      }

    const [without, guarded] = rows.map(({ seconds }) => median(seconds));
    const added = ((guarded / without - 1) * 100).toFixed(1);
    console.log("| Nodes | Without witnesses | With them | Added |");
    console.log(`| ${nodes} | ${without.toFixed(1)} s | ${guarded.toFixed(1)} s | ${added} % |`);
  } finally {
    for (const { tool } of rows) tool.remove();
    await fleet.stop();
  }
});
