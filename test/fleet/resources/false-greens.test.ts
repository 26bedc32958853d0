import { afterAll, beforeAll, expect, it } from "vitest";
import { FAILING, RoleFleet } from "../role-fleet.ts";

let host: RoleFleet;

beforeAll(async () => {
  host = await RoleFleet.start("false-greens", ["libnss-extrausers"]);
});
afterAll(() => host?.fleet.stop());

const unitFile = (name: string, content: string): object => ({
  type: "file",
  path: `/etc/systemd/system/${name}`,
  content,
});

it("a socket gets its new port while its service runs, and a rollback restores the old one", async () => {
  const socket = (port: number): object[] => [
    unitFile("echo.service", "[Service]\nExecStart=sleep infinity\n"),
    unitFile("echo.socket", `[Socket]\nListenStream=127.0.0.1:${port}\n`),
    { type: "systemd_unit", name: "echo.socket", state: "started" },
  ];
  const listening = (): Promise<string> => host.sh("ss -Hltnp | grep sleep | awk '{ print $4 }'");
  await host.applies(socket(7001));
  await host.sh("systemctl start echo.service");
  await host.applies(socket(7002));
  expect(await listening()).toBe("127.0.0.1:7002");
  await host.fails([...socket(7003), FAILING], "rolled-back");
  expect(await listening()).toBe("127.0.0.1:7002");
});

it("a restart waits for a unit's own timeout, and says what to raise if the unit has none", async () => {
  const { repository } = host.fleet;
  const fleetFile = repository.read("roster/fleet.yaml");
  repository.write({ "roster/fleet.yaml": fleetFile.replace("user: ops", "user: ops, step_timeout: 12s") });
  const slow = (timeout: string): object[] => [
    unitFile("slow.service", `[Service]\nExecStart=sleep infinity\nExecStop=sleep 16\nTimeoutStopSec=${timeout}\n`),
    { type: "systemd_unit", name: "slow.service", state: "started" },
  ];
  await host.applies(slow("900"));
  await host.applies(slow("15min 1s"));
  await host.fails(slow("infinity"), /systemd continues it.*defaults\.step_timeout/);
  repository.write({ "roster/fleet.yaml": repository.read("roster/fleet.yaml").replace(", step_timeout: 12s", "") });
});

it("an account from a directory is never absent, and only its local groups are managed", async () => {
  await host.sh(`echo dana:x:5001:5001::/home/dana:/bin/sh >/var/lib/extrausers/passwd
echo staffers:x:5001: >/var/lib/extrausers/group
sed -i -E 's/^(passwd|group):.*/& extrausers/' /etc/nsswitch.conf && gpasswd -a dana sudo`);
  const dana = { type: "user", name: "dana" };
  await host.fails([{ ...dana, state: "absent" }], /still exists in a directory service.*local groups sudo/);
  await host.fails([{ type: "group", name: "staffers", state: "absent" }], "still exists in a directory service");
  await host.fails([{ ...dana, shell: "/bin/bash" }], "set shell there");
  await host.fails([{ ...dana, groups: ["adm"] }, FAILING], "rolled-back");
  expect(await host.sh("id -Gn dana")).toBe("staffers sudo");
  await host.applies([
    { type: "group", name: "staffers" },
    { ...dana, groups: ["adm"], append: true },
  ]);
  expect(await host.sh("id -Gn dana")).toBe("staffers adm sudo");
  await host.applies([{ ...dana, groups: [] }]);
  expect(await host.sh("id -Gn dana; grep -c dana /etc/passwd || :")).toBe("staffers\n0");
});

it("a local account takes its primary group from a directory, and another membership there is explained", async () => {
  const robot = { type: "user", name: "robot" };
  await host.applies([{ ...robot, group: "staffers" }]);
  await host.fails([{ ...robot, group: "adm" }, FAILING], "rolled-back");
  expect(await host.sh("id -gn robot")).toBe("staffers");
  await host.fails([{ ...robot, groups: ["adm", "staffers"] }], "has the members of staffers; add robot there");
});

it("a new home for the account of a running service names the service, and the advice works", async () => {
  const service = (home: string): object[] => [
    { type: "user", name: "busy", system: true, home },
    unitFile("busy.service", "[Service]\nUser=busy\nExecStart=sleep infinity\n"),
    { type: "systemd_unit", name: "busy.service", state: "started" },
  ];
  await host.applies(service("/srv/one"));
  await host.fails(service("/srv/two"), "cannot change while it runs busy.service; stop that");
  await host.sh("systemctl stop busy");
  await host.rollcall("rollout", "retry", "role:host", "--reason", "stopped");
  await host.rollcall("reconcile");
  expect(await host.sh("echo ~busy; systemctl is-active busy")).toBe("/srv/two\nactive");
});

