import type { Role } from "../../../desired/desired-state.ts";
import { type ComposeSpec, modelOf } from "../../../resources/compose/compose-spec.ts";
import { findStack } from "../../../resources/compose/find-stack.ts";
import { composeMap } from "../../../resources/compose/project/compose-value.ts";
import { engineName } from "../../../resources/compose/project/service-inputs.ts";
import { isEngineResource } from "../machine/engine-resources.ts";
import type { JoinedNetwork } from "./proxy-networks.ts";
import type { ReadProject } from "./read-project.ts";

/** What must exist before a stack can start on a new machine. */
export interface StackNeeds {
  readonly requires: readonly string[];
  /** The settings of each network under `ensure_networks`. */
  readonly networks: ReadonlyMap<string, Readonly<Record<string, string | true>>>;
}

export const NO_NEEDS: StackNeeds = { requires: [], networks: new Map() };

const BUILT_IN = new Set(["bridge", "host", "none"]);

/** Returns the engine's names of the networks that a project's files declare. */
export function networksNamedBy({ running: { name }, value }: ReadProject): readonly string[] {
  return Object.keys(composeMap(value.networks)).map((key) => engineName({ name, value }, "networks", key));
}

function externalNetworksOf(stack: ComposeSpec): readonly string[] {
  const joined = modelOf(stack).claims.flatMap(({ networks }) => networks);
  return [...new Set(joined.flatMap(({ name, isExternal }) => (isExternal && !BUILT_IN.has(name) ? name : [])))];
}

/** `roles` are those that the node has so far, and `projects` all that were read. */
export function findStackNeeds(
  stack: ComposeSpec,
  roles: readonly Pick<Role, "name" | "mode" | "resources">[],
  found: readonly JoinedNetwork[],
  projects: readonly ReadProject[],
): StackNeeds {
  const joined = found.filter(({ name }) => externalNetworksOf(stack).includes(name));
  // A role that only observes holds back those that require it as soon as it differs, which must not happen by chance.
  const creators = roles.filter(
    ({ mode, resources = [] }) =>
      mode === "enforce" && joined.some(({ project }) => project !== stack.name && findStack(resources, project ?? "")),
  );

  const engines = roles.filter(({ mode, resources = [] }) => {
    const own = resources.filter(({ spec }) => isEngineResource(spec.id));
    return own.length > 0 && (mode === "enforce" || own.length === resources.length);
  });

  const handMade = joined.filter(({ project, driver }) => project === null && driver === "bridge");
  return {
    requires: [...new Set([...engines, ...creators].map(({ name }) => name))],
    networks: new Map(handMade.map((network) => [network.name, settingsOf(network, projects)])),
  };
}

/** Docker usually chooses the subnet, and would choose another on a new machine. It is stated only if a project names it. */
function settingsOf(
  { subnets, isInternal, hasIpv6, definedBy }: JoinedNetwork,
  projects: readonly ReadProject[],
): Readonly<Record<string, string | true>> {
  const subnet = subnets.find((candidate) => !candidate.includes(":"));
  const prefix = subnet?.replace(/(\.0)*\/\d+$/, ".") ?? "";
  const texts = projects.flatMap(({ sources, variables }) => [
    ...Array.from(sources.values(), ({ text }) => text),
    ...variables.values(),
  ]);

  return {
    ...(subnet !== undefined && texts.some((text) => text.includes(prefix)) && { subnet }),
    ...(isInternal && { internal: true }),
    ...(hasIpv6 && { ipv6: true }),
    ...(definedBy !== undefined && { defined_by: definedBy }),
  };
}

/** Returns the external networks of these stacks that none of them creates. */
export function findMissingNetworks(stacks: readonly ComposeSpec[]): readonly string[] {
  const created = stacks.flatMap((stack) => [
    ...Object.keys(stack.ensure_networks ?? {}),
    ...modelOf(stack).objects.flatMap(({ kind, name }) => (kind === "network" ? name : [])),
  ]);
  return [...new Set(stacks.flatMap(externalNetworksOf))].filter((name) => !created.includes(name));
}
