import * as z from "zod";
import { DRIFT_ACTIONS, SEVERITIES, storedTypeName } from "../node/drift-item.ts";
import { NODE_OSES } from "../node/node.ts";
import { roleChangeSchema } from "../observed/rollback-events.ts";
import { SKIP_REASONS, STRATEGY_NAMES, waveReasonsSchema } from "../observed/rollout-event.ts";
import { commitId, count, digest, label, storedMessage, storedTime } from "../recorded-scalar.ts";
import { name, unitIdSchema } from "../scalar.ts";
import { UNIT_KINDS } from "../unit.ts";
import { FAILURE_POLICIES } from "../upgrade-operation.ts";
import { freezeSchema } from "./freeze.ts";
import { PLAN_PARTS, statementSchema, WORK_TIMES } from "./plan-statement.ts";
import { plannedSchedule } from "./planned-schedule.ts";
import { trustChange } from "./trust-change.ts";
import { unattendedVerdict } from "./unattended-verdict.ts";

/**
 * The `plan.v1` document describes what a merge would do. It is the only input for the pull request comment, terminal
 * output and scripts. It is deterministic and contains no secrets or hashes of secrets. Its text comes from git and
 * from nodes, and must be sanitized before it is printed to a terminal.
 */

/**
 * The possible sources of a planned item. `desired` means that it follows from the declarations, on a node verified at
 * the base version.
 */
export const PLAN_ITEM_BASES = ["live", "desired", "audit", "unknown"] as const;
export type PlanItemBasis = (typeof PLAN_ITEM_BASES)[number];

/**
 * The kinds of planned item. `unknown` means that the current state was never observed, `keep` that an undeclared
 * resource stays on the node, and `obstacle` that the change is impossible. A `warning` is about a resource that needs no
 * change, and is not counted.
 */
export const ITEM_KINDS = ["create", "change", "unknown", "remove", "restart", "keep", "obstacle", "warning"] as const;
export type ItemKind = (typeof ITEM_KINDS)[number];

/** The risks that a reviewer must decide on, most serious first. */
export const DECISION_CODES = [
  /** A resource is removed from nodes. */
  "removes",
  /** An upgrade converts data that the old version may then be unable to read. */
  "breaking",
  /** A service gets other storage, so it no longer has its data. */
  "other-storage",
  /** A node gets a role whose data is elsewhere, or was on a machine that is replaced. */
  "data-missing",
  /** A stack or data directory leaves a node's roles, and its data stays on the node. */
  "data-stays",
  /** A role cannot log in for a while, because another stage has the role that sets its password. */
  /** A manual change on a node is overwritten. */
  "overwrites",
  /** A class has no healthy node left while the wave runs. */
  "last-healthy",
  /** No node of a different class or OS gets the change before the rest of the fleet. */
  "second-canary-missing",
  /** The strategy warns about its first wave, or a canary has never been read. */
  "canary",
  /** An operator bypassed a gate. */
  "escape",
  /** The change cannot be verified, so an operator must confirm it. */
  "unprovable",
  /** A node leaves the roster, and the resources that rollcall created stay on it. */
  "node-leaves",
  /** The current state of some nodes is unknown, and will be overwritten. */
  "unknown-state",
  /** A node's backup will not have some of its storage. */
  "not-backed-up",
  /** A node's backup will have further storage, whose writers it stalls. */
  "backed-up",
  /** A node gets a new repository, and takes its first backup there soon. */
  "first-backup",
  /** A resource cannot be applied as declared. */
  "obstacle",
  /** A rollout is stopped until an operator sends a signal. */
  "stopped",
  /** Some nodes are pending, but none of them can be attempted. */
  "no-node",
] as const;
export type DecisionCode = (typeof DECISION_CODES)[number];

const names = z.array(name);

const finding = z.strictObject({
  code: label,
  message: storedMessage,
  hint: storedMessage,
  /** The path in the repository, or null if the finding is not about a file. */
  file: storedMessage.nullable(),
  line: z.int().min(1).nullable(),
  /** Set if the base has the same warning, so that the change does not cause it. */
  older: z.literal(true).optional(),
});

const decision = z.strictObject({
  code: z.enum(DECISION_CODES),
  unit: unitIdSchema.nullable(),
  /** The subject of the decision, such as a resource id, a gate or a class. */
  subject: storedMessage,
  nodes: names,
  /** A one-sentence description. */
  text: storedMessage,
});

