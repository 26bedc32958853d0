import type { DesiredState } from "../../../desired/desired-state.ts";
import { selectorMatchesNode } from "../../../desired/selectors.ts";
import { stageOf } from "../../../desired/stage-of.ts";
import { addToGroup } from "../../../kit/add-to-group.ts";
import { cached } from "../../../kit/cached.ts";
import type { DeclaredResource } from "../../../resources/contract.ts";
import { isLocalHost } from "./machine-layout.ts";
import {
  identifiersOf,
  type NodeVersion,
  type NodeVersions,
  resourcesOfNode,
  wordsOfResource,
} from "./node-versions.ts";

/** Finds the nodes that a node works with. */
export class NodePeers {
  readonly #nodes: readonly NodeVersions[];
  readonly #byIdentifier = new Map<string, NodeVersions[]>();
  readonly #matches = new Map<DesiredState, Map<string, readonly NodeVersions[]>>();
  readonly #mentions = new Map<DeclaredResource, readonly NodeVersions[]>();

  constructor(nodes: readonly NodeVersions[]) {
    this.#nodes = nodes;
    for (const nodeVersions of nodes)
      for (const identifier of new Set(nodeVersions.all.flatMap(({ node }) => identifiersOf(node))))
        if (!isLocalHost(identifier)) addToGroup(this.#byIdentifier, identifier, nodeVersions);
  }

  /** Returns the nodes that no similar node can replace: its jump host, and the other members of its clusters. */
  required(nodeVersions: NodeVersions): readonly NodeVersions[] {
    return nodeVersions.all.flatMap((version) => {
      const { node, units, state } = version;
      const clusters = units.filter(({ name }) => state.roles.get(name)?.rollout.firstInstall !== undefined);
      const members = clusters.flatMap(({ unit }) => this.#inSameStage(version, [unit]));
      const jump = node.jump === null ? [] : this.#matching(state, [node.jump], null);
      return [...jump, ...members];
    });
  }

  /** Returns the nodes that its resources name, that drain it, or whose roles go before its own. */
  used(node: NodeVersions): readonly NodeVersions[] {
    const byRollout = node.all.flatMap((version) =>
      version.units.flatMap(({ name }) => {
        const role = version.state.roles.get(name);
        const selectors = [role?.drain?.on ?? [], ...(role?.rollout.after ?? []).map((unit) => [unit])];
        return selectors.flatMap((all) => (all.length === 0 ? [] : this.#inSameStage(version, all).slice(0, 1)));
      }),
    );
    return [...new Set([...this.named(node), ...byRollout])];
  }

  /** Returns the nodes whose name or address appears in its resources. */
  named(node: NodeVersions): readonly NodeVersions[] {
    return resourcesOfNode(node).flatMap((resource) =>
      cached(this.#mentions, resource, () =>
        wordsOfResource(resource).flatMap((word) => this.#byIdentifier.get(word) ?? []),
      ),
    );
  }

  #inSameStage({ node, state }: NodeVersion, selectors: readonly string[]): readonly NodeVersions[] {
    return this.#matching(state, selectors, stageOf(node, state.fleet.stages, state.roles));
  }

  /** Returns the nodes that fit all selectors in one version of the fleet, and are in the stage unless that is null. */
  #matching(state: DesiredState, selectors: readonly string[], stage: number | null): readonly NodeVersions[] {
    const { roles, fleet } = state;
    const fits = (other: NodeVersion): boolean =>
      other.state === state &&
      selectors.every((selector) => selectorMatchesNode(selector, other.node, roles)) &&
      (stage === null || stageOf(other.node, fleet.stages, roles) === stage);
    const known = cached(this.#matches, state, () => new Map<string, readonly NodeVersions[]>());
    return cached(known, `${stage} ${selectors.join(" ")}`, () => this.#nodes.filter(({ all }) => all.some(fits)));
  }
}
