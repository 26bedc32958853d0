// Counts the calls of Docker and the waits on one server with several stacks.
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { stackFile, stackNames, stackRole } from "../../support/desired/many-stacks.ts";
import { isDeep } from "../../tiers.ts";
import { DenseServer, volumeOf } from "./dense-server.ts";

const NAMES = stackNames(6);
const HEALTH_WAIT = "health_wait: 800ms";
const HEALTH = 'health: ["docker exec s001-app-1 true"]';
const CHECKED = stackRole("s001", HEALTH);

let server: DenseServer;

async function logPauses(): Promise<void> {
  await server.sh(`printf '#!/bin/sh\\necho "$1" >>/run/pauses\\nexec /bin/sleep "$@"\\n' >/usr/local/bin/sleep
chmod +x /usr/local/bin/sleep; : >/run/pauses`);
}

/** Returns the pauses of the health waits. They have two decimals, like the 0.02 s for which a step awaits its output. */
async function takePauses(): Promise<string[]> {
  return (await server.sh("cat /run/pauses; : >/run/pauses")).match(/^(?!0\.02$)\d+\.\d\d$/gm) ?? [];
}

/** One call of Docker is the health check. */
const countAuditCalls = async () => {
  const { docker, compose } = await server.measure(() => server.data.run(0, "audit"));
  return [docker.length, compose.length];
};

beforeAll(async () => {
  server = await DenseServer.start("dense");
  server.setRollout(HEALTH_WAIT);
  await server.data.run(0, "reconcile");
  await logPauses();
});
afterAll(() => server?.data.stop());

it("a takeover that restarts nothing does not wait, although its role has a health check", async () => {
  await server.composeByHand(["s001"], 1);
  server.declare(["s001"], CHECKED);
  await server.data.run(0, "reconcile");

  expect(await takePauses()).toEqual([]);
  expect(await countAuditCalls()).toEqual([6, 1]);
});

it("new stacks share one wait, and add no call to a reading", async () => {
  server.declare(NAMES.slice(0, 3), CHECKED);
  await server.data.run(0, "reconcile");

  expect(await server.healthyTags()).toEqual({ s001: "1", s002: "1", s003: "1" });
  expect(await takePauses()).toHaveLength(1);
  expect(await countAuditCalls()).toEqual([6, 1]);
});

it("an update calls Compose seven times, and lists the containers only before and after the health checks", async () => {
  server.data.commit({ ...stackFile("s002", 2), ...stackRole("s002", "rollout: { health_wait: 4s }") });
  const { compose, docker, bytes } = await server.measure(() => server.data.run(0, "reconcile"));

  expect(await server.healthyTags()).toMatchObject({ s002: "2" });
  expect(compose).toHaveLength(7);
  expect(docker.filter((call) => call.includes("{{.State.Pid}}"))).toHaveLength(2);
  expect(docker.filter((call) => call.startsWith("volume "))).toHaveLength(5);
  expect(bytes).toBeLessThan(900_000);
});

if (isDeep)
  it("a crashing neighbor does not lengthen the wait", async () => {
    await server.sh(`docker exec s003-app-1 sed -i '2i exit 1' /bin/app; docker restart s003-app-1`);
    const restarts = async () => Number(await server.sh("docker inspect -f '{{.RestartCount}}' s003-app-1"));
    await vi.waitFor(async () => expect(await restarts()).toBeGreaterThan(7), { timeout: 120_000, interval: 1000 });
    await takePauses();

    server.data.commit({ ...stackFile("s002", 3), ...stackRole("s002") });
    await server.data.repository.rollcall("reconcile");
    expect(await server.healthyTags()).toMatchObject({ s002: "3" });
    expect(await takePauses()).toHaveLength(1);
  });

if (isDeep) {
  it("of three new stacks, only those are rolled back that crash at the start and within the wait", async () => {
    await server.composeByHand(["s003"], 1, "up -d --wait --force-recreate");
    await server.data.registry.pushApp("crash", { mode: "crash" });
    await server.sh("sed -i '2i case $1 in 7.??) docker exec s005-app-1 killall sleep ;; esac' /usr/local/bin/sleep");

    const slow = stackRole("s006", "rollout: { health_wait: 7900ms }");
    server.declare(NAMES, { ...CHECKED, ...stackFile("s002", 3), ...stackFile("s004", "crash"), ...slow });
    const output = await server.data.run(1, "reconcile");

    expect(output).toContain("cannot load module payments");
    expect(output).toContain("out of memory");
    expect(await server.sh("docker ps -a --format '{{.Names}}' | cut -c 1-4 | sort | xargs; cd /srv; echo s0*")).toBe(
      "s001 s002 s003 s006\ns001 s002 s003 s006",
    );
  });

  it("a rebuild gives each stack its release and its data, with one wait", async () => {
    server.declare(NAMES, { ...CHECKED, ...stackFile("s002", 3), ...stackFile("s005", 2) });
    await server.data.run(0, "reconcile");
    await server.writeData(NAMES);
    await server.data.run(0, "backup", "n1");
    const tags = await server.healthyTags();

    server.data.commit(stackFile("s003", 2));
    await server.replaceMachine();
    await logPauses();
    await server.data.run(0, "restore", "n1", "--reason", "the server was lost");

    expect(await server.healthyTags()).toEqual(tags);
    expect(await server.readData(NAMES)).toEqual(NAMES);
    expect(await takePauses()).toHaveLength(1);
  });

  it("a rebuild that is cut off by a reboot is finished by the same command, and keeps later writes", async () => {
    await server.replaceMachine();
    const running = server.data.repository.start("/dev/null", "restore", "n1", "--reason", "lost again");
    await running.says(/compose:s005 restore/);
    running.process.kill("SIGKILL");
    await server.sh("docker exec s001-app-1 sh -c 'echo later >/data/name'");
    await server.node.reboot();

    await server.data.run(0, "restore", "n1", "--reason", "lost again");
    expect(await server.readData(NAMES)).toEqual(["later", ...NAMES.slice(1)]);
  });

  it("a stack that crashes in a rebuild keeps its data, and fails no other", async () => {
    await server.data.registry.pushApp("3", { mode: "crash" });
    await server.replaceMachine();
    const output = await server.data.run(1, "restore", "n1", "--reason", "lost once more");

    expect(output).toContain("cannot load module payments");
    expect(await server.sh(`cat ${volumeOf("s002")}/name`)).toBe("s002");
    const { units } = JSON.parse((await server.data.repository.rollcall("board", "--json")).stdout);
    // The update of s003 still waits.
    expect(units.filter(({ applied }) => applied.length === 0).map(({ unit }) => unit)).toEqual([
      "role:s002",
      "role:s003",
    ]);
    expect(Object.keys(await server.healthyTags())).toHaveLength(5);
  });
}
