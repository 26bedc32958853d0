import * as z from "zod";
import { storedTypeName } from "../node/drift-item.ts";
import { ON_RELEASE } from "../node/owned-resource.ts";
import { commitId, count, digest, label, storedMessage, storedTime } from "../recorded-scalar.ts";
import { unitIdSchema } from "../scalar.ts";

/** How a fact came to be read: seen false before and true after, or true before anything ran (DESIGN §3.3). */
export const GRADES = ["transition", "already-true"] as const;
export type Grade = (typeof GRADES)[number];

/**
 * What came of the last visit: `begun` before its first step, and still so when the run died · `converged` and `differs` as the
 * second observation said · `released` when nothing of the unit is left to do there.
 */
export const RESULTS = ["begun", "converged", "differs", "released"] as const;

/** Where a node answered: address, port and jump host. */
export const nodeAddress = z.string().max(400);

/** What a node proved of one unit: read by rollcall after the last step of a visit. */
const proofSchema = z.strictObject({
  /** What was asked of the node: of a role its rendered resources (DESIGN §3.2). */
  digest,
  /** Names the rollout: of a role its manifest and files. */
  unit_digest: digest,
  /** All that the unit asked of its nodes then: another node that proved the same spec counts as its canary. */
  spec: digest,
  /** Of a role: its `version` then. */
  version: count.nullable(),
  at: storedTime,
  run_id: label,
  /** The commit that was applied; null: it was never merged. */
  commit: commitId.nullable(),
  grade: z.enum(GRADES),
  /** What the proof read, in a few words; secrets are masked. */
  evidence: storedMessage,
  /** Of a role: its resources then, so that a plan can say what leaves (DESIGN §3.2). */
  resources: z.array(
    z.strictObject({
      type: storedTypeName,
      id: z.string().min(1).max(4200),
      /** What taking it away would be; null: it cannot be. See `OwnedResource`. */
      removal: z.record(z.string().max(64), z.string().max(4200)).nullable(),
      /** What becomes of it when it leaves, by the node's own record of what rollcall made; null: it was only adopted. */
      on_release: z.enum(ON_RELEASE).nullable(),
    }),
  ),
});
export type Proof = z.output<typeof proofSchema>;

/**
 * The last word on one unit on one node (DESIGN §3.4). Only visits write it; a look without a visit can cast doubt on it, never
 * replace it. What was proved last stays readable through every result.
 */
export const markerSchema = z.strictObject({
  unit: unitIdSchema,
  result: z.enum(RESULTS),
  /** What this visit asked of the node. */
  digest,
  address: nodeAddress,
  /** SHA-256 of the node's /etc/machine-id; null where it has none. */
  machine_id: digest.nullable(),
  /** Another node that was reached at this address since: what is there now is said there. null: none. */
  visited_as: label.nullable(),
  run_id: label,
  at: storedTime,
  /** Units on which what is there of it may rest, so that they leave after it; left out: none. */
  requires: z.array(unitIdSchema).optional(),
  /** Roles for which this change took the node out of service. Recorded before `drain.out`, and removed after `drain.in`. */
  drained: z.array(label).optional(),
  /** How many different changes in a row failed here. */
  failures: count,
  /** null: nothing of it was ever proved here. */
  proved: proofSchema.nullable(),
});
export type Marker = z.output<typeof markerSchema>;

/** Names a marker among all that stood in its place: a look says which one it was held against. */
export function markerId({ result, run_id }: Pick<Marker, "result" | "run_id">): string {
  return `${result} ${run_id}`;
}
