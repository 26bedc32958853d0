import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ParcelFleet } from "../parcels/parcel-fleet.ts";
import { untilIdle, untilUnguarded } from "../ssh-trial.ts";

/** A failed change must leave the machine as it was, even if the controller never returns. */
let fleet: ParcelFleet;
const SHORT = "defaults: { user: ops, connect_timeout: 5s, confirm_wait: 10s }\nrollout: { health_wait: 300ms }\n";

beforeAll(async () => {
  fleet = await ParcelFleet.startOnDisks({ id: "way-back", nodes: 1 });
  fleet.repository.write({
    "roster/fleet.yaml": `version: 3\ncounters: written\ngeneration: 1\nsignatures: off\n${SHORT}`,
  });
  merge([]);
});
afterAll(() => fleet?.stop());

const KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHk0bXBsZWtleW9ubHlmb3JkZW1vbnN0cmF0aW9uMTIz ana@laptop";
let version = 0;
/** Later tests rely on the service that earlier ones have declared. */
function merge(resources: readonly object[]): void {
  version += 1;
  const role = { role: "host", version: String(version), description: "Base.", on_release: "keep", resources };
  fleet.change({ "host-roles/host.yaml": JSON.stringify(role) });
}

/** Blocks the service's start when /run/held is a FIFO and the first version's file has been restored. */
const HELD =
  "/bin/sh -c '! test -p /run/held || ! grep -qx one /etc/app/conf || { echo x >/run/held; read x </run/go; }'";
const UNIT = (command: string) =>
  `[Service]\nExecStartPre=${HELD}\nExecStart=${command}\nRestart=no\n[Install]\nWantedBy=multi-user.target\n`;
const app = (command: string, conf: string) => [
  { type: "directory", path: "/etc/app" },
  { type: "file", path: "/etc/app/conf", content: conf, mode: "0640", group: "daemon" },
  { type: "file", path: "/etc/systemd/system/app.service", content: UNIT(command) },
  { type: "systemd_unit", name: "app.service", state: "started", enabled: "true", restart_on: ["file:/etc/app/conf"] },
];
const LOOK =
  "cd /etc; stat -c '%n %i %a %U:%G %Y' app/* systemd/system/app.service; cat app/*; systemctl is-active app; systemctl is-enabled app; cat /var/lib/rollcall/owned; ls /var/lib/rollcall/pending; find / -xdev -path /usr -prune -o -name '.rollcall*' -print; dpkg -l | grep demo; systemctl --failed --plain --no-legend";
const on = async (command: string) => (await fleet.canary.exec(command)).stdout;
const look = () => on(LOOK);
const reconcile = async () => {
  const { code, stdout, stderr } = await fleet.repository.rollcall("reconcile");
  return { code, text: `${stdout}${stderr}`.replace(/\s+/g, " ") };
};
const board = async () => (await fleet.repository.rollcall("board")).stdout.replace(/\s+/g, " ");
const n1 = () => fleet.canary;
const rolledBack = { code: 1, text: expect.stringContaining("n1, and was rolled back") };

/** Kills the controller as soon as its output matches. */
async function killedAt(words: RegExp): Promise<void> {
  const running = fleet.repository.start("/dev/null", "reconcile");
  await running.says(words);
  running.process.kill("SIGKILL");
  await running.ended;
}

