import { addToGroup } from "../../kit/add-to-group.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { runningInvocations } from "../../model/node/watched-processes.ts";
import { predecessorsOf } from "../../plan/fleet/companions.ts";
import type { Unit } from "../../units/contract.ts";

/** Remembers where a run has started services, because the services of a later visit may crash until those answer. */
export class StartedServices {
  readonly #unitsByNode = new Map<string, string[]>();

  note(unit: Unit, node: string, before: NodeFacts, after: NodeFacts): void {
    const known = new Set(runningInvocations(before));
    if (runningInvocations(after).some((invocation) => !known.has(invocation)))
      addToGroup(this.#unitsByNode, node, unit.id);
  }

  /** Returns whether the run has started something on this node, or anywhere in a role that the unit follows. */
  precede(unit: Unit, node: string): boolean {
    if (this.#unitsByNode.has(node)) return true;
    const earlier = predecessorsOf(unit);
    return earlier.length > 0 && [...this.#unitsByNode.values()].some((ids) => ids.some((id) => earlier.includes(id)));
  }
}