const bytes = count.nullable();
/**
 * A file's planned content change, as in `ContentComparison`. The extra status `changed` means that the node's file
 * differs from the base version.
 */
const contentSchema = z.discriminatedUnion("status", [
  z.strictObject({ status: z.literal("text"), diff: z.string() }),
  z.strictObject({ status: z.literal("binary"), from_bytes: bytes, to_bytes: bytes }),
  z.strictObject({ status: z.literal("too-large"), from_bytes: bytes, to_bytes: bytes }),
  z.strictObject({ status: z.literal("rewritten"), from_lines: count, to_lines: count }),
  z.strictObject({ status: z.literal("withheld"), message: storedMessage }),
  z.strictObject({ status: z.literal("unread"), message: storedMessage }),
  z.strictObject({ status: z.literal("changed"), message: storedMessage }),
]);
export type PlannedContent = z.output<typeof contentSchema>;

const item = z.strictObject({
  /** The name of a role, or the id of any other unit. */
  role: z.union([name, unitIdSchema]),
  /** The resource's name on the node, such as `file:/etc/motd`. It is never the id that the author chose. */
  resource: z.string().min(1).max(4200),
  /** The id that the author gave to a command. It can mislead, so it is never shown without the command's text. */
  id: z.string().optional(),
  type: storedTypeName,
  kind: z.enum(ITEM_KINDS),
  verb: z.enum(DRIFT_ACTIONS),
  /** What the resource's type says about the change, such as a link's target. */
  detail: z.string().optional(),
  /** The parameters of the action, as in a drift item but without the reasons. */
  params: z.record(z.string(), z.unknown()),
  /** The full text of every shell command that this item may run on the node. */
  runs: z.array(
    z.strictObject({
      step: z.enum(["apply", "verify", "rollback", "payload", "health", "validate", "drain out", "drain in"]),
      text: z.string(),
      as: storedMessage,
    }),
  ),
  severity: z.enum(SEVERITIES),
  /** Stable codes for why the item is needed, most important first. */
  reasons: z.array(label),
  basis: z.enum(PLAN_ITEM_BASES),
  /** Set if the node, as it was read now, also differs from the version that was applied to it. */
  manual_change: z.literal(true).optional(),
  /** A one-line explanation of why the item is expected, or of what is unknown about it. */
  why: storedMessage,
  /**
   * Whether the change could lock the controller out. If so, the node rolls it back unless a new connection confirms
   * it.
   */
  guarded: z.boolean(),
  /** Why this item prevents the rollback of a failed change, such as "runs a command". Absent if it does not. */
  irreversible: storedMessage.optional(),
  /** The services that a command restarts if it finds that necessary. */
  may_restart: z.array(z.string()).optional(),
  /** The later commands that run if their `unless` fails after this item. */
  may_run: z.array(z.strictObject({ command: z.string(), has_undo: z.boolean() })).optional(),
  /** The node whose content and params are shown. Others of its group differ at most by their own name and address. */
  example: z.strictObject({ name: label, address: z.string() }).optional(),
  /** Later resources that need no change now. They are corrected in the same apply if this item changes them. */
  rechecks: z.array(z.string()).optional(),
  /** The content change of a file that is written or removed, or null if there is nothing to show. */
  content: contentSchema.nullable(),
});
export type PlannedItem = z.output<typeof item>;

/** A group of nodes in one class on which a unit makes identical changes. */
const group = z.strictObject({
  /** A digest of the group's items, which is equal in two plans if they make the same changes. */
  same: digest,
  class: storedMessage,
  nodes: names.min(1),
  items: z.array(item),
});
export type PlannedGroup = z.output<typeof group>;

/** What one unit does to a group of nodes for one reason. A node can have work of the same unit in two parts. */
const work = group.extend({
  part: z.enum(PLAN_PARTS),
  unit: unitIdSchema,
  when: z.enum(WORK_TIMES),
  /** What the nodes wait for. Absent unless they are down or held, or the part is `not-now`. */
  waits: storedMessage.optional(),
  /** Set if earlier work changes the same resources. Its items then say what the nodes do, and these only what the author did. */
  combined: z.literal(true).optional(),
});
export type PlannedWork = z.output<typeof work>;

