import type { WitnessFinding } from "../../model/node/witness-finding.ts";
import { witnessJson } from "../json/runs.ts";
import type { CommandResult } from "../result.ts";
import type { Paint } from "../text/colour.ts";
import { formatNodeNames } from "../text/node-names.ts";
import { escapeUnprintable } from "../text/printable.ts";

/** A check, and the nodes on which it fails. */
export interface FailingCheck {
  readonly unit: string;
  readonly check: string;
  readonly nodes: readonly string[];
}

/** Lists the checks that failed before the run, or fail after an operator's rollback. All others are in a change's outcome. */
export function listFailingChecks(findings: readonly WitnessFinding[]): readonly FailingCheck[] {
  const unjudged = findings.filter(({ after }) => after.length === 0);
  const byCheck = Map.groupBy(unjudged, ({ unit, check }) => `${check} of ${unit}`);
  return [...byCheck.values()].flatMap((own) =>
    own.slice(0, 1).map(({ unit, check }) => ({ unit, check, nodes: own.map(({ node }) => node) })),
  );
}

export function failingCheckLines(findings: readonly WitnessFinding[] | undefined, paint: Paint): readonly string[] {
  return listFailingChecks(findings ?? []).map(({ unit, check, nodes }) =>
    paint.yellow(`Failing now: ${escapeUnprintable(`${check} of ${unit}`)} on ${formatNodeNames(nodes)}`),
  );
}

/** Adds those checks to a command's result. They do not change its exit code. */
export function withFailingChecks(result: CommandResult, findings: readonly WitnessFinding[]): CommandResult {
  return {
    ...result,
    document: { ...(result.document as object), witnesses: findings.map(witnessJson) },
    text: (paint) => [...failingCheckLines(findings, paint), result.text(paint)].join("\n"),
  };
}
