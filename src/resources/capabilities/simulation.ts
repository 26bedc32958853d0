import type { ReportedFields } from "../../simulation/from-report.ts";
import type { MemoryNode } from "../../simulation/memory-node.ts";

/** For a resource that needs more of a simulated node than an empty machine has. Plans ask it before they compare. */
export interface SimulationCapability<Spec> {
  /**
   * Prepares the node with the resource's preconditions. If `isLeaving`, the resource is newly absent and must be created
   * here so that the plan shows its removal.
   */
  seed?(node: MemoryNode, spec: Spec, isLeaving: boolean): void;
  /**
   * Sets the node to the state that an audit observed. Without this member, the plan repeats the audit's drift item.
   * `params` are those of the action that the audit proposed.
   */
  replay?(node: MemoryNode, declared: ReportedFields, observed: ReportedFields | null, params: ReportedFields): void;
}
