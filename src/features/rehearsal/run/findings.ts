import type { ReconcileResult } from "../../../engine/run/reconcile-result.ts";
import type { UnitStatusCode } from "../../../model/document/unit-status-code.ts";
import { OUTCOMES, type OutcomeCode } from "../../../model/node/node-outcome.ts";
import type { RehearsalProblem } from "../../../model/rehearsal/report.ts";
import { hasReason } from "../../../observed/recorded-items.ts";

/** What a phase found. It has passed if both lists are empty. */
export interface Findings {
  /** What went wrong on the machines. */
  readonly failures: readonly RehearsalProblem[];
  /** Why the failures may not be the fault of the change, or why the phase could not tell. */
  readonly doubts: readonly RehearsalProblem[];
}

export const NO_FINDINGS: Findings = { failures: [], doubts: [] };

export function hasPassed({ failures, doubts }: Findings): boolean {
  return failures.length + doubts.length === 0;
}

export function withDoubt(findings: Findings, message: string): Findings {
  return { ...findings, doubts: [...findings.doubts, { node: null, unit: null, message }] };
}

/** These outcomes say that the run could not tell whether the change works. */
const UNDECIDED: ReadonlySet<OutcomeCode> = new Set(["inconclusive", "not-fetched", "health-unknown", "in-work"]);

const FINISHED: ReadonlySet<UnitStatusCode> = new Set(["applied", "claimed", "observed", "no-targets"]);

export function findingsOfRun({ outcomes, units, reports }: ReconcileResult): Findings {
  const bad = outcomes.filter(({ outcome }) => !OUTCOMES[outcome].good);
  const problemOf = ({ node, unit, outcome, message }: (typeof bad)[number]): RehearsalProblem => ({
    node,
    unit,
    message: `${outcome}: ${message}`,
  });

  const wrongSystems = reports
    .flatMap(({ items }) => items)
    .filter((item) => hasReason(item, "wrong-system"))
    .map(({ host }) => ({ node: host, unit: null, message: "the image is not the system that the node's facts name" }));

  // After a failure, other units wait for the failed one, which says nothing new.
  const unfinished = (bad.length > 0 ? [] : units)
    .filter(({ standing }) => !FINISHED.has(standing))
    .map(({ unit, standing, detail }) => ({ node: null, unit, message: `${standing}: ${detail}` }));
  return {
    failures: bad.filter(({ outcome }) => !UNDECIDED.has(outcome)).map(problemOf),
    doubts: [...bad.filter(({ outcome }) => UNDECIDED.has(outcome)).map(problemOf), ...wrongSystems, ...unfinished],
  };
}
