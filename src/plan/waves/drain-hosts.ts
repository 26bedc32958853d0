import type { DesiredState, Drain, Node, Role } from "../../desired/desired-state.ts";
import { selectorMatchesNode } from "../../desired/selectors.ts";
import { stageOf } from "../../desired/stage-of.ts";
import { unitOfOwner } from "../../model/unit.ts";

export function drainsNode(drain: Drain | undefined, node: Node, { roles }: DesiredState): boolean {
  return drain !== undefined && (drain.only?.some((selector) => selectorMatchesNode(selector, node, roles)) ?? true);
}

/** Returns the load balancers of a stage, or all if it has none, because stages may share one. */
export function preferStage(hosts: readonly Node[], stage: number, { fleet, roles }: DesiredState): readonly Node[] {
  const near = hosts.filter((host) => stageOf(host, fleet.stages, roles) === stage);
  return near.length > 0 ? near : hosts;
}

/** A load balancer that runs a role's drain commands for the nodes of another stage. */
export interface CrossingDrain {
  readonly role: Role;
  readonly host: string;
  readonly hostStage: number;
  readonly nodes: readonly string[];
  readonly nodeStage: number;
}

/** Lists the drains that the files let cross stages, whichever nodes are down now. */
export function listCrossingDrains(state: DesiredState): readonly CrossingDrain[] {
  const { fleet, roles, nodes } = state;
  if (fleet.stages.length < 2) return [];

  const stageOfNode = (node: Node): number => stageOf(node, fleet.stages, roles);
  return [...roles.values()].flatMap((role) => {
    const { drain, name, mode } = role;
    if (drain === undefined || drain.on.length === 0 || mode !== "enforce") return [];

    const hosts = nodes.filter((node) => drain.on.every((selector) => selectorMatchesNode(selector, node, roles)));
    const drained = nodes.filter(
      (node) => selectorMatchesNode(unitOfOwner(name), node, roles) && drainsNode(drain, node, state),
    );
    return [...Map.groupBy(drained, stageOfNode)].flatMap(([nodeStage, own]) =>
      preferStage(hosts, nodeStage, state)
        .map((host) => ({
          role,
          host: host.name,
          hostStage: stageOfNode(host),
          nodes: own.map((node) => node.name),
          nodeStage,
        }))
        .filter(({ hostStage }) => hostStage !== nodeStage),
    );
  });
}
