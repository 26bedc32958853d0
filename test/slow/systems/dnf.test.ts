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

  it("dnf removes nothing else, and a failed scriptlet is a failure", async () => {
    await host.applies([of("demo", { version: "1.0-1" }), of("needs-demo"), of("demo-virtual")]);
    await host.fails([of("demo", { state: "absent" })], /would-remove-others.*needs-demo/);
    await host.fails([of("bad-post")], /rolled-back.*scriptlet/);
    expect(await host.sh("rpm -qa '*demo' 'bad*' | sort | xargs")).toBe("demo-1.0-1.noarch needs-demo-1-1.noarch");
  });

  it("a lockout is rolled back", async () => {
    await host.fails([sshd("AllowUsers ana\n")], "n1 rolled-back");
    await host.applies([]);
  });

  it("requiretty, an expired password and noexec get advice that helps", async () => {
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

  it("a patch parcel updates with dnf and reboots behind ufw limit", async () => {
    await host.sh(`set -e; dnf -qy install glibc-1.0-1; touch /run/old-boot
sed -i 's/^IPV6=.*/IPV6=no/; s/^IPT_SYSCTL=/#&/' /etc/default/ufw; ufw logging off; ufw limit 22/tcp; ufw --force enable
mkdir /etc/systemd/system/sshd.service.d; printf '[Service]\\nExecStartPre=/bin/sleep 5\\n' >/etc/systemd/system/sshd.service.d/late.conf`);
    host.fleet.merge("patch", { kind: "patch", updates: "all", exclude: ["dem*"], reboot: "if-needed" });
    const { code, text } = await host.rollcall("reconcile");
    expect(code, text).toBe(0);
    expect(await host.sh("test ! -e /run/old-boot && rpm -q glibc demo | xargs")).toBe(
      "glibc-2.0-1.noarch demo-1.0-1.noarch",
    );
    expect(await host.sh("ufw status")).toContain("LIMIT");
  });
});
