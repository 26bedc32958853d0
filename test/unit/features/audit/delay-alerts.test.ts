import { expect, it } from "vitest";
import { delayAlerts } from "../../../../src/features/audit/findings/delay-alerts.ts";

function reported(counts: Record<string, number>): string[] {
  const corrective = ["file:/a", "file:/b"].map((id) => ({ node: "n1", unit: "role:web", item: { resource: { id } } }));
  const heartbeats = new Map([["n1", { drift_audits: counts }]]);
  const { findings } = delayAlerts({ findings: { corrective, aside: [] }, broken: [] }, { heartbeats }, ["n1"], 2);
  return findings.corrective.map(({ item }) => item.resource.id);
}

it("drift.alert_after counts each difference of a unit separately", () => {
  expect(reported({ "role:web file:/a": 1 })).toEqual(["file:/a"]);
});
