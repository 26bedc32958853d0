import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { FleetRepository } from "../command-line.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { BASE_ROLE, GYRUM_PROBER } from "../loop-run.ts";

/** These tests run the built command line on unusual nodes, each alone and all together. */
let fleet: Fleet;
let repository: FleetRepository;
let poor: FleetNode;
let fishy: FleetNode;
let asks: FleetNode;
let late: FleetNode;

const ODD_ROLE = `role: odd
version: 1
description: A resource of each kind that the worked example leaves out.
requires: [gyrum-prober]
resources:
  - { type: directory, path: /srv/odd, mode: "2750", owner: ops, group: deploy }
  - { type: file, path: "/srv/odd/-rf it's \\\\x", content: "#!/bin/sh\\n\\n", mode: "4750", owner: ops }
  - { type: env, path: /srv/odd/env, vars: { A: "it's $HOME", B: "" } }
  - { type: command, creates: /srv/odd/ran, run: "echo ran >/srv/odd/ran" }
  - { type: file, path: /srv/odd/old, state: absent }
  - { type: package, name: demo-noninteractive }
`;

/**
 * Replaces every tool that BusyBox provides, including the shell, except those that belong to systemd, dpkg and PAM.
 */
const ONLY_BUSYBOX = `for applet in $(busybox --list); do
  path=$(command -v "$applet") || continue
  case $applet in
    init | login | su | mount | umount | getty | ip | ar | tar | dpkg* | run-parts | start-stop-daemon | nsenter | unshare) continue ;;
    which | tempfile | clear | reset | gunzip | zcat | halt | poweroff | reboot | hostname | sysctl | modprobe) continue ;;
  esac
  [ -f "$path" ] && ln -sf /bin/busybox "$path"
done`;

beforeAll(async () => {
  fleet = await startFleet({ id: "odd-nodes", nodes: 4 });
  [poor, fishy, asks, late] = fleet.nodes as [FleetNode, FleetNode, FleetNode, FleetNode];
  repository = new FleetRepository(fleet);
  repository.writeFleet({ host: BASE_ROLE, "gyrum-prober": GYRUM_PROBER, odd: ODD_ROLE }, (node) => ({
    user: node === fishy ? "fishy" : node === asks ? "asks" : "ops",
  }));
  // An unmerged change is applied in a single wave, so a node that refuses does not block the others.
  repository.commit();
  repository.write({ "host-roles/odd.yaml": `${ODD_ROLE}# not merged\n` });
  await Promise.all([
    poor.exec(ONLY_BUSYBOX),
    fishy.exec("echo 'echo profile speaks; echo and complains >&2; false' >/etc/profile.d/noisy.sh"),
    // All nodes share the kernel's clock, so libfaketime shifts the time for this node's programs. sshd must re-execute
    // itself for each login there (see image.sh), because its sandbox forbids the initialization of libfaketime.
    late.exec(
      "echo -8h >/etc/faketimerc; dpkg -L libfaketime | grep '/libfaketime.so.1$' >/etc/ld.so.preload; rm /etc/default/ssh; systemctl restart ssh",
    ),
  ]);
});
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

const apply = (...words: string[]) =>
  repository.rollcall("apply", "--allow-unmerged", "--reason", "a test of nodes", ...words);

test("the test nodes have BusyBox tools, a fish shell, a sudo password and a wrong clock", async () => {
  expect((await poor.exec("for tool in stat sha256sum mv sh; do readlink /usr/bin/$tool; done")).stdout).toBe(
    "/bin/busybox\n".repeat(4),
  );
  expect((await fishy.ssh("ls", { user: "fishy" })).stdout).toContain("fishy: not the real ls");
  expect((await asks.ssh("sudo -n true", { user: "asks" })).code).not.toBe(0);
  const clock = Number((await late.ssh("sudo -n date +%s")).stdout) * 1000;
  expect(Math.abs(Date.now() - 8 * 3_600_000 - clock)).toBeLessThan(60_000);
});

