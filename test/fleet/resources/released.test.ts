import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Transport } from "../../../src/ports/transport.ts";
import { givenSecrets } from "../../support/engine/given-secrets.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { applyFleet, checkFleet, fleetWorks, itemLines } from "../loop-run.ts";
import { compareSnapshots, snapshot } from "../snapshot.ts";
import { openTransport } from "../ssh-trial.ts";

/**
 * These tests cover released resources, the adoption of existing ones, and roles that wait for a requirement, on real
 * nodes.
 */
const UNIT =
  "[Unit]\\nDescription=app\\n[Service]\\nExecStart=/bin/sleep infinity\\n[Install]\\nWantedBy=multi-user.target\\n";
const UNIT_FILE = "/etc/systemd/system/app.service";
const role = (name: string, top: string, resources: string): string =>
  `role: ${name}\nversion: 1\ndescription: Test.\n${top}resources:\n${resources}`;
const HOST = role("host", "", '  - { type: file, path: /etc/fleet.conf, content: "base\\n" }\n');
const APP = `  - { type: package, name: demo-tool }
  - { type: directory, path: /etc/app }
  - { type: directory, path: /etc/app/conf.d }
  - { type: file, path: "/etc/app/conf.d/it's 1.conf", content: "one\\n" }
  - { type: env, path: /etc/app/env, vars: { LOG: info } }
  - { type: file, path: ${UNIT_FILE}, content: "${UNIT}" }
  - { type: command, run: touch /var/lib/app-index, creates: /var/lib/app-index }
  - { type: systemd_unit, name: app.service, state: started, enabled: true, unit_file: ${UNIT_FILE} }
`;

let fleet: Fleet;
let transport: Transport;
let nodes: readonly FleetNode[];

beforeAll(async () => {
  fleet = await startFleet({ id: "released", nodes: 3 });
  nodes = fleet.nodes;
  transport = await openTransport(fleet);
});
afterAll(async () => {
  await transport?.close();
  await fleet?.stop();
});

const at = (index: number): FleetNode => {
  const node = nodes[index];
  if (node === undefined) throw new Error(`no node ${index}`);
  return node;
};
const works = (node: FleetNode, roles: Readonly<Record<string, string>>, listed?: readonly string[]) =>
  fleetWorks([node], roles, givenSecrets(), listed);

/** Lists what has changed outside rollcall's own directory. */
const changesSince = async (before: Awaited<ReturnType<typeof snapshot>>, node: FleetNode) =>
  compareSnapshots(before, await snapshot(node)).filter((line) => !/ \/var\/lib(:|\/rollcall)/.test(line));

describe("a node set up by hand exactly as declared", () => {
  test("is adopted by apply without any change to what the node runs", async () => {
    const node = at(0);
    const byHand = [
      "printf 'base\\n' >/etc/fleet.conf",
      "DEBIAN_FRONTEND=noninteractive apt-get -qq -y install demo-tool",
      "mkdir -p /etc/app/conf.d",
      'printf "one\\n" >"/etc/app/conf.d/it\'s 1.conf"',
      "printf 'LOG=info\\n' >/etc/app/env",
      "chmod 0640 /etc/app/env",
      `printf '${UNIT}' >${UNIT_FILE}`,
      "touch /var/lib/app-index",
      "systemctl daemon-reload",
      "systemctl -q enable --now app.service",
    ];
    expect((await node.exec(byHand.join(" && "))).code).toBe(0);
    const before = await snapshot(node);
    const declared = works(node, { host: HOST, app: role("app", "on_release: remove\n", APP) });
    const applied = await applyFleet(declared, transport);
    expect(applied.outcomes).toEqual([{ node: node.name, outcome: "converged", message: "" }]);
    expect(applied.reports.map(({ items }) => items)).toEqual([[], []]);
    expect(await changesSince(before, node)).toEqual([]);
  });

  test("keeps everything that rollcall never changed when the role is removed, despite on_release: remove", async () => {
    const node = at(0);
    const before = await snapshot(node);
    const left = works(node, { host: HOST, app: role("app", "on_release: remove\n", APP) }, []);
    expect(await applyFleet(left, transport)).toMatchObject({ outcomes: [{ outcome: "converged" }] });
    expect(await changesSince(before, node)).toEqual([]);
  });
});

