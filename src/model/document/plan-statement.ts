import * as z from "zod";
import { name, unitIdSchema } from "../scalar.ts";

/** Where the work in a plan comes from, in reading order. */
export const PLAN_PARTS = [
  /** What main's tip becomes through the merge. */
  "this-change",
  /** Earlier work that would not run, or not yet, without the merge. */
  "released",
  /** Work that main would do just as soon. */
  "due-anyway",
  /** The older backlog of nodes that wait. It has no items. */
  "not-now",
] as const;
export type PlanPart = (typeof PLAN_PARTS)[number];

export const WORK_TIMES = [
  /** In the next run, or once a freeze or a closed window has ended. */
  "now",
  /** When the nodes' stage opens. */
  "later",
  /** When a hold ends, such as a pause, or a unit that must come first has been applied. */
  "held",
  /** When the nodes' down marks end or lapse. */
  "down",
  /** Never, because the nodes already have the result. */
  "in-place",
] as const;
export type WorkTime = (typeof WORK_TIMES)[number];

export const STATEMENT_KINDS = [
  /** The subject is a service or a stack. */
  "restarts",
  "reloads",
  "stops",
  /** The subject is a resource. */
  "removes",
  /** The subject is an account, which loses keys or groups that are no longer declared. */
  "withdraws",
  /** The subject is `STACK/SERVICE`, whose containers leave a stack that stays. */
  "removes-service",
  /** The subject is a directory, which loses the files that nothing declares. */
  "purges",
  /** The subject is the role for which the nodes are taken out of service. */
  "drains",
  "reboots",
  /** The subject is a resource whose change may lock rollcall out. */
  "risks-ssh",
  /** A node on which the unit fails is rolled back. If that is only possible, the subject is a command without undo. */
  "rolls-back",
  /** A node on which the unit fails stays as it is. */
  "stays",
  /** The subject is `STACK/SERVICE`, whose containers keep running. Without one, the unit changes nothing on the nodes. */
  "untouched",
] as const;
export type StatementKind = (typeof STATEMENT_KINDS)[number];

/**
 * One fact about the coming rollout. Every sentence of a plan about such a fact is rendered from a statement. One that is
 * `certain` comes true, unless a step fails, a node is unavailable or has changed unobserved, or the plan names a hold.
 */
export const statementSchema = z.strictObject({
  kind: z.enum(STATEMENT_KINDS),
  subject: z.string(),
  unit: unitIdSchema,
  nodes: z.array(name).min(1),
  certainty: z.enum(["certain", "possible"]),
  part: z.enum(PLAN_PARTS),
  when: z.enum(WORK_TIMES),
});
export type PlanStatement = z.output<typeof statementSchema>;
