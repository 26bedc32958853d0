import * as z from "zod";
import { agingListSchemas } from "../aging/aging-facts.ts";
import { driftItemSchema } from "../node/drift-item.ts";
import { OUTCOMES, type OutcomeCode } from "../node/node-outcome.ts";
import { commitId, digest, label, storedMessage, storedTime } from "../recorded-scalar.ts";
import { name, unitIdSchema } from "../scalar.ts";
import { markerSchema, nodeAddress } from "./marker.ts";
import { mergedPullRequestSchema } from "./rollout-event.ts";
import { formatVersion } from "./stored-format.ts";

/** The markers of one node, stored as `nodes/<ab>/<name>/state.json` on the `observed` branch. */
export const nodeStateSchema = z.strictObject({
  v: formatVersion,
  node: name,
  machine_id: digest.nullable(),
  /** The node's former names, stored because reverting a rename removes the alias from the roster. */
  formerly: z.array(name).optional(),
  /** One marker for each unit, sorted by unit. */
  markers: z.array(markerSchema),
});
export type NodeState = z.output<typeof nodeStateSchema>;

/**
 * A node's drift when it was last read, stored as `nodes/<ab>/<name>/report.json` on `observed` and
 * `reports/<ab>/<name>.json` on `observed-live`. Items keep their first `discovered_at` and omit hashes of secrets,
 * which change with each run.
 */
export const nodeReportSchema = z.strictObject({
  v: formatVersion,
  node: name,
  machine_id: digest.nullable(),
  /** The address at which the node answered. */
  address: nodeAddress,
  /**
   * The digest that each unit was compared with. If it is not the marker's, differences come from a change of desired
   * state.
   */
  digests: z.record(unitIdSchema, digest),
  /** The id of the marker that each unit was compared with. The report says nothing about later markers. */
  against: z.record(unitIdSchema, label),
  /** The version that each running service reported, keyed by profile. Absent if none reported one. */
  versions: z.record(name, label).optional(),
  ...agingListSchemas(storedTime, (fields) => ({ unit: unitIdSchema, name: label, ...fields, overdue_at: storedTime })),
  items: z.array(driftItemSchema),
});
export type NodeReport = z.output<typeof nodeReportSchema>;

/** The known proxy that each running `STACK/SERVICE` of a node runs, or null. It is stored in `proxies.json`. */
export const nodeProxiesSchema = z.record(label, label.nullable());
export type NodeProxies = z.output<typeof nodeProxiesSchema>;

const outcomes = Object.keys(OUTCOMES) as [OutcomeCode, ...OutcomeCode[]];

/** The latest contact with a node, stored in `heartbeats.json` on the `observed-live` branch, which has no history. */
export const heartbeatSchema = z.strictObject({
  /** The time of the last successful observation, or null if there never was one. */
  observed_at: storedTime.nullable(),
  /** The time of the last attempt to contact the node. */
  attempted_at: storedTime,
  outcome: z.enum(outcomes),
  message: storedMessage,
  /** The start of the current series of failed attempts, or null if the last attempt succeeded. */
  failing_since: storedTime.nullable(),
  /** The latest recheck of a node that is marked as down, or null if it is not marked or was not rechecked. */
  recheck: z.strictObject({ at: storedTime, passed: z.boolean(), message: storedMessage }).nullable(),
  /** How many consecutive audits found each difference. Only written where `drift.alert_after` is above 1. */
  drift_audits: z.record(z.string().max(4400), z.int().min(1)).optional(),
});
export type Heartbeat = z.output<typeof heartbeatSchema>;

export const heartbeatsSchema = z.strictObject({ v: formatVersion, nodes: z.record(z.string(), heartbeatSchema) });

/** A file with one entry for each node. The entries are unchecked, so that a corrupt one does not hide the others. */
export const nodeTableSchema = z.strictObject({ v: formatVersion, nodes: z.record(z.string(), z.unknown()) });

/** The units that runs hold because they would exceed their reviewed plans. */
const unreviewedSchema = z.strictObject({
  /** The last commit that a run applied without holding anything. Reviews are compared from there. */
  since: commitId,
  /** The units that exceed their reviews. */
  causes: z.array(unitIdSchema),
  /** Those, the other units of their pull requests, and the units that are ordered after any of them. */
  units: z.array(unitIdSchema),
  /** The pull requests on which the combined plan is posted, newest first. */
  pull_requests: z.array(z.int().min(1)),
});
export type UnreviewedHold = z.output<typeof unreviewedSchema>;

/** The last reconciled commit, stored as `fleet.json` on the `observed` branch when a run starts. */
export const reconciledSchema = z.strictObject({
  v: formatVersion,
  generation: z.int().min(1),
  commit: z.string().regex(/^[0-9a-f]{40}([0-9a-f]{24})?$/),
  /** The secrets that the last run lacked. Units that refer to them wait. */
  missing_secrets: z.array(storedMessage).default([]),
  /**
   * The pull requests merged since the last time that all due rollouts had started. Rollouts that start later log them
   * too.
   */
  pull_requests: z.array(mergedPullRequestSchema).optional(),
  unreviewed: unreviewedSchema.optional(),
  /** Set once a role has had `drain` or `max_unavailable`, which may apply to a node after main has removed them. */
  has_had_rules: z.literal(true).optional(),
  /** A commit whose images were merged without the question of a data policy. Its rollouts finish without an answer. */
  admitted_commit: z
    .string()
    .regex(/^[0-9a-f]{40}([0-9a-f]{24})?$/)
    .optional(),
});
export type ReconciledRevision = z.output<typeof reconciledSchema>;
