import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { catalogueContract } from "../../fleet/resources/catalogue-contract.ts";
import type { RoleFleet } from "../../fleet/role-fleet.ts";
import { sshd, startSystem } from "./system.ts";

let host: RoleFleet;
const of = (name: string, more: object = {}): object => ({ type: "package", name, ...more });

describe("hardened Debian 13 with dnf, bash and sshd.service", () => {
  beforeAll(async () => {
    host = await startSystem("dnf", "rhel_like; hardened");
  });
  afterAll(() => host?.fleet.stop());

  catalogueContract(() => host, "dnf");

  it("a removal fails if dnf would remove other packages, and a failed scriptlet is rolled back", async () => {
    await host.applies([of("demo", { version: "1.0-1" }), of("needs-demo"), of("demo-virtual")]);
    await host.fails([of("demo", { state: "absent" })], /would-remove-others.*needs-demo/);
    await host.fails([of("bad-post")], /rolled-back.*scriptlet/);
    expect(await host.sh("rpm -qa '*demo' 'bad*' | sort | xargs")).toBe("demo-1.0-1.noarch needs-demo-1-1.noarch");
  });

  it("an sshd change that locks rollcall out is rolled back", async () => {
    await host.fails([sshd("AllowUsers ana\n")], "n1, and was rolled back");
    await host.applies([]);
  });

  it("sudo's I/O logs get secrets from an apply, and from a check only those that a command needs", async () => {
    const { repository } = host.fleet;
    Object.assign(host.fleet.environment, { STORED: "zq-stored", NEEDED: "zq-needed" });
    repository.write({
      "roster/fleet.yaml": `${repository.read("roster/fleet.yaml")}secrets: { env: [STORED, NEEDED] }\n`,
    });
    const [stored, needed] = ["stored", "needed"].map((name) => ({ secret_ref: `env:${name.toUpperCase()}` }));
    const logged = (): Promise<string> =>
      host.sh(
        "find /var/log/sudo-io -type f -exec zcat -f {} + | grep -aoE 'zq-[a-z]+' | sort -u | xargs; rm -rf /var/log/sudo-io",
      );
    await host.applies(
      [
        { type: "env", path: "/srv/secret.env", vars: { T: stored } },
        { type: "file", path: "/srv/secret", template: true, content: "{{ stored }}" },
        ...["/etc/issue", "/etc/motd"].map((path) => ({ type: "file", path, mode: "0644" })),
        { type: "line", path: "/etc/issue", match: "^word", line: "word {{ stored }}" },
        { type: "block", path: "/etc/motd", name: "word", template: true, content: "word {{ stored }}" },
        { type: "command", id: "login", run: 'echo "$T" >/srv/t', unless: 'grep -qx "$T" /srv/t', env: { T: needed } },
      ],
      { vars: { stored } },
    );
    expect(await logged()).toBe("zq-needed zq-stored");
    for (const words of [["check", "--diff"], ["audit"]]) {
      expect(await host.rollcall(...words)).toMatchObject({ code: 0 });
      expect(await logged()).toBe("zq-needed");
    }
    await host.sh("echo 'Defaults:ops !log_input, !log_output' >/etc/sudoers.d/ops-exempt; rm /srv/secret.env");
    expect(await host.rollcall("apply")).toMatchObject({ code: 0 });
    expect(await logged()).toBe("");
    await host.sh("rm /etc/sudoers.d/ops-exempt");
    await host.applies([]);
    // Released files keep their secrets, and rollcall withholds the node's output until its record of them is deleted.
    await host.sh(
      "rm /srv/secret /srv/secret.env /srv/t /var/lib/rollcall/secrets-*; sed -i /zq-/d /etc/issue /etc/motd",
    );
  });

  it("a post-quantum-only sshd gets the advice to use OpenSSH, which works", async () => {
    const settings = host.fleet.repository.read("roster/nodes/n1.yaml");
    await host.sh(
      "echo 'KexAlgorithms sntrup761x25519-sha512@openssh.com' >/etc/ssh/sshd_config.d/kex.conf; systemctl restart sshd",
    );
    const refused = await host.rollcall("check");
    host.fleet.repository.write({ "roster/nodes/n1.yaml": `${settings}transport: openssh\n` });
    const accepted = await host.rollcall("check");
    host.fleet.repository.write({ "roster/nodes/n1.yaml": settings });
    await host.sh("rm /etc/ssh/sshd_config.d/kex.conf; systemctl reset-failed; systemctl restart sshd");
    expect(refused.text).toContain("transport: openssh");
    expect(accepted).toMatchObject({ code: 0 });
  });

  it("requiretty, an expired password and a noexec mount each get a hint with the fix", async () => {
    await host.sh("echo 'Defaults requiretty' >/etc/sudoers.d/tty");
    expect((await host.rollcall("check")).text).toContain("!requiretty");
    await host.sh("rm /etc/sudoers.d/tty; chage -d 0 ops");
    expect((await host.rollcall("check")).text).toContain("chage");
    await host.sh('chage -d "$(date +%F)" -M -1 ops');
    const payload = { "run.sh": "#!/bin/sh\ntouch /srv/ran\n" };
    host.fleet.merge("script", {
      payload,
      apply: '"$PAYLOAD/run.sh"',
      verify: "test -e /srv/ran",
      rollback: "rm -f /srv/ran",
    });
    expect((await host.rollcall("reconcile")).text).toContain("/var is mounted noexec");
    await host.sh("mount -o remount,bind,exec /var");
    await host.rollcall("rollout", "retry", "parcel:script");
    expect(await host.rollcall("reconcile")).toMatchObject({ code: 0 });
  });

  it("a patch parcel updates with dnf and reboots despite a ufw rate limit on SSH", async () => {
    await host.sh(`set -e; dnf -qy install glibc-1.0-1; touch /run/old-boot; echo '/var /var none bind' >>/etc/fstab
sed -i 's/^IPV6=.*/IPV6=no/; s/^IPT_SYSCTL=/#&/' /etc/default/ufw; ufw logging off; ufw limit 22/tcp; ufw --force enable
mkdir /etc/systemd/system/sshd.service.d; printf '[Service]\\nExecStartPre=/bin/sleep 5\\n' >/etc/systemd/system/sshd.service.d/late.conf`);
    // By default a timer may fire a minute late, so the node records the accuracy of the one that reboots it.
    await host.sh(`printf '%s\\n' '#!/bin/sh' 'echo "$*" >>/srv/timers' 'exec /usr/bin/systemd-run "$@"' >/usr/local/bin/systemd-run
chmod +x /usr/local/bin/systemd-run`);
    host.fleet.merge("patch", { kind: "patch", updates: "all", exclude: ["dem*"], reboot: "if-needed" });
    const { code, text } = await host.rollcall("reconcile");
    expect(code, text).toBe(0);
    expect(await host.sh("test ! -e /run/old-boot && rpm -q glibc demo | xargs")).toBe(
      "glibc-2.0-1.noarch demo-1.0-1.noarch",
    );
    expect(await host.sh("grep reboot /srv/timers")).toMatch(/AccuracySec=\d+ms/);
    expect(await host.sh("ufw status")).toContain("LIMIT");
  });
});
