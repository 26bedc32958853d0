import type { ProbeQuery } from "../../model/node/probe.ts";
import type { DeclaredResource } from "../contract.ts";

/** Something that must be true of a node for a resource to work, although the resource is as declared. */
export interface Requirement {
  /** A question to which the node answers only if the requirement is not met. */
  readonly query: ProbeQuery;
  /** Turns that answer into the cause and its fix. */
  describe(answer: string): string;
  /** Returns whether applying a resource of another role may meet the requirement. */
  maySupply(other: DeclaredResource): boolean;
  /** Whether something outside git is meant to meet it once the role is applied. It then fails only the audit. */
  readonly awaitsDeployment?: boolean;
}