it("a declared package that came as a dependency survives autoremove, and only a change of its role marks it", async () => {
  const [tool, front] = ["demo-tool", "demo-depends"].map((name) => ({ type: "package", name }));
  const automatic = (): Promise<string> => host.sh("apt-mark showauto demo-tool");
  await host.applies([front, { type: "directory", path: "/srv/between" }, tool]);
  expect(await automatic()).toBe("");
  await host.sh("apt-mark auto demo-tool");
  expect(await host.rollcall("audit")).toEqual({ code: 0, text: expect.stringContaining("autoremove") });
  await host.fails([tool, FAILING], "rolled-back");
  expect(await automatic()).toBe("demo-tool");
  await host.applies([tool, { ...front, state: "absent" }]);
  await host.sh("apt-get -y autoremove && demo-tool");
});

it("thresholds that were both lowered are accepted in the order of a boot", async () => {
  await host.applies([
    { type: "sysctl", name: "net.ipv4.ipfrag_low_thresh", value: "196608" },
    { type: "sysctl", name: "net.ipv4.ipfrag_high_thresh", value: "262144" },
  ]);
  const boot = `cat /etc/sysctl.d/zz-rollcall-*ipfrag* | sysctl -q -p -; sysctl -n net.ipv4.ipfrag_low_thresh net.ipv4.ipfrag_high_thresh`;
  expect(await host.sh(`LC_ALL=C unshare --net sh -c '${boot}'`)).toBe("196608\n262144");
});

it("an apt repository fails if it lacks the declared architecture, or the node's own", async () => {
  await host.sh(`mkdir -p /srv/vendor/dists/stable/main/binary-s390x && cd /srv/vendor/dists/stable
printf 'Package: a\\nVersion: 1\\nArchitecture: s390x\\n' >main/binary-s390x/Packages
printf 'Suite: stable\\nDate: %s\\nArchitectures: s390x\\nComponents: main\\nSHA256:\\n %.64s %s main/binary-s390x/Packages\\n' \\
  "$(date -Ru)" "$(sha256sum main/*/Packages)" "$(stat -c %s main/*/Packages)" >Release`);
  const vendor = {
    type: "package_repository",
    name: "vendor",
    url: "file:///srv/vendor",
    suites: ["stable"],
    trusted: true,
  };
  await host.fails([{ ...vendor, architectures: ["s390x", "riscv64"] }], "doesn't support architecture 'riscv64'");
  await host.fails([vendor], "doesn't support architecture");
  await host.applies([{ ...vendor, architectures: ["s390x"] }]);
});

it.each([
  ["find", { purge: true }],
  ["awk", { recurse: true, mode: "0755" }],
])("a directory is not called clean if %s fails", async (tool, keys) => {
  await host.applies([{ type: "directory", path: "/srv/listed", ...keys }]);
  await host.sh(`ln -s /bin/false /usr/local/bin/${tool}`);
  const { text } = await host.rollcall("check");
  await host.sh(`rm /usr/local/bin/${tool}`);
  expect(text).toContain("unreadable");
});

it("sshd's settings are read in mixed case, and are not checked if its output is not understood", async () => {
  const filter = (sed: string): Promise<string> =>
    host.sh(
      `printf '#!/bin/sh\\n/usr/sbin/sshd "$@" | sed "%s"\\n' '${sed}' >/usr/local/sbin/sshd; chmod +x /usr/local/sbin/sshd`,
    );
  const dropIn = (content: string): object => ({ type: "file", path: "/etc/ssh/sshd_config.d/zz.conf", content });
  const user = { type: "user", name: "kim", authorized_keys: [] };
  await filter("s/^./\\u&/");
  await host.fails([dropIn("PasswordAuthentication yes\n")], "has no effect");
  await host.applies([user, dropIn("MaxAuthTries 5\n")]);
  expect((await host.rollcall("check", "--json")).text).toContain("keys in /etc/ssh/fleet_authorized_keys");
  await filter("s/ /=/");
  const { text } = await host.rollcall("check", "--json");
  expect(text).toContain("zz.conf was not checked");
  expect(text).toContain("which could not be evaluated");
});
