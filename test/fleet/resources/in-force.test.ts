import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { RoleFleet } from "../role-fleet.ts";
import { CONTRACT_PACKAGES } from "./catalogue-contract.ts";

let host: RoleFleet;

beforeAll(async () => {
  host = await RoleFleet.start("in-force", CONTRACT_PACKAGES);
  await host.sh("cp /etc/ssh/sshd_config /root/sshd_config");
}, 600_000);

afterAll(() => host?.fleet.stop());

async function auditWarns(text: string): Promise<void> {
  expect(await host.rollcall("audit")).toMatchObject({ code: 0, text: expect.stringContaining(text) });
}

describe("checks that explain themselves", () => {
  const file = { type: "file", path: "/srv/guarded", content: "new" };
  const check = "test -e /srv/disk || { printf '%0900d mount the disk' 0; exit 1; }";
  const assertion = { type: "assert", name: "disk", check };

  it("a failed assertion refuses even the steps above it, until it passes", async () => {
    await host.fails([file, assertion], /assert:disk.*0{900} mount the disk/);
    await host.sh("test ! -e /srv/guarded && touch /srv/disk");
    expect(await host.rollcall("apply", "n1")).toMatchObject({ code: 0 });
    expect(await host.sh("rm /srv/disk; cat /srv/guarded")).toBe("new");
  });

  it("an assertion with severity warn lets the role apply, and audits show its message", async () => {
    await host.applies([
      { ...assertion, severity: "warn" },
      { ...file, content: "newer" },
    ]);
    expect(await host.sh("cat /srv/guarded")).toBe("newer");
    await auditWarns("mount the disk");
  });

  it.each([true, false])("check shows the output of unless only with explain, here %s", async (explain) => {
    host.merge([{ type: "command", run: "touch /srv/disk", unless: "ls /srv/disk", explain }]);
    expect((await host.rollcall("check")).text.includes("No such file")).toBe(explain);
  });
});

describe("sshd settings", () => {
  const path = "/etc/ssh/sshd_config";
  const dropIn = "/etc/ssh/sshd_config.d/10-cloud.conf";
  const effective = (keyword: string) => host.sh(`sshd -T | grep '^${keyword} '`);
  const prepare = (script: string) => host.sh(`cp /root/sshd_config ${path}; rm -f ${dropIn}; ${script}`);

  it("a line that lands in a Match section is rolled back, and works above that section", async () => {
    await prepare(`printf 'Match Group games\\n  X11Forwarding no\\n' >>${path}`);
    const line = { type: "line", path, match: "^MaxAuthTries", line: "MaxAuthTries 9" };
    await host.fails([line], /rolled-back.*sshd uses "maxauthtries 6", because the line is inside the Match section/);
    await host.sh(`! grep 'MaxAuthTries 9' ${path}`);
    await host.applies([{ ...line, before: "^Match" }]);
    expect(await effective("maxauthtries")).toBe("maxauthtries 9");
  });

  it("lines that belong to a Match section, synonyms, units and lists are accepted", async () => {
    await prepare(`printf 'Match Group games\\n  X11Forwarding no\\n' >>${path}`);
    const global = "LoginGraceTime 3m\nAcceptEnv A_*\nAcceptEnv B_*\nCompression delayed\nmaxsessions=12\n";
    await host.applies([
      { type: "line", path, line: "MaxAuthTries 2", after: "^Match Group games" },
      { type: "block", path, name: "sftp", content: "Match User games\nMaxSessions 1\n" },
      { type: "block", path, name: "global", content: global, before: "^Match Group" },
    ]);
    expect(await effective("logingracetime")).toBe("logingracetime 180");
    expect((await host.rollcall("audit")).text).not.toContain("warnings");
  });

  it.each([
    ["line", { type: "line", path, line: "MaxAuthTries 9" }],
    ["block", { type: "block", path, name: "limits", content: "MaxSessions 11\nMaxAuthTries 9\n" }],
    ["file", { type: "file", path: "/etc/ssh/sshd_config.d/20-own.conf", content: "MaxAuthTries 9\n" }],
  ])("a %s that an undeclared drop-in overrides fails and names that file", async (_type, resource) => {
    await prepare(`echo MaxAuthTries 7 >${dropIn}`);
    await host.fails([resource], `sshd uses "maxauthtries 7", because ${dropIn} sets it first`);
  });

  it("a role that is applied only gets a warning, and a change may remove the overriding file", async () => {
    const line = { type: "line", path, line: "MaxAuthTries 9" };
    await prepare("");
    await host.applies([line]);
    await host.sh(`echo MaxAuthTries 7 >${dropIn}`);
    await auditWarns(`${dropIn} sets it first`);
    await host.applies([line, { type: "file", path: dropIn, state: "absent" }]);
    expect(await effective("maxauthtries")).toBe("maxauthtries 9");
  });
});