const counts = {
  create: count,
  change: count,
  unknown: count,
  remove: count,
  restart: count,
  keep: count,
  obstacle: count,
};
export const countsSchema = z.strictObject(counts);
export type PlanCounts = z.output<typeof countsSchema>;

/** What the next run does with a unit, as in `NextUnitAction`. Fields that do not apply to the kind are null or empty. */
const next = z.strictObject({
  kind: z.enum(["nothing", "observe", "start", "stopped", "no-node", "waiting", "out-of-hours"]),
  because: z.enum(["first", "changed", "joined", "heal", "leaving"]).nullable(),
  round: z.int().min(1).nullable(),
  /** The state of the existing rollout. */
  state: label.nullable(),
  detail: storedMessage,
  /** The next command for the operator, or an empty string. */
  hint: storedMessage,
  /** The units that must be applied first, and the secrets that the last run lacked. */
  waiting_on: z.array(storedMessage),
});

const wave = z.strictObject({
  nodes: names.min(1),
  /** The systemd units that restart or reload in this wave, with their nodes. */
  restarts: z.array(z.strictObject({ unit: storedMessage, how: z.enum(["restart", "reload"]), nodes: names.min(1) })),
});

const plannedUnit = z.strictObject({
  unit: unitIdSchema,
  kind: z.enum(UNIT_KINDS),
  title: storedMessage,
  /** A role's version change. `from` is the version in the base or on most targets, or null if the role is new. */
  version: z.strictObject({ from: count.nullable(), to: count }).nullable(),
  digest,
  risk: z.enum(["risky", "safe"]),
  strategy: z.enum(STRATEGY_NAMES),
  /** False if the unit is only observed and never applied. */
  enforced: z.boolean(),
  provable: z.boolean(),
  /** Why a role will probably be only claimed. */
  why_unprovable: z.string().optional(),
  /** For a parcel that no run can apply, what a person has to do on each node. */
  by_hand: z.strictObject({ instruction: z.string(), nodes: names }).optional(),
  /**
   * Present for a role that equals the one in the library of this rollcall, unless the change updates it. `variables` has
   * the values that the fleet passes to it, as written, except those that `causes` or `trust` show.
   */
  library: z
    .strictObject({ variables: z.array(z.strictObject({ name: z.string(), value: z.string(), file: z.string() })) })
    .optional(),
  /** Present for a service upgrade. */
  upgrade: z
    .strictObject({
      /** How each node is watched after the start, and whether with health checks of the profile. */
      watch: z.strictObject({ wait_ms: count, checks: z.boolean() }).optional(),
      /** Present if its migration is breaking. `approval` says whether the rollout still has to stop after its canary. */
      breaking: z.strictObject({ recovery: z.string(), approval: z.boolean() }).optional(),
      /** Its group, with all components in their order. */
      group: z
        .strictObject({ id: unitIdSchema, failure_policy: z.enum(FAILURE_POLICIES), order: z.array(unitIdSchema) })
        .optional(),
    })
    .optional(),
  /** For a recurring parcel, the number of the round. It runs because of its schedule, and not because of this change. */
  round: count.optional(),
  next,
  /** The remaining waves of the rollout. Empty if no node will be attempted. */
  waves: z.array(wave),
  reasons: waveReasonsSchema.nullable(),
  /** All nodes that should have the unit or must release it. */
  targets: z.array(z.strictObject({ node: name, class: storedMessage, action: z.enum(["converge", "release"]) })),
  left_out: z.array(z.strictObject({ node: name, reason: z.enum(SKIP_REASONS), detail: storedMessage })),
  /** The targets that will still be pending after all waves, with the reasons. */
  pending: z.array(z.strictObject({ node: name, reason: label, detail: storedMessage })),
  /** The units that are applied before this one on a shared node. */
  after: z.array(unitIdSchema),
  /** The unfinished units that must come first, each with the nodes that wait for it. Absent if there are none. */
  awaited: z.array(z.strictObject({ unit: unitIdSchema, nodes: names, held: z.literal(true).optional() })).optional(),
  /** What the change can break before any result is known. */
  blast_radius: z.strictObject({
    nodes: names,
    restarts: z.array(storedMessage),
    /** Whether nodes reboot if their OS requests it after the change. */
    reboots: z.boolean(),
    /** The classes whose only healthy nodes are all in the same wave. */
    last_healthy: z.array(z.strictObject({ class: storedMessage, wave: count, nodes: names })),
  }),
  rollback: z.strictObject({
    /** The rollback command, or a one-line explanation. */
    how: storedMessage,
    tier: z.enum(["declared", "command", "none"]),
    /** What happens to a node on which the change fails. */
    on_failure: storedMessage,
    /** Whether a node on which the change fails is rolled back without an operator. */
    automatic: z.boolean().optional(),
    /** Set if the change replaces code that has written data, which the earlier release may then be unable to use. */
    may_convert_data: z.literal(true).optional(),
  }),
  /** The roles whose health checks must keep passing after each wave, on any node. Absent if there are none. */
  witnesses: z.array(unitIdSchema).optional(),
  /** Notes for reviewers. */
  notes: z.array(storedMessage),
  /** The parts of the unit's plan that need no review, because any change to the unit has them. */
  routine: z
    .strictObject({
      /** Those of `notes` that only explain how rollcall works. */
      notes: z.array(storedMessage),
      /** The validators, health checks and drain commands that `base` already declares for the unit. */
      commands: z.array(z.string()),
      /** Whether health checks run after the change. */
      health: z.boolean(),
    })
    .optional(),
  /** Present if the unit is due without this change, and this change does not touch it. */
  unrelated: z.literal(true).optional(),
  /** Present while a rollback holds the unit. `groups` then has what `rollout start` of the role `unit` would release. */
  held: z
    .strictObject({
      unit: z.string(),
      reason: z.string(),
      changes: z.array(roleChangeSchema),
      /** The lines of its diffs that this change adds or removes. `parts` has the whole change. */
      own_lines: z.array(z.strictObject({ resource: z.string(), lines: z.array(z.string()) })).optional(),
    })
    .optional(),
  /** The rolled-back releases that this change brings back, each with the reason of its rollback. */
  brings_back: z.array(z.strictObject({ changes: z.array(roleChangeSchema), reason: z.string() })).optional(),
  /** Why the release may be older than the data of some nodes. It `waits` if no merge has chosen that. */
  below_data: z.array(z.strictObject({ nodes: z.array(name), reason: z.string(), waits: z.boolean() })).optional(),
  /** The changes that the role's last rollback has undone, as long as a node has the release before them. */
  rolled_back: z.array(roleChangeSchema).optional(),
  /** The closed stage whose nodes would also get an earlier change of the unit. Absent if there is none. */
  carries: z
    .strictObject({
      stage: label,
      /** `applied` is the commit of the version that the node has, or null if it has none. */
      nodes: z.array(z.strictObject({ node: name, applied: commitId.nullable() })),
      /** The nodes on which the earlier change has failed. */
      failed_on: z.array(name).optional(),
    })
    .optional(),
  /**
   * The unit's stages, absent if the fleet has none. `groups` includes the nodes of waiting stages, but `waves` does
   * not.
   */
  stages: z
    .array(
      z.strictObject({
        name: label,
        nodes: z.array(label),
        state: z.enum(["skipped", "open", "blocked", "soaking", "approval"]),
        detail: storedMessage,
        /** The soak that starts when this plan's earlier stages are applied. Absent if there is none. */
        soak_ms: count.optional(),
        /** Present if the stage needs a promotion, now or after the soak. */
        approval: z.literal(true).optional(),
        /** For a parcel, the waves of a stage that is still closed, if it opened now. */
        likely_waves: z.array(z.array(label)).optional(),
      }),
    )
    .optional(),
  /** The earlier versions that are restored on nodes for which this one waits. Absent if there are none. */
  repairs: z.array(z.strictObject({ unit: unitIdSchema, commit: commitId, groups: z.array(group) })).optional(),
  /** Nodes without a current observation, where any resource of the unit may be corrected. */
  rechecked: z.array(z.string()).optional(),
  duration: z.strictObject({
    /** The duration estimated from earlier rollouts, or null if there are none. */
    expected_ms: count.nullable(),
    /** The longest wait for the next scheduled run if this run exhausts its time budget, or null if unknown. */
    worst_wait_ms: count.nullable(),
  }),
  counts: countsSchema,
  groups: z.array(group),
  supersedes: z.array(z.strictObject({ id: storedMessage, state: label })),
  escapes: z.array(z.strictObject({ gate: label, reason: storedMessage, by: label, at: storedTime.nullable() })),
  /** Other open pull requests that conflict with this one. Filled in by callers that have access to them. */
  conflicts: z.array(z.strictObject({ with: storedMessage, why: storedMessage })),
});
export type PlannedUnit = z.output<typeof plannedUnit>;

