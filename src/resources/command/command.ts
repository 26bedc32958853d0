import * as z from "zod";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { NO_QUESTIONS } from "../../model/node/node-question.ts";
import { absolutePath, boolean, text } from "../../model/scalar.ts";
import { replayPath } from "../../simulation/from-report.ts";
import { commonKeys } from "../common-keys.ts";
import type { Finding, Observed, Problem, ResourceType } from "../contract.ts";
import { singleAction } from "../single-action.ts";
import { unsatisfiable } from "../unsatisfiable.ts";
import { COMMAND_DOCS } from "./command-docs.ts";

export interface CommandRecord {
  readonly type: "command";
  readonly id: string;
  /** Shell lines, run by sh as root with stdin closed. */
  readonly run: string;
  /** What is there if and only if the command has run. */
  readonly creates?: string | undefined;
  readonly idempotent: boolean;
  /** Why it is not idempotent; there if and only if it is not. */
  readonly reason?: string | undefined;
}

const schema = z
  .strictObject({
    type: z.literal("command"),
    ...commonKeys,
    run: z
      .string()
      .max(65_536)
      .regex(/^[^\0]*\S[^\0]*$/, "must be a command")
      .describe("Shell lines, run by sh as root with stdin closed."),
    creates: absolutePath
      .optional()
      .describe(
        "A path that the command creates; when it exists, the command is not run. Required unless idempotent is false.",
      ),
    idempotent: boolean
      .prefault("true")
      .describe(
        "false: the command may change something each time it runs. Needs a reason, and stays a warning in every report.",
      ),
    reason: text.optional().describe("Why idempotent is false, for whoever reads the warning."),
  })
  .transform((written): CommandRecord => ({ ...written, id: written.id ?? `command:${nameOf(written)}` }));

/** The escape hatch: a command that has run when what it creates is there (host-state §2, §5; DESIGN §3.2). */
export const command: ResourceType<CommandRecord> = {
  type: "command",
  summary: "The escape hatch: a shell command, and the path that it creates.",
  query: "lstat of creates",
  docs: COMMAND_DOCS,
  hasSideEffects: true,
  schema,
  problems: ({ record }) => commandProblems(record),
  runs: (record) => [{ step: "apply", text: record.run, as: "root" }],
  claims: (record) => (record.creates === undefined ? [] : [`created:${record.creates}`]),
  stands: ({ record }, facts) => hasRun(record, facts) === true,
  removal: () => "stays",
  replay: (node, { creates }) => replayPath(node, { path: creates }, null),
  questions: (record) => ({
    ...NO_QUESTIONS,
    paths: record.creates === undefined ? [] : [{ path: record.creates, hash: false, entries: false }],
  }),
  observe: ({ record }, facts) => observe(record, facts),
  compare: ({ record }, facts) => compare(record, facts),
  actions: ({ record }, { verb }) =>
    singleAction(verb, [{ do: "run-command", run: record.run, creates: record.creates ?? null }]),
};

function observe(record: CommandRecord, facts: NodeFacts): Observed | null {
  return { has_run: hasRun(record, facts) };
}

/** null: nothing on the node tells. */
function hasRun(record: CommandRecord, facts: NodeFacts): boolean | null {
  const fact = record.creates === undefined ? undefined : facts.paths.get(record.creates);
  return fact === undefined ? null : fact.found !== null;
}

/**
 * A command that is not idempotent is named in every report, also when there is nothing to do (host-state §5): that the
 * node's state cannot prove it is what the reader must know. It runs when `creates` is missing or not declared.
 */
function compare(record: CommandRecord, facts: NodeFacts): Finding | null {
  const done = hasRun(record, facts);
  const { run, creates, reason } = record;
  const params = creates === undefined ? { run } : { run, creates };
  if (!record.idempotent) {
    const isDone = done === true;
    const said = isDone ? { reason } : { ...params, reason };
    return { verb: isDone ? "noop" : "run", severity: "warn", reasons: ["not-idempotent"], params: said };
  }
  if (done === null) return unsatisfiable("not-observed");
  return done ? null : { verb: "run", severity: "drift", reasons: ["has-not-run"], params };
}

function commandProblems({ idempotent, creates, reason }: CommandRecord): readonly Problem[] {
  if (!idempotent) return reason === undefined ? [REASON_MISSING] : [];
  return [...(creates === undefined ? [CREATES_MISSING] : []), ...(reason === undefined ? [] : [REASON_UNUSED])];
}

const CREATES_MISSING: Problem = {
  code: "creates-missing",
  severity: "error",
  key: "run",
  message: "rollcall cannot tell whether this command has run",
  hint: "add creates: /path with a path it creates, or idempotent: false with a reason",
};
const REASON_MISSING: Problem = {
  code: "reason-missing",
  severity: "error",
  key: "idempotent",
  message: "a command that is not idempotent needs a reason",
  hint: 'add reason: "…"; every report repeats it',
};
const REASON_UNUSED: Problem = {
  code: "reason-unused",
  severity: "error",
  key: "reason",
  message: "only a command with idempotent: false has a reason",
  hint: "remove it, or add idempotent: false",
};

/** One line that names it: what it creates, or how it begins. */
function nameOf(record: { readonly run: string; readonly creates?: string | undefined }): string {
  if (record.creates !== undefined) return record.creates;
  const [first = ""] = record.run.trim().split("\n");
  return first.slice(0, 60).trim();
}
