import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { addressOf } from "../../desired/node-address.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Transport } from "../../ports/transport.ts";

/**
 * Tracks the last known machine id of each node, so that one machine listed under two names is refused even when the
 * names are visited in different runs. Machine ids can be cloned, so a match counts only if the host keys match too.
 */
export class MachineIdIndex {
  readonly #nodes: ReadonlyMap<string, Node>;
  readonly #ofNode = new Map<string, string>();
  readonly #names = new Map<string, Set<string>>();

  constructor(state: DesiredState, { states, reports }: Pick<ObservedState, "states" | "reports">) {
    this.#nodes = new Map(state.nodes.map((node) => [node.name, node]));
    for (const node of state.nodes) {
      const { name } = node;
      const markers = states.get(name)?.markers ?? [];
      // A machine id that was read at an old address may belong to a different machine.
      const hasMoved = markers.some(({ address }) => address !== addressOf(node));
      if (hasMoved) continue;
      this.seen(name, reports.get(name)?.machine_id ?? states.get(name)?.machine_id ?? null);
    }
  }

  seen(node: string, machineId: string | null): void {
    const before = this.#ofNode.get(node);
    if (before !== undefined) this.#names.get(before)?.delete(node);
    this.#ofNode.delete(node);
    if (machineId === null) return;
    this.#ofNode.set(node, machineId);
    this.#names.set(machineId, (this.#names.get(machineId) ?? new Set()).add(node));
  }

  /** Returns the other node names that refer to the same machine, sorted. */
  othersOf(name: string, transport: Pick<Transport, "isSameHost">): readonly string[] {
    const node = this.#nodes.get(name);
    const alike = [...(this.#names.get(this.#ofNode.get(name) ?? "") ?? [])].filter((other) => other !== name).sort();
    return alike.filter((other) => {
      const twin = this.#nodes.get(other);
      return node !== undefined && twin !== undefined && transport.isSameHost(node, twin);
    });
  }
}
