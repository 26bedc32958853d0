import * as z from "zod";
import { STRATEGY_NAMES } from "../observed/rollout-event.ts";
import { commitId, count, digest, label, storedMessage } from "../recorded-scalar.ts";
import { moment, name, unitIdSchema } from "../scalar.ts";
import { UNIT_KINDS } from "../unit.ts";
import { UNIT_STATUS_CODES } from "./unit-status-code.ts";

/** `commit`, branch or folder that the board takes for what is wanted. */
const desiredSchema = z.strictObject({
  /** `main`: what is merged. `working-tree`: there is no main branch, so nobody can have reviewed it. */
  source: z.enum(["main", "working-tree"]),
  branch: storedMessage.nullable(),
  commit: commitId.nullable(),
  /** The working tree holds something else than what the board is about. */
  unmerged: z.boolean(),
  /** Why no run carries it out, and what mends it; left out: runs do. */
  refused: z.strictObject({ code: label, message: storedMessage, hint: storedMessage }).optional(),
});

const rolloutSchema = z.strictObject({
  id: storedMessage,
  round: z.int().min(1),
  strategy: z.enum(STRATEGY_NAMES),
  state: label,
  /** Why it is paused or over; null otherwise. */
  reason: z.strictObject({ code: label, detail: storedMessage }).nullable(),
  /** Number of the wave that began last, from 1; 0: none did. */
  wave: count,
  waves: count,
});

const unitSchema = z.strictObject({
  unit: unitIdSchema,
  kind: z.enum(UNIT_KINDS),
  title: storedMessage,
  version: count.nullable(),
  digest,
  /** False: it is only observed, and counts for nothing. */
  enforced: z.boolean(),
  /** How it stands, in the word that every other answer has for it. */
  standing: z.enum(UNIT_STATUS_CODES),
  /** Some node is pending or claimed. */
  behind: z.boolean(),
  /** How many nodes should have it, or must let go of it. Each is in exactly one of the four lists. */
  targets: count,
  applied: z.array(name),
  claimed: z.array(name),
  pending: z.array(
    z.strictObject({
      node: name,
      /** Stable code: `failed`, `unreachable`, `waiting`, … */
      reason: label,
      since: moment.nullable(),
      detail: storedMessage,
      /** The command that moves it on, or what to do. */
      hint: storedMessage,
    }),
  ),
  not_for_me: z.array(z.strictObject({ node: name, reason: storedMessage, by: storedMessage })),
  /** How the facts of `applied` came to be read (DESIGN §3.3). */
  grades: z.strictObject({ transition: count, "already-true": count }),
  /** Of `applied`: when the fact was last read that was read longest ago. */
  oldest_read: moment.nullable(),
  /** What was said of `claimed`. */
  claims: z.array(z.strictObject({ node: name, note: storedMessage, by: storedMessage, at: moment })),
  /** Of this digest; null: there was none. */
  rollout: rolloutSchema.nullable(),
  next: z.strictObject({
    /** What the next run does about it. */
    kind: z.enum(["nothing", "observe", "start", "stopped", "no-node", "waiting", "out-of-hours"]),
    /** Why it stands as it does; may be empty. */
    detail: storedMessage,
    /** The command that moves it on, or two joined by ", or "; empty where none is needed or none helps. */
    hint: storedMessage,
    /** The units or secrets that it waits for. */
    waiting_on: z.array(storedMessage),
  }),
  /** Said loudly: a second canary that is missing, a canary that is not as the author wanted it. */
  warnings: z.array(storedMessage),
  escapes: z.array(z.strictObject({ gate: label, reason: storedMessage, by: label, at: moment })),
  /** Words to the rollout that it could not take. */
  ignored: z.array(z.strictObject({ event: label, why: storedMessage })),
});

/**
 * `rollcall board --json` (DESIGN §5): the four states of each unit, never added together. Text in it came from git and from
 * nodes and is not safe for a terminal as it is.
 */
export const boardSchema = z.strictObject({
  generation: z.int().min(1),
  desired: desiredSchema,
  /** The moment that it is about, when that is over. */
  at: moment.nullable(),
  observed: z.strictObject({
    /** Of the observed branch; null: nothing was recorded yet. */
    commit: commitId.nullable(),
    /** When a node last answered. */
    read_at: moment.nullable(),
    /** Whoever can push to it decides what it says (docs/github.md). */
    unsigned: z.boolean(),
  }),
  /** In the order of a run; those that are only observed are among them. */
  units: z.array(unitSchema),
  /** Nodes that did not answer the last time, or for too long. What was applied there stays applied. */
  silent: z.array(
    z.strictObject({
      node: name,
      /** `unreachable`: not the last time · `stale`: longer than `heartbeat_stale` · `never-reported`: not once. */
      reason: z.enum(["never-reported", "unreachable", "stale"]),
      /** When it last answered; null: never. */
      since: moment.nullable(),
      detail: storedMessage,
      hint: storedMessage,
      /** Nodes that are reached through it, and do not answer either for that reason. */
      behind: z.array(name),
    }),
  ),
  /** Files of the record that cannot be read, and count as absent. */
  damaged: z.array(z.strictObject({ path: storedMessage, message: storedMessage })),
});

export type Board = z.output<typeof boardSchema>;
export type BoardUnit = Board["units"][number];
export type PendingNode = BoardUnit["pending"][number];
