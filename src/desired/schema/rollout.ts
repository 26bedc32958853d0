import * as z from "zod";
import { parseHours } from "../../kit/hours.ts";
import { boolean, duration, fraction, name, positiveInteger } from "../../model/scalar.ts";
import { parseUnit } from "../../model/unit.ts";
import type { Fleet, RoleRollout } from "../desired-state.ts";

type Rollout = Fleet["rollout"];

const onFailure = z
  .enum(["print", "rollback"])
  .describe("What happens on a node where it fails: the node goes back by itself, or the way back is printed.");

const hours = z
  .string()
  .transform((written, context) => {
    const read = parseHours(written);
    if (read !== undefined) return read;
    context.addIssue({
      code: "custom",
      message: "must be days, times and a time zone: Mon-Fri 08:00-17:00 Europe/Berlin",
    });
    return z.NEVER;
  })
  .describe(
    "When a scheduled run may begin with what is risky: `Mon-Fri 08:00-17:00 Europe/Berlin`. A merge begins at once.",
  );

const MEANING = {
  parallel: "Nodes that change at one time, at most.",
  failure_threshold: "The share of a wave that may fail before the rollout stops.",
  health_wait: "So long after a start or restart the same process must still run.",
  health_timeout: "How long a role's `health` checks are retried after a change.",
};

/** The fleet's `rollout:`, every key with its default. */
export const fleetRollout = z
  .strictObject({
    parallel: positiveInteger.prefault("50").describe(MEANING.parallel),
    failure_threshold: fraction.prefault("0.2").describe(MEANING.failure_threshold),
    health_wait: duration.prefault("10s").describe(MEANING.health_wait),
    health_timeout: duration.prefault("60s").describe(MEANING.health_timeout),
    heartbeat_stale: duration.prefault("24h").describe("A node that has not answered for so long is told as silent."),
    maintenance_max: duration.optional().meta({ deprecated: true }),
    on_failure: onFailure.default("rollback"),
    hours: hours.optional(),
  })
  .transform(
    (keys): Rollout => ({
      parallel: keys.parallel,
      failureThreshold: keys.failure_threshold,
      healthWaitMs: keys.health_wait,
      healthTimeoutMs: keys.health_timeout,
      heartbeatStaleMs: keys.heartbeat_stale,
      onFailure: keys.on_failure,
      hours: keys.hours ?? null,
    }),
  )
  .prefault({});

/** A role's `rollout:`: what it wants otherwise than the fleet. */
export const rolloutOverrides = z
  .strictObject({
    parallel: positiveInteger.optional().describe(MEANING.parallel),
    failure_threshold: fraction.optional().describe(MEANING.failure_threshold),
    health_wait: duration.optional().describe(MEANING.health_wait),
    health_timeout: duration.optional().describe(MEANING.health_timeout),
    after: z
      .array(z.string().refine((id) => parseUnit(id)?.kind === "role", "must name a role, such as role:db"))
      .optional()
      .describe(
        "Roles that go first across the fleet: this one waits while they have due nodes, except nodes marked down.",
      ),
    max_unavailable: positiveInteger
      .optional()
      .describe(
        "How many of its nodes in one stage may be changing, drained or unhealthy at once, whichever role or parcel changes them.",
      ),
    canary: name.optional().describe("The node that goes first, instead of the one that is chosen."),
    concurrent: boolean.optional().describe("Two nodes in the first wave, for what touches a lock or a counter."),
    on_failure: onFailure.optional(),
    hours: hours.optional(),
  })
  .transform(
    (keys): RoleRollout => ({
      ...(keys.parallel !== undefined && { parallel: keys.parallel }),
      ...(keys.failure_threshold !== undefined && { failureThreshold: keys.failure_threshold }),
      ...(keys.health_wait !== undefined && { healthWaitMs: keys.health_wait }),
      ...(keys.health_timeout !== undefined && { healthTimeoutMs: keys.health_timeout }),
      ...(keys.after !== undefined && { after: keys.after }),
      ...(keys.max_unavailable !== undefined && { maxUnavailable: keys.max_unavailable }),
      ...(keys.canary !== undefined && { canary: keys.canary }),
      ...(keys.concurrent !== undefined && { concurrent: keys.concurrent }),
      ...(keys.on_failure !== undefined && { onFailure: keys.on_failure }),
      ...(keys.hours !== undefined && { hours: keys.hours }),
    }),
  )
  .default({});
