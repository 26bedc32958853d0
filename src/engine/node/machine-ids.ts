import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { addressOf } from "../../desired/node-address.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Transport } from "../../ports/transport.ts";

/**
 * Which machine each node is, as it was last read: one machine under two names is refused before anything is done to either
 * (DESIGN §3), also when the two are not looked at in the same run. A machine id is a machine's own word, which another may
 * copy, so that it counts only where the host keys do not tell the two apart (DESIGN §7).
 */
export class Machines {
  readonly #nodes: ReadonlyMap<string, Node>;
  readonly #ofNode = new Map<string, string>();
  readonly #names = new Map<string, Set<string>>();

  constructor(state: DesiredState, { states, reports }: Pick<ObservedState, "states" | "reports">) {
    this.#nodes = new Map(state.nodes.map((node) => [node.name, node]));
    for (const node of state.nodes) {
      const { name } = node;
      const markers = states.get(name)?.markers ?? [];
      // Who answered at another address says nothing of who answers at this one.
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

  /** Other names of a node's machine, sorted. */
  othersOf(name: string, transport: Pick<Transport, "isSameHost">): readonly string[] {
    const node = this.#nodes.get(name);
    const alike = [...(this.#names.get(this.#ofNode.get(name) ?? "") ?? [])].filter((other) => other !== name).sort();
    return alike.filter((other) => {
      const twin = this.#nodes.get(other);
      return node !== undefined && twin !== undefined && transport.isSameHost(node, twin);
    });
  }
}