describe("kernel parameters", () => {
  const forwarding = [
    { type: "sysctl", name: "net.ipv4.ip_forward", value: "1" },
    { type: "sysctl", name: "net.ipv4.conf.lo.forwarding", value: "0" },
  ];
  const afterLoading = () =>
    host.sh(`cd /proc/sys/net/ipv4; echo 0 >ip_forward; /lib/systemd/systemd-sysctl --prefix=/net/ipv4
      cat ip_forward conf/lo/forwarding`);

  it("a parameter that resets another is loaded first, and its file under the other name is drift", async () => {
    await host.applies(forwarding);
    expect(await afterLoading()).toBe("1\n0");

    await host.sh("cd /etc/sysctl.d; mv zz-rollcall-0-net.ipv4.ip_forward.conf zz-rollcall-net.ipv4.ip_forward.conf");
    expect(await host.rollcall("check", "--json")).toMatchObject({
      code: 1,
      text: expect.stringContaining("boot-order"),
    });
    await host.applies([...forwarding, { type: "file", path: "/srv/other", content: "" }]);
    expect(await afterLoading()).toBe("1\n0");
    expect(await host.sh("ls /etc/sysctl.d | grep -c ip_forward")).toBe("1");
  });

  it("audit warns about another value in /etc/sysctl.conf", async () => {
    await host.applies(forwarding);
    await host.sh("echo net.ipv4.ip_forward=0 >>/etc/sysctl.conf");
    await auditWarns("/etc/sysctl.conf sets it to 0");
    await host.sh("sed -i '$d' /etc/sysctl.conf");
  });
});

