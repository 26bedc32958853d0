import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { ProbeQuery } from "../../model/node/probe.ts";
import type { DeclaredResource } from "../contract.ts";
import type { DataSet, Filling } from "../data/data-set.ts";

/**
 * For a resource that can hold data. Backups, restores and the data ledger ask it what the data is and whether a node has
 * it. `withData` in `data/with-data.ts` adds it to a type.
 */
export interface DataCapability<Resource> {
  /** Returns the name that its data has, or would have. */
  nameOf(resource: Resource): string;
  /** Returns null if the resource is absent, or is no data. */
  setOf(resource: Resource): DataSet | null;
  /** Adds what the data's declaration takes from the other resources of its role. */
  withSiblings?<Same extends Resource>(resource: Same, siblings: readonly DeclaredResource[]): Same;
  /** Returns null if the node cannot tell now. */
  fillingOf(source: string, facts: NodeFacts, resource: Resource): Filling | null;
  /** Returns whether it runs with volumes that only its images declare, or null if the node does not show that. */
  hasImageVolumes?(resource: Resource, facts: NodeFacts): boolean | null;
  /** Returns whether rollcall has deployed the resource on this machine. */
  isDeployed(resource: Resource, facts: NodeFacts): boolean;
  /** Names the writers whose programs these resources of its role replace. No record lists such code. */
  listUnrecordedCode?(
    resource: Resource,
    changed: readonly DeclaredResource[],
    siblings: readonly DeclaredResource[],
  ): readonly string[];
  /** Returns the queries that `describeLeftData` needs. */
  leftDataQueries(resource: Resource): readonly ProbeQuery[];
  /** Describes the undeclared data beside which its first start would be empty, as after a rename, or returns null. */
  describeLeftData(resource: Resource, facts: NodeFacts, isDeclared: (name: string) => boolean): string | null;
  /** Describes such data for the result of a first start, if nothing shows that it is its own. */
  describePossibleRename?(resource: Resource, facts: NodeFacts, isDeclared: (name: string) => boolean): string | null;
}
