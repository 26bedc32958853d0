import { expect, it } from "vitest";
import { slackMessage } from "../../../../src/features/monitoring/slack-message.ts";

const LOG = "GET /orders?user=ana | fatal: out of stock";

it.each([
  ["compose:shop start: container-failed: app keeps crashing", `; its log ends with: ${LOG}`],
  ["systemd_unit:shop.service: unit-failed", `: ${LOG}`],
  ["worker.service, which depends on shop.service, did not stay up", `: ${LOG}`],
  ["role:shop is unhealthy: health:shop 1 failed", `: ${LOG}`],
])("Slack gets the cause %j without its log", (cause, log) => {
  const data = { unit: "role:shop", reason: `n1 rolled-back: ${cause}${log}`, succeeded: 0, nodes: 1 };
  const { text } = slackMessage({ type: "rollcall.rollout.failed", source: "rollcall", data });
  expect(text.split("\n").slice(1)).toEqual([
    `n1 rolled-back: ${cause}`,
    "The log and further details: rollcall rollout status role:shop",
  ]);
});
