import type { FailureCause } from "../../../model/node/failure-cause.ts";

// Versions up to 0.7.0 stored the cause of a failure only in its message. These patterns match their wording, and must not
// follow today's.

const DRAIN = /^drain\.(out|in) of role:(\S+) failed on ([^\s:]+): /;
const CONFLICT = /conflicts-with (\w+:[^:\s]+): /g;

/** What a pattern in the message says about the cause. A later row overrides an earlier one. */
const SIGNS: readonly (readonly [RegExp, Partial<FailureCause>])[] = [
  [/^the reboot failed: (reboot-inhibited|dpkg-busy)/, { kind: "reboot-postponed" }],
  [/(?:^|[:;,] )(?:it broke|still broken:) \S/, { kind: "damage" }],
  [/\bdisk-full\b|no space left on device|is its disk full/i, { nodeFault: "disk-full" }],
  [/Docker was stopped or restarted during the change/, { nodeFault: "engine-restarted" }],
  [/not rolled back, because `compose:\S+` (gives .+ a new image|runs the jobs? )/, { isForwardOnly: true }],
  [/^restored, still unhealthy: /, { isForwardOnly: true }],
  [/not rolled back.* its stack has opened, and may have taken writes/, { hasOpened: true }],
];

export function decodeFailureCause(outcome: string, message: string): FailureCause {
  if (outcome === "conflict")
    return { kind: "conflict", units: [...message.matchAll(CONFLICT)].map(([, unit = ""]) => unit) };

  const [, direction, role, host] = DRAIN.exec(message) ?? [];
  if (role !== undefined && host !== undefined)
    return { kind: "drain", direction: direction === "in" ? "in" : "out", role, host };

  const signs = SIGNS.flatMap(([pattern, says]) => (pattern.test(message) ? says : []));
  return Object.assign({ kind: "other" }, ...signs);
}
