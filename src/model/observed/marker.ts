import * as z from "zod";
import type { OwnedResource } from "../node/owned-resource.ts";
import { recordedResourceKeys } from "../node/owned-resource.ts";
import { recordCopySchema } from "../node/release-record.ts";
import { commitId, count, digest, label, storedMessage, storedTime } from "../recorded-scalar.ts";
import { loggedUnitIdSchema, unitIdSchema } from "../scalar.ts";
import { drainSchema } from "./drain.ts";
import { patchResultSchema } from "./patch-result.ts";

/**
 * How a unit came to be verified: rollcall changed the node (`transition`), or the node was correct before anything
 * ran.
 */
export const VERIFICATION_GRADES = ["transition", "already-true"] as const;
export type VerificationGrade = (typeof VERIFICATION_GRADES)[number];

/**
 * The results of a visit. `begun` is stored before the first step, and remains if the run dies. `converged` and
 * `differs` come from reading the node afterwards. `released` means that the unit is no longer managed there.
 */
export const MARKER_RESULTS = ["begun", "converged", "differs", "released"] as const;

/** The address, port and jump host at which a node answered. */
export const nodeAddress = z.string().max(400);

export const provedResourcesSchema = z.array(
  z.strictObject({
    ...recordedResourceKeys,
    id: z.string().min(1).max(4200),
    /** Set for a file that belongs to a package. */
    packaged: z.literal(true).optional(),
    /** Set if the node's own list may lack the resource or its facts, so that this entry has to supply them. */
    unlisted: z.literal(true).optional(),
  }),
);

/** The verified state of one unit on a node, as read after the last step of a visit. */
const proofSchema = z.strictObject({
  /** The digest of what was applied to this node. For a role, it covers the rendered resources. */
  digest,
  /** The digest that identifies the rollout. For a role, it covers the manifest and its files. */
  unit_digest: digest,
  /**
   * The digest of what the unit required of all its nodes. Another node verified with the same spec counts as a canary.
   */
  spec: digest,
  /** The role's `version` at that time, or null for other units. */
  version: count.nullable(),
  at: storedTime,
  run_id: label,
  /** The commit that was applied, or null for unmerged changes. */
  commit: commitId.nullable(),
  /** A later commit whose `drain` and `max_unavailable` have taken effect for this version without a visit. */
  rules_commit: commitId.optional(),
  grade: z.enum(VERIFICATION_GRADES),
  /** A short summary of what was verified, with secrets masked. */
  evidence: storedMessage,
  /** Why the node could not verify a resource of the role, which is then only claimed. */
  unverified: storedMessage.optional(),
  /** The package lists of a patch parcel with `only_tested`. */
  patch: patchResultSchema.optional(),
  /** The role's resources at that time, so that a later plan can list those that are removed. */
  resources: provedResourcesSchema,
});
export type Proof = z.output<typeof proofSchema>;

/**
 * The latest result of one unit on one node. Only visits write a marker; a check can cast doubt on it but never
 * replaces it. The last verified state is kept whatever the result.
 */
export const markerSchema = z.strictObject({
  unit: loggedUnitIdSchema,
  result: z.enum(MARKER_RESULTS),
  /** The digest that this visit tried to apply. */
  digest,
  address: nodeAddress,
  /** The SHA-256 of the node's /etc/machine-id, or null if it has none. */
  machine_id: digest.nullable(),
  /**
   * The name of another node that was later reached at this address, which makes this marker unreliable. Null if there
   * is none.
   */
  visited_as: label.nullable(),
  run_id: label,
  at: storedTime,
  /** The units that this one may depend on, which must be released after it. Absent if there are none. */
  requires: z.array(unitIdSchema).optional(),
  /**
   * The commit of main from which the run was started, if that was not reconciled yet. The proof cannot tell, because a
   * restore verifies older releases.
   */
  run_commit: commitId.optional(),
  /** The roles for which this change took the node out of service, from before `drain.out` until after `drain.in`. */
  drained: z.array(drainSchema).optional(),
  /**
   * For a restart or reboot that has begun, the invocation id of each service or the boot id from before it. If the run
   * is killed, they show what has happened.
   */
  instances: z.record(z.string().max(400), z.string().max(200)).optional(),
  /** The resources that failed attempts at this digest have left broken, as hashes of their role and id. */
  lost: z.array(label).optional(),
  /** For an upgrade, the version that the service reported before it was first replaced. */
  previous_version: label.optional(),
  /** The SHA-256 that its program had then. A container has none. */
  previous_checksum: label.optional(),
  /** What a role has left on the node. Other units have no record. */
  record: recordCopySchema.optional(),
  /** Set if a role's change has failed before its first step, so that the node has what it had before. */
  is_untouched: z.literal(true).optional(),
  /** The number of consecutive distinct changes that failed on this node. */
  failures: count,
  /** The last verified state, or null if the unit was never verified on this node. */
  proved: proofSchema.nullable(),
});
export type Marker = z.output<typeof markerSchema>;

/**
 * Returns an id that distinguishes a marker from its predecessors. Reports use it to say which marker they were
 * compared with.
 */
export function markerId({ result, run_id }: Pick<Marker, "result" | "run_id">): string {
  return `${result} ${run_id}`;
}

/** Returns a verified resource as an entry of its node's list. */
export function entryOfProof(
  { unlisted: _unlisted, packaged, ...resource }: Proof["resources"][number],
  role: string,
): OwnedResource {
  return { ...resource, role, ...(packaged && { isPackaged: true }) };
}
