import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Fleet, startFleet } from "./fleet.ts";
import type { FleetNode } from "./fleet-node.ts";
import { runProcess } from "./run-process.ts";

let fleet: Fleet;
let n1: FleetNode;
let n2: FleetNode;

beforeAll(async () => {
  fleet = await startFleet({ id: "self", nodes: 2 });
  [n1, n2] = fleet.nodes as [FleetNode, FleetNode];
});
afterAll(() => fleet?.stop());

const unreachable = { connectTimeoutSeconds: 1 };

describe("a node of the test fleet", () => {
  test("has its own systemd, hostname, machine id, boot id and address", async () => {
    expect((await n1.exec("systemctl is-system-running")).stdout).toBe("running\n");
    expect((await n1.exec("cat /proc/1/comm; hostname; hostname -I")).stdout).toMatch(
      /^systemd\nn1\n198\.19\.\d+\.1 \n$/,
    );
    const identity = "cat /etc/machine-id /proc/sys/kernel/random/boot_id";
    expect((await n1.exec(identity)).stdout).not.toBe((await n2.exec(identity)).stdout);
    expect((await n1.exec(identity)).stdout).toContain(n1.bootId);
  });

  test("exec passes stdin and returns stdout, stderr and the exit status, including death by signal", async () => {
    const { code, stdout, stderr } = await n1.exec("cat; echo oops >&2; exit 7", { stdin: "in\n" });
    expect({ code, stdout, stderr }).toEqual({ code: 7, stdout: "in\n", stderr: "oops\n" });
    expect((await n1.exec("kill -9 $$")).code).toBe(137);
  });

  test("exposes its file tree to the host", () => {
    expect(readFileSync(`${n1.root}/etc/hostname`, "utf8")).toBe("n1\n");
  });

  test("cannot affect the host's clock, modules, memory, kernel settings, network or apt repository", async () => {
    // The capabilities are read rather than tried, because a successful `date -s` would set the host's clock.
    const forbidden = (1n << 16n) | (1n << 17n) | (1n << 25n); // sys_module, sys_rawio, sys_time
    const capabilities = "sed -n 's/^CapEff:\\s*/0x/p' /proc/self/status";
    for (const { stdout } of [await n1.exec(capabilities), await n1.ssh(capabilities, { user: "root" })]) {
      expect(BigInt(stdout.trim()) & (1n << 21n)).not.toBe(0n); // A normal root has sys_admin.
      expect(BigInt(stdout.trim()) & forbidden).toBe(0n);
    }
    expect((await n1.exec("echo 1 >/proc/sys/vm/drop_caches")).stderr).toContain("Read-only file system");
    expect((await n1.exec(": >>/srv/apt/Packages")).stderr).toContain("Read-only file system");
    expect((await n1.exec("ip route get 192.0.2.1")).stderr).toContain("unreachable");
  });
});

describe("login accounts on test nodes", () => {
  const become = 'id -un; sudo -n id -un; printf "%s\\n" end';
  test.each(["ops", "deploy"])("%s can use sudo without a password", async (user) => {
    expect((await n1.ssh(become, { user })).stdout).toBe(`${user}\nroot\nend\n`);
  });
  test("root can log in directly", async () => {
    expect((await n1.ssh("id -un", { user: "root" })).stdout).toBe("root\n");
  });
  test("the user fishy has a fish shell that prints a greeting at login", async () => {
    expect((await n1.ssh("echo $SHELL; ls", { user: "fishy" })).stdout).toBe(
      "fishy: hello from config.fish\n/usr/bin/fish\nfishy: not the real ls\n",
    );
    expect((await n1.ssh("exec /bin/sh -s", { user: "fishy", stdin: become })).stdout).toContain(
      "\nfishy\nroot\nend\n",
    );
  });
  test("the user noisy has a .bashrc that prints to stdout and stderr", async () => {
    const { stdout, stderr } = await n1.ssh(become, { user: "noisy" });
    expect({ stdout, stderr }).toEqual({
      stdout: "noisy: hello from .bashrc\nnoisy\nroot\nend\n",
      stderr: "noisy: a warning from .bashrc\n",
    });
  });
  test("the user asks needs a password for sudo", async () => {
    expect((await n1.ssh("sudo -n true", { user: "asks" })).stderr).toBe("sudo: a password is required\n");
    expect((await n1.ssh("sudo -S -p '' id -un", { user: "asks", stdin: "asks\n" })).stdout).toBe("root\n");
  });
  test("the German locale is installed", async () => {
    expect((await n1.exec("LC_ALL=de_DE.UTF-8 ls /nowhere")).stderr).toContain("Datei oder Verzeichnis nicht gefunden");
  });
});

