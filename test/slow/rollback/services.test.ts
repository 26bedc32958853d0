import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { sshOptions } from "../../bench/tools/peer.ts";
import { type Fleet, startFleet } from "../../fleet/fleet.ts";
import { runProcess } from "../../fleet/run-process.ts";
import { isDeep } from "../../tiers.ts";
import { sh } from "../compose/support/docker-node.ts";
import { pageOf } from "../compose/support/shop.ts";
import { BalancedFleet, installPackages, ROLLBACK } from "./balanced-fleet.ts";

let fleet: Fleet;
let web: BalancedFleet;

const file = (path: string, content: string) => ({ type: "file", path, content, restarts: ["nginx.service"] });
const ADDED = file("/etc/nginx/limit.extra", "return 200 limited;\n");
const site = (text: string, ...added: object[]) => [
  file(
    "/etc/nginx/nginx.conf",
    `pid /run/nginx.pid; events {} http { server { include /etc/nginx/*.extra; return 200 ${text}; } }\n`,
  ),
  ...added,
  { type: "systemd_unit", name: "nginx.service", state: "started" },
];

async function release(...versions: (readonly object[])[]): Promise<void> {
  for (const resources of versions) {
    web.merge(resources);
    await web.run(0, "reconcile");
  }
}

beforeAll(async () => {
  fleet = await startFleet({ id: "rollback-services", nodes: 3 });
  web = new BalancedFleet(fleet, fleet.nodes[2]);
  await Promise.all([web.startBalancer(), installPackages(web.servers, ["nginx"])]);
});
afterAll(async () => {
  web?.repository.remove();
  await fleet?.stop();
});

// This comes first, because 0.4.0 cannot read a fleet that has been rolled back.
if (isDeep)
  it("a release that 0.4.0 applied goes back, and 0.4.0 cannot release it again", async () => {
    for (const resources of [site("old"), site("wrong", ADDED)]) {
      web.merge(resources);
      await web.reconcileWithRelease("0.4.0", 0);
    }
    expect(await web.answersDuring(() => web.run(0, ...ROLLBACK))).toEqual(["limited", "old"]);
    expect(await web.reconcileWithRelease("0.4.0", 2)).toMatch(/update\s+rollcall/);
    expect(await web.pages()).toEqual(["old", "old"]);
  });

it("a reload that nginx refuses is rolled back on the canary, and no request fails", async () => {
  const [main, unit] = site("serving");
  await release([main, unit]);
  // sshd has this port, which only the running server finds out.
  const taken = { type: "file", path: "/etc/nginx/port.extra", content: "listen 22;\n", reloads: ["nginx.service"] };
  web.merge([main, taken, unit]);
  const answers = await web.answersDuring(async () => {
    expect(await web.run(1, "reconcile")).toMatch(/rolled.back.*keeps\s+its\s+earlier.*0\.0\.0\.0:22\s+failed/s);
  });
  expect(answers).toEqual(["serving"]);
  expect(await web.onServers("find /etc/nginx -name port.extra")).toEqual(["", ""]);
});

it("in a freeze, nginx drops a file that the release added, as the dry run says, and no request fails", async () => {
  await release(site("good"), site("good", ADDED));
  await web.run(0, "freeze", "--reason", "holidays");
  const planned = JSON.parse(await web.run(0, ...ROLLBACK, "--dry-run", "--json"));
  expect(planned.units[0].nodes[0].changes).toEqual([
    `remove file:${ADDED.path}`,
    "restart systemd_unit:nginx.service",
  ]);
  expect(await web.pages()).toEqual(["limited", "limited"]);

  const answers = await web.answersDuring(async () => {
    expect(JSON.parse(await web.run(0, ...ROLLBACK, "--json")).units).toEqual(planned.units);
  });
  expect(answers).toEqual(["limited", "good"]);
  const { stdout } = await web.balancer.exec("echo 'show stat' | socat stdio /run/haproxy/admin.sock");
  expect(stdout).toMatch(/^web,.*,UP,/m);
  expect(stdout).not.toContain(",MAINT,");

  await web.run(0, "unfreeze");
  await web.run(1, "reconcile");
  expect(await web.pages()).toEqual(["good", "good"]);
});

it("the hold outlasts a comment on the bad line, and a failed fix that is reverted to it", async () => {
  await release(site("first"), site("second"));
  await web.run(0, ...ROLLBACK);
  web.merge(site("second").map((one) => ("content" in one ? { ...one, content: `${one.content}# reviewed\n` } : one)));
  expect(await web.run(1, "reconcile")).toContain("Held by the rollback of");
  await release(site("third"));
  await web.run(0, ...ROLLBACK);
  web.merge(site("second"));
  await web.run(1, "reconcile");
  expect(await web.pages()).toEqual(["first", "first"]);
});