describe("nodes with BusyBox, a fish shell, a sudo password or a wrong clock", () => {
  test("check reads all except the one whose sudo wants a password, and reports why", async () => {
    const check = await repository.rollcall("check", "--json");
    expect(check.code).toBe(4);
    const { reports, outcomes } = JSON.parse(check.stdout);
    expect(outcomes).toMatchObject([
      { node: poor.name, outcome: "drift" },
      { node: fishy.name, outcome: "drift" },
      { node: asks.name, outcome: "sudo-refused", message: expect.stringContaining("NOPASSWD") },
      { node: late.name, outcome: "drift" },
    ]);
    expect(reports.map(({ items }: { items: unknown[] }) => items.length)).toEqual([11, 11, 11]);
    for (const report of reports) {
      // The timestamp comes from the controller's clock, not the node's.
      expect(Math.abs(Date.parse(report.started_at) - Date.now())).toBeLessThan(600_000);
    }
  });

  test("apply converges the others and changes nothing on the node that refuses sudo", async () => {
    const applied = await apply("--json");
    expect(applied.code).toBe(1);
    const { reports, outcomes } = JSON.parse(applied.stdout);
    expect(outcomes).toMatchObject([
      { node: poor.name, outcome: "converged" },
      { node: fishy.name, outcome: "converged" },
      { node: asks.name, outcome: "sudo-refused" },
      { node: late.name, outcome: "converged" },
    ]);
    expect(reports.filter(({ stage }: { stage: string }) => stage === "after")).toMatchObject(
      Array.from({ length: 3 }, () => ({ items: [] })),
    );
    expect((await asks.exec("ls -d /srv/odd /var/lib/rollcall 2>/dev/null; dpkg -s gyrum-prober")).code).not.toBe(0);
  });

  test("apply really changed them, and later drift is detected and repaired", async () => {
    const nodes = [poor, fishy, late];
    const names = nodes.map(({ name }) => name);
    for (const node of nodes) {
      const said = await node.exec(
        "systemctl is-active gyrum-prober; stat -c '%a %U %G' /srv/odd /srv/odd/-rf*; . /srv/odd/env; echo \"$A\"; cat /srv/odd/ran",
      );
      expect(said.stdout, node.name).toBe("active\n2750 ops deploy\n4750 ops root\nit's $HOME\nran\n");
    }
    expect((await repository.rollcall("check", ...names)).code).toBe(0);
    const harm = "systemctl stop gyrum-prober; echo x >/etc/gyrum/prober.yaml; chmod 700 /srv/odd; touch /srv/odd/old";
    await Promise.all(nodes.map((node) => node.exec(harm)));
    const check = await repository.rollcall("check", ...names, "--json");
    expect(JSON.parse(check.stdout).reports.map(({ items }: { items: unknown[] }) => items.length)).toEqual([4, 4, 4]);
    const healed = await apply(...names);
    expect([healed.code, healed.stdout]).toEqual([0, expect.anything()]);
    expect((await repository.rollcall("check", ...names)).code).toBe(0);
  });

  test("apply on a BusyBox node continues after it has waited for the node's lock", async () => {
    // The holder releases the lock once rollcall waits for it.
    const holder = poor.exec(`chmod 700 /srv/odd; exec 9>>/var/lib/rollcall/lock; flock 9; touch /run/held
until pgrep -f '^[f]lock 9' >/dev/null; do sleep 0.1; done`);
    await poor.exec("until [ -e /run/held ]; do sleep 0.1; done");
    const { code, stdout } = await apply(poor.name);
    await holder;
    expect(code, stdout).toBe(0);
    expect((await poor.exec("stat -c %a /srv/odd")).stdout).toBe("2750\n");
  });

  test("sudo with requiretty is reported as sudo-refused, and the node converges once sudo is fixed", async () => {
    const sudo = "echo 'asks ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/asks";
    await asks.exec(`${sudo}; echo 'Defaults:asks requiretty' >>/etc/sudoers.d/asks`);
    const refused = await repository.rollcall("check", asks.name, "--json");
    expect(refused.code).toBe(4);
    expect(JSON.parse(refused.stdout).outcomes).toEqual([
      { node: asks.name, outcome: "sudo-refused", message: expect.stringContaining("tty") },
    ]);
    await asks.exec(sudo);
    expect((await apply(asks.name)).code).toBe(0);
    expect((await repository.rollcall("check", asks.name)).code).toBe(0);
  });

  test("a jump of the node's clock causes no drift and does not break apply", async () => {
    await late.exec("rm /etc/ld.so.preload");
    expect((await repository.rollcall("check", late.name)).code).toBe(0);
    await late.exec("systemctl stop gyrum-prober");
    expect((await apply(late.name)).code).toBe(0);
  });
});
