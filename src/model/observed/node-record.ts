import * as z from "zod";
import { driftItemSchema } from "../node/drift-item.ts";
import { OUTCOMES, type OutcomeCode } from "../node/node-outcome.ts";
import { digest, label, storedMessage, storedTime } from "../recorded-scalar.ts";
import { name, unitIdSchema } from "../scalar.ts";
import { markerSchema, nodeAddress } from "./marker.ts";
import { mergedPullRequest } from "./rollout-event.ts";
import { formatVersion } from "./stored-format.ts";

/** `nodes/<ab>/<name>/state.json` on `observed` (DESIGN §4): what the node proved. Changes only when its meaning does. */
export const nodeStateSchema = z.strictObject({
  v: formatVersion,
  node: name,
  machine_id: digest.nullable(),
  /** What it was called before: a rename that is taken back leaves no alias. */
  formerly: z.array(name).optional(),
  /** By unit, sorted. */
  markers: z.array(markerSchema),
});
export type NodeState = z.output<typeof nodeStateSchema>;

/**
 * `nodes/<ab>/<name>/report.json` on `observed`, and `reports/<ab>/<name>.json` on `observed-live`: what differed when the
 * node was last read. Items keep the `discovered_at` of their first sight, and hold no hash of a secret (it is keyed
 * anew each run, so it would be news each time).
 */
export const nodeReportSchema = z.strictObject({
  v: formatVersion,
  node: name,
  machine_id: digest.nullable(),
  /** Where it answered. */
  address: nodeAddress,
  /** Node digest of each unit that was compared: whose digest is not the marker's differs because desired state changed. */
  digests: z.record(unitIdSchema, digest),
  /** Id of the marker that each was held against: a look casts doubt on that one alone, and on none that came after it. */
  against: z.record(unitIdSchema, label),
  /** By profile: the version that its running service said; left out: none did. */
  versions: z.record(name, label).optional(),
  items: z.array(driftItemSchema),
});
export type NodeReport = z.output<typeof nodeReportSchema>;

const outcomes = Object.keys(OUTCOMES) as [OutcomeCode, ...OutcomeCode[]];

/** A node's sign of life (DESIGN §4), in `heartbeats.json` of `observed-live`, which has no history. */
export const heartbeatSchema = z.strictObject({
  /** The last successful observation; null: never. */
  observed_at: storedTime.nullable(),
  /** The last attempt and what came of it. */
  attempted_at: storedTime,
  outcome: z.enum(outcomes),
  message: storedMessage,
  /** Since when every attempt failed; null: the last one did not. */
  failing_since: storedTime.nullable(),
  /** What the recheck of a down verdict said last; null: there is no verdict, or it was not asked. */
  recheck: z.strictObject({ at: storedTime, passed: z.boolean(), message: storedMessage }).nullable(),
  /** How many consecutive audits found each difference. Only written where `drift.alert_after` is above 1. */
  drift_audits: z.record(z.string().max(4400), z.int().min(1)).optional(),
});
export type Heartbeat = z.output<typeof heartbeatSchema>;

export const heartbeatsSchema = z.strictObject({ v: formatVersion, nodes: z.record(z.string(), heartbeatSchema) });

/** The same file with unchecked entries, so that one corrupt heartbeat does not hide the others. */
export const heartbeatsEnvelopeSchema = heartbeatsSchema.extend({ nodes: z.record(z.string(), z.unknown()) });

/** `fleet.json` before the first reconcile, when it only declares the format of the branch. */
export const formatOnlySchema = z.strictObject({ v: formatVersion.min(2) });

/** `fleet.json` on `observed`: what was last reconciled (DESIGN §3.1). Set when a run starts. */
export const reconciledSchema = z.strictObject({
  v: formatVersion,
  generation: z.int().min(1),
  commit: z.string().regex(/^[0-9a-f]{40}([0-9a-f]{24})?$/),
  /** Secrets that the last run did not have: what names them waits. */
  missing_secrets: z.array(storedMessage).default([]),
  /** Merged since all was begun that main asked for: the log of whatever begins later has them too. */
  pull_requests: z.array(mergedPullRequest).optional(),
});
export type Reconciled = z.output<typeof reconciledSchema>;
