import { expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { Notifier } from "../../../../src/features/monitoring/notifier.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import type { Notification } from "../../../../src/plan/rollout/notifications.ts";
import type { Webhook } from "../../../../src/ports/webhook.ts";
import { textFiles } from "../../../support/desired/text-files.ts";
import { givenSecrets } from "../../../support/engine/given-secrets.ts";

function notifierWith(webhook: Webhook, nowMs = () => 0): Notifier {
  const notify = { url: { secret_ref: "env:HOOK_URL" }, on: ["failed", "phase_changed", "incident"] };
  const fleet = { version: "3", generation: "1", secrets: { env: ["HOOK_URL"] }, notify };
  const { state } = loadDesired(textFiles({ "roster/fleet.yaml": JSON.stringify(fleet) }));
  if (state === null) throw new Error("the fleet is not valid");
  const clock = { now: () => new Date(nowMs()) };
  return new Notifier(state.fleet, { clock, webhook, secrets: givenSecrets({ "env:HOOK_URL": "https://x" }) });
}

const notification: Notification = {
  id: "1",
  type: "rollcall.rollout.failed",
  subject: "x",
  time: "2026-11-30T10:00:00Z",
  data: {},
};

it("failures and incidents are still sent after a delivery failed", async () => {
  const sent: unknown[] = [];
  const notifier = notifierWith(async (_url, { type }: { type?: string }) =>
    sent.push(type) === 1 ? "no answer" : null,
  );
  const phase = "rollcall.node.upgrade_phase_changed";
  const types = [phase, phase, "rollcall.rollout.failed", "rollcall.incident"] as const;
  notifier.notify(types.map((type) => ({ ...notification, type })));
  expect(await notifier.flush()).toBe("no answer");
  expect(sent).toEqual(types.slice(1));
});

it("a slow webhook delays a run by less than a minute, and produces a warning", async () => {
  let nowMs = 0;
  const webhook = async () => {
    nowMs += 9000;
    return null;
  };
  const notifier = notifierWith(webhook, () => nowMs);
  notifier.notify(Array.from({ length: 500 }, () => notification));
  const { document, text } = await notifier.withDeliveryResult({ exitCode: 0, document: {}, text: () => "done\n" });
  expect(nowMs).toBeLessThan(60_000);
  expect(document).toEqual({ notify_failed: "it answers too slowly" });
  expect(text(PLAIN)).toBe("done\nwarn notify-failed: the webhook was not notified: it answers too slowly\n");
});
