import { expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { Notifier } from "../../../../src/features/monitoring/notifier.ts";
import { textFiles } from "../../../support/desired/text-files.ts";
import { givenSecrets } from "../../../support/engine/given-secrets.ts";

async function posted(format: object, type: string, data: object) {
  const notify = { url: { secret_ref: "env:HOOK_URL" }, ...format };
  const fleet = { version: "3", generation: "1", secrets: { env: ["HOOK_URL"] }, notify };
  const { state } = loadDesired(textFiles({ "roster/fleet.yaml": JSON.stringify(fleet) }));
  const requests = [];
  const webhook = async (_url: string, body: object, mediaType: string) => {
    requests.push({ mediaType, body });
    return null;
  };
  const secrets = givenSecrets({ "env:HOOK_URL": "https://hooks.example.org" });
  const notifier = new Notifier(state.fleet, { clock: { now: () => new Date(0) }, webhook, secrets });
  notifier.notify([{ id: "1", type, time: "2026-11-30T10:00:00Z", data }]);
  await notifier.withDeliveryResult({ exitCode: 0, document: {}, text: () => "" });
  return requests;
}

const SLACK = { format: "slack" };
const ROLLOUT = { unit: "role:web", succeeded: 1, nodes: 4 };

it("a webhook gets CloudEvents unless notify.format says otherwise", async () => {
  expect(await posted({}, "rollcall.rollout.failed", ROLLOUT)).toMatchObject([
    { mediaType: "application/cloudevents+json", body: { specversion: "1.0", data: ROLLOUT } },
  ]);
});

it("a Slack message gives the cause and the next command, and a node's text cannot mention anyone", async () => {
  const data = { ...ROLLOUT, reason: "web-01: <!channel> & <https://x|y>", next: "rollcall rollout retry role:web" };
  const text = `rollcall: role:web failed, 1 of 4 nodes done
web-01: &lt;!channel&gt; &amp; &lt;https://x|y&gt;
next: rollcall rollout retry role:web`;
  expect(await posted(SLACK, "rollcall.rollout.failed", data)).toEqual([
    { mediaType: "application/json", body: { text, mrkdwn: false, unfurl_links: false } },
  ]);
});

it.each([
  ["rollcall.rollout.completed", { ...ROLLOUT, state: "canceled" }, ["rollcall: role:web canceled, 1 of 4 nodes done"]],
  [
    "rollcall.incident",
    { unit: "role:web", node: "n1", outcome: "failed-rollback", message: "disk full" },
    ["rollcall: n1 needs an operator for role:web: failed-rollback\ndisk full"],
  ],
  [
    "rollcall.audit.completed",
    { nodes: 4, drift: 2, not_observed: 0, exit_code: 1 },
    ["rollcall: the audit of 4 nodes found problems"],
  ],
  ["rollcall.audit.completed", { nodes: 4, drift: 0, not_observed: 0, exit_code: 0 }, []],
  [
    "rollcall.audit.completed",
    { nodes: 4, drift: 0, not_observed: 0, exit_code: 1, message: "n1: backup.service failed" },
    ["rollcall: the audit of 4 nodes found problems\nn1: backup.service failed"],
  ],
])("Slack gets the right messages for %s with %j", async (type, data, texts) => {
  expect((await posted(SLACK, type, data)).map(({ body }) => body.text)).toEqual(texts);
});
