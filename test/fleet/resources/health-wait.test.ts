import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Transport } from "../../../src/ports/transport.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { applyFleet, fleetWorks } from "../loop-run.ts";
import { openTransport } from "../ssh-trial.ts";

/**
 * A service counts as started once the same process has run for the health wait. Otherwise its log explains the
 * failure.
 */
const WAIT_MS = 3000;

let fleet: Fleet;
let node: FleetNode;
let transport: Transport;

beforeAll(async () => {
  fleet = await startFleet({ id: "health", nodes: 1 });
  [node] = fleet.nodes as [FleetNode];
  transport = await openTransport(fleet);
});
afterAll(async () => {
  await transport?.close();
  await fleet?.stop();
});

const service = (lines: readonly string[]): string =>
  ["[Service]", ...lines, "[Install]", "WantedBy=multi-user.target", ""].join("\\n");

function roleOf(name: string, lines: readonly string[], more = ""): string {
  const file = `/etc/systemd/system/${name}.service`;
  return `role: ${name}
version: 1
description: Test.
rollout: { health_wait: ${WAIT_MS}ms }
resources:
  - { type: file, path: /etc/${name}.conf, content: "one" }
  - { type: file, path: ${file}, content: "${service(lines)}" }
  - { type: systemd_unit, name: ${name}.service, state: started, enabled: true${more} }
`;
}

async function applied(name: string, role: string): Promise<{ outcome: string; message: string }> {
  const host = "role: host\nversion: 1\ndescription: Nothing.\nresources: []\n";
  const { outcomes } = await applyFleet(fleetWorks([node], { host, [name]: role }), transport);
  const { outcome = "", message = "" } = outcomes[0] ?? {};
  return { outcome, message };
}

/** An apply that waits this long makes its test time out. */
function withEndlessWait(role: string): string {
  expect(role).toContain(`${WAIT_MS}ms`);
  return role.replace(`${WAIT_MS}ms`, "9m");
}

describe("the health wait of a started service", () => {
  const lasting = ["ExecStart=/bin/sh -c 'sleep 2; touch /run/lasted; exec sleep infinity'", "ExecReload=/bin/true"];

  test("delays the final check until it has elapsed", async () => {
    const { outcome, message } = await applied("lasts", roleOf("lasts", lasting));
    expect({ outcome, message }).toEqual({ outcome: "converged", message: "" });
    expect((await node.exec("test -e /run/lasted")).code).toBe(0);
  });

  test("is skipped when the service proves its reload or is unaffected", async () => {
    await node.exec("cp /bin/sleep /usr/local/bin/caddy");
    const lines = ["ExecStart=/usr/local/bin/caddy infinity", "ExecReload=/bin/true"];
    const first = roleOf("edge", lines, ', reload_on: ["file:/etc/edge.conf"]');
    expect((await applied("edge", first)).outcome).toBe("converged");
    const role = withEndlessWait(first).replace('"one"', '"two"');
    const reloaded = await applied("edge", role);
    expect(reloaded.outcome).toBe("converged");
    const other = `${role}  - { type: file, path: /etc/edge.other, content: x }\n`;
    const untouched = await applied("edge", other);
    expect(untouched.outcome).toBe("converged");
  });

  test("follows the reload of a program that only its unit's name calls a server", async () => {
    const dies = "ExecReload=/usr/bin/systemd-run -q --on-active=2 --timer-property=AccuracySec=10ms kill -9 $MAINPID";
    const role = roleOf("nginx", ["ExecStart=/bin/sleep infinity", dies], ', reload_on: ["file:/etc/nginx.conf"]');
    expect((await applied("nginx", role.replace(`${WAIT_MS}ms`, "100ms"))).outcome).toBe("converged");
    expect((await applied("nginx", role.replace('"one"', '"two"'))).message).toContain("did not start or stay up");
  });

  test("is skipped for a oneshot service", async () => {
    const { outcome } = await applied("once", withEndlessWait(roleOf("once", ["Type=oneshot", "ExecStart=/bin/true"])));
    expect(outcome).toBe("converged");
  });

  const dying = (words: string, seconds: number): string =>
    `ExecStart=/bin/sh -c 'sleep 0.2; seq 30; echo starting; sleep ${seconds}; echo ${words} >&2; exit 1'`;

  test("detects a crash after two seconds and reports the service's log", async () => {
    const answer = await applied("dies", roleOf("dies", [dying("cannot bind port 80", 2)]));
    expect(answer).toMatchObject({
      outcome: "not-converged",
      message:
        "dies.service did not start or stay up: failed, exit-code; its log ends with: 30 | starting | cannot bind port 80 | systemd: exit-code, exited 1/FAILURE",
    });
  });

  test("detects a restart loop and reports it as crash-loop", async () => {
    const role = roleOf("loops", [dying("no database", 1.6), "Restart=always", "RestartSec=100ms"]);
    const { outcome, message } = await applied("loops", role);
    expect(outcome).toBe("not-converged");
    expect(message).toMatch(/^loops.service did not start or stay up: crash-loop.*; its log ends with: .*no database/);
    // Outside the health wait, only a second restart makes it a loop.
    await node.exec('until [ "$(systemctl show -P NRestarts loops)" -ge 2 ]; do sleep 0.1; done');
    const again = await applied("loops", role);
    expect(again.message).toMatch(
      /^systemd_unit:loops.service differs: crash-loop.*; its log ends with: .*no database/,
    );
  });

  test("takes an exit with status 0 for no crash, unless it comes at once each time", async () => {
    const worker = (seconds: number) => [`ExecStart=/bin/sleep ${seconds}`, "Restart=always", "RestartSec=500ms"];
    expect(await applied("works", roleOf("works", worker(2.1)))).toEqual({ outcome: "converged", message: "" });
    expect(Number((await node.exec("systemctl show -P NRestarts works")).stdout)).toBeGreaterThan(0);
    const { message } = await applied("quits", roleOf("quits", worker(0.5)));
    expect(message).toMatch(/crash-loop, it keeps exiting with status 0 within 2 seconds/);
    await node.exec("systemctl stop works quits");
  });

  test("reports the service's log when it fails during startup", async () => {
    const answer = await applied(
      "fails",
      roleOf("fails", ["Type=notify", "ExecStart=/bin/sh -c 'seq 30; echo no licence; exit 3'"]),
    );
    expect(answer).toMatchObject({
      outcome: "failed",
      message: expect.stringMatching(
        /^systemd_unit:fails.service: unit-failed: [\d |]*30 \| no licence \| systemd: exit-code, exited 3\/NOTIMPLEMENTED$/,
      ),
    });
  });
});
