import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { NodeWork } from "../../../src/engine/node/node-work.ts";
import type { ChangeRequest, Step } from "../../../src/model/node/node-operation.ts";
import type { Transport } from "../../../src/ports/transport.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { applyFleet, fleetWorks } from "../loop-run.ts";
import { openTransport } from "../ssh-trial.ts";

/**
 * After a run is killed between any two operations, the next apply must converge without losing a restart. The service
 * logs the configuration that it started with, which reveals a missed restart.
 */
let fleet: Fleet;
let node: FleetNode;
let transport: Transport;

beforeAll(async () => {
  fleet = await startFleet({ id: "cut-off", nodes: 1 });
  [node] = fleet.nodes as [FleetNode];
  transport = await openTransport(fleet);
});
afterAll(async () => {
  await transport?.close();
  await fleet?.stop();
});

function works(version: number): NodeWork[] {
  return fleetWorks([node], {
    teller: `role: teller
version: ${version}
description: A service that tells what it was started with.
resources:
  - { type: package, name: demo-tool, version: "${version % 2 === 0 ? "1.2" : "1.10"}" }
  - { type: directory, path: /etc/teller, mode: "0750" }
  - { type: file, path: /etc/teller/conf, content: "conf ${version}\\n" }
  - { type: file, path: /etc/teller/env, content: "WORD=env${version}\\n" }
  - type: file
    path: /etc/systemd/system/teller.service
    content: |
      [Service]
      EnvironmentFile=/etc/teller/env
      ExecStart=/bin/sh -c 'echo unit${version} "$WORD" >/run/teller; cat /etc/teller/conf >>/run/teller; exec sleep infinity'
      [Install]
      WantedBy=multi-user.target
  - type: systemd_unit
    name: teller.service
    state: started
    enabled: true
    unit_file: /etc/systemd/system/teller.service
    restart_on: ["file:/etc/teller/conf"]
`,
  });
}

/**
 * Lets the first `count` operations through and then fails, as if the controller were killed and the node lost power.
 */
function cutAfter(count: number): { transport: Transport; operations: () => number } {
  let seen = 0;
  const cut: Transport = {
    observe: (target, queries) => transport.observe(target, queries),
    change: async (target, request, onStep) => {
      const left = count - seen;
      seen += request.steps.flatMap((step) => step.operations).length;
      // The package ends the first pass, so later boundaries are in the second.
      if (count > seen) return transport.change(target, request, onStep);
      await transport.change(target, { ...request, steps: firstOperations(request, left) }, onStep);
      return { kind: "failure", outcome: "unknown", message: "the test cut it off" };
    },
    confirm: transport.confirm,
    isSameHost: () => false,
    close: async () => {},
  };
  return { transport: cut, operations: () => seen };
}

function firstOperations(request: ChangeRequest, count: number): Step[] {
  let left = count;
  return request.steps.flatMap((step) => {
    const operations = step.operations.slice(0, left);
    left -= operations.length;
    return operations.length === 0 ? [] : [{ ...step, operations }];
  });
}

/** Expects an apply to converge, with the service running the new configuration and no restart pending. */
async function expectRunning(version: number): Promise<void> {
  const { outcomes, reports } = await applyFleet(works(version), transport);
  expect({ version, outcomes }).toMatchObject({ outcomes: [{ outcome: "converged" }] });
  expect(reports.at(-1)?.items).toEqual([]);
  const { stdout } = await node.exec("cat /run/teller; ls -A /var/lib/rollcall/pending 2>/dev/null");
  expect(stdout).toBe(`unit${version} env${version}\nconf ${version}\n`);
}

describe("an apply interrupted between any two operations", () => {
  test("is completed by the next apply without losing the service restart", { timeout: 600_000 }, async () => {
    await expectRunning(1);
    let version = 1;
    let boundaries = 1;
    for (let count = 0; count <= boundaries + 1; count++) {
      version++;
      const cut = cutAfter(count);
      await applyFleet(works(version), cut.transport);
      boundaries = cut.operations();
      await expectRunning(version);
    }
    expect(boundaries).toBeGreaterThan(8);
  });
});
