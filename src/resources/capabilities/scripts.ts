import type { ReviewableScript } from "../contract.ts";

/**
 * For a resource that runs shell from the repository. Plans ask it to show every script to reviewers, and validation
 * asks it to analyze the checks that an audit runs.
 */
export interface ScriptsCapability<Spec> {
  /** Returns every shell script that the resource may run on a node. */
  runs(spec: Spec): readonly ReviewableScript[];
  /** Returns the commands that every check runs, by manifest key, or as `KEY.NAME` for the members of a map. */
  auditChecks?(spec: Spec): Readonly<Record<string, string>>;
}
