import type { StatedFact } from "../../model/aging/aging-facts.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { BoundResource, ResourceSpec } from "../contract.ts";

/** For a resource that has something to report although it matches its node. The engine asks it when it records a visit. */
export interface ReportingCapability<Spec extends ResourceSpec> {
  /** Returns what the result of a successful apply must tell the operator. */
  remarks?(resource: BoundResource<Spec>, facts: NodeFacts): readonly string[];
  /** Returns what the resource's step has changed, if only the node can tell. It is asked after a failure too. */
  changes?(spec: Spec, facts: NodeFacts): string | null;
  /** Returns what the node must renew by itself, and by when. The board, the audit, its issue and the metrics show it. */
  agingFacts?(resource: BoundResource<Spec>, facts: NodeFacts): readonly StatedFact[];
}
