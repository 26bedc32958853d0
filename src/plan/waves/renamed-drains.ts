import type { DesiredState, Role } from "../../desired/desired-state.ts";
import { formerNames } from "../../desired/former-names.ts";
import type { Availability } from "./availability.ts";

/** A drain that tells load balancers a node's new name, which they may not know yet. */
export interface RenamedDrain {
  readonly node: string;
  readonly formerName: string;
  readonly role: Role;
  readonly hosts: readonly string[];
}

/** `$NODE_ADDRESS` does not change with the name. */
const USES_NAME = /\bNODE\b/;

/** Lists the drains of the nodes that were renamed since `base`. */
export function listRenamedDrains(
  state: DesiredState,
  base: DesiredState,
  availability: Availability,
): readonly RenamedDrain[] {
  const known = new Set(base.nodes.map(({ name }) => name));
  return [...formerNames(state.nodes, (name) => known.has(name))].flatMap(([node, formerName]) =>
    [...state.roles.values()].flatMap((role) => {
      const { name, drain } = role;
      if (drain === undefined || !USES_NAME.test(`${drain.out} ${drain.in}`)) return [];
      if (!availability.pool(name, node).includes(node)) return [];

      const hosts = availability.hosts(role, node);
      return hosts.length === 0 ? [] : { node, formerName, role, hosts };
    }),
  );
}