describe("a failed role change is rolled back", () => {
  let before = "";

  it("with files, modes, users and ownership records restored and the service running", async () => {
    merge(app("/bin/sleep 1000", "one\n"));
    expect(await reconcile()).toMatchObject({ code: 0 });
    expect(await on("ls /var/lib/rollcall/undo")).toEqual("");
    const accounts =
      "stat -c '%n %i %a %U' /home/deploy/.ssh /home/deploy/.ssh/*; getent passwd deploy newbie; id deploy";
    // A key that the change takes away would stay withdrawn, so the file only gains one.
    await on("install -d -m 750 -o deploy /home/deploy/.ssh; echo '# mine' >/home/deploy/.ssh/authorized_keys");
    before = await look();
    const known = await on(accounts);
    merge([
      ...["deploy", "newbie"].map((name) => ({ type: "user", name, groups: ["adm"], authorized_keys: [KEY] })),
      ...app("/bin/false", "two\n"),
      { type: "file", path: "/etc/app/more", content: "more\n", restarts: [] },
    ]);
    expect(await reconcile()).toMatchObject(rolledBack);
    expect([await look(), await on(accounts)]).toEqual([before, known]);
    expect(await board()).toContain("rolled-back");
    expect(await reconcile()).toMatchObject({ code: 1 });
    expect(await look()).toEqual(before);
  });

  it("including a package whose script failed and a package that was upgraded", async () => {
    const of = (name: string, version = "present") => ({ type: "package", name, version });
    merge([...app("/bin/sleep 1000", "one\n"), of("demo-conf", "1.0")]);
    expect(await reconcile()).toMatchObject({ code: 0 });
    const good = await look();
    merge([...app("/bin/sleep 1000", "one\n"), of("demo-conf", "2.0"), of("demo-broken")]);
    expect(await reconcile()).toMatchObject(rolledBack);
    expect(await look()).toEqual(good);
    merge(app("/bin/sleep 1000", "one\n"));
    expect(await reconcile()).toMatchObject({ code: 0 });
    before = await look();
  });

  it("even if the controller is killed at any step or the node loses power", async () => {
    for (const step of [1, 2, 3]) {
      merge(app("/bin/false", `${step}\n`));
      await killedAt(new RegExp(`n1 step ${step} of`));
      if (step === 2) await n1().kill();
      if (step === 2) await n1().start();
      await untilIdle(n1());
      expect([step, await reconcile()]).toMatchObject([step, rolledBack]);
      expect([step, await look()]).toEqual([step, before]);
    }
  });

  it("without affecting the other new roles applied in the same visit", async () => {
    const file = "roster/nodes/n1.yaml";
    const node = fleet.repository.read(file);
    const service = (role: string, command: string) => {
      const path = `/etc/systemd/system/${role}.service`;
      const unit = { type: "systemd_unit", name: `${role}.service`, state: "started" };
      const resources = [{ type: "file", path, content: `[Service]\nExecStart=${command}\n` }, unit];
      return [
        `host-roles/${role}.yaml`,
        JSON.stringify({ role, version: "1", description: "New.", resources }),
      ] as const;
    };
    const roles = { one: "/bin/sleep 1000", two: "/bin/false", three: "/bin/sleep 1000" };
    const manifests = Object.entries(roles).map(([role, command]) => service(role, command));
    fleet.change({ ...Object.fromEntries(manifests), [file]: node.replace("roles: []", "roles: [one, two, three]") });
    const { text } = await reconcile();
    const told = text.match(/\] n1 (rolling back|converged: role:\w+|rolled-back: role:\w+)/g) ?? [];
    expect(told.map((words) => words.slice(5))).toEqual([
      ...["rolling back", "converged: role:one", "converged: role:three", "rolled-back: role:two"],
    ]);
    const state = "systemctl is-active one two three; ls /etc/systemd/system | grep -xE '(one|two|three).service'";
    expect(await on(state)).toBe("active\ninactive\nactive\none.service\nthree.service\n");
    fleet.change({ [file]: node });
    await reconcile();
  });

  it("even when a full disk prevented the write", async () => {
    const page = (content: string) => merge([{ type: "file", path: "/srv/small/page", content }]);
    await on("mkdir /srv/small; mount -t tmpfs -o size=64k tmpfs /srv/small");
    page("old\n");
    expect(await reconcile()).toMatchObject({ code: 0 });
    await on("head -c 64k /dev/zero >/srv/small/other");
    page("new\n");
    expect(await reconcile()).toMatchObject(rolledBack);
    expect(await on("cat /srv/small/page; umount /srv/small")).toBe("old\n");
  });
});

