import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { FleetNode } from "../fleet-node.ts";
import { untilIdle, untilUnguarded } from "../ssh-trial.ts";
import { seenByPrograms, watchPrograms } from "../watched-programs.ts";
import { ParcelFleet } from "./parcel-fleet.ts";
import {
  bringService,
  type CALLS,
  layTraps,
  mergeUpgrade,
  program,
  SERVICE,
  standing,
  trap,
  whileDown,
} from "./upgrade-fleet.ts";

const SICK = program("2.1.0", 'die "sick";');
/** A version that writes state which earlier versions cannot read, and then exits. */
const NEWER_STATE = program("3.0.0").replace("my $server", "exit 3; my $server");
const RELEASES: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    ["2.0.0", "2.2.0", "2.4.0", "2.5.0", "3.0.1", "4.0.0", "4.0.1"].map((one) => [one, program(one)]),
  ),
  "2.1.0": SICK,
  "3.0.0": NEWER_STATE,
};
const ALL = { type: "all_at_once", force_continue: "true" };

let fleet: ParcelFleet;

beforeAll(async () => {
  fleet = await ParcelFleet.startOnDisks({ id: "upgrades", nodes: 4 });
  await bringService(fleet, RELEASES);
});
afterAll(() => fleet?.stop());

/** The expected state of a complete version: HTTP response, binary, config, capability size, modes and owners. */
const runs = (version: string, greeting = "hello") =>
  `${version} ${greeting} | api, version ${version} (branch: HEAD) | ${greeting} | 20 | 755 root root | 640 root daemon | active`;

const everywhere = () => Promise.all(fleet.nodes.map(standing));
const all = (state: string) => fleet.nodes.map(() => state);
const merge = (version: string, more: Parameters<typeof mergeUpgrade>[3] = {}) =>
  mergeUpgrade(fleet, version, RELEASES[version] ?? "", more);
const rollcall = async (...words: string[]) => {
  const { code, stdout, stderr } = await fleet.repository.rollcall(...words);
  return { code, text: `${stdout}${stderr}`.replace(/\s+/g, " ") };
};

describe("a systemd service upgrade", () => {
  // upgrade-rollout/1.new-version upgrade-rollout/2.new-service-no-code upgrade-rollout/8.acquire
  // upgrade-rollout/8.install upgrade-rollout/8.backup upgrade-rollout/8.control upgrade-rollout/4.acquire-does
  // upgrade-rollout/4.install-does upgrade-rollout/4.start-does upgrade-rollout/3.target-version upgrade-rollout/4.stop-done
  it("replaces the binary of a running or stopped service, keeping mode, owner, capabilities and data", async () => {
    expect(await everywhere()).toEqual(all(runs("1.0.0")));
    await fleet.nodes[3]?.exec("systemctl stop api.service");
    merge("2.0.0", { greeting: "hi there" });
    await watchPrograms(fleet.canary, ["hi there"]);
    expect(await rollcall("reconcile")).toMatchObject({ code: 0 });
    // A private config must never be visible to other users, even briefly.
    expect(await seenByPrograms(fleet.canary)).toMatchObject({ seen: "" });
    expect(await everywhere()).toEqual(all(runs("2.0.0", "hi there")));
  });

  // upgrade-rollout/18.restarts upgrade-rollout/18.polls upgrade-rollout/16.canary-fail
  // upgrade-rollout/12.error-message upgrade-rollout/8.restore upgrade-rollout/4.install-undo
  it("is rolled back on the canary and reaches no other node when the new binary crashes", async () => {
    merge("2.1.0");
    const run = await rollcall("reconcile");
    expect(run).toEqual({ code: 1, text: expect.stringContaining("sick at /usr/local/bin/api") });
    expect(await everywhere()).toEqual(all(runs("2.0.0", "hi there")));
  });
});

type Action = keyof typeof CALLS;
const ROUNDS: readonly (readonly [actions: readonly Action[], from: string, to: string])[] = [
  [["backup_state", "acquire_artifact", "verify_artifact", "stop_node"], "2.0.0", "2.2.0"],
  [["install_artifact", "write_configs", "reload_daemon", "start_node"], "2.2.0", "2.4.0"],
];
const greeting = (version: string) => (version === "2.0.0" ? "hi there" : `hello ${version}`);

