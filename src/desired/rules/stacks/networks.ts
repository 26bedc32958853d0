import { ownerOf } from "../../../model/unit.ts";
import { modelOf } from "../../../resources/compose/compose-spec.ts";
import { BASE_ROLE } from "../../roles/roles-of.ts";
import {
  findCreatingCommands,
  type NodeDeclarations,
  type PlacedResource,
  type PlacedService,
  type StackProblem,
} from "./placed-service.ts";

export const BUILT_IN_NETWORKS = new Set(["bridge", "host", "none", "podman"]);

/** Finds the external networks that nothing on the node creates before a stack joins them. */
export function findNetworkProblems(node: NodeDeclarations): readonly StackProblem[] {
  return node.services.flatMap(({ at, stack, claims }) =>
    claims.networks.flatMap(({ name, isExternal }): readonly StackProblem[] => {
      if (!isExternal || BUILT_IN_NETWORKS.has(name)) return [];

      const creators = findCreators(name, node);
      const earlier = rolesBefore(at.role.stem, node);
      if (creators.some(({ role }) => earlier.has(role.stem))) return [];

      const joins = `${stack.name} joins the external network ${name}`;
      const creator = creators[0]?.role.stem;
      const problem =
        creator === undefined
          ? {
              message: `${joins}, which nothing creates`,
              hint: `Fix its name, or give the stack ensure_networks: { ${name}: {} }. Otherwise a rebuilt node lacks it.`,
            }
          : {
              message: `${joins}, which the role ${creator} may create only later`,
              hint: `Add ${creator} to this role's requires.`,
            };
      return [{ at, code: "network-missing", ...problem }];
    }),
  );
}

/**
 * Returns the stacks that create a network, and the commands that seem to. Compose refuses a network of its project that
 * something else has created, so a stack that defines it must come first, unless `defined_by` names it.
 */
function findCreators(network: string, { resources, services }: NodeDeclarations): readonly PlacedResource[] {
  const defining = services.filter(({ stack }) =>
    modelOf(stack).objects.some(({ kind, name }) => kind === "network" && name === network),
  );
  const ensuring = services.filter(({ stack }) => Object.hasOwn(stack.ensure_networks ?? {}, network));
  const labelling = ensuring.filter(({ stack }) =>
    defining.some((owner) => stack.ensure_networks?.[network]?.defined_by?.startsWith(`${owner.stack.name}/`)),
  );
  const stacks = defining.length > 0 ? [...defining, ...labelling] : ensuring;
  return [...stacks.map(({ at }) => at), ...findCreatingCommands("network", network, resources)];
}

/** Returns a role with those that a new node gets before it. */
function rolesBefore(role: string, { roles }: NodeDeclarations): ReadonlySet<string> {
  const names = new Set([role, BASE_ROLE]);
  for (const name of names) {
    const file = roles.find(({ stem }) => stem === name)?.value;
    for (const earlier of [...(file?.requires ?? []), ...(file?.rollout.after ?? []).map(ownerOf)]) names.add(earlier);
  }
  return names;
}

/** Finds the names that lead to services of two stacks, because a container gets the answers of all its networks. */
export function findAmbiguousNames({ services }: NodeDeclarations): readonly StackProblem[] {
  const members = services.flatMap((service) =>
    service.claims.networks.map(({ name: network, aliases }) => ({ service, network, aliases })),
  );
  return [...Map.groupBy(members, ({ network }) => network).values()].flatMap((own) => {
    const uses = own.flatMap((member) => namesOf(member).map((name) => ({ name, member })));
    const byName = Map.groupBy(uses, ({ name }) => name);
    return [...findRepeatedNames(byName), ...own.flatMap((caller) => findShadowedDependencies(caller, byName))];
  });
}

interface Member {
  readonly service: PlacedService;
  readonly network: string;
  readonly aliases: readonly string[];
}

/** The members of one network that answer to each name. */
type MembersByName = ReadonlyMap<string, readonly { readonly member: Member }[]>;

function namesOf({ service, aliases }: Member): readonly string[] {
  return [...new Set([service.model.name, ...aliases])];
}

/** Many stacks call their service `app`. That is harmless if each also has a name of its own on the network. */
function findRepeatedNames(byName: MembersByName): readonly StackProblem[] {
  const hasOwnName = (member: Member): boolean => namesOf(member).some((name) => byName.get(name)?.length === 1);
  return [...byName].flatMap(([name, [first, ...others]]) =>
    others.flatMap(({ member: later }) => {
      const earlier = first?.member;
      if (earlier === undefined || earlier.service.stack.name === later.service.stack.name) return [];
      if ([earlier, later].every((member) => member.service.model.name === name && hasOwnName(member))) return [];
      return {
        at: later.service.at,
        code: "ambiguous-service",
        message: `${earlier.service.label} and ${later.service.label} both answer to ${name} on the network ${later.network}`,
        hint: "Rename one, or give each its own alias on that network, and call only those.",
      };
    }),
  );
}

function findShadowedDependencies({ service, network }: Member, byName: MembersByName): readonly StackProblem[] {
  return service.model.dependsOn.flatMap((name) => {
    const other = byName.get(name)?.find(({ member }) => member.service.stack.name !== service.stack.name)
      ?.member.service;
    if (other === undefined) return [];
    return {
      at: service.at,
      code: "ambiguous-service",
      message: `${service.label} depends on ${name}, but ${other.label} answers to that name on the network ${network}`,
      hint: `Take ${other.label} off that network, or rename one of the two.`,
    };
  });
}
