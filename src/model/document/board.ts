import * as z from "zod";
import { agingListSchemas } from "../aging/aging-facts.ts";
import type { Advice, Hint } from "../next-step.ts";
import { STRATEGY_NAMES } from "../observed/rollout-event.ts";
import { commitId, count, digest, label, storedMessage } from "../recorded-scalar.ts";
import { moment, name, unitIdSchema } from "../scalar.ts";
import { UNIT_KINDS } from "../unit.ts";
import { freezeSchema } from "./freeze.ts";
import { UNIT_STATUS_CODES } from "./unit-status-code.ts";

/** The source of the desired state that the board shows. */
const desiredSchema = z.strictObject({
  /** `main` for merged state, or `working-tree` if the repository has no main branch and the state is unreviewed. */
  source: z.enum(["main", "working-tree"]),
  branch: storedMessage.nullable(),
  commit: commitId.nullable(),
  /** Whether the working tree differs from the desired state that the board shows. */
  unmerged: z.boolean(),
  /** Why runs refuse to apply this state, and how to fix that. Absent if they accept it. */
  refused: z.strictObject({ code: label, message: storedMessage, hint: storedMessage }).optional(),
});

const rolloutSchema = z.strictObject({
  id: storedMessage,
  round: z.int().min(1),
  strategy: z.enum(STRATEGY_NAMES),
  state: label,
  /** Why the rollout is paused or has ended, or null otherwise. */
  reason: z.strictObject({ code: label, detail: storedMessage }).nullable(),
  /** The number of the last wave that started, counting from 1, or 0 if none has. */
  wave: count,
  waves: count,
});

const stackSchema = z.strictObject({
  node: name,
  name: label,
  /** When its containers were last read, or null if no reading is stored. */
  read_at: moment.nullable(),
  /** One entry for each container, except those of jobs. */
  services: z.array(z.strictObject({ service: label, image: storedMessage, running: z.boolean() })),
  /** Present if the role declares the stack as stopped or absent. */
  declared_down: z.literal(true).optional(),
});
export type BoardStack = z.output<typeof stackSchema>;

const unitSchema = z.strictObject({
  unit: unitIdSchema,
  kind: z.enum(UNIT_KINDS),
  title: storedMessage,
  version: count.nullable(),
  /** The service and the version that an upgrade installs. Absent for other units. */
  upgrade: z.strictObject({ profile: name, version: label }).optional(),
  digest,
  /** False if the unit is only observed, in which case it is never applied or counted. */
  enforced: z.boolean(),
  /** The unit's status code, which is the same in all commands. */
  standing: z.enum(UNIT_STATUS_CODES),
  /** Whether any node is pending or claimed, or a round is due. */
  behind: z.boolean(),
  /** Present for a recurring parcel. All other fields then describe its newest round. */
  schedule: z
    .strictObject({
      repeat: storedMessage,
      /** The number of the newest round, or null before the first. */
      round: count.nullable(),
      started_at: moment.nullable(),
      /** When the next round is or was due, or null if no time is set. */
      next_at: moment.nullable(),
      /** Whether the next round is due and cannot begin. */
      overdue: z.boolean(),
      detail: storedMessage,
    })
    .optional(),
  /**
   * The number of nodes that should have the unit or must release it. Each is in exactly one of the four state lists.
   */
  targets: count,
  applied: z.array(name),
  claimed: z.array(name),
  pending: z.array(
    z.strictObject({
      node: name,
      /** A stable code for why the node is pending, such as `failed`, `unreachable` or `waiting`. */
      reason: label,
      since: moment.nullable(),
      detail: storedMessage,
      /** The next command or action for the operator. */
      hint: storedMessage,
    }),
  ),
  not_for_me: z.array(z.strictObject({ node: name, reason: storedMessage, by: storedMessage })),
  /** How many applied nodes were changed by rollcall (`transition`) and how many were already correct. */
  grades: z.strictObject({ transition: count, "already-true": count }),
  /** The oldest of the times at which the applied nodes were last read. */
  oldest_read: moment.nullable(),
  /** The operator's note for each claimed node. */
  claims: z.array(z.strictObject({ node: name, note: storedMessage, by: storedMessage, at: moment })),
  /** The rollout of the unit's current version, or null if there is none. */
  rollout: rolloutSchema.nullable(),
  next: z.strictObject({
    /** What the next run will do with the unit. */
    kind: z.enum(["nothing", "observe", "start", "stopped", "no-node", "waiting", "out-of-hours"]),
    /** An explanation of the unit's status, or an empty string. */
    detail: storedMessage,
    /** The next command, or two alternatives joined by ", or ". Empty if no command is needed or would help. */
    hint: storedMessage,
    /** The units or secrets that this unit waits for. */
    waiting_on: z.array(storedMessage),
  }),
  /** Warnings about the rollout, such as a missing second canary or a canary other than the one requested. */
  warnings: z.array(storedMessage),
  /** For a patch with `only_tested`: what earlier stages installed, while an approval is awaited, and what later ones skipped. */
  packages: z.array(z.strictObject({ title: storedMessage, entries: z.array(storedMessage) })).optional(),
  /** The aging facts of its nodes when they were last read, the earliest first. */
  ...agingListSchemas(moment, (fields) => ({ node: name, name: label, ...fields, overdue: z.boolean() })),
  /** Its Compose stacks on each node. A past board has none. */
  stacks: z.array(stackSchema).optional(),
  /** Its stacks and directories that hold data on a node which declares no `backup`. */
  without_backup: z.array(z.strictObject({ node: name, name: storedMessage })).optional(),
  /** Its jobs that had failed or stopped running when their node was last read. */
  failed_jobs: z.array(z.strictObject({ node: name, detail: storedMessage })).optional(),
  /** Its other resources that were as declared, but did not work, when their node was last read. */
  not_working: z.array(z.strictObject({ node: name, detail: storedMessage })).optional(),
  escapes: z.array(z.strictObject({ gate: label, reason: storedMessage, by: label, at: moment })),
  /** The signals that the rollout ignored, with the reasons. */
  ignored: z.array(z.strictObject({ event: label, why: storedMessage })),
});

