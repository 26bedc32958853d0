import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { NODE_TRANSPORTS, type NodeTarget } from "../../../src/model/node/node.ts";
import { NO_QUERIES } from "../../../src/model/node/node-query.ts";
import type { Transport } from "../../../src/ports/transport.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import {
  commandStep,
  factsOf,
  openTransport,
  removeKnownHosts,
  requestFor,
  runOn,
  statesOf,
  takeOutput,
  targetOf,
} from "../ssh-trial.ts";

let fleet: Fleet;
let node: FleetNode;
let transport: Transport;

beforeAll(async () => {
  fleet = await startFleet({ id: "transport", nodes: 1 });
  [node] = fleet.nodes as [FleetNode];
  transport = await openTransport(fleet);
});
afterAll(async () => {
  await transport?.close();
  removeKnownHosts();
  await fleet?.stop();
});
afterEach(() => node.exec("rm -rf /root/out"));

describe.each(NODE_TRANSPORTS)("the %s transport", (way) => {
  describe("login", () => {
    const targetAs = (parts: Partial<NodeTarget> = {}) => targetOf(node, { transport: way, ...parts });

    test.each([
      ["ops", "sudo"],
      ["root", "none"],
      ["root", "sudo"],
      ["fishy", "sudo"],
      ["noisy", "sudo"],
    ] as const)("runs steps as root with a clean environment for user %s with become: %s", async (user, become) => {
      const target = targetAs({ user, become });
      const facts = await factsOf(transport, target);
      const machineId = createHash("sha256")
        .update(readFileSync(`${node.root}/etc/machine-id`))
        .digest("hex");
      expect(facts.identity).toMatchObject({ machineId, kernel: "Linux", has: new Set(["dpkg", "systemd"]) });
      const steps = [commandStep("echo $(id -u) $LC_ALL $(pwd) $(umask) >>/root/out")];
      expect(statesOf(await runOn(transport, target, `run-${user}-${become}`, steps))).toEqual(["done"]);
      expect(await takeOutput(node)).toEqual(["0 C / 0022"]);
    });

    test("gets English error messages from an account with a German locale", async () => {
      await node.exec("echo 'LC_ALL=de_DE.UTF-8' >>/etc/environment");
      const fresh = await openTransport(fleet);
      try {
        const result = await runOn(fresh, targetOf(node, { transport: way }), "run-german", [
          commandStep("ls /nowhere"),
        ]);
        expect(result).toMatchObject({ steps: [{ state: "failed", detail: expect.stringContaining("No such file") }] });
      } finally {
        await fresh.close();
        await node.exec("sed -i /LC_ALL/d /etc/environment");
      }
    });

    test("reports sudo-refused and runs nothing when sudo wants a password", async () => {
      const target = targetAs({ user: "asks" });
      const refused = { kind: "failure", outcome: "sudo-refused", message: expect.stringContaining("NOPASSWD") };
      expect(await transport.observe(target, NO_QUERIES)).toEqual(refused);
      const facts = await factsOf(transport, targetOf(node, { transport: way }));
      const request = requestFor("run-asks", facts, [commandStep("echo ran >>/root/out")]);
      expect(await transport.change(target, request, () => {})).toEqual(refused);
      expect(await takeOutput(node)).toEqual([]);
    });

    test.each([
      [
        "an account without a shell",
        "odd",
        "usermod -s /usr/sbin/nologin",
        "unsupported-node",
        /does not run commands/,
      ],
      [
        "an account whose shell is gone",
        "odder",
        "usermod -s /bin/no-such-shell",
        "auth-failed",
        /rejected every SSH key/,
      ],
    ])("does not blame sudo for %s", async (_what, user, usermod, outcome, message) => {
      await node.exec(`useradd -m ${user}; ${usermod} ${user}`);
      const result = await transport.observe(targetAs({ user }), NO_QUERIES);
      await node.exec(`userdel -r ${user}`);
      expect(result).toEqual({ kind: "failure", outcome, message: expect.stringMatching(message) });
    });

    test("reports auth-failed when no key is accepted", async () => {
      const result = await transport.observe(targetAs({ user: "nobody-here" }), NO_QUERIES);
      expect(result).toMatchObject({
        outcome: "auth-failed",
        message: expect.stringContaining("ROLLCALL_SSH_KEY_FILE"),
      });
    });
  });

  describe("host key checking", () => {
    const observeWith = async (knownHosts: string) => {
      const own = await openTransport(fleet, { knownHosts });
      try {
        return await own.observe(targetOf(node, { transport: way }), NO_QUERIES);
      } finally {
        await own.close();
      }
    };
    const fingerprintOf = (line: string): string =>
      execFileSync("ssh-keygen", ["-lf", "-"], { input: line, encoding: "utf8" }).split(" ")[1] as string;
    const other = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIDJVuyQ5VxJbz0HAjoXZmDlmuPpVrqODmYpkOS8Q2Vog";

    test("refuses an unknown key and shows its fingerprint", async () => {
      const shown = fingerprintOf(`${node.hostKey.type} ${node.hostKey.base64}`);
      const expected = { outcome: "host-key-unknown", message: expect.stringContaining(shown) };
      expect(await observeWith("")).toMatchObject(expected);
      expect(await observeWith(`elsewhere ${node.hostKey.type} ${node.hostKey.base64}\n`)).toMatchObject(expected);
    });

    test("refuses a changed key and shows both fingerprints", async () => {
      const result = await observeWith(`${node.address} ${other}\n`);
      expect(result).toMatchObject({ outcome: "host-key-changed" });
      const { message } = result as { message: string };
      expect(message).toContain(fingerprintOf(`${node.hostKey.type} ${node.hostKey.base64}`));
      expect(message).toContain(fingerprintOf(other));
    });

    test("treats a known key of another type as a changed key", async () => {
      const ecdsa =
        "ecdsa-sha2-nistp256 AAAAE2VjZHNhLXNoYTItbmlzdHAyNTYAAAAIbmlzdHAyNTYAAABBBLzYxRlxbLLQ8oSPnpvVS2RYjGh8k1qlcdCVJvoVQTDP5xuYLTn/SHZ9vYPqeTlMBzPQFcbj4cKMe5FHmPCeJ24=";
      expect(await observeWith(`${node.address} ${ecdsa}\n`)).toMatchObject({ outcome: "host-key-changed" });
    });

    test("negotiates the known key when the node has several", async () => {
      await node.exec("ssh-keygen -q -t ecdsa -N '' -f /etc/ssh/ssh_host_ecdsa_key");
      await node.exec(
        "echo HostKey /etc/ssh/ssh_host_ecdsa_key >>/etc/ssh/sshd_config.d/fleet.conf; systemctl restart ssh",
      );
      const key = readFileSync(`${node.root}/etc/ssh/ssh_host_ecdsa_key.pub`, "utf8").split(" ").slice(0, 2).join(" ");
      expect(await observeWith(`${node.address} ${key}\n`)).toMatchObject({ kind: "observed" });
    });

    test("refuses a revoked key, and a plain key listed only as @cert-authority", async () => {
      const line = `${node.address} ${node.hostKey.type} ${node.hostKey.base64}`;
      const revoked = { outcome: "host-key-changed", message: expect.stringContaining("revokes") };
      expect(await observeWith(`@revoked ${line}\n${line}\n`)).toMatchObject(revoked);
      const authority = { outcome: "host-key-unknown", message: expect.stringContaining("@cert-authority") };
      expect(await observeWith(`@cert-authority ${line}\n`)).toMatchObject(authority);
    });

    test("accepts a known_hosts file hashed by ssh-keygen -H", async () => {
      const directory = mkdtempSync(join(tmpdir(), "rollcall-hashed-"));
      copyFileSync(fleet.knownHostsFile, `${directory}/known_hosts`);
      execFileSync("ssh-keygen", ["-q", "-H", "-f", `${directory}/known_hosts`], { stdio: "ignore" });
      const hashed = readFileSync(`${directory}/known_hosts`, "utf8");
      rmSync(directory, { recursive: true });
      expect(hashed).toMatch(/^\|1\|/);
      expect(await observeWith(hashed)).toMatchObject({ kind: "observed" });
    });
  });
});

