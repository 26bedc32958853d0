import { expect, it } from "vitest";
import { cloudEventSchema } from "../../../../src/model/document/cloud-event.ts";
import { FleetDesk, fleetFiles } from "../../../support/workspace/fleet-desk.ts";

const NAMES = Array.from({ length: 10 }, (_, index) => `n${index}`);
const WEBHOOK = "notify: { url: { secret_ref: env:HOOK_URL }, on: [started, paused, failed, completed, incident] }\n";

const FULL = { code: "write-failed", detail: "No space left on device", done: false } as const;

/** Returns the files of a fleet with a webhook at this generation. */
function files(generation: number, text: string) {
  const fleet = `version: 3\ngeneration: ${generation}\nsecrets: { env: [HOOK_URL] }\n${WEBHOOK}`;
  return { ...fleetFiles(NAMES, generation, text), "roster/fleet.yaml": fleet };
}

/** Returns a fleet that applied one version everywhere, and whose next version failed on the canary. */
async function history(): Promise<FleetDesk> {
  const fleet = new FleetDesk(NAMES, files(1, "one\n"));
  fleet.secrets = { "env:HOOK_URL": "https://hook.example.org/x" };
  await fleet.reconcile();
  fleet.merge(files(2, "two\n"));
  fleet.faults = NAMES.map((node) => ({ node, fault: "effect-fails", step: 0, operation: 0, ...FULL }) as const);
  await fleet.reconcile();
  return fleet;
}

const short = ({ type }: { type: string }) => type.replace("rollcall.", "");

it("the webhook is notified per rollout rather than per node, and after each audit", async () => {
  const fleet = await history();
  // upgrade-rollout/22.told-started, upgrade-rollout/22.told-completed, upgrade-rollout/22.told-failed, upgrade-rollout/22.told-paused
  expect(fleet.told.map(short)).toEqual(["rollout.started", "rollout.completed", "rollout.started", "rollout.failed"]);
  expect(fleet.told[0]).toMatchObject({ data: { unit: "role:web", nodes: 10, actor: "octocat" } });
  expect(fleet.told[3]?.data).toMatchObject({
    state: "failed",
    reason: expect.stringContaining("No space left"),
    next: "rollcall rollout retry role:web",
  });
  await fleet.reconcile();
  expect(fleet.told).toHaveLength(4);
  await fleet.audit();
  expect(fleet.told.slice(4).map(short)).toEqual(["audit.completed"]);
  expect(fleet.told[4].data).toMatchObject({ exit_code: 0 });
  for (const event of fleet.told) expect(cloudEventSchema.safeParse(event).error).toBeUndefined();
});

it("reconcile warns and still succeeds when the webhook's URL secret is missing", async () => {
  const fleet = new FleetDesk(NAMES, files(1, "one\n"));
  const { exit, text, document } = await fleet.reconcile();
  expect([exit, document.notify_failed]).toEqual([0, "this run does not have env:HOOK_URL"]);
  expect(text).toContain("warn notify-failed: the webhook was not notified: this run does not have env:HOOK_URL\n");
});

// upgrade-rollout/22.event-started, upgrade-rollout/22.event-progress, upgrade-rollout/22.event-completed
// upgrade-rollout/22.event-node-started, upgrade-rollout/22.event-node-completed
it("log --events prints a unit's history as CloudEvents with unique ids", async () => {
  const fleet = await history();
  const { text } = await fleet.events("role:web");
  const events = text
    .trimEnd()
    .split("\n")
    .map((line) => cloudEventSchema.parse(JSON.parse(line)));
  const words = events.map(short);
  expect(words.slice(0, 3)).toEqual(["rollout.started", "node.upgrade_started", "node.upgrade_completed"]);
  expect(words).toContain("rollout.progress");
  expect(words.filter((word) => word === "node.upgrade_completed")).toHaveLength(11);
  expect(words.slice(-2)).toEqual(["node.upgrade_completed", "rollout.failed"]);
  expect(new Set(events.map(({ id }) => id)).size).toBe(events.length);
});

// upgrade-rollout/22.metric-total, upgrade-rollout/22.metric-duration, upgrade-rollout/22.metric-nodes
// upgrade-rollout/22.metric-node-duration, upgrade-rollout/22.metric-active, upgrade-rollout/22.metric-progress
// upgrade-rollout/22.metric-phase
it("metrics prints the expected Prometheus text, which is also stored in the observed state", async () => {
  const fleet = await history();
  const { text } = await fleet.metrics();
  await expect(text).toMatchFileSnapshot("../../../golden/metrics.prom");
  expect(fleet.refs.observed?.files.get("metrics.prom")).toBe(text);
});
