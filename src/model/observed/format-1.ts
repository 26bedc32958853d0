import * as z from "zod";

/**
 * Stored format 1: the keys and enumerated values that rollcall 0.1.0 can read. Writers compare each document with these schemas and
 * mark it as format 2 when it does not fit. This file describes a released program, so it never changes and imports no live schema.
 */

const text = z.string();
const number = z.number();
const texts = z.array(text);
const unit = text.regex(/^(role|parcel|agent):/);
const grade = z.enum(["transition", "already-true"]);
const onRelease = z.enum(["keep", "remove"]);
const removal = z.record(text, text).nullable();
const resourceType = z.enum([
  "package",
  "file",
  "directory",
  "systemd_unit",
  "env",
  "command",
  "user",
  "procedure",
  "upgrade",
  "upgrade_config",
  "session",
]);
const outcome = z.enum([
  "converged",
  "drift",
  "failed",
  "not-converged",
  "rolled-back",
  "failed-rollback",
  "inconclusive",
  "not-fetched",
  "health-unknown",
  "conflict",
  "skipped",
  "unsupported-os",
  "unsupported-node",
  "unreachable",
  "host-key-unknown",
  "host-key-changed",
  "auth-failed",
  "sudo-refused",
  "timed-out",
  "in-work",
  "unknown",
  "locked-out",
  "fenced",
  "busy",
  "foreign-fleet",
  "identity-mismatch",
  "duplicate-machine",
]);
const pullRequests = z.array(z.strictObject({ number, approved_by: texts.nullable(), approved_earlier: texts }));

const proof = z.strictObject({
  digest: text,
  unit_digest: text,
  spec: text,
  version: number.nullable(),
  at: text,
  run_id: text,
  commit: text.nullable(),
  grade,
  evidence: text,
  resources: z.array(z.strictObject({ type: resourceType, id: text, removal, on_release: onRelease.nullable() })),
});

const marker = z.strictObject({
  unit,
  result: z.enum(["begun", "converged", "differs", "released"]),
  digest: text,
  address: text,
  machine_id: text.nullable(),
  visited_as: text.nullable(),
  run_id: text,
  at: text,
  requires: z.array(unit).optional(),
  failures: number,
  proved: proof.nullable(),
});

const driftItem = z.object({
  resource: z.object({ type: resourceType }),
  action_to_apply: z.object({
    verb: z.enum([
      "install",
      "upgrade",
      "remove",
      "write",
      "chmod",
      "chown",
      "start",
      "stop",
      "enable",
      "disable",
      "run",
      "noop",
    ]),
  }),
  severity: z.enum(["drift", "warn", "error"]),
});

function event(kind: string, fields: z.ZodRawShape = {}): z.ZodObject {
  return z.strictObject({ event: z.literal(kind), seq: number, at: text, run_id: text, actor: text, ...fields });
}

export const FORMAT_1 = {
  fleet: z.strictObject({
    v: number,
    generation: number,
    commit: text,
    missing_secrets: texts.optional(),
    pull_requests: pullRequests.optional(),
  }),
  state: z.strictObject({
    v: number,
    node: text,
    machine_id: text.nullable(),
    formerly: texts.optional(),
    markers: z.array(marker),
  }),
  report: z.strictObject({
    v: number,
    node: text,
    machine_id: text.nullable(),
    address: text,
    digests: z.record(unit, text),
    against: z.record(unit, text),
    versions: z.record(text, text).optional(),
    items: z.array(driftItem),
  }),
  heartbeat: z.strictObject({
    observed_at: text.nullable(),
    attempted_at: text,
    outcome,
    message: text,
    failing_since: text.nullable(),
    recheck: z.strictObject({ at: text, passed: z.boolean(), message: text }).nullable(),
  }),
  owned: z.strictObject({ role: text, type: resourceType, id: text, removal, on_release: onRelease }),
  event: z.discriminatedUnion("event", [
    event("created", {
      unit,
      digest: text,
      round: number,
      generation: number,
      commit: text.nullable(),
      created_by: text,
      strategy: z.enum(["waves", "safe", "rolling", "canary", "all_at_once"]),
      targets: z.array(z.strictObject({ node: text, action: z.enum(["converge", "release"]), digest: text })),
      waves: z.array(texts),
      reasons: z.strictObject({
        canary: text,
        second_canary: z.strictObject({ missing: z.boolean(), why: text }),
        warnings: texts,
      }),
      left_out: z.array(
        z.strictObject({
          node: text,
          reason: z.enum(["declined", "claimed", "unsupported-os", "by-hand", "not-qualified"]),
          detail: text,
        }),
      ),
    }),
    event("escape", { gate: text, reason: text }),
    event("reviewed", { pull_requests: pullRequests }),
    event("wave-started", { wave: number }),
    event("node-started", { node: text, address: text, machine: text.nullable() }),
    event("node-postponed", { node: text }),
    event("node-succeeded", { node: text, grade }),
    event("node-failed", { node: text, outcome, message: text }),
    event("drift-found", { node: text, items: texts, more: number }),
    event("completed"),
    event("superseded", { by: text }),
    event("start-requested", { reason: text.nullable() }),
    event("run-ended", { reason: z.enum(["budget", "interrupted", "lock-lost"]) }),
    event("signal", {
      signal: z.enum(["pause", "resume", "cancel", "force", "skip", "rollback", "retry", "approve-canary"]),
      nodes: texts,
      reason: text.nullable(),
      accept_already_true: z.boolean(),
    }),
  ]),
} as const;
