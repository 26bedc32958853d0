import type { DrainFailure, FailureCause } from "../node/failure-cause.ts";
import type { OutcomeCode } from "../node/node-outcome.ts";
import { unitOfOwner } from "../unit.ts";

// Versions up to 0.7.0 stored the cause of a failure only in its message, and read it from there. These patterns are for their
// logs alone, and the wording stays for those versions.

const DRAIN = /^drain\.(out|in) of role:(\S+) failed on ([^\s:]+): /;
const CONFLICT = /conflicts-with (\w+:[^:\s]+): /g;

export const ENGINE_RESTARTED = "Docker was stopped or restarted during the change";
export const HAS_OPENED = "its stack has opened, and may have taken writes";

/** What a pattern in the message says about the cause. A later row overrides an earlier one. */
const SIGNS: readonly (readonly [RegExp, Partial<FailureCause>])[] = [
  [/^the reboot failed: (reboot-inhibited|dpkg-busy)/, { kind: "reboot-postponed" }],
  [/(?:^|[:;,] )(?:it broke|still broken:) \S/, { kind: "damage" }],
  [/\bdisk-full\b|no space left on device|is its disk full/i, { nodeFault: "disk-full" }],
  [new RegExp(ENGINE_RESTARTED), { nodeFault: "engine-restarted" }],
  [/not rolled back, because `compose:\S+` (gives .+ a new image|runs the jobs? )/, { isForwardOnly: true }],
  [/^restored, still unhealthy: /, { isForwardOnly: true }],
  [new RegExp(`not rolled back.* ${HAS_OPENED}`), { hasOpened: true }],
];

export function describeDrainFailure({ direction, role, host }: DrainFailure, cause: string): string {
  return `drain.${direction} of ${unitOfOwner(role)} failed on ${host}: ${cause}`;
}

export function describeUnitConflict(unit: string, resource: string): string {
  return `conflicts-with ${unit}: ${resource}`;
}

export function describeRebootRefusal(code: string, cause: string): string {
  return `the reboot failed: ${code}${cause === "" ? "" : `: ${cause}`}`;
}

export function decodeFailureCause(outcome: OutcomeCode, message: string): FailureCause {
  if (outcome === "conflict")
    return { kind: "conflict", units: [...message.matchAll(CONFLICT)].map(([, unit = ""]) => unit) };
  const [, direction, role, host] = DRAIN.exec(message) ?? [];
  if (role !== undefined && host !== undefined)
    return { kind: "drain", direction: direction === "in" ? "in" : "out", role, host };
  const signs = SIGNS.flatMap(([pattern, says]) => (pattern.test(message) ? says : []));
  return Object.assign({ kind: "other" }, ...signs);
}