describe("a node that partly matched a role before it was managed", () => {
  const more = `${APP.replace("demo-tool", '$&, version: "1.10"')}  - { type: file, path: /etc/app/conf.d/new.conf, content: x }\n`;
  const roles = { host: HOST, app: role("app", "on_release: remove\n", more) };

  test("loses nothing while a question about the removed role is open", async () => {
    const node = at(0);
    const byHand = [
      "DEBIAN_FRONTEND=noninteractive apt-get -qq -y --allow-downgrades install demo-tool=1.2",
      "systemctl -q disable --now app.service",
      `echo '# by hand' >>${UNIT_FILE}`,
      'echo other >"/etc/app/conf.d/it\'s 1.conf"',
      "chmod 0700 /etc/app",
      "rm /etc/app/env",
    ];
    expect((await node.exec(byHand.join(" && "))).code).toBe(0);
    for (const before of [":", "rm /etc/app/conf.d/new.conf"]) {
      await node.exec(before);
      expect(await applyFleet(works(node, roles), transport)).toMatchObject({ outcomes: [{ outcome: "converged" }] });
    }
    const left = await applyFleet(works(node, roles, []), transport);
    expect(left.outcomes).toMatchObject([
      { message: expect.stringContaining("waiting for an answer: systemd_unit:app.service") },
    ]);
    const look =
      "ls /etc/app /etc/app/conf.d; systemctl is-active app; systemctl is-enabled app; dpkg-query -W demo-tool";
    expect((await node.exec(look)).stdout).toBe(
      "/etc/app:\nconf.d\nenv\n\n/etc/app/conf.d:\nit's 1.conf\nnew.conf\nactive\nenabled\ndemo-tool\t1.10\n",
    );
  });
});

describe("removing a role from a node", () => {
  const kept = { host: HOST, app: role("app", "on_release: keep\n", APP) };
  const removed = { host: HOST, app: role("app", "on_release: remove\n", APP) };

  test("the role's resources are first tracked in an ownership file that only root can read", async () => {
    expect(await applyFleet(works(at(1), kept), transport)).toMatchObject({ outcomes: [{ outcome: "converged" }] });
    const said = await at(1).exec("stat -c '%a %U' /var/lib/rollcall/owned; wc -l </var/lib/rollcall/owned");
    expect(said.stdout).toBe("600 root\n9\n");
  });

  test("with on_release: keep, check warns about its resources, and apply keeps them and stops tracking them", async () => {
    const node = at(1);
    const left = works(node, kept, []);
    const before = await snapshot(node);
    const checked = await checkFleet(left, transport);
    expect(compareSnapshots(before, await snapshot(node))).toEqual([]);
    expect(checked.outcomes).toMatchObject([{ outcome: "converged" }]);
    expect(itemLines(checked.reports[0]?.items ?? [])).toHaveLength(8);
    expect(checked.reports[0]?.items.every(({ severity }) => severity === "warn")).toBe(true);
    const applied = await applyFleet(left, transport);
    expect(applied.outcomes).toMatchObject([{ outcome: "converged", message: expect.stringContaining("and kept") }]);
    const written = compareSnapshots(before, await snapshot(node));
    expect(written.filter((line) => !line.includes(" /var/lib/rollcall"))).toEqual([]);
    expect(await checkFleet(left, transport)).toMatchObject({ reports: [{ items: [] }] });
  });

  test("on_release: remove deletes its resources, and a directory only once it is empty", async () => {
    const node = at(1);
    // The resources released above now count as pre-existing, so they are deleted by hand and created again by
    // rollcall.
    const gone = `systemctl -q disable --now app; rm -r /etc/app ${UNIT_FILE} /var/lib/app-index; apt-get -qq -y remove demo-tool`;
    expect((await node.exec(gone)).code).toBe(0);
    expect(await applyFleet(works(node, removed), transport)).toMatchObject({ outcomes: [{ outcome: "converged" }] });
    await node.exec("echo theirs >/etc/app/conf.d/theirs");
    const left = works(node, removed, []);
    const first = await applyFleet(left, transport);
    expect(first.outcomes).toMatchObject([
      { outcome: "converged", message: "no longer declared, and kept: command:/var/lib/app-index" },
    ]);
    expect(itemLines(first.reports[1]?.items ?? [])).toEqual([
      "app noop directory:/etc/app/conf.d",
      "app noop directory:/etc/app",
    ]);
    const look =
      "ls -d /etc/app/conf.d/* /etc/app/env /etc/systemd/system/app.service /var/lib/app-index 2>/dev/null; " +
      "systemctl is-active app; dpkg -s demo-tool | grep '^Status'; ls /etc/systemd/system/multi-user.target.wants";
    const said = (await node.exec(look)).stdout.split("\n");
    expect(said.slice(0, 3)).toEqual(["/etc/app/conf.d/theirs", "/var/lib/app-index", "inactive"]);
    expect(said).not.toContain("Status: install ok installed");
    expect(said).not.toContain("app.service");
    await node.exec("rm /etc/app/conf.d/theirs");
    const second = await applyFleet(left, transport);
    expect(second.outcomes).toEqual([{ node: node.name, outcome: "converged", message: "" }]);
    expect(second.reports[1]?.items).toEqual([]);
    expect((await node.exec("ls -d /etc/app 2>&1; cat /var/lib/rollcall/owned | wc -l")).stdout).toMatch(
      /No such file.*\n1\n$/,
    );
    const before = await snapshot(node);
    expect(await applyFleet(left, transport)).toMatchObject({ outcomes: [{ outcome: "converged" }] });
    expect(compareSnapshots(before, await snapshot(node))).toEqual([]);
  });

  test("the next apply finishes a removal that was killed midway", async () => {
    const node = at(1);
    const slow = removed.app.replace("ExecStart=/bin/sleep infinity", "$&\\nExecStop=/bin/sleep 2");
    const roles = { host: HOST, app: slow };
    expect(await applyFleet(works(node, roles), transport)).toMatchObject({ outcomes: [{ outcome: "converged" }] });
    const left = works(node, roles, []);
    const cut = applyFleet(left, transport);
    // Only the run's own process holds the lock. Its steps do not.
    const kill =
      "until systemctl is-active app | grep -q deactivating; do sleep 0.02; done; " +
      "for p in /proc/[0-9]*; do ls -l $p/fd 2>/dev/null | grep -q rollcall/lock && kill -9 $(basename $p); done; :";
    expect((await node.exec(kill)).code).toBe(0);
    expect(await cut).toMatchObject({ outcomes: [{ outcome: "unknown" }] });
    // Everything is tracked except the command's file, which has existed since the previous test.
    expect((await node.exec("grep -c . /var/lib/rollcall/owned; ls /etc/app/env")).stdout).toBe("8\n/etc/app/env\n");
    expect(await applyFleet(left, transport)).toMatchObject({ outcomes: [{ outcome: "converged" }] });
    expect((await node.exec("ls -d /etc/app 2>/dev/null; grep -c . /var/lib/rollcall/owned")).stdout).toBe("1\n");
    expect(await checkFleet(left, transport)).toMatchObject({ reports: [{ items: [] }] });
  });

  test("forged entries in the node's ownership file are ignored", async () => {
    const node = at(1);
    const lines = [
      {
        role: "app",
        type: "file",
        id: "x",
        removal: { path: "/var/lib/rollcall/fence", state: "absent" },
        origin: "added",
      },
      { role: "app", type: "command", id: "x", removal: { run: "touch /root/evil" }, origin: "added" },
      { role: "app", type: "file", id: "x", removal: { path: "/root/evil", content: "x" }, origin: "added" },
      "junk",
    ].map((line) => `own ${JSON.stringify(line)}`);
    await node.exec(`printf '%s\\n' ${lines.map((line) => `'${line}'`).join(" ")} >>/var/lib/rollcall/owned`);
    const before = await snapshot(node);
    const { outcomes } = await applyFleet(works(node, removed, []), transport);
    expect(outcomes).toEqual([
      { node: node.name, outcome: "converged", message: expect.stringContaining("4 entries are ignored") },
    ]);
    expect(compareSnapshots(before, await snapshot(node))).toEqual([]);
  });
});

