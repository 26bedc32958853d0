import type { EnsuredNetwork } from "../../../model/node/stack-change.ts";
import type { NetworkFact, StackFacts } from "../../../model/node/stack-facts.ts";
import type { ResourceProblem } from "../../contract.ts";
import { resourceError } from "../../paths/path-problems.ts";
import type { ComposeSpec } from "../compose-spec.ts";

function ensuredNetworks({ ensure_networks = {} }: ComposeSpec): readonly EnsuredNetwork[] {
  return Object.entries(ensure_networks).map(([name, settings]) => ({ name, ...settings }));
}

export function missingNetworks(spec: ComposeSpec, stacks: StackFacts | undefined): readonly EnsuredNetwork[] {
  return ensuredNetworks(spec).filter(({ name }) => stacks?.networks?.has(name) !== true);
}

/** Says which network exists with other settings than the stack states, or returns null. */
export function describeDifferingNetwork(spec: ComposeSpec, { networks }: StackFacts): string | null {
  const [first = null] = ensuredNetworks(spec).flatMap((network) => {
    const found = networks?.get(network.name);
    return (found === undefined ? [] : differences(network, found)).map(
      (what) =>
        `the network ${network.name} has ${what}, and its settings cannot be changed; state that under ensure_networks, or use another name`,
    );
  });
  return first;
}

function differences({ subnet, internal, ipv6 }: EnsuredNetwork, found: NetworkFact): readonly string[] {
  return [
    ...(subnet === undefined || found.subnets.includes(subnet)
      ? []
      : [`subnet: ${found.subnets.join(" and ") || "none"}`]),
    ...(internal === undefined || internal === found.internal ? [] : [`internal: ${found.internal}`]),
    ...(ipv6 === undefined || ipv6 === found.ipv6 ? [] : [`ipv6: ${found.ipv6}`]),
  ];
}

/** `external` has the engine's names of the external networks that the stack's services join. */
export function ensuredNetworkProblems(spec: ComposeSpec, external: readonly string[]): readonly ResourceProblem[] {
  const hint =
    external.length === 0
      ? "Declare it with external: true in the Compose file, and let a service join it."
      : `It has ${external.join(", ")}.`;
  return ensuredNetworks(spec)
    .filter(({ name }) => !external.includes(name))
    .map(({ name }) =>
      resourceError("invalid-value", `ensure_networks.${name}`, `the stack joins no external network ${name}`, hint),
    );
}
