// Measures `rollcall ps` on a server with many stacks, beside `ssh NODE docker ps`.
import { expect, onTestFinished, test } from "vitest";
import { sh } from "../slow/compose/support/docker-node.ts";
import { REGISTRY } from "../slow/compose/support/registry.ts";
import { DataFleet } from "../slow/data/support/data-fleet.ts";
import { BENCH_TIMEOUT_MS, median, RUNS } from "./measured-fleet.ts";

const NAMES = Array.from({ length: 30 }, (_, index) => `stack${index}`);
const COMPOSE = `services: { app: { image: "${REGISTRY}/app:1", restart: always, network_mode: none } }`;

test("ps of 30 stacks", { timeout: BENCH_TIMEOUT_MS }, async () => {
  const data = await DataFleet.start("bench-ps", 1);
  onTestFinished(() => data.stop());
  const [node] = data.nodes;
  await data.registry.pushApp("1");

  for (const name of NAMES) {
    await sh(node, `echo '${COMPOSE}' | docker compose -p ${name} -f - up -d`);
    data.repository.write({
      [`host-roles/${name}.yaml`]: `role: ${name}\nresources: [{ type: compose, name: ${name}, source: stack }]\n`,
      [`host-roles/${name}/files/stack/compose.yaml`]: COMPOSE,
    });
  }
  data.commit({}, { n1: NAMES });

  const tools = [
    { name: "ssh NODE docker ps", run: () => node.ssh("sudo docker ps"), seconds: [] },
    { name: "rollcall ps", run: () => data.repository.start("/dev/null", "ps").ended, seconds: [] },
  ];
  for (let round = 0; round < RUNS; round++)
    for (const { run, seconds } of tools) {
      const start = performance.now();
      const { code, stdout } = await run();
      seconds.push((performance.now() - start) / 1000);
      expect([code, stdout.match(/stack\d+.app/g)?.length]).toEqual([0, NAMES.length]);
    }
  for (const { name, seconds } of tools) console.log(`| ${name} | ${median(seconds).toFixed(2)} s |`);
});
