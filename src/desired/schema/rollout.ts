import * as z from "zod";
import { boolean, duration, fraction, name, positiveInteger } from "../../model/scalar.ts";
import { parseUnit } from "../../model/unit.ts";
import type { Fleet, RoleRollout } from "../desired-state.ts";
import { timeWindowSchema } from "./time-window.ts";

type Rollout = Fleet["rollout"];

const onFailure = z
  .enum(["print", "rollback"])
  .describe("Whether a failed change is rolled back, or the rollback command is only printed.");

const hours = timeWindowSchema.describe(
  "When scheduled runs may start risky changes: `Mon-Fri 08:00-17:00 Europe/Berlin`. A merge starts at once.",
);

const DEFAULT_HEALTH_TIMEOUT_MS = 60_000;

const MEANING = {
  parallel: "The maximum number of nodes that change at once.",
  failure_threshold:
    "The share of attempted nodes that may fail before the rollout stops. One failure after the canaries never stops it.",
  health_wait: "How long a service must keep the same process after a start or restart.",
  health_timeout:
    "How long a role's `health` checks are retried after a change. If it is set, a service that keeps crashing and a container that has not been healthy yet get all of it.",
};

/** The schema of `rollout` in fleet.yaml, with the default values. */
export const fleetRolloutSchema = z
  .strictObject({
    parallel: positiveInteger.prefault("50").describe(MEANING.parallel),
    failure_threshold: fraction.prefault("0.2").describe(MEANING.failure_threshold),
    health_wait: duration.prefault("10s").describe(MEANING.health_wait),
    health_timeout: duration.optional().describe(MEANING.health_timeout).meta({ default: "60s" }),
    heartbeat_stale: duration
      .prefault("24h")
      .describe(
        "Time without any contact before the board reports a node as not checked. A failed contact is reported at once.",
      ),
    on_failure: onFailure.default("rollback"),
    hours: hours.optional(),
  })
  .transform(
    (keys): Rollout => ({
      parallel: keys.parallel,
      failureThreshold: keys.failure_threshold,
      healthWaitMs: keys.health_wait,
      healthTimeoutMs: keys.health_timeout ?? DEFAULT_HEALTH_TIMEOUT_MS,
      ...(keys.health_timeout !== undefined && { hasOwnTimeout: true }),
      heartbeatStaleMs: keys.heartbeat_stale,
      onFailure: keys.on_failure,
      hours: keys.hours ?? null,
    }),
  )
  .prefault({});

/** The schema of a role's `rollout`, which overrides the fleet's settings. */
export const roleRolloutSchema = z
  .strictObject({
    parallel: positiveInteger.optional().describe(MEANING.parallel),
    failure_threshold: fraction.optional().describe(MEANING.failure_threshold),
    health_wait: duration.optional().describe(MEANING.health_wait),
    health_timeout: duration.optional().describe(MEANING.health_timeout),
    after: z
      .array(z.string().refine((id) => parseUnit(id)?.kind === "role", "must name a role, such as role:db"))
      .optional()
      .describe(
        "Roles that go first: this one waits for their due nodes in its stage, or in all stages if its own has none of them. Nodes marked down do not count.",
      ),
    max_unavailable: positiveInteger
      .optional()
      .describe(
        "How many of its nodes in one stage may be changing, drained or unhealthy at once, whichever role or parcel changes them.",
      ),
    first_install: z
      .enum(["waves", "together"])
      .optional()
      .describe(
        "together: all nodes of a stage start at once while none of them has the role, as a new [cluster](../guides/clusters.md) needs. Later changes go in waves.",
      ),
    canary: name.optional().describe("The node that goes first. By default rollcall chooses one."),
    concurrent: boolean
      .optional()
      .describe("Use two simultaneous canaries, for changes that touch a shared lock or counter."),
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
      ...(keys.first_install === "together" && { firstInstall: keys.first_install }),
      ...(keys.canary !== undefined && { canary: keys.canary }),
      ...(keys.concurrent !== undefined && { concurrent: keys.concurrent }),
      ...(keys.on_failure !== undefined && { onFailure: keys.on_failure }),
      ...(keys.hours !== undefined && { hours: keys.hours }),
    }),
  )
  .default({});
