import type { NodeFacts } from "../model/node/node-facts.ts";
import type { ResourceFinding } from "./contract.ts";
import type { ReasonDoc } from "./resource-docs.ts";
import { unsatisfiableFinding } from "./unsatisfiable.ts";

export const DNF5_REASON: ReasonDoc = {
  codes: ["dnf5"],
  severity: "error",
  means: "the node has dnf 5, with which rollcall cannot guard or roll back a transaction; use a `command` there",
};

/** Replaces a finding that would run dnf with an error if the node has dnf 5, whose output and locks differ from dnf 4. */
export function refuseDnf5(finding: ResourceFinding | null, { identity }: NodeFacts): ResourceFinding | null {
  return finding !== null && finding.verb !== "noop" && identity.has.has("dnf5")
    ? unsatisfiableFinding("dnf5")
    : finding;
}
