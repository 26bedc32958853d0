import { execFileSync } from "node:child_process";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { RoleFleet } from "../role-fleet.ts";

let host: RoleFleet;
let good: string;

beforeAll(async () => {
  host = await RoleFleet.start("access");
  good = await host.sh("cd /root; for key in good evil; do ssh-keygen -q -t ed25519 -N '' -f $key; done; cat good.pub");
});
afterAll(() => host?.fleet.stop());

/** Returns whether sshd accepts this key for the user. */
async function opens(key: string, name: string): Promise<boolean> {
  const options = "-o BatchMode=yes -o StrictHostKeyChecking=no -o IdentitiesOnly=yes";
  return (await host.node.exec(`ssh ${options} -i /root/${key} ${name}@127.0.0.1 true`)).code === 0;
}
const person = (name: string, more: object = {}): object => ({ type: "user", name, authorized_keys: [good], ...more });
const absent = (name: string): object => ({ type: "user", name, state: "absent" });
const sshd = (text: string): Promise<string> =>
  host.sh(`printf '${text}\\n' >/etc/ssh/sshd_config.d/00.conf; systemctl reset-failed; systemctl restart ssh`);
const SHARED = "/etc/ssh/fleet_authorized_keys";

describe("a user resource's authorized_keys", () => {
  it("a key in authorized_keys2 is reported as drift and removed by drift.heal", async () => {
    await sshd(`AuthorizedKeysFile .ssh/authorized_keys .ssh/authorized_keys2 ${SHARED}`);
    const { repository } = host.fleet;
    repository.write({ "roster/fleet.yaml": `${repository.read("roster/fleet.yaml")}drift: { heal: true }\n` });
    await host.applies([person("ana")]);
    await host.sh("cp /root/evil.pub /home/ana/.ssh/authorized_keys2");
    expect(await host.rollcall("audit")).toEqual({ code: 1, text: expect.stringContaining("key-files") });
    expect(await opens("evil", "ana")).toBe(true);
    expect(await host.rollcall("reconcile")).toMatchObject({ code: 0 });
    expect([await opens("good", "ana"), await opens("evil", "ana")]).toEqual([true, false]);
    expect((await host.rollcall("audit")).text).toContain(`user:ana sshd also accepts keys in ${SHARED}`);
  });

  it("work with a per-user AuthorizedKeysFile, without PAM, and with a group of the same name", async () => {
    await host.sh("useradd -m old");
    await sshd("UsePAM no\\nMatch User operator\\nAuthorizedKeysFile /etc/ssh/keys/%%u");
    await host.sh("usermod -p '*' ops");
    await host.applies([person("operator", { uid: "4321" }), person("old")]);
    expect([await opens("good", "operator"), await opens("good", "old")]).toEqual([true, true]);
    expect(await host.sh("id operator; ls /etc/ssh/keys")).toMatch(/^uid=4321\S+ gid=37.*\noperator$/);
    await sshd("");
  });

  it("work when the same change moves sshd's AuthorizedKeysFile", async () => {
    const content = `AuthorizedKeysFile /etc/ssh/moved/%u ${SHARED}\n`;
    await host.applies([{ type: "file", path: "/etc/ssh/sshd_config.d/00.conf", content }, person("eli")]);
    expect(await opens("good", "eli")).toBe(true);
    await host.applies([absent("eli")]);
    await sshd("");
  });

  it("fail the apply when the key file is a symlink or a key is truncated", async () => {
    await host.sh("cp /root/evil.pub /etc/evil; ln -sf /etc/evil /home/ana/.ssh/authorized_keys");
    await host.fails([person("ana", { authorized_keys: [] })], "link-in-the-way");
    await host.sh("rm /home/ana/.ssh/authorized_keys");
    host.merge([person("ana", { authorized_keys: [good.slice(0, 60)] })]);
    expect(await host.rollcall("reconcile")).toMatchObject({
      code: 2,
      text: expect.stringMatching(/invalid-key.*truncated/),
    });
  });
});

describe("removing a user", () => {
  it("an undeclared account loses its keys, even if rollcall did not create it", async () => {
    await host.applies([person("ana"), person("old")]);
    await host.applies([]);
    for (const name of ["ana", "old"]) expect(await opens("good", name)).toBe(false);
  });

  it("blocks the login while processes still run, and keeps the uid from being reused", async () => {
    await host.applies([person("cy")]);
    const uid = await host.sh("id -u cy");
    await host.sh("su cy -c 'umask 077; echo mine >~/private'; systemd-run -q -p Type=exec --uid cy -u cy sleep 999");
    await host.applies([...["cy", "ana", "old", "operator"].map(absent), person("ben")]);
    expect(await opens("good", "cy")).toBe(false);
    expect(await host.sh("id -u ben")).not.toBe(uid);
    const { text } = await host.rollcall("audit");
    expect(text).toContain(`pkill -KILL -U ${uid}`);
    expect(text).not.toContain("can still log in");
    await host.sh("systemctl stop cy; getent group operator");
    await host.fails([person("dan", { uid })], "owns the files of a removed account");
    await host.applies([person("cy")]);
    expect([await opens("good", "cy"), await host.sh("su cy -c 'cat ~/private'")]).toEqual([true, "mine"]);
  });
});