if (isDeep)
  it("the hold outlasts the rename and edit of an added file, and ends with the prepared revert", async () => {
    await release(site("plain"), site("plain", ADDED));
    await web.run(0, ...ROLLBACK);
    web.merge(site("plain", file("/etc/nginx/10-limit.extra", "return 200 renamed;\n")));
    await web.run(1, "reconcile");
    expect(await web.pages()).toEqual(["plain", "plain"]);
    expect(await web.run(0, "revert", "role:web")).toContain("Its merge ends the hold");
    web.repository.commit();
    await web.run(0, "reconcile");
    expect(await web.pages()).toEqual(["plain", "plain"]);
  });

if (isDeep)
  it("after a release that fails on its canary, a rollback leaves the good one", async () => {
    await release(site("older"), site("right"));
    web.merge(site("broken {"));
    await web.run(1, "reconcile");
    expect((await web.repository.rollcall(...ROLLBACK)).code).toBe(2);
    expect(await web.pages()).toEqual(["right", "right"]);
  });

if (isDeep)
  it("an offline node holds the other until it is left out, and follows when it returns", async () => {
    await release(site("fixed"), site("bad"));
    const [offline, online] = web.servers;
    await offline.cut();
    expect(await web.run(1, ...ROLLBACK)).toContain("--without n1");
    expect(await pageOf(online)).toBe("bad");
    await web.run(4, ...ROLLBACK, "--without", "n1");
    expect([await sh(offline, "curl -s 127.0.0.1"), await pageOf(online)]).toEqual(["bad", "fixed"]);

    await offline.heal();
    expect((await web.answersDuring(() => web.run(1, "reconcile"))).sort()).toEqual(["bad", "fixed"]);
    expect(await web.pages()).toEqual(["fixed", "fixed"]);
  });

if (isDeep)
  it("administrators whom the release removed stay out, and the audit names them while that release waits", async () => {
    // The fleet's own key opens every account of a test node.
    const keyFile = `${fleet.keyFile}.people`;
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", keyFile]);
    const key = readFileSync(`${keyFile}.pub`, "utf8").trim();
    const account = (name: string, keys: object) => ({ type: "user", name, shell: "/bin/sh", ...keys });
    const sudoers = (...names: string[]) => ({
      type: "file",
      path: "/etc/sudoers.d/people",
      mode: "0440",
      content: names.map((name) => `${name} ALL=(ALL) NOPASSWD: ALL\n`).join(""),
    });
    const admitted = { authorized_keys: [key] };
    const access = () =>
      Promise.all(
        ["ana", "bo", "cy"].map(async (user) => {
          const [{ address, port }] = web.servers;
          const words = [
            ...sshOptions({ ...fleet, keyFile }),
            "-o",
            "BatchMode=yes",
            "-o",
            "IdentitiesOnly=yes",
            "-p",
            String(port),
          ];
          return (
            await runProcess("ssh", [...words, `${user}@${address}`, "echo login; sudo -n echo root"], {
              timeoutMs: 60_000,
            })
          ).stdout.trim();
        }),
      );
    await release(
      site("open", ...["ana", "bo", "cy"].map((name) => account(name, admitted)), sudoers("ana", "bo", "cy")),
    );
    await web.run(0, "freeze", "--reason", "holidays");
    web.merge(
      site(
        "closed",
        account("ana", { state: "absent" }),
        account("bo", { authorized_keys: [] }),
        account("cy", admitted),
        sudoers("bo"),
      ),
    );
    const revoked = JSON.parse(await web.run(1, "audit", "--json")).revoked_access;
    expect(revoked.flatMap(({ node, detail }) => (node === "n1" ? detail.split(" ")[0] : [])).sort()).toEqual([
      "file:/etc/sudoers.d/people",
      "user:ana",
      "user:bo",
    ]);
    expect(await access()).toEqual(Array(3).fill("login\nroot"));
    await web.run(0, "unfreeze");
    await web.run(0, "reconcile");

    expect(await web.run(0, ...ROLLBACK)).toContain("user:ana is not restored");
    await web.repository.rollcall("apply", "n1");
    expect([await web.pages(), await access()]).toEqual([
      ["open", "open"],
      ["", "", "login"],
    ]);
  });