describe("a change that can cut off access to the node", () => {
  const PORT = "/etc/ssh/sshd_config.d/port.conf";
  const sshd = (line: string) => [
    { type: "file", path: PORT, content: `${line}\n` },
    { type: "systemd_unit", name: "ssh.service", state: "started", restart_on: [`file:${PORT}`] },
  ];
  const left = async () => {
    await untilUnguarded(n1());
    return on(`cat ${PORT}; find /var/lib/rollcall/undo/*/[0-9]* /etc/systemd/system -name '*undo*'`);
  };

  it("is rolled back automatically when it moves sshd to another port", async () => {
    merge(sshd("Port 2222"));
    expect(await reconcile()).toMatchObject(rolledBack);
    expect(await left()).toEqual("");
    expect(await n1().ssh("true")).toMatchObject({ code: 0 });
  });

  it("is confirmed when SSH still works, and leaves no rollback files behind", async () => {
    merge(sshd("MaxAuthTries 5"));
    expect(await reconcile()).toMatchObject({ code: 0 });
    expect(await left()).toEqual("MaxAuthTries 5\n");
  });

  it("is rolled back by the node if never confirmed, even after a power cut, and is not retried", async () => {
    merge(sshd("Port 2223"));
    await killedAt(/n1 step 2 of/);
    await n1().kill();
    await n1().start();
    expect(await left()).toBe("MaxAuthTries 5\n");
    expect(await reconcile()).toMatchObject(rolledBack);
    expect(await reconcile()).toMatchObject({ code: 1 });
    expect(await left()).toEqual("MaxAuthTries 5\n");
  });

  it("leaves no staging directory if the power fails while its file is written", async () => {
    const [config, service] = sshd("MaxAuthTries 3");
    merge([{ ...config, validate: "test -f %s && touch /run/writing && sleep 999" }, service]);
    const running = fleet.repository.start("/dev/null", "reconcile");
    await on("until [ -e /run/writing ]; do sleep 0.1; done; sync /etc/ssh/sshd_config.d");
    running.process.kill("SIGKILL");
    await n1().kill();
    await running.ended;
    await n1().start();
    expect(await left()).toBe("MaxAuthTries 5\n");
    expect(await on("find /etc -name '.rollcall*'")).toBe("");
    expect(await reconcile()).toMatchObject(rolledBack);
  });

  it("has its rollback finished at the next boot if the power fails during it", async () => {
    const before = await look();
    await n1().exec("mkfifo /run/held /run/go");
    merge([...app("/bin/false", "four\n"), { type: "file", path: PORT, content: "MaxAuthTries 4\n" }]);
    const running = fleet.repository.start("/dev/null", "reconcile");
    await n1().exec("cat /run/held");
    running.process.kill("SIGKILL");
    await n1().kill();
    await running.ended;
    await n1().start();
    await left();
    expect(await look()).toEqual(before);
    expect(await reconcile()).toMatchObject(rolledBack);
  });

  it.each([
    ["is malformed", "nonsense here"],
    ["denies sudo to the login user", "ops ALL=(ALL) !ALL"],
  ])("is rolled back when it adds a sudoers file that %s", async (_how, content) => {
    merge([{ type: "file", path: "/etc/sudoers.d/zz", content: `${content}\n`, mode: "0440" }]);
    expect(await reconcile()).toMatchObject(rolledBack);
    expect(await n1().ssh("sudo -n true")).toMatchObject({ code: 0 });
  });

  it("is rolled back by the node itself when the firewall drops all traffic", async () => {
    const closed = "table inet closed { chain input { type filter hook input priority 0; policy drop; }\n}";
    merge([
      { type: "file", path: "/etc/nftables.conf", content: `flush ruleset\n${closed}\n` },
      { type: "systemd_unit", name: "nftables.service", state: "started", restart_on: ["file:/etc/nftables.conf"] },
    ]);
    expect(await reconcile()).toMatchObject(rolledBack);
    const firewall = "nft list ruleset; systemctl is-active nftables; dpkg --verify nftables";
    expect(await on(firewall)).toEqual("inactive\n");
  });

  it("is rolled back by the node itself when it takes the network interface down", async () => {
    fleet.merge("down", {
      confirm: "true",
      nodes: ["n1"],
      risk: "safe",
      on_failure: "rollback",
      apply: "ip link set eth0 down",
      rollback: "ip link set eth0 up",
      verify: "! grep -q up /sys/class/net/eth0/operstate",
    });
    const run = await fleet.repository.rollcall("apply", "--unit", "parcel:down");
    expect([run.code, run.stdout]).toEqual([1, expect.stringContaining("n1  rolled-back")]);
    expect(await n1().ssh("true")).toMatchObject({ code: 0 });
  });
});
