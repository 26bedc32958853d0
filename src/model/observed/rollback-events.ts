import * as z from "zod";
import { commitId, count, digest, label, storedMessage } from "../recorded-scalar.ts";
import { name } from "../scalar.ts";

/** A version of a role on one node. `digest` covers the resources as they are rendered for that node. */
const versionSchema = z.strictObject({ commit: commitId, version: count.nullable(), unit_digest: digest, digest });

/** The version at which a rollback holds one node. */
export const pinSchema = z.strictObject({
  node: name,
  /** Null if the node never got the release, and stays as it is. */
  from: versionSchema.nullable(),
  to: versionSchema.extend({ spec: digest }),
  /** The commit whose encrypted secrets the node has. Both versions are rendered with them. */
  secrets: commitId,
  /** The commit whose nodes are the peers of both versions. Without it, each has those of its own commit. */
  peers: commitId.optional(),
  /** The run of the node's last visit before the request. */
  visit: label,
});
export type RollbackPin = z.output<typeof pinSchema>;

/** Stands for a role's keys of availability among the ids of its resources. */
export const RULES = "drain or max_unavailable";

/** Returns whether a node goes back from a release that changed none of its resources. */
export function changesOnlyRules({ from, to }: RollbackPin): boolean {
  return from?.digest === to.digest;
}

/** A commit of main that changed a role. */
export const roleChangeSchema = z.strictObject({ commit: commitId, pull_request: z.int().min(1).nullable() });
export type RoleChange = z.output<typeof roleChangeSchema>;

/** The part of a role's history that a request undoes. */
const spanSchema = z.strictObject({
  /** The commit of the oldest release to which a stage returns. */
  target: commitId,
  /** A commit of each release after it, oldest first. */
  releases: z.array(commitId),
  /** The changes that those releases brought, oldest first. */
  changes: z.array(roleChangeSchema),
  /** The tip of main at the request. */
  main: commitId,
});
export type RollbackSpan = z.output<typeof spanSchema>;

/** The events of `rollcall rollback`. They are in the log of the version that is rolled back. */
export const ROLLBACK_EVENTS = [
  z.strictObject({
    event: z.literal("rollback-requested"),
    /** Orders the requests of one role across its logs. The highest replaces all others. */
    number: z.int().min(1),
    reason: storedMessage,
    /** The id of the comment that asked for it, or null on the command line. */
    comment: label.nullable(),
    pull_request: z.int().min(1).nullable(),
    pins: z.array(pinSchema),
    /** The nodes that do not count against `max_unavailable`. */
    without: z.array(name),
    /** The ids of the resources that the release changed, or `RULES` if it changed none. */
    changed: z.array(z.string().max(4200)),
    span: spanSchema,
    /** One sentence for each thing that does not go back. */
    stays: z.array(storedMessage),
    /** One sentence for each stage or role that does not go back. */
    left: z.array(storedMessage).optional(),
    /** The paths that the release added to directories with `purge`, and that must not be purged during the rollback. */
    kept: z.array(z.string().max(4200)),
    /** The steps without rollback that the operator has overridden. */
    irreversible: z.array(storedMessage),
  }),
  /** The hold has ended with this commit, or with `rollout start` if that is null. */
  z.strictObject({ event: z.literal("rollback-ended"), commit: commitId.nullable(), reason: storedMessage.nullable() }),
] as const;
