import type { FileContent } from "../../model/file-content.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { SecretTextQuery } from "../../model/node/node-query.ts";
import type { BoundResource, ResourceFinding, ResourceSpec } from "../contract.ts";

/** For a resource whose change is shown as the diff of one file. Plans and checks ask it, and never show a secret. */
export interface DiffCapability<Spec extends ResourceSpec> {
  /** Returns the path of that file. Secrets appear in the diff as references. */
  path(spec: Spec): string;
  /** Returns the future content of the file, for types where that differs from the resource's own content. */
  content?(resource: BoundResource<Spec>, facts: NodeFacts): FileContent | null;
  /**
   * For a file whose content on the node is never shown, returns a stand-in that differs from the declaration in the same
   * places and has none of the node's values, or null. `resource` has references in place of its secrets.
   */
  maskedContent?(resource: BoundResource<Spec>, finding: ResourceFinding, facts: NodeFacts): string | null;
  /** Returns a query that reads the file without transferring its secrets, or null if it has no secrets. */
  secretText?(resource: BoundResource<Spec>): SecretTextQuery | null;
}