describe("apt repositories", () => {
  const repository = (name: string, more = {}) => ({
    type: "package_repository",
    name,
    url: `file:/srv/${name}`,
    suites: ["./"],
    trusted: "true",
    ...more,
  });

  /** Publishes a flat repository with one package that runs `postinst`. */
  const publish = (name: string, postinst: string) =>
    host.sh(`set -e; mkdir -p /srv/${name} /tmp/${name}/DEBIAN; cd /tmp/${name}
printf 'Package: ${name}\\nVersion: 1\\nArchitecture: all\\nMaintainer: t\\nDescription: t\\n' >DEBIAN/control
printf '#!/bin/sh\\n%s\\n' "${postinst}" >DEBIAN/postinst; chmod 755 DEBIAN/postinst
dpkg-deb -b . /srv/${name}/p.deb; cd /srv/${name}
{ cat /tmp/${name}/DEBIAN/control; echo Filename: ./p.deb; echo Size: $(wc -c <p.deb); echo SHA256: $(sha256sum <p.deb | cut -c-64); } >Packages`);

  it("a package whose own source contradicts the declared one is rolled back, and its source is disabled", async () => {
    const own = "/etc/apt/sources.list.d/editor.list";
    await publish("editor", `echo 'deb [signed-by=/etc/editor.gpg] file:/srv/editor ./' >${own}`);
    await host.fails(
      [repository("editor"), { type: "package", name: "editor" }],
      /rolled-back.*Conflicting values.*editor\.list \/etc\/apt\/sources\.list\.d\/editor\.sources.*editor\.list\.disabled/,
    );
    await host.sh(`! dpkg-query -W -f '\${db:Status-Status}' editor | grep -x installed`);
    expect(await host.sh(`cat ${own}.disabled`)).toContain("signed-by");
    await host.sh("apt-get update");
  });

  it("a package that rewrites the repository's file is named as the cause", async () => {
    await publish("viewer", "echo '# managed by viewer' >>/etc/apt/sources.list.d/viewer.sources");
    await host.fails([repository("viewer"), { type: "package", name: "viewer" }], "then changed by package:viewer");
  });

  it("a component that the repository lacks fails with apt's warning", async () => {
    await publish("viewer", "true");
    await host.sh(`set -e; mkdir -p /srv/suite/dists/one; cd /srv/suite/dists/one
index=main/binary-$(dpkg --print-architecture)/Packages; mkdir -p \${index%/*}; cp /srv/viewer/Packages $index
printf 'Suite: one\\nDate: %s\\nComponents: main\\nSHA256:\\n %s %s %s\\n' "$(date -Ru)" "$(sha256sum <$index | cut -c-64)" $(wc -c <$index) $index >Release`);
    await host.fails([repository("suite", { suites: ["one"], components: ["stable"] })], /Skipping acquire.*'stable/);
    await host.applies([repository("suite", { suites: ["one"], components: ["main"] })]);
  });

  it("two repositories that are both unreadable can be repaired in one change", async () => {
    await host.sh("cp -r /srv/apt /srv/first; cp -r /srv/apt /srv/second");
    await host.applies([repository("first"), repository("second")]);
    await host.sh("mv /srv/first /srv/first2; mv /srv/second /srv/second2");
    await host.applies([
      repository("first", { url: "file:/srv/first2" }),
      repository("second", { url: "file:/srv/second2" }),
    ]);
    expect(await host.sh("apt-cache madison demo-depends | grep -oE 'first2|second2' | sort")).toBe("first2\nsecond2");
  });
});

it("http_ok follows a redirect, and fails the change and the audit if its target fails", async () => {
  await host.sh("mkdir -p /srv/www/app; systemd-run -q busybox httpd -f -p 127.0.0.1:8099 -h /srv/www");
  const file = { type: "file", path: "/srv/site", content: "1" };
  const keys = { health: [{ http_ok: "http://127.0.0.1:8099/app" }], rollout: { health_timeout: "1s" } };
  await host.fails([file], "after a redirect to http://127.0.0.1:8099/app/", keys);
  await host.sh("echo ok >/srv/www/app/index.html");
  await host.applies([{ ...file, content: "2" }], keys);
  await host.sh("rm /srv/www/app/index.html");
  expect(await host.rollcall("audit")).toEqual({ code: 1, text: expect.stringContaining("unhealthy") });
  await host.sh("echo ok >/srv/www/app/index.html");
});

it("audit warns when the service of a declared timer has failed", async () => {
  const unit = (name: string, content: string) => ({ type: "file", path: `/etc/systemd/system/${name}`, content });
  await host.applies([
    unit("dump.service", "[Service]\nType=oneshot\nExecStart=/usr/bin/no-such-program\n"),
    unit("nightly.timer", "[Timer]\nOnActiveSec=1d\nUnit=dump.service\n"),
    { type: "systemd_unit", name: "nightly.timer", state: "started" },
  ]);
  expect((await host.rollcall("audit")).text).not.toContain("warnings");
  await host.sh("! systemctl start dump.service");
  await auditWarns("the last run of dump.service failed (exit-code)");
});

it.each([
  [
    "a start timeout",
    "Type=notify\nTimeoutStartSec=1\nExecStart=/bin/sh -c 'echo using PEERS; sleep 99'",
    "systemd: timeout",
  ],
  [
    "an exit status",
    "Type=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sh -c 'echo bye; exit 3'",
    "systemd: exit-code, exited 3",
  ],
])("the failure of a service that logs other things names %s", async (_cause, service, message) => {
  await host.fails(
    [
      { type: "file", path: "/etc/systemd/system/peer.service", content: `[Service]\n${service}\n` },
      { type: "systemd_unit", name: "peer.service", state: "started" },
    ],
    message,
  );
});
