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
export type FailureCause = FailureKind & {
  /** A fault of the node, which says nothing about the change. */
  readonly nodeFault?: "disk-full" | "engine-restarted";
  /** Set if the earlier version would meet converted data, or has already failed after its rollback. */
  readonly isForwardOnly?: true;
  /** Set if a release whose data goes back has failed after it opened. */
  readonly hasOpened?: true;
};

type FailureKind =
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