/**
 * The output of `rollcall board --json`, which lists the four states of each unit separately. Its text comes from git
 * and from nodes, and must be sanitized before it is printed to a terminal.
 */
export const boardSchema = z.strictObject({
  generation: z.int().min(1),
  desired: desiredSchema,
  /** The past time that the board describes, or null for the present. */
  at: moment.nullable(),
  observed: z.strictObject({
    /** The commit of the observed branch, or null if nothing has been recorded yet. */
    commit: commitId.nullable(),
    /** The last time that any node answered. */
    read_at: moment.nullable(),
    /**
     * Whether the observed branch is unsigned, so that anyone who can push to it controls its content (docs/guides/github-security.md).
     */
    unsigned: z.boolean(),
  }),
  /** Present while the fleet is frozen. */
  freeze: freezeSchema.optional(),
  /** All units in rollout order, including those that are only observed. */
  units: z.array(unitSchema),
  /** The groups of upgrades, each with its components in their order. Absent if there are none. */
  groups: z
    .array(z.strictObject({ id: storedMessage, state: label, failure_policy: label, order: z.array(storedMessage) }))
    .optional(),
  /** The versions that the services of each profile last reported. Absent if none has reported one. */
  services: z.array(z.strictObject({ profile: name, version: label, nodes: z.array(name) })).optional(),
  /**
   * The nodes that did not answer their last attempt or have not answered for too long. Their applied units stay
   * applied.
   */
  silent: z.array(
    z.strictObject({
      node: name,
      /**
       * `unreachable` if the last attempt failed, `stale` if the last answer is older than `heartbeat_stale`, or
       * `never-reported`.
       */
      reason: z.enum(["never-reported", "unreachable", "stale"]),
      /** When the node last answered, or null if it never has. */
      since: moment.nullable(),
      detail: storedMessage,
      hint: storedMessage,
      /** The nodes that are unreachable because they use this node as a jump host. */
      behind: z.array(name),
    }),
  ),
  /** The files of observed state that cannot be parsed and are treated as absent. */
  damaged: z.array(z.strictObject({ path: storedMessage, message: storedMessage })),
});

export type BoardDocument = z.output<typeof boardSchema>;
type UnitDocument = BoardDocument["units"][number];
type WithAdvice<Entry> = Omit<Entry, "hint"> & { readonly advice: Advice };

export type PendingNode = WithAdvice<UnitDocument["pending"][number]> & {
  /** Set if `detail` begins with the reason. It has the rest. */
  readonly shortDetail?: string | undefined;
};

export interface BoardUnit extends Omit<UnitDocument, "pending" | "next"> {
  readonly pending: readonly PendingNode[];
  readonly next: WithAdvice<UnitDocument["next"]>;
}

/** The board as renderers read it. It has advice as values, where the document has text. */
export interface Board extends Omit<BoardDocument, "desired" | "units" | "silent"> {
  readonly desired: Omit<BoardDocument["desired"], "refused"> & {
    readonly refused?: { readonly code: string; readonly message: string; readonly hint: Hint };
  };
  readonly units: readonly BoardUnit[];
  readonly silent: readonly WithAdvice<BoardDocument["silent"][number]>[];
}
