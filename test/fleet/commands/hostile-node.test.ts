import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { FleetRepository, type Ran } from "../command-line.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";

/** An attacker with root on one node must not be able to harm the others. These tests use the built command line. */
let fleet: Fleet;
let repository: FleetRepository;
let hostile: FleetNode;
let others: readonly FleetNode[];

/** Replaces sudo, and thereby controls everything that the node sends to the controller. */
const SUDO = `#!/bin/sh
drip() { while printf x; do sleep 0.2; done; }
case $(cat /run/mood) in
junk) exec perl -e 'print "::error::owned\\n::add-mask::a\\n" x 100000' ;;
slow) drip ;;
esac
script=$(cat)
case $script in *rc_perform*) [ "$(cat /run/mood)" != stuck ] || drip ;; esac
printf '%s\\n' "$script" | /usr/bin/sudo.real "$@"
`;

const role = (version: number): string =>
  `role: host\nversion: ${version}\ndescription: One file.\nresources:\n  - { type: file, path: /etc/state, content: "${version}\\n" }\n`;

beforeAll(async () => {
  fleet = await startFleet({ id: "hostile-node", nodes: 4, light: true });
  [hostile, ...others] = fleet.nodes as [FleetNode, ...FleetNode[]];
  repository = new FleetRepository(fleet);
  repository.writeFleet({ host: role(1) });
  const text = repository.read("roster/fleet.yaml");
  repository.write({ "roster/fleet.yaml": text.replace("connect_timeout", "visit_timeout: 15s, connect_timeout") });
  const stdin = SUDO;
  await hostile.exec("mv /usr/bin/sudo /usr/bin/sudo.real; cat >/usr/bin/sudo; chmod 755 /usr/bin/sudo", { stdin });
});
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

/** Merges a new version of the role and reconciles while the hostile node misbehaves as `mood` selects. */
async function change(mood: string, version: number): Promise<Ran> {
  await hostile.exec(`echo ${mood} >/run/mood`);
  const text = repository.read("roster/fleet.yaml").replace(/generation: \d+/, `generation: ${version}`);
  repository.write({ "roster/fleet.yaml": text, "host-roles/host.yaml": role(version) });
  repository.commit();
  return repository.rollcall("reconcile");
}

const states = (nodes: readonly FleetNode[]): Promise<string[]> =>
  Promise.all(nodes.map(async (node) => (await node.exec("cat /etc/state")).stdout.trim()));

describe("reconcile still updates the healthy nodes", () => {
  test("when one node sends junk, and none of it reaches the CI runner as a workflow command", async () => {
    const { code, stdout, stderr } = await change("junk", 2);
    expect([code, await states(others)]).toEqual([4, ["2", "2", "2"]]);
    expect(`${stdout}${stderr}`).not.toMatch(/^::|owned/m);
  });

  test("when one node sends a byte at a time, and does so before retrying that node", async () => {
    const { code, stderr } = await change("slow", 3);
    expect([code, await states(others)]).toEqual([4, ["3", "3", "3"]]);
    const end = stderr.indexOf("wave 3 of 3 (1)");
    for (const { name } of others) expect(stderr.slice(0, end)).toContain(`${name} converged`);
  });

  test("when the canary hangs, fails after three runs, and the retry starts with another node", async () => {
    expect((await change("honest", 4)).code).toBe(0);
    expect((await change("stuck", 5)).stdout).toMatch(/has not finished on \S+ still running/);
    const board = await repository.rollcall("board");
    expect(board.stdout).toMatch(/n1 +unfinished since .*: a change started and its result is unknown/);
    expect(board.stdout).toMatch(/n2 n3 n4 .*waits for wave 2 of 2/);
    await repository.rollcall("reconcile");
    const third = await repository.rollcall("reconcile");
    expect([third.code, third.stdout]).toEqual([1, expect.stringContaining("3 times in a row")]);
    expect((await repository.rollcall("rollout", "retry", "role:host")).code).toBe(0);
    await repository.rollcall("reconcile");
    expect(await states(others)).toEqual(["5", "5", "5"]);
  });
});
