import { expect, it } from "vitest";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { planComment } from "../../../src/features/plans/comment/plan-comment.ts";
import { unitKey } from "../../../src/model/node/node-query.ts";
import { TERMINALS_SERVICE } from "../../../src/model/node/terminals.ts";
import { debianNode } from "../../../src/simulation/adapters/debian-node.ts";
import { repositoryPackage } from "../../../src/simulation/packages/package-repository.ts";
import { eventsOf, overstated, readMachines } from "../../invariants/laws/exactness.ts";
import { textFiles } from "../../support/desired/text-files.ts";
import { fleetFile, nodeFile } from "../../support/units/upgrade-desk.ts";
import { FleetDesk } from "../../support/workspace/fleet-desk.ts";

const files = (more: object = {}) => ({
  "roster/fleet.yaml": fleetFile(1),
  "roster/nodes/n1.yaml": nodeFile("n1", {
    profiles: [],
    agents: [{ name: "bot", launch: { command: "sleep 9" } }],
    ...more,
  }),
});

it.each(["macos", "windows"])("an agent on %s is a warning that a new declaration turns into an error", (os) => {
  expect(loadDesired(textFiles(files({ os }))).diagnostics).toContainEqual(
    expect.objectContaining({ code: "unsupported-os", severity: "warning", isErrorIfNew: true }),
  );
});

it("an agent that crashes on its canary fails the audit", async () => {
  const desk = new FleetDesk(["n1"], files());
  const repository = [repositoryPackage({ name: "tmux", version: "3.3a-3", architecture: "amd64", files: [] })];
  desk.nodes.set("n1", debianNode({ name: "n1", repository, installed: ["tmux"] }));
  const service = unitKey({ name: "rollcall-agent@bot.service", user: null });
  desk.nodes.get("n1").crashing.set(service, { afterMs: 1, says: "no such command" });
  expect((await desk.reconcile()).exit).toBe(1);
  expect(await desk.audit()).toMatchObject({ exit: 1, document: { failed_jobs: [{ node: "n1", unit: "agent:bot" }] } });
});

it.each([
  ["keeps the tmux server for a session that no agent started", true],
  ["stops the tmux server if it has no other session", false],
])("removing the last agent %s", async (_, isInUse) => {
  const desk = new FleetDesk(["n1"], files());
  const repository = [repositoryPackage({ name: "tmux", version: "3.3a-3", architecture: "amd64", files: [] })];
  const node = debianNode({ name: "n1", repository, installed: ["tmux"] });
  desk.nodes.set("n1", node);
  await desk.reconcile();

  if (isInUse) node.strangers = [{ name: "mine", fleet: "", run: "", projection: "", attached: 0 }];
  desk.merge({ ...files({ agents: [] }), "roster/fleet.yaml": fleetFile(2) });
  const plan = (await desk.plan()).document;
  const frame = { mark: null, previous: { kind: "first" }, notes: [], run: null, files: null } as const;
  const [overview] = planComment(plan, frame, 60_000).split("<details>");
  expect(overview).toMatch(/^### Removes agent `bot` on 1 node/);
  expect(overview).toContain("it stays if it has a session that no agent started");
  expect(overview).not.toContain("/etc/");

  const before = readMachines(desk.nodes);
  await desk.reconcile();
  const stops = plan.statements.filter(({ kind, subject }) => kind === "stops" && subject.endsWith(".service"));
  expect(stops.map(({ subject }) => subject)).toContain(TERMINALS_SERVICE);
  expect(overstated(stops, eventsOf(before, readMachines(desk.nodes), []))).toEqual([]);

  const isActive = (name: string) => node.runtime.get(unitKey({ name, user: null }))?.activeState === "active";
  expect([isActive("rollcall-agent@bot.service"), isActive(TERMINALS_SERVICE)]).toEqual([false, isInUse]);
  expect(await desk.reconcile()).toMatchObject({ exit: 0 });
});

it("apply --unit of a node's first agent waits for the tmux server, and needs no retry afterwards", async () => {
  const desk = new FleetDesk(["n1"], files());
  const repository = [repositoryPackage({ name: "tmux", version: "3.3a-3", architecture: "amd64", files: [] })];
  const node = debianNode({ name: "n1", repository, installed: ["tmux"] });
  desk.nodes.set("n1", node);

  node.journal = [];
  const early = await desk.apply({ unit: "agent:bot" });
  expect([early.exit, node.journal]).toEqual([1, []]);
  expect(early.text).toContain("agent:rollcall-holder must come first");

  expect(await desk.apply({ unit: "agent:rollcall-holder" })).toMatchObject({ exit: 0 });
  expect(await desk.apply({ unit: "agent:bot" })).toMatchObject({ exit: 0 });
});

// fleet-state/4.plan-dry-run
it("a dry run of a node's first agent lists its session, although the tmux server's directories are missing", async () => {
  const desk = new FleetDesk(["n1"], files());
  const repository = [repositoryPackage({ name: "tmux", version: "3.3a-3", architecture: "amd64", files: [] })];
  desk.nodes.set("n1", debianNode({ name: "n1", repository, installed: ["tmux"] }));

  const { text } = await desk.apply({ dryRun: true });
  expect(text).not.toContain("parent-missing");
  expect(text).toMatch(/drift +start +session:bot/);
});