describe("steps run over SSH", () => {
  test("a step that reads stdin gets EOF and does not consume later steps", async () => {
    const steps = [
      commandStep("cat >>/root/out; wc -c >>/root/out"),
      commandStep("ssh -o BatchMode=yes localhost true || true; head -n 1 >>/root/out; echo second >>/root/out"),
      commandStep("echo third >>/root/out"),
    ];
    expect(statesOf(await runOn(transport, targetOf(node), "run-stdin", steps))).toEqual(["done", "done", "done"]);
    expect(await takeOutput(node)).toEqual(["0", "second", "third"]);
  });

  test("exit 255, a signal or a timeout fails the step and is not mistaken for a lost connection", async () => {
    const steps = [
      commandStep("exit 255", "a"),
      commandStep("kill -9 $$", "b"),
      { ...commandStep("sleep 60", "c"), timeoutMs: 1000 },
      commandStep("echo reached >>/root/out", "d"),
    ];
    const facts = await factsOf(transport, targetOf(node));
    const request = requestFor("run-ends", facts, steps);
    const result = await transport.change(targetOf(node), request, () => {});
    expect(result).toMatchObject({
      kind: "changed",
      steps: [
        { state: "failed", code: "command-failed", detail: "exit status 255" },
        { state: "failed", code: "command-failed", detail: expect.stringContaining("signal 9") },
        { state: "failed", code: "step-timeout" },
        { state: "done" },
      ],
    });
    expect(await takeOutput(node)).toEqual(["reached"]);
  });

  test("each is reported to the progress callback as it starts", async () => {
    const heard: number[] = [];
    const facts = await factsOf(transport, targetOf(node));
    const steps = [commandStep("true"), commandStep("true"), commandStep("true")];
    await transport.change(targetOf(node), requestFor("run-told", facts, steps), (index) => heard.push(index));
    expect(heard).toEqual([0, 1, 2]);
  });

  test("a daemon started by a step keeps running and does not block the run", async () => {
    const steps = [commandStep("sleep 300 & echo $! >/root/daemon"), commandStep("setsid sleep 300 & true")];
    expect(statesOf(await runOn(transport, targetOf(node), "run-daemon", steps))).toEqual(["done", "done"]);
    expect((await node.exec("kill -0 $(cat /root/daemon)")).code, "the daemon outlives its step").toBe(0);
    expect((await factsOf(transport, targetOf(node))).busy).toBe(false);
    await node.exec("pkill -f 'sleep 300'");
  });

  test("a file of 5 MB arrives intact", async () => {
    const bytes = Buffer.alloc(5_000_000, "rollcall\0\xff\n'\"", "latin1");
    const sha256 = createHash("sha256").update(bytes).digest("hex");
    const content = { sha256, size: bytes.length, bytes: () => bytes };
    const write = { do: "write-file", path: "/root/big", content, mode: "0640", owner: "root", group: "root" } as const;
    const steps = [{ role: "role", resource: "file:/root/big", needs: ["role"], operations: [write] }];
    const result = await runOn(transport, targetOf(node), "run-big", steps);
    expect(statesOf(result)).toEqual(["done"]);
    expect(
      createHash("sha256")
        .update(readFileSync(`${node.root}/root/big`))
        .digest("hex"),
    ).toBe(sha256);
    await node.exec("rm /root/big");
  });

  test("none run when the node lacks a required tool, and the error names it", async () => {
    await node.exec("mv /usr/bin/tail /usr/bin/tail.away");
    const result = await runOn(transport, targetOf(node), "run-poor", [commandStep("echo ran >>/root/out")]);
    await node.exec("mv /usr/bin/tail.away /usr/bin/tail");
    expect(result).toMatchObject({ outcome: "unsupported-node", message: expect.stringContaining("tail") });
    expect(await takeOutput(node)).toEqual([]);
  });
});
