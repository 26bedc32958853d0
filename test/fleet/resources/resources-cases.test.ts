import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { planSteps } from "../../../src/plan/drift/steps.ts";
import { resourceType } from "../../../src/resources/index.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { brief, compareRole, queriesOf, REAL_CASE_TYPES, type RealCase, realCases, roleOf } from "./real-case.ts";
import { outcomes, ResourcesClient } from "./resources-client.ts";

let fleet: Fleet;
let node: FleetNode;
let client: ResourcesClient;

beforeAll(async () => {
  fleet = await startFleet({ id: "resources-cases", nodes: 1 });
  [node] = fleet.nodes as [FleetNode];
  client = new ResourcesClient(node, 20_000);
  // This starts a user's systemd without a login, so it sets the runtime directory that libpam-systemd would.
  await node.exec(`mkdir -p /etc/systemd/system/user@.service.d
    printf '[Service]\\nEnvironment=XDG_RUNTIME_DIR=/run/user/%%i\\n' >/etc/systemd/system/user@.service.d/fleet.conf
    systemctl daemon-reload; loginctl enable-linger deploy
    until [ -S "/run/user/$(id -u deploy)/systemd/private" ]; do sleep 0.02; done`);
});
afterAll(() => fleet?.stop());

/** Each case runs check, apply and check, and then repeats the steps to show that they are idempotent. */
// host-state/5.verb-idempotent
describe.each(REAL_CASE_TYPES)("%s resource on a real node", (type) => {
  test.each(realCases(type).map((one) => [one.name, one] as const))(
    "check and apply give the expected results: %s",
    (_name, one) => play(one),
  );
});

async function play(one: RealCase): Promise<void> {
  if (one.setup !== undefined) {
    const { code, stderr } = await node.exec(`set -e\n${one.setup}`);
    expect(code, stderr).toBe(0);
  }
  const role = roleOf(one);
  const queries = queriesOf(role);

  const facts = await client.observe(queries);
  const entries = compareRole(role, facts);
  expect(entries.map(brief)).toEqual(one.before.map(patternOrText));
  for (const [id, observed] of Object.entries(one.observed ?? {})) {
    expect(entries.find(({ item }) => item.resource.id === id)?.item.observed).toEqual(observed);
  }

  const { steps } = planSteps(entries, [role], facts);
  if (steps.length === 0) {
    // An apply sends nothing, so a second check finds the same.
    expect(one.after ?? []).toEqual(one.before);
    return hold(one);
  }
  const first = await client.change(steps, queries, one.health_wait ?? 0);
  expect(outcomes(first.steps)).toEqual(one.acted ?? steps.map(() => "done"));
  expect(compareRole(role, first.facts).map(brief)).toEqual((one.after ?? []).map(patternOrText));
  await hold(one);

  if (one.acted !== undefined) return;
  const again = await client.change(steps, queries, one.health_wait ?? 0);
  expect(outcomes(again.steps)).toEqual(steps.map(() => "done"));
  for (const resource of role.resources) {
    const { observe } = resourceType(resource.spec.type);
    expect(observe(resource, again.facts), resource.spec.id).toEqual(observe(resource, first.facts));
  }
  await hold(one);
}

async function hold(one: RealCase): Promise<void> {
  for (const [command, printed] of Object.entries(one.holds ?? {})) {
    expect((await node.exec(command)).stdout, command).toBe(printed);
  }
}

/** Treats `/…/` as a regular expression, for values that vary between checks. */
function patternOrText(expected: string): unknown {
  return /^\/.*\/$/.test(expected) ? expect.stringMatching(new RegExp(expected.slice(1, -1))) : expected;
}
