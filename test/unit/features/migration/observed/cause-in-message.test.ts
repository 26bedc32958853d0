import { expect, it } from "vitest";
import { decodeFailureCause } from "../../../../../src/features/migration/observed/cause-in-message.ts";

const DRAIN = { direction: "out", role: "web", host: "lb-01" };

// Releases have stored these messages. If a test here fails, fix the code and never a message.
it.each([
  ["failed", "drain.out of role:web failed on lb-01: exit status 1", { kind: "drain", ...DRAIN }],
  [
    "conflict",
    "conflicts-with role:web: file:/etc/a; conflicts-with parcel:tz: procedure:tz",
    { kind: "conflict", units: ["role:web", "parcel:tz"] },
  ],
  ["failed", "the reboot failed: dpkg-busy: apt is running", { kind: "reboot-postponed" }],
  ["failed", "the reboot failed: reboot-inhibited", { kind: "reboot-postponed" }],
  ["failed", "the reboot failed: command-failed", { kind: "other" }],
  ["failed", "command:x failed: drain.out of role:web failed on lb-01: conflicts-with role:web: a", { kind: "other" }],
])("the stored failure %s: %s has its cause", (outcome, message, cause) => {
  expect(decodeFailureCause(outcome, message)).toEqual(cause);
});

it.each([
  ["file:/etc/a write: disk-full: the file system of /etc has no room for /etc/a", "disk-full", false],
  ["package:git install: package-failed: No space left on device", "disk-full", false],
  ["compose:shop start: no-compose: Docker was stopped or restarted during the change", "engine-restarted", false],
  ["restored, still unhealthy: web did not stay up; the change had failed with: crash-loop", null, true],
  ["web is unhealthy; not rolled back, because `compose:shop` runs the job migrate", null, true],
  ["web is unhealthy; not rolled back, because it revokes access", null, false],
])("the stored failure %s says whether the node or the data is at fault", (message, fault, isForwardOnly) => {
  const cause = decodeFailureCause("failed", message);
  expect([cause.nodeFault ?? null, cause.isForwardOnly ?? false]).toEqual([fault, isForwardOnly]);
});
