import { inParallel } from "../../kit/in-parallel.ts";
import { type DriftIgnoreMatcher, driftIgnoreMatcher } from "../../plan/status/ignored-drift.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import { hasSelfCheck, recordSelfCheck, type UnitChange } from "../node/self-check.ts";
import type { CheckCache, CheckedFleet } from "./check-cache.ts";

/** Refreshes the lists of the visited nodes that check themselves, once for each wave. */
export class SelfCheckRecords {
  readonly #checks: CheckCache;
  readonly #ignores: DriftIgnoreMatcher;
  /** For each visited node with a self-check, what this run has released or restored there. */
  readonly #changes = new Map<string, Map<string, UnitChange>>();
  readonly #due = new Set<string>();

  constructor({ state, now }: CheckedFleet, checks: CheckCache) {
    this.#checks = checks;
    this.#ignores = driftIgnoreMatcher(state.fleet.drift.ignore, now);
  }

  noteVisit(after: ObservedNode, unit: string, change: UnitChange | null): void {
    if (!hasSelfCheck(after)) return;
    const { name } = after.work.node;
    const changes = this.#changes.get(name) ?? new Map<string, UnitChange>();
    if (change !== null) changes.set(unit, change);
    this.#changes.set(name, changes);
    this.#due.add(name);
  }

  /** The node's list already has the version that was rolled back. */
  noteLateRollback(node: string, unit: string): void {
    if (this.#changes.get(node)?.set(unit, "restored") !== undefined) this.#due.add(node);
  }

  async record(run: RunContext): Promise<void> {
    const names = [...this.#due];
    this.#due.clear();
    await inParallel(names, run.parallel, async (name) => {
      // A drain command discards the check that ended the visit.
      if (this.#checks.observation(name) === undefined) await this.#checks.check([name], run, new Set());
      const check = this.#checks.observation(name);
      if (check?.kind === "observed")
        await recordSelfCheck(check.observed, this.#ignores, run, this.#changes.get(name) ?? new Map());
    });
  }
}