describe("fault injection on test nodes", () => {
  test("cut makes one node unreachable until heal, and an open SSH session survives", async () => {
    await n1.exec("mkfifo -m 666 /run/go /run/here");
    const session = n1.ssh("echo before; echo >/run/here; read -r _ </run/go; echo after");
    await n1.exec("read -r _ </run/here");
    await n1.cut();
    const { code, stderr } = await n1.ssh("true", unreachable);
    expect({ code, stderr }).toEqual({ code: 255, stderr: expect.stringContaining("timed out") });
    expect((await n2.ssh("true")).code).toBe(0);
    await n1.heal();
    await n1.exec("echo go >/run/go");
    expect((await session).stdout).toBe("before\nafter\n");
  });

  test("freeze lets connections open without a response until thaw", async () => {
    await n1.freeze();
    const { code, stderr } = await n1.ssh("true", unreachable);
    expect({ code, stderr }).toEqual({ code: 255, stderr: expect.stringContaining("banner exchange") });
    await n1.thaw();
    expect((await n1.ssh("true")).code).toBe(0);
  });

  test("kill powers the node off, and start boots it again from the same disk", async () => {
    const { bootId, hostKey } = n1;
    await n1.exec("echo kept >/root/kept");
    await n1.kill();
    expect(n1.isOn).toBe(false);
    expect(() => n1.root).toThrow(/n1 is off, see .*console\.log/);
    expect((await n1.ssh("true", unreachable)).stderr).toContain("timed out");
    await n1.start();
    expect((await n1.ssh("cat /root/kept", { user: "root" })).stdout).toBe("kept\n");
    expect(n1.hostKey).toEqual(hostKey);
    expect(n1.bootId).not.toBe(bootId);
  });

  test("reboot clears /run and preserves the disk", async () => {
    await n1.exec("touch /run/gone /root/kept");
    await n1.reboot();
    expect((await n1.ssh("ls /run/gone /root/kept", { user: "root" })).stdout).toBe("/root/kept\n");
  });

  test("wipe gives the node a new disk, machine id and host key", async () => {
    const { hostKey } = n2;
    const machineId = (await n2.exec("cat /etc/machine-id; touch /root/lost")).stdout;
    await n2.wipe();
    await n2.start();
    expect(n2.hostKey).not.toEqual(hostKey);
    expect((await n2.exec("cat /etc/machine-id")).stdout).not.toBe(machineId);
    expect((await n2.ssh("ls /root", { user: "root" })).stdout).toBe("");
  });
});

describe("test fleets", () => {
  test("two fleets are isolated from each other, and stopping one does not affect the other", async () => {
    const other = await startFleet({ id: "self-other", nodes: 1 });
    try {
      const [stranger] = other.nodes as [FleetNode];
      expect(stranger.address).not.toBe(n1.address);
      expect((await stranger.ssh("hostname -I; touch /tmp/mine")).stdout).not.toBe(
        (await n1.exec("hostname -I")).stdout,
      );
      expect((await n1.exec("test -e /tmp/mine")).code).toBe(1);
      const inside = (await n1.exec("hostname -I")).stdout.trim();
      expect((await stranger.exec(`ssh -o BatchMode=yes -o ConnectTimeout=2 ${inside}`)).stderr).toContain(
        "unreachable",
      );
    } finally {
      await other.stop();
    }
    expect((await n1.ssh("true")).code).toBe(0);
  });

  test("down leaves nothing behind, and up cleans up after a killed run with the same id", async () => {
    const owner = { ...process.env, ROLLCALL_FLEET_OWNER: "" };
    const script = fileURLToPath(new URL("./fleet.sh", import.meta.url));
    const run = (...args: string[]) => runProcess(script, args, { env: owner, timeoutMs: 60_000 });
    const id = fleet.id.replace("self", "self-orphan");
    const state = `${process.env.ROLLCALL_FLEET_STATE ?? "/var/tmp/rollcall-fleet"}/${id}`;
    mkdirSync(`${state}/nodes/n9`, { recursive: true }); // This simulates a partly created fleet.
    expect(await run("up", id, "1", "--light")).toMatchObject({ code: 0, stderr: "" });
    expect((await run("exec", id, "n1", "cat", "/proc/1/comm")).stdout).toBe("sshd\n");
    writeFileSync(`${state}/env`, ""); // This loses the state that `down` would need.
    expect(await run("up", id, "1", "--light")).toMatchObject({ code: 0, stderr: "" });
    expect((await run("list")).stdout.match(new RegExp(`^${id} `, "gm"))).toHaveLength(1);
    const slot = /slot (\d+)/.exec(
      (await run("list")).stdout.split("\n").find((line) => line.startsWith(id)) ?? "",
    )?.[1];
    expect(await run("down", id)).toMatchObject({ code: 0, stderr: "" });
    const left = `ls -d ${state} /run/rollcall-fleet/slot-${slot} /sys/class/net/rcf${slot} 2>/dev/null; nft list tables`;
    expect((await runProcess("sh", ["-c", left], { timeoutMs: 60_000 })).stdout).not.toMatch(
      new RegExp(`${id}|slot-${slot}$|rcf${slot}$|fleet_${slot}$`, "m"),
    );
  });

  test("down refuses to remove a fleet whose owning process is still running", async () => {
    const script = fileURLToPath(new URL("./fleet.sh", import.meta.url));
    const down = await runProcess(script, ["down", fleet.id], { timeoutMs: 60_000 });
    expect(down).toMatchObject({ code: 1, stderr: expect.stringContaining(`belongs to process ${process.pid}`) });
  });
});
