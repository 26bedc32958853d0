import { afterAll, beforeAll, expect, test } from "vitest";
import type { Transport } from "../../../src/ports/transport.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { applyFleet, BASE_ROLE, checkFleet, fleetWorks } from "../loop-run.ts";
import { openTransport } from "../ssh-trial.ts";

let fleet: Fleet;
let node: FleetNode;
let transport: Transport;

beforeAll(async () => {
  fleet = await startFleet({ id: "many-agents", nodes: 1 });
  [node] = fleet.nodes as [FleetNode];
  transport = await openTransport(fleet);
});
afterAll(async () => {
  await transport?.close();
  await fleet?.stop();
});

const run = async (command: string): Promise<string> => (await node.exec(command)).stdout;
const lastProcess = async (): Promise<number> => Number(await run("read -r _ _ _ _ last </proc/loadavg; echo $last"));

/** A systemctl wrapper that logs only the calls that change something. */
const NOTED_SYSTEMCTL = `#!/bin/sh
case " $* " in *" daemon-reload "* | *" enable "* | *" restart "*) echo "$*" >>/run/changes ;; esac
exec /usr/bin/systemctl "$@"
`;

test("60 terminal agents need no more systemctl calls than 2, and checking them adds at most 5 processes", async () => {
  await node.exec("cat >/usr/local/sbin/systemctl; chmod 755 /usr/local/sbin/systemctl", { stdin: NOTED_SYSTEMCTL });
  const base = `${BASE_ROLE}  - { type: env, path: /etc/fleet.env, vars: { A: b } }\n  - { type: systemd_unit, name: ssh.service, state: started }\n`;
  const looks: number[] = [];
  const changes: number[] = [];
  for (const count of [0, 2, 60]) {
    const agents = Array.from({ length: count }, (_, index) => ({
      name: `a${index}`,
      launch: { command: "exec sleep infinity" },
    }));
    const works = fleetWorks([node], { host: base }, undefined, [], `agents: ${JSON.stringify(agents)}\n`);
    await run(": >/run/changes");
    expect(await applyFleet(works, transport)).toMatchObject({ outcomes: [{ outcome: "converged", message: "" }] });
    changes.push((await run("cat /run/changes")).split("\n").length);
    const costs: number[] = [];
    for (let time = 0; time < 5; time++) {
      const before = await lastProcess();
      expect((await checkFleet(works, transport)).reports).toMatchObject([{ items: [] }]);
      costs.push((await lastProcess()) - before);
    }
    looks.push(Math.min(...costs));
  }
  const [without = 0, two = 0, sixty = 0] = looks;
  expect(two - without).toBeLessThanOrEqual(5);
  expect(sixty).toBe(two);
  expect(changes.at(-1)).toBeLessThanOrEqual(Math.min(12, changes[1] ?? 0));
});
