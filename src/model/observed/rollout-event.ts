import * as z from "zod";
import { OUTCOMES, type OutcomeCode } from "../node/node-outcome.ts";
import { commitId, count, digest, label, storedMessage, storedTime } from "../recorded-scalar.ts";
import { name, unitIdSchema } from "../scalar.ts";
import { GRADES, nodeAddress } from "./marker.ts";
import { formatVersion } from "./stored-format.ts";

/** What an operator may tell a rollout (DESIGN §2, §3.4). */
export const SIGNALS = ["pause", "resume", "cancel", "force", "skip", "rollback", "retry", "approve-canary"] as const;
export type Signal = (typeof SIGNALS)[number];

export const STRATEGY_NAMES = ["waves", "safe", "rolling", "canary", "all_at_once"] as const;
export type StrategyName = (typeof STRATEGY_NAMES)[number];

/** Why a target was left out before waves were formed. */
export const SKIP_REASONS = ["declined", "claimed", "unsupported-os", "by-hand", "not-qualified", "disabled"] as const;
export type SkipReason = (typeof SKIP_REASONS)[number];

const outcomes = Object.keys(OUTCOMES) as [OutcomeCode, ...OutcomeCode[]];

/** What is done on a target: make it so, or let go of what its role left there (DESIGN §3.2, released items). */
export const targetSchema = z.strictObject({
  node: name,
  action: z.enum(["converge", "release"]),
  /** Node digest to be proved; of a release the digest that was proved last. */
  digest,
});
export type RolloutTarget = z.output<typeof targetSchema>;

/** How the waves came to be, for people; strategies write it (DESIGN §3.4: canary choice explained). */
export const waveReasonsSchema = z.strictObject({
  /** One sentence on the first wave's nodes. */
  canary: storedMessage,
  /** One sentence on the second canary; `missing` is said loudly everywhere. */
  second_canary: z.strictObject({ missing: z.boolean(), why: storedMessage }),
  /** Further loud lines: `--concurrent` with one candidate. */
  warnings: z.array(storedMessage),
});
export type WaveReasons = z.output<typeof waveReasonsSchema>;

/** What main got, and who approved it. */
export const mergedPullRequest = z.strictObject({
  number: z.int().min(1),
  /** As it was merged; null: the forge did not say. */
  approved_by: z.array(label).nullable(),
  /** Before its last commit. */
  approved_earlier: z.array(label),
});

const shared = {
  /** The stored format. It is omitted in format 1. */
  v: formatVersion.optional(),
  /** Position in the rollout's history over all runs, from 1: given when the event is recorded. */
  seq: z.int().min(1),
  /** By the recorder's clock: for people; never for order. */
  at: storedTime,
  run_id: label,
  actor: label,
};

/** What became of a node in its wave. */
const ENDS = [
  /** The run ended before its turn: nothing was done to it. */
  z.strictObject({ event: z.literal("node-postponed"), node: name }),
  z.strictObject({ event: z.literal("node-succeeded"), node: name, grade: z.enum(GRADES) }),
  z.strictObject({ event: z.literal("node-failed"), node: name, outcome: z.enum(outcomes), message: storedMessage }),
] as const;

/**
 * A look found that other things are changed on the node than the look before it did: all that is not as this rollout applied it.
 * None: it is as applied again. For people; nothing is decided by it.
 */
const DRIFT_FOUND = z.strictObject({ event: z.literal("drift-found"), node: name, items: z.array(label), more: count });

/** What a visit adds to the log. */
export const nodeEndSchema = z.discriminatedUnion("event", [...ENDS, DRIFT_FOUND]);

/** Every kind of event, without what all share. */
const BODIES = [
  z.strictObject({
    event: z.literal("created"),
    unit: unitIdSchema,
    digest,
    /** How often waves were formed for this digest. */
    round: z.int().min(1),
    generation: z.int().min(1),
    /** null: it was applied without being merged. */
    commit: commitId.nullable(),
    created_by: label,
    strategy: z.enum(STRATEGY_NAMES),
    targets: z.array(targetSchema),
    /** Node names; each target in exactly one wave. Only the first is certain: after it they are formed anew (DESIGN §3.4). */
    waves: z.array(z.array(name).min(1)),
    reasons: waveReasonsSchema,
    left_out: z.array(z.strictObject({ node: name, reason: z.enum(SKIP_REASONS), detail: storedMessage })),
  }),
  /** A gate before the rollout was bypassed, by name and for a reason (DESIGN §2, §6): it did more than what was reviewed. */
  z.strictObject({ event: z.literal("escape"), gate: label, reason: storedMessage }),
  /** What main got since all was begun that it asked for. */
  z.strictObject({ event: z.literal("reviewed"), pull_requests: z.array(mergedPullRequest).min(1) }),
  /** Waves count from 1. */
  z.strictObject({ event: z.literal("wave-started"), wave: z.int().min(1) }),
  /** Recorded before the first step on any node of the wave. */
  z.strictObject({
    event: z.literal("node-started"),
    node: name,
    address: nodeAddress,
    /** Begins its `machine_id`; null: it has none. */
    machine: z
      .string()
      .regex(/^[0-9a-f]{12}$/)
      .nullable(),
  }),
  ...ENDS,
  DRIFT_FOUND,
  /** Every target is applied: what `revert` goes back to. */
  z.strictObject({ event: z.literal("completed") }),
  /** An operator opened a stage for the results with this digest, and for the nodes that release the unit. */
  z.strictObject({
    event: z.literal("promoted"),
    stage: label,
    version: digest,
    leaving: z.array(label),
    overrides: z.boolean(),
  }),
  z.strictObject({ event: z.literal("superseded"), by: storedMessage }),
  /** An operator takes back what was signalled, and every failure with it: `rollout start` (DESIGN §3.4). */
  z.strictObject({ event: z.literal("start-requested"), reason: storedMessage.nullable() }),
  /** The run ended and left the rollout running: the next one goes on. */
  z.strictObject({ event: z.literal("run-ended"), reason: z.enum(["budget", "interrupted", "lock-lost"]) }),
  z.strictObject({
    event: z.literal("signal"),
    signal: z.enum(SIGNALS),
    /** Of `skip` and `retry`: of which nodes; empty: of all that it can mean. */
    nodes: z.array(name),
    reason: storedMessage.nullable(),
    /** Of `resume`: the fact that was already true counts (DESIGN §3.3). */
    accept_already_true: z.boolean(),
  }),
] as const;

/** One line of a rollout's event log, which is the audit trail (DESIGN §3.4). */
export const rolloutEventSchema = z.discriminatedUnion(
  "event",
  BODIES.map((body) => body.extend(shared)) as unknown as typeof BODIES,
);

type Body = z.output<(typeof BODIES)[number]>;
export type RolloutEventBody = Body;
export type RolloutEvent = Body & {
  readonly seq: number;
  readonly at: string;
  readonly run_id: string;
  readonly actor: string;
};
/** Before it is recorded: its place in the history is not known yet. */
export type NewRolloutEvent = Body & Omit<RolloutEvent, keyof Body | "seq">;
