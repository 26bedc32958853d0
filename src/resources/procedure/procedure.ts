import * as z from "zod";
import { type CheckFact, MAX_CHECK_OUTPUT_BYTES, type NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import { NO_QUERIES, type NodeQueries } from "../../model/node/node-query.ts";
import type { StepText } from "../../model/node/step.ts";
import { parcelRecordQuery, readParcelRecord } from "../../shell/parcels/parcel-record.ts";
import { mayHideFailure } from "../../shell/strict-script.ts";
import type { Action, ObservedResourceState, ResourceFinding, ReviewableScript } from "../contract.ts";
import type { ResourceType } from "../resource-type.ts";
import { scriptWrites } from "../script-writes.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import { listPayloadScripts } from "./payload-scripts.ts";
import { PROCEDURE_DOCS } from "./procedure-docs.ts";
import type { ProcedureSpec } from "./procedure-spec.ts";
import { type BuiltinCheckResult, verificationOf } from "./verify.ts";

export const procedure: ResourceType<ProcedureSpec> = {
  type: "procedure",
  summary: "What a parcel does on one node: verify, apply where that fails, verify again.",
  query: "what verify reads, or its exit status",
  docs: PROCEDURE_DOCS,
  // This type is generated from a parcel's manifest, and cannot be declared in a role.
  schema: z.custom<ProcedureSpec>(() => false),
  shownKeys: ["shell"],
  problems: () => [],
  assets: () => [],
  // rollcall never removes what a parcel created. Only the parcel's own rollback does that.
  stands: () => true,
  removal: () => null,
  writes: ({ spec }) => scriptWrites([spec.apply, spec.rollback ?? "", ...spec.backup].join("\n"), spec.payload?.files),
  queries: (spec) => {
    const canGoBack = spec.rollback !== null && spec.round_start === undefined;
    return { ...verifyQueries(spec), ...(canGoBack && { probes: [parcelRecordQuery(spec.parcel)] }) };
  },
  observe: ({ spec }, facts) => observe(spec, facts),
  compare: ({ spec }, facts) => (spec.back ? compareRollback(spec, facts) : compare(spec, facts)),
  actions: ({ spec }) => [spec.back ? rollbackAction(spec) : applyAction(spec)],
  parcel: {
    runsOnMacos: true,
    reportsOutput: true,
    evidence: ({ spec }, facts) => evidence(spec, facts),
    forVisit: (spec, { undoes, hasChanged = true, overwritesEdits = false }) =>
      undoes ? { ...spec, back: { hasChanged, overwritesEdits } } : spec,
  },
  scripts: { runs },
  simulation: {
    // A run uploads the payload before it trusts `verify`.
    seed: (node, { payload }) => {
      if (payload !== null) node.payloads.add(payload.digest);
    },
  },
};

function runs({ apply, verify, rollback, run_as, back, payload }: ProcedureSpec): readonly ReviewableScript[] {
  const as = run_as ?? "root";
  const verification = verify === null ? null : verificationOf(verify);
  const steps = [
    ...(back ? [] : [{ step: "apply" as const, text: apply, as }]),
    ...(verification?.kind === "step" ? [{ step: "verify" as const, text: verification.run, as }] : []),
    ...(rollback === null ? [] : [{ step: "rollback" as const, text: rollback, as }]),
  ];
  return [...steps, ...listPayloadScripts(payload, steps.map(({ text }) => text).join("\n"), as)];
}

function verifyQueries(spec: ProcedureSpec): NodeQueries {
  if (spec.verify === null) return NO_QUERIES;
  const verification = verificationOf(spec.verify);
  if (verification.kind === "facts") return verification.queries;
  return { ...NO_QUERIES, checks: [{ key: spec.id, step: stepOf(spec, verification.run) }] };
}

function applyAction(spec: ProcedureSpec): Action {
  const undo = spec.rollback === null ? null : [runStep(spec, spec.rollback, "undo")];
  return { name: "apply", operations: [runStep(spec, spec.apply, "apply")], timeoutMs: null, undo };
}

/** A rollback that fails is not undone, because `apply` may be what did the harm. */
function rollbackAction(spec: ProcedureSpec): Action {
  const operations = spec.rollback === null ? [] : [runStep(spec, spec.rollback, "rollback")];
  return { name: "rollback", operations, timeoutMs: null, undo: [] };
}

type RunStep = Extract<NodeOperation, { do: "run-step" }>;

function runStep(spec: ProcedureSpec, run: string, purpose: RunStep["purpose"]): RunStep {
  const { id: check, backup, verify, back } = spec;
  return {
    do: "run-step",
    step: { ...stepOf(spec, run), ...(spec.is_strict && mayHideFailure(run, "pipe") && { stopsAt: "pipe" }) },
    purpose,
    backup,
    check,
    ships: verify === null || verificationOf(verify).kind === "facts",
    ...(back?.overwritesEdits && { overwritesEdits: true }),
  };
}

function stepOf({ shell, run_as: runAs, parcel, node, payload, round_start }: ProcedureSpec, run: string): StepText {
  return { run, shell, runAs, parcel, node, payload, ...(round_start !== undefined && { roundStart: round_start }) };
}

/** Returns the result of a parcel's `verify`, or undefined if it was not run on the node. */
function readingOf(spec: ProcedureSpec, facts: NodeFacts): BuiltinCheckResult | CheckFact | undefined {
  if (spec.verify === null) return undefined;
  const verification = verificationOf(spec.verify);
  return verification.kind === "facts" ? verification.read(facts) : facts.checks.get(spec.id);
}

function observe(spec: ProcedureSpec, facts: NodeFacts): ObservedResourceState | null {
  const reading = readingOf(spec, facts);
  if (reading === undefined) return null;
  if ("holds" in reading) return { found: reading.found };
  return reading.kind === "ran" ? { verify_exit: reading.exit, output: reading.output } : null;
}

function compare(spec: ProcedureSpec, facts: NodeFacts): ResourceFinding | null {
  const run = (reason: string, params: ResourceFinding["params"]): ResourceFinding => ({
    verb: "run",
    severity: spec.verify === null ? "warn" : "drift",
    reasons: [reason],
    params: { run: spec.apply, ...params },
  });
  if (spec.verify === null) return run("not-verifiable", {});

  const reading = readingOf(spec, facts);
  if (reading === undefined) return unsatisfiableFinding("not-observed");
  if ("holds" in reading) return reading.holds ? null : run("verify-fails", { found: reading.found });
  if (reading.kind === "payload-missing") return run("payload-missing", {});
  if (reading.exit === 0) return null;
  return run("verify-fails", { verify_exit: reading.exit });
}

/** The exit statuses of a `verify` that was ended before it could answer. */
const CUT_OFF: ReadonlySet<number> = new Set([124, 137]);

/** A parcel is rolled back where `apply` never ran, or where its rollback has succeeded and `verify` has failed since. */
function compareRollback(spec: ProcedureSpec, facts: NodeFacts): ResourceFinding | null {
  const record = readParcelRecord(spec.parcel, facts);
  if (record === "unused" || (record === "none" && !spec.back?.hasChanged)) return null;

  const run = (reason: string): ResourceFinding => ({
    verb: "run",
    severity: "drift",
    reasons: [reason],
    params: { run: spec.rollback },
  });
  if (record !== "rolled-back") return run("to-roll-back");
  if (spec.verify === null) return null;

  const reading = readingOf(spec, facts);
  if (reading === undefined) return unsatisfiableFinding("not-observed");
  if ("holds" in reading) return reading.holds ? run("verify-passes") : null;
  if (reading.kind === "payload-missing") return unsatisfiableFinding("not-observed");
  if (CUT_OFF.has(reading.exit)) return unsatisfiableFinding("verify-unknown");
  return reading.exit === 0 ? run("verify-passes") : null;
}

function evidence(spec: ProcedureSpec, facts: NodeFacts): string {
  const reading = readingOf(spec, facts);
  if (reading === undefined) return "none";
  const output = "holds" in reading ? reading.found : reading.kind === "ran" ? reading.output : "";
  return output === "" ? "none" : output.slice(0, MAX_CHECK_OUTPUT_BYTES);
}
