import { failedLogsCommand, LOGGED_FAILURES } from "../../model/node/failure-logs.ts";
import { HAS_OPENED } from "../../model/node/failure-messages.ts";
import { MAX_CHECK_OUTPUT_BYTES, maxOutputBytes, type NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { RollbackOutcome } from "../../model/node/rollback-state.ts";
import type { UnknownValues } from "../../model/secret/earlier-secrets.ts";
import { historyHash } from "../../plan/drift/secret-history.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { resourceType } from "../../resources/index.ts";
import type { NodeWork } from "./node-work.ts";

/** The minimum and maximum length, in characters, of a secret that is searched for by its hash. */
const MIN_LENGTH = 4;
const MAX_LENGTH = 256;
/** Output that would take more hashes than this to search is withheld instead. */
const MAX_HASHES = 200_000;
/** Allows for the leading whitespace that is trimmed from a check's output. */
const TRIMMED_BYTES = 40;

/** Returns why a program's output must not be shown even after redaction, or null if it is safe to show. */
function whyWithheld({ lacksSecret, earlierSecrets, node }: NodeWork, output: string): string | null {
  if (lacksSecret) return "this run lacks a secret of the node";
  const unknown = earlierSecrets?.unknown.get(node.name);
  if (unknown === undefined) return null;
  return unknown.whyHeld ?? (mayContain(output, unknown) ? "it may contain an earlier value of a secret" : null);
}

/** Returns a program's output, or the reason why it is withheld. The caller must still redact the result. */
export function showableOutput(work: NodeWork, output: string): string {
  const why = output === "" ? null : whyWithheld(work, output);
  return why === null ? output : `output withheld, because ${why}`;
}

/** Adds the command that shows a node's withheld output to the message of a failed visit. */
export function withWayToOutput(outcome: NodeOutcome, unit: string, work: NodeWork): NodeOutcome {
  if (!LOGGED_FAILURES.has(outcome.outcome) || whyWithheld(work, "") === null) return outcome;
  return { ...outcome, message: `${outcome.message}; its output: ${failedLogsCommand(unit, outcome.node)}` };
}

/** Withholds unsafe program output from the result of a rollback, which quotes the program that failed. */
export function withShowableRollbackOutput(work: NodeWork, undo: RollbackOutcome | null): RollbackOutcome | null {
  if (undo?.why === HAS_OPENED) return undo;
  return undo && { ...undo, why: showableOutput(work, undo.why) };
}

/**
 * Returns why a file's content must be hidden, or null. Even a file without a declared secret may contain one that a
 * command copied there.
 */
export function whyFileWithheld(work: NodeWork, text: string): string | null {
  const unknown = work.earlierSecrets?.unknown.get(work.node.name);
  if (unknown === undefined) return null;
  // Plans of pull requests never have secrets, and would otherwise show no file of such a node.
  if (unknown.isInUse && !work.lacksSecret) return unknown.whyHeld;
  return mayContain(text, unknown) ? "it may contain a value of a secret that this run does not have" : null;
}

/** Filters the program output among a node's facts, before reports, evidence and messages are made from them. */
export function withShowableOutput(work: NodeWork, facts: NodeFacts): NodeFacts {
  const { lacksSecret, confidential, earlierSecrets, node } = work;
  const hasEarlier = Boolean(earlierSecrets?.known.length) || earlierSecrets?.unknown.has(node.name) === true;
  if (!lacksSecret && !confidential && !hasEarlier) return facts;

  const checks = new Map(facts.checks);
  for (const { spec } of work.everyRole.flatMap(({ resources }) => resources)) {
    const check =
      isHealthCheck(spec) || resourceType(spec.type).parcel?.reportsOutput ? checks.get(spec.id) : undefined;
    if (check?.kind === "ran")
      checks.set(spec.id, { ...check, output: showableOutput(work, withoutCutWord(check.output)) });
  }

  for (const query of work.queries.checks) {
    const check = query.isMessage ? checks.get(query.key) : undefined;
    if (check?.kind !== "ran") continue;
    const output = showableOutput(work, withoutCutWord(check.output, maxOutputBytes(query)));
    checks.set(query.key, { ...check, output });
  }

  const undone = Array.from(
    facts.undone,
    ([unit, record]) => [unit, { ...record, why: showableOutput(work, record.why) }] as const,
  );
  return { ...facts, checks, undone: new Map(undone) };
}

/** Drops the last word of truncated output, because the first few characters of a secret would escape redaction. */
function withoutCutWord(output: string, maxBytes = MAX_CHECK_OUTPUT_BYTES): string {
  const mayBeCut = new TextEncoder().encode(output).length >= maxBytes - TRIMMED_BYTES;
  return mayBeCut ? output.replace(/\S+$/, "…") : output;
}

/**
 * Returns whether output may contain an old secret value, which can survive in a backup or a process. Only its hash is
 * known, so every sequence of whole words is hashed.
 */
function mayContain(output: string, { hashes }: UnknownValues): boolean {
  let remaining = MAX_HASHES;
  for (const candidate of wordRuns(output)) {
    remaining -= hashes.size;
    if (remaining < 0) return true;
    for (const [salt, known] of hashes) if (known.has(historyHash(salt, candidate))) return true;
  }
  return false;
}

function* wordRuns(text: string): Generator<string> {
  for (const line of text.split("\n")) {
    const tokens = line.match(/[A-Za-z0-9]+|[^A-Za-z0-9]/gu) ?? [];
    for (const start of tokens.keys()) {
      let run = "";
      for (let end = start; end < tokens.length && run.length < MAX_LENGTH; end++) {
        run += tokens[end];
        if (run.length >= MIN_LENGTH) yield run;
      }
    }
  }
}
