import type { OutcomeCode } from "../node/node-outcome.ts";
import { unitOfOwner } from "../unit.ts";

// A log stores the cause of a failure only in its message. These patterns are therefore part of the stored format, and
// must keep matching what every release has written.

export interface DrainFailure {
  readonly direction: "out" | "in";
  readonly role: string;
  /** The node that ran the command. */
  readonly host: string;
}

/** Why a visit failed, as far as later decisions depend on it. */
export type FailureCause =
  | ({ readonly kind: "drain" } & DrainFailure)
  /** A one-time change undid resources of these units. */
  | { readonly kind: "conflict"; readonly units: readonly string[] }
  /** The change of a role broke resources of other roles. */
  | { readonly kind: "damage" }
  /** The node refused a reboot only because it was busy, and needs no repair. */
  | { readonly kind: "reboot-postponed" }
  | { readonly kind: "other" };

const DRAIN = /^drain\.(out|in) of role:(\S+) failed on ([^\s:]+): /;
const CONFLICT = /conflicts-with (\w+:[^:\s]+): /g;
const DAMAGE = /(?:^|[:;,] )(?:it broke|still broken:) \S/;
const REBOOT_POSTPONED = /^the reboot failed: (reboot-inhibited|dpkg-busy)/;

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
  if (DAMAGE.test(message)) return { kind: "damage" };
  return { kind: REBOOT_POSTPONED.test(message) ? "reboot-postponed" : "other" };
}
