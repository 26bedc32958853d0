import { planDocumentOf } from "../../../../src/features/plans/plan-document-of.ts";
import type { PlanDocument } from "../../../../src/model/document/plan-document.ts";
import { memorySimulator } from "../../../../src/simulation/adapters/simulator.ts";
import { eventsOf, overstated, readMachines, removedPaths } from "../exactness.ts";
import { unplanned } from "../foresight.ts";
import type { World } from "./world.ts";

/** Caches scheduled runs by state key (see state-key.ts), so that each state is reconciled only once. */
export class Runs {
  readonly #after = new Map<string, World>();
  readonly #before = new Map<string, World>();
  /** The states whose run stayed within its plan. */
  readonly #planned = new Set<string>();

  /** Returns a private copy of the simulated fleet after the next scheduled run. */
  async after(world: World, key: string): Promise<World> {
    const known = this.#after.get(key) ?? world.clone();
    if (!this.#after.has(key)) {
      this.#before.set(key, world.clone());
      await known.reconcile();
    }
    this.#after.set(key, known);
    return known.clone();
  }

  /** What the next scheduled run does that its plan does not show, and what the plan states that the run omits. */
  async unplanned(world: World, key: string): Promise<readonly string[]> {
    if (this.#planned.has(key)) return [];
    this.#planned.add(key);
    await this.after(world, key);
    // States with the same key may number their versions differently, so the plan is made for the exact state that ran.
    const before = this.#before.get(key) ?? world;
    const unobserved = new Set([...before.changed].map((one) => one.split(" ")[0]));
    const sent = (this.#after.get(key)?.told?.changes ?? []).filter(
      ({ node, steps }) => steps.length > 0 && !unobserved.has(node),
    );
    let breaches: readonly string[] = [];
    if (sent.length === 0) return breaches;
    await before.clone().ask(async (ports) => {
      const planned = await planDocumentOf(
        { ...ports, history: { commit: async () => undefined }, simulator: memorySimulator, open: null },
        { base: null, scheduleMs: null },
      );
      if ("refusal" in planned) throw new Error(planned.refusal.message);
      breaches = [...unplanned(planned.document, sent), ...inexact(planned.document, before, this.#after.get(key))];
      return { exitCode: 0, document: planned.document, text: () => "" };
    });
    if (breaches.length > 0) this.#planned.delete(key);
    return breaches;
  }
}

/** A plan cannot be exact about a run that fails, is held, or meets a node that is off or has changed unobserved. */
function inexact({ statements = [] }: PlanDocument, before: World, after: World): readonly string[] {
  const isDisturbed = before.off.size > 0 || before.changed.size > 0 || before.isFrozen || !before.secret.isGiven;
  if (isDisturbed || after.told?.result?.exitCode !== 0) return [];

  const due = statements.filter(({ when }) => when === "now");
  const [earlier, later] = [before, after].map(({ nodes }) => readMachines(nodes, removedPaths(due)));
  return overstated(due, eventsOf(earlier, later, after.told.changes));
}
