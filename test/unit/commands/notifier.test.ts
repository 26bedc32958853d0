import { expect, it } from "vitest";
import { Notifier } from "../../../src/commands/notifier.ts";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import type { Notification } from "../../../src/plan/rollout/notifications.ts";
import { PLAIN } from "../../../src/render/text/colour.ts";
import { textFiles } from "../../support/desired/text-files.ts";
import { givenSecrets } from "../../support/engine/given-secrets.ts";

it("a slow webhook delays a run by less than a minute, and produces a warning", async () => {
  const notify = { url: { secret_ref: "env:HOOK_URL" }, on: ["failed"] };
  const fleet = { version: "2", generation: "1", secrets: { env: ["HOOK_URL"] }, notify };
  const { state } = loadDesired(textFiles({ "roster/fleet.yaml": JSON.stringify(fleet) }));
  if (state === null) throw new Error("the fleet is not valid");
  let nowMs = 0;
  const webhook = async () => {
    nowMs += 9000;
    return null;
  };
  const clock = { now: () => new Date(nowMs) };
  const notifier = new Notifier(state.fleet, {
    clock,
    webhook,
    secrets: givenSecrets({ "env:HOOK_URL": "https://x" }),
  });
  const time = "2026-11-30T10:00:00Z";
  const notification: Notification = { id: "1", type: "rollcall.rollout.failed", subject: "x", time, data: {} };
  notifier.notify(Array.from({ length: 500 }, () => notification));
  const { document, text } = await notifier.withDeliveryResult({ exitCode: 0, document: {}, text: () => "done\n" });
  expect(nowMs).toBeLessThan(60_000);
  expect(document).toEqual({ notify_failed: "it answers too slowly" });
  expect(text(PLAIN)).toBe("done\nwarn notify-failed: the webhook was not notified: it answers too slowly\n");
});
