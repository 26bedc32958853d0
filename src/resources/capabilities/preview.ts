import type { CheckFact } from "../../model/node/node-facts.ts";
import type { CheckQuery } from "../../model/node/node-query.ts";
import type { Preview } from "../../model/node/preview.ts";
import type { BoundResource, ResourceSpec } from "../contract.ts";

/** For a resource whose changes only its own code can tell. `check --preview` asks it, and only about merged files. */
export interface PreviewCapability<Spec extends ResourceSpec> {
  /** Returns the check that runs that code without changing the node. */
  query(resource: BoundResource<Spec>): CheckQuery;
  read(result: CheckFact): Preview;
}
