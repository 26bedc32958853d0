import { randomBytes } from "node:crypto";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Transport } from "../../../src/ports/transport.ts";
import { changeScript } from "../../../src/shell/requests.ts";
import { FleetRepository, fleetFile } from "../command-line.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { applyFleet, fleetWorks } from "../loop-run.ts";
import { openTransport } from "../ssh-trial.ts";
import { serviceRole } from "./two-services.ts";

let fleet: Fleet;
let node: FleetNode;
let transport: Transport;

beforeAll(async () => {
  fleet = await startFleet({ id: "first-apply", nodes: 1 });
  [node] = fleet.nodes as [FleetNode];
  transport = await openTransport(fleet);
});
afterAll(async () => {
  await transport?.close();
  await fleet?.stop();
});

/**
 * Runs the script in its own PID namespace, so the last PID counts only its processes. systemd is unreachable from
 * there.
 */
const COUNTED = "unshare --pid --fork --mount-proc /bin/sh -c '/bin/sh -s; cat /proc/sys/kernel/ns_last_pid >&2'";
const NOTED_SYNC = '#!/bin/sh\necho "$*" >>/run/flushes\nexec /usr/bin/sync "$@"\n';

const NOTED_SYSTEMCTL = '#!/bin/sh\necho "$1" >>/run/calls\nexec /usr/bin/systemctl "$@"\n';

const reloads = async (): Promise<number> =>
  Number((await node.exec("journalctl --no-pager -t systemd | grep -c 'Reloading[.]'")).stdout);

test("applying 24 resources takes at most 120 processes and 9 sync calls on the node", async () => {
  const counts: number[] = [];
  const counting: Transport = {
    observe: (target, queries) => transport.observe(target, queries),
    confirm: async () => ({ kind: "confirmed" }),
    isSameHost: () => false,
    close: async () => {},
    change: async (_target, request) => {
      expect(request.steps).toHaveLength(24);
      await node.exec("cat >/usr/local/sbin/sync; cd /usr/local/sbin; ln -s /bin/true systemctl; chmod 755 sync", {
        stdin: NOTED_SYNC,
      });
      const script = changeScript(request, { boundary: randomBytes(16).toString("hex") });
      const { stderr } = await node.exec(COUNTED, { stdin: script, timeoutMs: 90_000 });
      const { stdout } = await node.exec("cat /run/flushes; rm /usr/local/sbin/systemctl /usr/local/sbin/sync");
      counts.push(Number(stderr.trim()), stdout.trimEnd().split("\n").length);
      return { kind: "failure", outcome: "unknown", message: "only counted" };
    },
  };
  const works = fleetWorks([node], { one: serviceRole("one"), two: serviceRole("two") });
  await applyFleet(works, counting);
  const [processes = 0, flushes = 0] = counts;
  // The result is the same as if the files had been written one by one.
  expect(
    await node.exec("cd /etc/one; stat -c '%n %a %U:%G' . conf.d ports env; ls -A . conf.d; cat env ports"),
  ).toMatchObject({
    stdout:
      ". 750 root:root\nconf.d 755 root:root\nports 640 root:ops\nenv 640 root:root\n.:\nconf.d\nenv\nports\n\nconf.d:\nlog.conf\nmain.conf\nnet.conf\nA=1\n1\n2\n",
  });
  expect(processes).toBeGreaterThan(30);
  expect(processes).toBeLessThanOrEqual(120);
  // Two store the format of a new node. The last one flushes the result, which must follow the changes.
  expect(flushes).toBeLessThanOrEqual(9);
  const before = await reloads();
  expect(await applyFleet(works, transport)).toMatchObject({ outcomes: [{ outcome: "converged" }] });
  // Enabling a service reloads systemd, so no separate reload is needed before it.
  expect((await reloads()) - before).toBe(2);
});

test("two new roles share one visit and one daemon-reload, and only a failing role is rolled back", async () => {
  const repository = new FleetRepository(fleet);
  let generation = 0;
  const apply = async (roles: Readonly<Record<string, string>>) => {
    repository.writeFleet(roles);
    generation += 1;
    repository.write({ "roster/fleet.yaml": fleetFile(generation) });
    repository.commit();
    const before = await reloads();
    const { code, stdout } = await repository.rollcall("apply", "--json");
    return { code, stdout, reloads: (await reloads()) - before };
  };
  const look = async () =>
    (
      await node.exec(
        "systemctl is-active four five six seven; ls -d /etc/four /etc/five /etc/six /etc/seven; ls /var/lib/rollcall/undo",
      )
    ).stdout;
  try {
    expect(await apply({ four: serviceRole("four"), five: serviceRole("five") })).toMatchObject({
      code: 0,
      reloads: 1,
    });
    await node.exec("cat >/usr/local/sbin/systemctl; chmod 755 /usr/local/sbin/systemctl", { stdin: NOTED_SYSTEMCTL });
    expect((await repository.rollcall("check")).code).toBe(0);
    // The cached enablement symlinks still match, so only `systemctl show` is needed.
    expect((await node.exec("sort -u /run/calls; rm /usr/local/sbin/systemctl")).stdout).toBe("show\n");
    const broken = serviceRole("seven").replace("/bin/sleep infinity", "/bin/false");
    const roles = { four: serviceRole("four"), five: serviceRole("five"), six: serviceRole("six"), seven: broken };
    const { code, stdout } = await apply(roles);
    expect(code, stdout).toBe(1);
    expect(JSON.parse(stdout).outcomes).toMatchObject([
      { outcome: "rolled-back", message: expect.stringContaining("role:seven") },
    ]);
    expect(await look()).toBe("active\nactive\nactive\ninactive\n/etc/five\n/etc/four\n/etc/six\nrole:seven\n");
    expect((await node.exec('grep -c \'"role":"seven"\' /var/lib/rollcall/owned')).stdout).toBe("0\n");
  } finally {
    repository.remove();
  }
});
