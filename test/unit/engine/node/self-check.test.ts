import { afterEach, expect, it, vi } from "vitest";
import { MemoryTransport } from "../../../../src/simulation/adapters/memory-transport.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { fleetFile, nodeFile } from "../../../support/units/upgrade-desk.ts";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";

const SELF_CHECK = { type: "self_check" };
const MOTD = { type: "file", path: "/etc/motd", content: "hello\n" };
const SITE = { type: "file", path: "/etc/site", content: "one\n" };

const role = (name: string, version: number, resources: readonly object[], more: object = {}) => ({
  [`host-roles/${name}.yaml`]: JSON.stringify({
    role: name,
    version: String(version),
    description: "Test.",
    resources,
    ...more,
  }),
});
const node = (more: object = {}) => ({
  "roster/nodes/n1.yaml": nodeFile("n1", { profiles: [], roles: ["web"], ...more }),
});

async function appliedFleet(): Promise<FleetDesk> {
  const files = { ...role("host", 1, [SELF_CHECK, MOTD]), ...role("web", 1, [SITE]), ...node() };
  const desk = new FleetDesk(["n1"], { "roster/fleet.yaml": fleetFile(1), ...files });
  expect((await desk.reconcile()).exit).toBe(0);
  return desk;
}

/** Returns what a command sends to the node's self-check, as `PROBE KEY` lines. */
async function sentBy(command: () => Promise<unknown>): Promise<string> {
  const observe = vi.spyOn(MemoryTransport.prototype, "observe").mockClear();
  await command();
  return observe.mock.calls
    .flatMap(([, { probes }]) => probes.map(({ probe, key }) => `${probe.name} ${key}`))
    .filter((line) => /^selfcheck\w/.test(line))
    .join("\n");
}

afterEach(() => vi.restoreAllMocks());

it("an audit lists a role that is as declared, and keeps the old entries of one that has drifted", async () => {
  const desk = await appliedFleet();
  expect(await sentBy(() => desk.audit())).toMatch(/record file role:web .* \/etc\/site$/m);
  putFile(desk.nodes.get("n1"), "/etc/site", "edited");
  const sent = await sentBy(() => desk.audit());
  expect(sent).toContain("record keep role:web");
  expect(sent).not.toContain("/etc/site");
});

it.each([
  ["declined", node({ declines: [{ unit: "role:web", reason: "no", by: "octocat", at: "2026-11-30T00:00:00Z" }] })],
  ["only observed", role("web", 2, [SITE], { mode: "observe" })],
])("the self-check forgets a role that is %s", async (_how, files) => {
  const desk = await appliedFleet();
  desk.merge({ "roster/fleet.yaml": fleetFile(2), ...files });
  putFile(desk.nodes.get("n1"), "/etc/site", "edited");
  const sent = await sentBy(() => desk.audit());
  expect(sent).toContain("/etc/motd");
  expect(sent).not.toContain("role:web");
});

it("a self-check that its role keeps undeclared ends with the run that releases it, and not while that change waits", async () => {
  const desk = await appliedFleet();
  desk.merge({ "roster/fleet.yaml": fleetFile(2), ...role("host", 2, [MOTD], { on_release: "keep" }) });
  expect(await sentBy(() => desk.audit())).toMatch(/^selfcheckrecord fence/);
  expect(await sentBy(() => desk.reconcile())).toBe("selfcheckforget all");
});

it("a reboot ends with a new list of all roles, which tells the self-check that the run is over", async () => {
  const desk = await appliedFleet();
  const sent = await sentBy(() => desk.restart(null, ["n1"]));
  expect(sent).toMatch(/^selfcheckrecord fence/);
  expect(sent).toMatch(/\/etc\/motd.*\/etc\/site/s);
});