describe("a change that would lock rollcall out of a node", () => {
  it("fails when it removes rollcall's own account or its sudo group", async () => {
    await host.sh("usermod -aG staff ops; echo '%staff ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ops");
    await host.fails([{ type: "user", name: "ops", groups: ["adm"] }], "n1, and was rolled back");
    await host.fails([absent("ops")], "own-account");
    expect(await host.node.ssh("sudo -n true")).toMatchObject({ code: 0 });
  });

  it("is rolled back even if sshd would read the file only at its next restart", async () => {
    const file = { type: "file", path: "/etc/ssh/sshd_config.d/allow.conf", content: "AllowUsers ana\n" };
    await host.fails([file], "n1, and was rolled back");
    await sshd("");
    expect(await host.node.ssh("true")).toMatchObject({ code: 0 });
  });

  it("is rolled back even if the firewall rules would load only at the next boot", async () => {
    await host.sh("systemctl enable nftables");
    const chain = "chain input { type filter hook input priority 0; tcp flags syn reject with tcp reset; }";
    const content = `flush ruleset\ntable inet closed {\n${chain}\n}\n`;
    await host.fails([{ type: "file", path: "/etc/nftables.conf", content }], "n1, and was rolled back");
    expect(await host.sh("nft list ruleset; dpkg --verify nftables")).toBe("");
  });
});

it("a slow reboot is confirmed after the boot finishes, without hitting an SSH rate limit", async () => {
  // The boot takes longer than the node waits for a confirmation.
  const { repository } = host.fleet;
  repository.write({ "roster/fleet.yaml": repository.read("roster/fleet.yaml").replace("60s", "15s") });
  // This is the rule of `ufw limit`, with a counter instead of a ban.
  await host.sh(`cat >/etc/nftables.conf <<END
table inet limited {
chain input { type filter hook input priority 0; tcp flags syn limit rate over 10/minute burst 5 packets counter; }
}
END
mkdir /etc/systemd/system/ssh.service.d
printf '[Service]\\nExecStartPre=/bin/sleep 4\\n' >/etc/systemd/system/ssh.service.d/late.conf; touch /run/quick /run/reboot-required`);
  const unit = `[Service]\nExecStartPre=/bin/sh -c 'test -e /run/quick || sleep 20'\nExecStart=/bin/sleep 999\n[Install]\nWantedBy=multi-user.target\n`;
  const resources = [
    { type: "file", path: "/etc/systemd/system/late.service", content: unit, confirm: "true" },
    { type: "systemd_unit", name: "late.service", state: "started", enabled: "true" },
  ];
  await host.applies(resources, { reboot: "if-needed" });
  expect(await host.sh("test ! -e /run/quick && systemctl is-active late && nft list ruleset")).toContain(
    "counter packets 0 ",
  );
});

it.each([
  ["line", (key) => ({ type: "line", path: "/srv/keys", create: "true", line: key })],
  ["block", (key) => ({ type: "block", path: "/srv/keys", create: "true", name: "ci", content: key })],
  ["file", (key) => ({ type: "file", path: "/srv/keys", content: `restrict ${key}` })],
  ["user", (key) => ({ type: "user", name: "other", authorized_keys: [key] })],
])("key rotate refuses while a %s declares the old key", async (type, declare) => {
  const key = `${host.fleet.repository.directory}/.git/key-for-${type}`;
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key]);
  const before = await host.sh(`cat ${SHARED}`);
  host.merge([declare(before.split("\n")[0])]);
  const refusal = expect.stringContaining(`declares the old key in ${type}:`);
  expect(await host.rollcall("key", "rotate", key)).toMatchObject({ code: 2, text: refusal });
  host.merge([]);
  expect(await host.sh(`cat ${SHARED}`)).toBe(before);
});

it("key rotate gives the new key the authorized_keys options of the old one", async () => {
  const options = 'from="*,!192.0.2.1",no-agent-forwarding';
  await host.sh(
    `install -d -o ops /home/ops/.ssh; sed 's/^/${options} /' ${SHARED} >/home/ops/.ssh/authorized_keys; : >${SHARED}`,
  );
  const key = `${host.fleet.repository.directory}/.git/new-key`;
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key]);
  expect(await host.rollcall("key", "rotate", key)).toMatchObject({ code: 0 });
  const [type, blob] = host.fleet.repository.read(".git/new-key.pub").split(" ");
  expect(await host.sh("cat /home/ops/.ssh/authorized_keys")).toBe(`${options} ${type} ${blob} rollcall`);
});