// Each node gets a different fault, so one run covers four cases.
const each = <Result>(actions: readonly Action[], work: (node: FleetNode, action: Action) => Promise<Result>) =>
  Promise.all(fleet.nodes.map((node, index) => work(node, actions[index] ?? "backup_state")));

/** Kills the controller while each node is in the middle of its assigned action. */
async function killedAt(actions: readonly Action[]): Promise<void> {
  await each(actions, (node, action) => trap(node, "hold", action));
  const run = fleet.repository.start("/dev/null", "reconcile");
  await each(actions, (node) => node.exec("cat /run/held"));
  run.process.kill("SIGKILL");
  await run.ended;
}

describe.each(ROUNDS)("a service upgrade interrupted at %s", (actions, from, to) => {
  // upgrade-rollout/15.precheck upgrade-rollout/15.undone-on-node upgrade-rollout/4.configs-undo
  // upgrade-rollout/4.stop-undo upgrade-rollout/4.acquire-undo upgrade-rollout/4.backup-undo upgrade-rollout/12.phase
  // upgrade-rollout/14.retry
  it("keeps the old version intact and names the action when that action fails", async () => {
    await each(actions, layTraps);
    merge(to, { greeting: greeting(to), strategy: ALL });
    await each(actions, (node, action) => trap(node, "fail", action));
    const { code, text } = await rollcall("reconcile");
    expect(code).toBe(1);
    for (const action of actions) expect(text).toContain(`upgrade:api ${action}:`);
    expect(await everywhere()).toEqual(all(runs(from, greeting(from))));
  });

  // upgrade-rollout/15.command upgrade-rollout/7.state upgrade-rollout/4.configs-does upgrade-rollout/20.template
  // upgrade-rollout/20.overrides upgrade-rollout/20.ready
  it("is finished by each node on its own when the controller is killed", async () => {
    await rollcall("rollout", "retry", `parcel:${to}`);
    await killedAt(actions);
    await each(actions, (node) => node.exec("echo x >/run/go"));
    await each(actions, untilIdle);
    expect(await everywhere()).toEqual(all(runs(to, greeting(to))));
    // The limit allows one shell per action, and two processes per file and per systemctl call.
    expect(await whileDown(fleet.canary)).toBeLessThanOrEqual(18);
  });
});

// upgrade-rollout/5.checkpoint
it("an upgrade interrupted by a power cut is rolled back by the node and completed by the next run", async () => {
  const actions: readonly Action[] = ["acquire_artifact", "stop_node", "install_artifact", "start_node"];
  merge("2.5.0", { greeting: greeting("2.5.0"), strategy: ALL });
  await killedAt(actions);
  await each(actions, (node) => node.kill());
  await each(actions, (node) => node.start());
  await each(actions, untilUnguarded);
  expect(await everywhere()).toEqual(all(runs("2.4.0", greeting("2.4.0"))));
  expect(await rollcall("reconcile")).toMatchObject({ code: 0 });
  expect(await everywhere()).toEqual(all(runs("2.5.0", greeting("2.5.0"))));
});

describe("the rollback of a finished upgrade", () => {
  // upgrade-rollout/12.previous-version
  it("restores the previous version on every node from its local backup", async () => {
    await Promise.all(fleet.nodes.map((node) => node.exec("systemctl stop releases.service")));
    await rollcall("rollback", "parcel:2.5.0", "--reason", "slow");
    expect((await rollcall("reconcile")).text).toContain("rolled back");
    expect(await everywhere()).toEqual(all(runs("2.4.0", "hello 2.4.0")));
  });
});

