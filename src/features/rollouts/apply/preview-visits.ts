import { compareAfterEarlierChanges, type ObservedNode } from "../../../engine/node/observe-node.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import type { CheckedFleet } from "../../../engine/visit/check-cache.ts";
import { CheckCache, rolesToCheck } from "../../../engine/visit/check-cache.ts";
import type { ApplyAttemptContext, VisitResult } from "../../../engine/visit/markers.ts";
import { finishedVisitMarker, verificationGradeOfVisit, visitKind } from "../../../engine/visit/markers.ts";
import type { NodeCheckResult } from "../../../engine/visit/node-check.ts";
import type { ServedRole } from "../../../engine/visit/node-commands.ts";
import { notVisited, Visits } from "../../../engine/visit/visits.ts";
import type { RolloutTarget } from "../../../model/observed/rollout-event.ts";
import { unitOfOwner } from "../../../model/unit.ts";
import { unitOfItem } from "../../../observed/recorded-items.ts";
import { isStoppingError } from "../../../plan/drift/stops.ts";
import type { Unit } from "../../../units/contract.ts";
import { followedBackupsOf } from "../../../units/unit-predicates.ts";
/** What the visits of a dry run would have done, in order. */
export interface PreviewLog {
  /** The observation that each visit would have acted on. */
  readonly visits: { readonly unit: string; readonly observed: ObservedNode }[];
  readonly commands: { readonly on: string; readonly what: string }[];
}

/** Visits that read nodes as usual, but only note each change and assume that it succeeds. */
export class PreviewVisits extends Visits {
  readonly #log: PreviewLog;

  constructor(fleet: CheckedFleet, log: PreviewLog) {
    super(fleet, new PreviewChecks(fleet, log));
    this.#log = log;
  }

  override forState(fleet: Omit<CheckedFleet, "now">): Visits {
    return new PreviewVisits({ ...fleet, now: this.checks.now }, this.#log);
  }

  override async apply(
    unit: Unit,
    target: RolloutTarget,
    attempt: ApplyAttemptContext,
    run: RunContext,
  ): Promise<VisitResult> {
    const { node } = target;
    const { isCanary, earlierResults = [] } = attempt;
    const [check] = await this.checks.check([node], run, rolesToCheck(unit));
    const read = this.checks.observedFor(unit, node, { ...visitKind(unit, target, isCanary), earlierResults });
    if (read === null || check?.outcome !== null) return notVisited(node, check);

    const mayBeCreated = read.entries.some(isStoppingError) && wasChanged(this.#log, node);
    const observed = mayBeCreated ? compareAfterEarlierChanges(read) : read;
    this.#log.visits.push({ unit: unit.id, observed });

    const outcome = { node, outcome: "converged", message: "" } as const;
    const grade = verificationGradeOfVisit(observed, target, attempt);
    const marker = finishedVisitMarker({
      unit,
      target,
      attempt,
      grade,
      after: observed,
      outcome,
      lost: [],
      acted: false,
      run,
    });
    return { outcome, marker, newReport: this.checks.latest(node, run).newReport, drift: [] };
  }

  override async applyTogether(): Promise<null> {
    return null;
  }

  override requireBackup(unit: Unit, check: NodeCheckResult, run: RunContext): NodeCheckResult {
    const isInstalled = followedBackupsOf(unit).some((backup) => wasVisited(this.#log, check.node, backup));
    return isInstalled ? check : super.requireBackup(unit, check, run);
  }

  override async uploadPayloads(): Promise<void> {}

  override async prepare(): Promise<null> {
    return null;
  }

  override async recheckAndRollBack(): Promise<readonly VisitResult[]> {
    return [];
  }

  override async isServing(name: string, served: ServedRole, run: RunContext): Promise<boolean> {
    return wasVisited(this.#log, name, unitOfOwner(served.role)) || super.isServing(name, served, run);
  }

  override async runOn(on: string, what: string): Promise<null> {
    this.#log.commands.push({ on, what });
    return null;
  }
}

/** Reports no difference for a unit whose visit has been noted, so that the planner continues as after a success. */
class PreviewChecks extends CheckCache {
  readonly #log: PreviewLog;

  constructor(fleet: CheckedFleet, log: PreviewLog) {
    super(fleet);
    this.#log = log;
  }

  override latest(name: string, run: RunContext): NodeCheckResult {
    const check = super.latest(name, run);
    if (check.newReport === null) return check;
    const { report } = check.newReport;
    const items = report.items.filter((item) => !wasVisited(this.#log, name, unitOfItem(item)));
    return { ...check, newReport: { ...check.newReport, report: { ...report, items } } };
  }
}

function wasVisited({ visits }: PreviewLog, node: string, id: string): boolean {
  return visits.some(({ unit, observed }) => unit === id && observed.work.node.name === node);
}

function wasChanged({ visits }: PreviewLog, node: string): boolean {
  return visits.some(
    ({ observed }) =>
      observed.work.node.name === node && observed.entries.some(({ finding }) => finding.verb !== "noop"),
  );
}
