import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { FAILING, RoleFleet } from "../role-fleet.ts";
import { CONTRACT_PACKAGES } from "./catalogue-contract.ts";

let host: RoleFleet;

beforeAll(async () => {
  host = await RoleFleet.start("inputs", CONTRACT_PACKAGES);
}, 600_000);

afterAll(() => host?.fleet.stop());

describe("several resources on one file", () => {
  const path = "/srv/shared.conf";

  it("each sees the edits of the earlier ones, and all are rolled back together", async () => {
    const state = (): Promise<string> => host.sh(`stat -c '%a %U' ${path}; cat ${path}`);
    await host.applies([
      { type: "file", path, content: "a=1\n#a=0\nb=1\n", create_only: "true" },
      { type: "line", path, match: "^b=", state: "absent" },
    ]);
    const resources = [
      { type: "line", path, line: "#a=0", state: "absent" },
      { type: "line", path, match: "^#?a=", line: "a=2" },
      { type: "file", path, mode: "0600", owner: "ops" },
      { type: "line", path, line: "c=1\n" },
    ];
    await host.fails([...resources, FAILING], /was rolled back: file:\/srv\/failing/);
    expect(await state()).toBe("644 root\na=1\n#a=0");
    await host.applies(resources);
    expect(await state()).toBe("600 ops\na=2\nc=1");
  });

  it("an ambiguous line match stops the role before its first step and suggests occurrence", async () => {
    const command = { type: "command", run: "touch /srv/ran", creates: "/srv/ran" };
    await host.fails(
      [
        { type: "file", path: "/srv/written", content: "" },
        { type: "line", path: "/etc/passwd", match: "nologin", line: "x" },
        command,
      ],
      "set `occurrence`",
    );
    await host.sh("test ! -e /srv/written && test ! -e /srv/ran");
  });
});

it.each([
  [
    "would replace or delete what line:/f a=2",
    [
      { type: "line", path: "/f", match: "^a=", state: "absent" },
      { type: "line", path: "/f", line: "a=2" },
    ],
  ],
  [
    "would replace or delete what block:/f b",
    [
      { type: "block", path: "/f", name: "b", content: "a=1" },
      { type: "line", path: "/f", match: "^a=", line: "a=2" },
    ],
  ],
  [
    "Write the real path: /opt/app-1/conf",
    [
      { type: "link", path: "/opt/app", target: "app-1" },
      { type: "file", path: "/opt/app/conf", content: "" },
    ],
  ],
  [
    "purge would delete the files of git:/opt/app",
    [
      { type: "directory", path: "/opt/app", purge: "true" },
      { type: "git", path: "/opt/app", repo: "/srv/app", commit: "a".repeat(40) },
    ],
  ],
  ["cron's limit", [{ type: "cron", name: "a", schedule: "@daily", run: `echo ${"é".repeat(500)}` }]],
  [
    "looks like a secret",
    [{ type: "cron", name: "a", schedule: "@daily", run: "x", env: { DB_PASSWORD: "hunter2hunter2" } }],
  ],
])("validate rejects an unsafe role with the message: %s", async (message, resources) => {
  host.merge(resources);
  expect(await host.rollcall("validate")).toMatchObject({ code: 1, text: expect.stringContaining(message) });
});

it("a file in a new user's home directory can be edited in the apply that creates the user", async () => {
  await host.applies([
    { type: "user", name: "app", system: "true", create_home: "true" },
    { type: "line", path: "/home/app/.profile", line: "umask 027" },
  ]);
  expect(await host.sh("stat -c %U /home/app/.profile; tail -n 1 /home/app/.profile")).toBe("app\numask 027");
});

it("a cron job with quotes, backslashes and percent signs runs as it would in a shell", async () => {
  const job = { type: "cron", schedule: "@reboot", user: "ops", env: { X: "a 'b' é #c" } };
  await host.applies([
    { ...job, name: "plain", run: `printf '%s|' "$X" 'a\\b' \\% >/tmp/job-1\n` },
    { ...job, name: "escaped", run: String.raw`printf '%s|' "$X" 'a\\b' 'c\\%1' >/tmp/job-2 # comment` },
  ]);
  await host.sh("rm -f /run/crond.reboot; systemctl restart cron");
  await expect
    .poll(() => host.sh("cat /tmp/job-[12] || true"), { timeout: 60_000 })
    .toBe("a 'b' é #c|a\\b|%|a 'b' é #c|a\\\\b|c\\\\%1|");
});

it("sysctl values may be spelled as in sysctl.conf or Ansible", async () => {
  const resources = Object.entries({
    ip_nonlocal_bind: "true",
    tcp_fastopen: "0x403",
    ip_local_reserved_ports: "9001,9000,8000",
    "route.flush": "1",
  }).map(([name, value]) => ({ type: "sysctl", name: `net.ipv4.${name}`, value }));
  const live = (): Promise<string> =>
    host.sh("cd /proc/sys/net/ipv4; cat ip_nonlocal_bind tcp_fastopen ip_local_reserved_ports");
  const before = await live();
  await host.fails([...resources, { type: "sysctl", name: "net.no_such", value: "1" }], /rolled-back.*load its module/);
  expect(await live()).toBe(before);
  await host.applies(resources);
  expect(await live()).toBe("1\n1027\n8000,9000-9001");
});

it("a command does not run when `when` leaves out all of its triggers", async () => {
  const input = { type: "file", id: "input", when: "false", path: "/srv/input", content: "" };
  await host.applies([input, { type: "command", run: "touch /srv/reacted", run_on: ["input"] }], {});
  await host.sh("test ! -e /srv/reacted");
});

it("validate warns that a wildcard in a command's creates is taken literally", async () => {
  host.merge([{ type: "command", run: "touch /srv/app-1", creates: "/srv/app-*" }]);
  expect((await host.rollcall("validate")).text).toContain("is not a wildcard");
});

it("a package that two roles declare is installed once, in the pinned version", async () => {
  const { repository } = host.fleet;
  const resources = [{ type: "package", name: "demo-conf", version: "1.0", hold: "true" }];
  repository.write({
    "host-roles/pin.yaml": JSON.stringify({
      role: "pin",
      version: "1",
      description: "Pins.",
      requires: ["host"],
      resources,
    }),
    "roster/nodes/n1.yaml": repository.read("roster/nodes/n1.yaml").replace("roles: []", "roles: [pin]"),
  });
  await host.applies([{ type: "package", name: "demo-conf" }]);
  expect(await host.sh("apt-mark showhold; awk '/ installed demo-conf/ { print $NF }' /var/log/dpkg.log")).toBe(
    "demo-conf\n1.0",
  );
});
