import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { RICH_IMAGE } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { untilIdle, untilUnguarded } from "../ssh-trial.ts";
import { bringContainers, containers, holdAt, idOf, mergeImage, type Release, TOKEN } from "./container-fleet.ts";
import { COMPARE_SHAPES } from "./container-shapes.ts";
import { ParcelFleet } from "./parcel-fleet.ts";

/** The commands that create each node's container. */
const SHAPES = [
  "run --restart always -p 8080 --label com.docker.compose.project.config_files=/srv/shop/compose.yaml",
  "run --restart unless-stopped --network host --health-cmd true --health-interval 90s",
  `docker network create front; docker network create back
run --restart on-failure:3 --network front && docker network connect --alias db back api`,
  "run --rm && docker create --name neighbour --network container:api $(docker container inspect -f '{{.Image}}' api)",
];

let fleet: ParcelFleet;
let images: Readonly<Record<Release, string>>;

beforeAll(async () => {
  fleet = await ParcelFleet.startOnDisks({ id: "containers", nodes: SHAPES.length, extraPackages: RICH_IMAGE });
  images = await bringContainers(fleet, SHAPES);
});
afterAll(() => fleet?.stop());

const each = <Result>(work: (node: FleetNode) => Promise<Result>) => Promise.all(fleet.nodes.map(work));
const merge = (version: Release, more: Parameters<typeof mergeImage>[3] = {}) =>
  mergeImage(fleet, version, images[version], more);
const rollcall = async (...words: string[]) => {
  const { code, stdout, stderr } = await fleet.repository.rollcall(...words);
  return { code, text: `${stdout}${stderr}`.replace(/\s+/g, " ") };
};

const MADE = [
  "always default bridge",
  "unless-stopped host host",
  "on-failure front back:db front",
  "no default bridge",
];
/**
 * The expected state of each node: one version with its data and original settings. `beside` is the old container,
 * which stays until the new one is known to be healthy.
 */
const runs = (...versions: readonly (readonly [Release, greeting: string, beside?: "api.bak exited"])[]) =>
  versions.map(([version, greeting, beside], index) =>
    [...(beside ? [beside] : []), "api running", MADE[index], `${version} a UTC`, greeting, "kept"].join(" | "),
  );

/** Kills the process that holds the node's lock, and the service that would roll its work back. */
const KILL = `systemctl stop 'rollcall-undo-*'; rm -f /etc/systemd/system/rollcall-undo-*
for fd in /proc/[0-9]*/fd/*; do
  [ "$(readlink "$fd")" != /var/lib/rollcall/lock ] || { fd=\${fd#/proc/}; kill -9 "\${fd%%/*}"; }
done
pkill -9 -f '[d]ocker rename'`;

/** Removes the profile from these nodes with the next commit, because later tests do not need them. */
function leave(nodes: readonly FleetNode[]): void {
  for (const { name } of nodes) {
    const path = `roster/nodes/${name}.yaml`;
    fleet.repository.write({ [path]: fleet.repository.read(path).replace("profiles: [api]\n", "") });
  }
}

describe("a Docker container upgrade", () => {
  // upgrade-rollout/9.install
  it("recreates the container as the original docker create flags would with the new image", async () => {
    const { stdout, stderr } = await fleet.canary.exec(COMPARE_SHAPES, { timeoutMs: 110_000 });
    expect(stdout + stderr).toBe("");
  });

  // upgrade-rollout/2.new-container-no-code upgrade-rollout/9.acquire upgrade-rollout/9.write-config
  it("keeps data, networks and settings, and refuses a container that it could not restore", async () => {
    const [first, , , removed] = fleet.nodes as [FleetNode, FleetNode, FleetNode, FleetNode];
    const id = await idOf(removed);
    const backup = "/var/lib/rollcall/upgrade-backup/2.0.0/forward";
    await first.exec(`mkdir -p ${backup}/container && echo half >${backup}/container/request`);
    merge("2.0.0", { greeting: "hi there" });
    const plan = await rollcall("plan", "--live", "--json");
    expect(plan.text).toContain("port 8080/tcp gets another number on the host");
    expect(plan.text).toContain("declared in /srv/shop/compose.yaml");
    const run = await rollcall("reconcile");
    expect(run.text).toContain("api was started with --rm");
    expect(run.text).toContain("would lose its network or processes: neighbour");
    expect(run.text).toContain("docker's own health check says nothing yet: it asks each 1m30s");
    const now = ["2.0.0", "hi there"] as const;
    expect(await each(containers)).toEqual(runs(now, [...now, "api.bak exited"], now, ["1.0.0", "hello"]));
    expect(await idOf(removed)).toBe(id);
    const kept = await first.exec(`cd ${backup}/container && stat -c %a request && grep -c ${TOKEN} request`);
    // upgrade-rollout/9.backup upgrade-rollout/9.is-backed-up upgrade-rollout/17.backup-container
    expect(kept.stdout).toBe("600\n1\n");
    const record = fleet.repository.git("log", "-p", "--all");
    expect([plan.text, run.text, record].filter((text) => text.includes(TOKEN))).toEqual([]);
  });

  it("ends with one working version when dockerd, the node or the upgrade process dies midway", async () => {
    const [first, second, third, removed] = fleet.nodes as [FleetNode, FleetNode, FleetNode, FleetNode];
    leave([removed]);
    merge("3.0.0");
    await Promise.all([holdAt(first, "start *"), holdAt(second, "start *"), holdAt(third, "rename * api")]);
    const run = fleet.repository.start("/dev/null", "reconcile");
    await Promise.all([first, second, third].map((node) => node.exec("cat /run/held")));
    run.process.kill("SIGKILL");
    await run.ended;
    const rebooted = second.kill().then(() => second.start());
    await Promise.all([
      first.exec("systemctl restart docker; echo x >/run/go").then(() => untilIdle(first)),
      rebooted.then(() => untilUnguarded(second)),
      third.exec(KILL),
    ]);
    const [old, now] = [["2.0.0", "hi there"] as const, ["3.0.0", "hi there"] as const];
    expect(await Promise.all([first, second].map(containers))).toEqual(runs(now, old));
    const left = await third.exec("docker ps -a --format '{{.Names}} {{.State}}' | sort");
    expect(left.stdout).toBe("api.bak exited\napi.new created\n");
    await rollcall("reconcile");
    const all = await Promise.all([first, second, third].map(containers));
    expect(all).toEqual(runs(now, [...now, "api.bak exited"], now));
  });

  it("can be rolled back even after docker system prune", async () => {
    const [first, ...others] = fleet.nodes as [FleetNode, ...FleetNode[]];
    leave(others);
    fleet.change({});
    await first.exec("docker system prune -af");
    await rollcall("rollback", "parcel:3.0.0", "--reason", "slow");
    await rollcall("reconcile");
    expect(await containers(first)).toBe(runs(["2.0.0", "hi there"])[0]);
  });

  // upgrade-rollout/9.restore
  it("restores the original container when the new version crashes", async () => {
    const before = await idOf(fleet.canary);
    merge("4.0.0");
    expect(await rollcall("reconcile")).toEqual({ code: 1, text: expect.stringContaining("cannot read /data") });
    expect(await idOf(fleet.canary)).toBe(before);
    expect([await containers(fleet.canary)]).toEqual(runs(["2.0.0", "hi there"]));
  });
});
