import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { stableJson } from "../../kit/stable-json.ts";
import type { Assignment } from "../../units/contract.ts";
import { comparedAssignmentsOf } from "../../units/index.ts";

/** Finds one unit's assignments in an earlier desired state, by the names that the nodes have on main. */
export class AssignmentIndex {
  readonly #state: DesiredState;
  readonly #unit: string;
  readonly #current: ReadonlyMap<string, Node>;
  readonly #earlier: ReadonlyMap<string, Node>;

  constructor(state: DesiredState, unit: string, current: ReadonlyMap<string, Node>) {
    this.#state = state;
    this.#unit = unit;
    this.#current = current;
    this.#earlier = new Map(state.nodes.flatMap((node) => [...node.aliases, node.name].map((name) => [name, node])));
  }

  of(name: string): Assignment | undefined {
    const node = this.#node(name);
    const assignment = node && comparedAssignmentsOf(node, this.#state).find(({ unit }) => unit === this.#unit);
    return node && assignment && { ...assignment, node, isPinned: true };
  }

  /** Returns the assignment of some node, to stand in for one that joined later. */
  any(): Assignment | undefined {
    return this.#state.nodes.map(({ name }) => this.of(name)).find(Boolean);
  }

  /** Returns whether the unit was declared for the node, with the name, address and facts that it has now. */
  describesSameMachine(name: string): boolean {
    const identity = (node: Node | undefined): string => stableJson([node?.name, node?.address, node?.facts]);
    return identity(this.#node(name)) === identity(this.#current.get(name)) && this.of(name) !== undefined;
  }

  #node(name: string): Node | undefined {
    const names = [name, ...(this.#current.get(name)?.aliases ?? [])];
    return names.map((name) => this.#earlier.get(name)).find((node) => node !== undefined);
  }
}