describe("a role that requires another role", () => {
  const prober = (mode: string) =>
    role(
      "prober",
      mode,
      "  - { type: file, path: /etc/bad, content: x, owner: nosuch }\n  - { type: file, path: /etc/late, content: x }\n",
    );
  const edge = role("edge", "requires: [prober]\n", "  - { type: file, path: /etc/edge, content: x }\n");
  const other = role("other", "", "  - { type: file, path: /etc/other, content: x }\n");

  test("is blocked with the reason when that role fails, while independent roles are applied", async () => {
    const node = at(2);
    const { outcomes } = await applyFleet(works(node, { edge, prober: prober(""), other }), transport);
    expect(outcomes).toEqual([
      {
        node: node.name,
        outcome: "failed",
        message: expect.stringMatching(
          /^file:\/etc\/bad: no-such-owner.*; 1 later step not run; blocked: role edge, because prober failed$/,
        ),
      },
    ]);
    expect((await node.exec("ls /etc/late /etc/edge /etc/other 2>/dev/null")).stdout).toBe("/etc/other\n");
    expect((await node.exec("grep -c . /var/lib/rollcall/owned")).stdout).toBe("1\n");
  });

  test("is blocked while that role has drift in observe mode", async () => {
    const node = at(2);
    const before = await snapshot(node);
    const { outcomes } = await applyFleet(works(node, { edge, prober: prober("mode: observe\n"), other }), transport);
    expect(outcomes).toEqual([
      {
        node: node.name,
        outcome: "not-converged",
        message: "blocked: role edge, because prober differs; its role only observes",
      },
    ]);
    expect(compareSnapshots(before, await snapshot(node))).toEqual([]);
  });
});