// This also covers field case 147 and a node with neither curl nor wget.
describe("a failed upgrade whose data the previous version cannot read", () => {
  const url = (version: string) => `http://${fleet.nodes[1]?.address}:8080/${version}`;

  it("reports failed-rollback, and a fixed version then repairs the node, even without curl", async () => {
    const [first, second, ...others] = fleet.nodes as [FleetNode, FleetNode, ...FleetNode[]];
    for (const { name } of others) {
      const path = `roster/nodes/${name}.yaml`;
      fleet.repository.write({ [path]: fleet.repository.read(path).replace("profiles: [api]\n", "") });
    }
    await second.exec("systemctl start releases.service");
    await first.exec("rm /usr/local/bin/curl; mv /usr/bin/curl /root/");
    // On a busy machine, the previous version takes a while to fail on the newer state.
    merge("3.0.0", { url: url("3.0.0"), strategy: { health_wait: "3s" } });
    const run = await rollcall("reconcile");
    expect(run.text).toContain("n1, and so did its rollback");
    expect(run.code).toBe(1);
    expect(run.text).toContain("cannot read the state of 3.0.0");
    expect(run.text).toContain("its state in /var/lib/api should suit the version before (migration_type: none)");
    expect(await standing(second)).toBe(runs("2.4.0", "hello 2.4.0"));
    merge("3.0.1", { url: url("3.0.1") });
    expect(await rollcall("reconcile")).toMatchObject({ code: 0 });
    expect(await standing(first)).toBe(runs("3.0.1", "hello 2.4.0"));
  });
});

it("a hotfix waits for a migration's approval, and a rebuilt node starts on it and rolls back to the version before", async () => {
  const [first, second] = fleet.nodes as [FleetNode, FleetNode];
  const url = (version: string) => `http://${second.address}:8080/${version}`;
  const answers = () =>
    Promise.all(
      [first, second].map(async (node) => (await node.exec("busybox wget -qO- http://127.0.0.1:8000/")).stdout.trim()),
    );
  const keys = {
    state_compatibility: { migration_type: "breaking" },
    recovery_plan: "Restore.",
    acknowledge_state_risk: "true",
  };
  merge("4.0.0", { url: url("4.0.0"), strategy: { type: "canary" }, keys, greeting: "four" });
  merge("4.0.1", { url: url("4.0.1"), strategy: ALL, greeting: "fixed" });
  expect((await rollcall("reconcile")).text).toContain("approve-canary parcel:4.0.0");
  expect((await answers()).sort()).toEqual(["3.0.1 hello 2.4.0", "4.0.1 fixed"]);
  await rollcall("rollout", "approve-canary", "parcel:4.0.0");
  expect(await rollcall("reconcile")).toMatchObject({ code: 0 });

  await second.exec(`systemctl disable --now api.service; cat /proc/sys/kernel/random/uuid | tr -d - >/tmp/id
cat /tmp/id >/etc/machine-id || mount --bind /tmp/id /etc/machine-id
rm -rf /var/lib/rollcall /usr/local/bin/api /etc/api.conf /etc/systemd/system/api.service; systemctl daemon-reload`);
  const oldest = program("1.0.0", 'open(my $mark, ">", "/var/lib/api/oldest-ran");');
  const resources = [
    { type: "file", path: "/usr/local/bin/api", content: oldest, mode: "0755", create_only: "true" },
    { type: "file", path: "/etc/api.conf", content: "hello\n", create_only: "true" },
    { type: "file", path: "/etc/systemd/system/api.service", content: SERVICE },
    { type: "systemd_unit", name: "api.service", state: "started", enabled: "true" },
  ];
  const path = `roster/nodes/${second.name}.yaml`;
  fleet.change({
    "host-roles/api.yaml": JSON.stringify({
      role: "api",
      version: "1",
      description: "The service.",
      rollout: { health_wait: "500ms" },
      resources,
    }),
    [path]: `${fleet.repository.read(path).replace(/^roles:.*\n/m, "")}roles: [api]\n`,
  });
  expect(await rollcall("apply", second.name)).toMatchObject({ code: 0 });
  expect(await answers()).toEqual(["4.0.1 fixed", "4.0.1 fixed"]);
  await rollcall("rollback", "parcel:4.0.1", "--reason", "slow");
  expect((await rollcall("reconcile")).text).toContain("rolled back");
  expect([await answers(), (await second.exec("ls /var/lib/api")).stdout]).toEqual([
    ["4.0.0 four", "4.0.0 four"],
    "state\n",
  ]);
});