const nodeFacts = z.strictObject({
  node: name,
  class: storedMessage,
  os: z.enum(NODE_OSES),
  /** The source of the node's data. `never` means that the node has never answered. */
  basis: z.enum(["live", "audit", "never"]),
  observed_at: storedTime.nullable(),
  /** Whether the node failed its last attempt or has not answered for too long. */
  silent: z.boolean(),
  down: z.strictObject({ reason: storedMessage, since: storedMessage, recheck: storedMessage }).nullable(),
});

/** A value that differs from `base`. */
const cause = z.strictObject({
  kind: z.enum(["variable", "secret", "field", "setting"]),
  /** The variable's path, the secret's reference, or the key of a resource, role or node, such as `version`. */
  name: z.string(),
  /** The files that set the variable, the resources that use the secret or have the key, or the roles or node of a setting. */
  places: z.array(z.string()),
  /** The old and new value, or null where there is none. For a secret, they are revisions. */
  from: z.string().nullable(),
  to: z.string().nullable(),
});
export type PlanCause = z.output<typeof cause>;

const revision = { commit: commitId.nullable(), generation: z.int().min(1) };

export const planDocumentSchema = z.strictObject({
  plan_version: z.literal(1),
  /** The parcels that this change adds or edits without registering them, as they would be registered now. */
  drafts: z
    .array(
      z.strictObject({
        unit: unitIdSchema,
        title: z.string(),
        targets: names,
        /** What it does besides running commands, such as the version and the address of an upgrade. */
        notes: z.array(z.string()),
        runs: item.shape.runs,
      }),
    )
    .optional(),
  /**
   * The revision that nodes are assumed to have: the requested commit or the last reconciled one. Null if there is
   * neither.
   */
  base: z.strictObject({ ...revision, source: z.enum(["asked", "reconciled"]) }).nullable(),
  /**
   * The revision being planned. `commit` is null for uncommitted files, and `generation` is null if it cannot be read.
   * `provisional` marks derived numbers that may be higher after the merge.
   */
  head: z.strictObject({
    ...revision,
    generation: revision.generation.nullable(),
    provisional: z.literal(true).optional(),
  }),
  /** The observed state that the plan is based on. `at` is the time of its newest heartbeat. */
  observed: z.strictObject({ commit: commitId.nullable(), at: storedTime.nullable() }),
  live: z.boolean(),
  /** Present while the fleet is frozen. The plan still lists everything that will run after the freeze. */
  freeze: freezeSchema.optional(),
  /** The errors that block a merge. If there are any, the rest of the document may be empty. */
  blocks: z.array(finding),
  warnings: z.array(finding),
  /** The changes to what rollcall trusts, compared with `base`, most serious first. */
  trust: z.array(trustChange),
  decisions: z.array(decision),
  /** The variables, secrets, versions and settings that this change sets. Absent if there are none. */
  causes: z.array(cause).optional(),
  /**
   * The secrets without a revision in git, so that only a run can find a new value. Absent if there are none, or if
   * the plan has units.
   */
  unseen_secrets: z.array(z.string()).optional(),
  /** Absent if no image of a stack changes, and such a change always needs a review. */
  unattended: unattendedVerdict.optional(),
  /** The totals of the plan. `units` and `nodes` count those that change, and `of_nodes` counts the whole roster. */
  counts: z.strictObject({ ...counts, units: count, nodes: count, of_nodes: count }),
  worst_risk: z.enum(["none", "safe", "risky"]),
  /** The units that need work, in rollout order. */
  units: z.array(plannedUnit),
  /** The work of those units by its origin, and what this change does to nodes that wait. Absent if there is none. */
  parts: z.array(work).optional(),
  /** What the plan says that the nodes will go through. Absent if there is nothing. */
  statements: z.array(statementSchema).optional(),
  /** The recurring parcels that are new or get further targets. Absent if there are none. */
  schedules: z.array(plannedSchedule).optional(),
  /** The target nodes of those units, sorted by name. */
  nodes: z.array(nodeFacts),
});
export type PlanDocument = z.output<typeof planDocumentSchema>;
export type PlanFinding = z.output<typeof finding>;
export type PlanDecision = z.output<typeof decision>;
export type PlannedNode = z.output<typeof nodeFacts>;
