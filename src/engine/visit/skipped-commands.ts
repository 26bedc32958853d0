import { type DriftReport, driftStats } from "../../model/node/drift-report.ts";
import { resourceType } from "../../resources/index.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import type { ConvergeResult } from "./converge-node.ts";

/** Tracks the commands that a run expected to need, but that earlier steps made unnecessary. */
export class SkippedCommands {
  readonly #keys = new Set<string>();

  noteVisit(before: ObservedNode, { after, ran }: ConvergeResult): void {
    if (after === null || ran === undefined) return;
    for (const { role, resource, finding } of before.entries) {
      const { id, type } = resource.spec;
      if (finding.verb !== "run" || resourceType(type).sideEffects?.mayCreateAnything !== true || ran.includes(id))
        continue;
      if (!after.entries.some((entry) => entry.resource.spec.id === id))
        this.#keys.add(`${before.work.node.name} ${role.name} ${id}`);
    }
  }

  /** Removes them from a report of the time before the change, whose items would otherwise count as done. */
  removeFrom(report: DriftReport): DriftReport {
    if (report.stage !== "before") return report;
    const items = report.items.filter(({ role, resource }) => !this.#keys.has(`${report.host} ${role} ${resource.id}`));
    return { ...report, items, stats: driftStats(items) };
  }
}
