import { cached } from "../../kit/cached.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import type { CompareContext, DeclaredResource, ResourceFinding } from "../contract.ts";
import { brokenFinding, joinWarnings, NOT_IN_FORCE, notYetInForceFinding } from "../not-in-force.ts";
import { containerFileRequirements } from "./container-files.ts";
import { jobRequirements } from "./job-programs.ts";
import { mountRequirements } from "./mounts.ts";
import type { Requirement } from "./requirement.ts";

const MAX_ANSWER_LENGTH = 300;

/** Many nodes share a resource, and each is compared several times. */
const REQUIREMENTS = new WeakMap<DeclaredResource, readonly Requirement[]>();

function requirementsOf(resource: DeclaredResource, siblings: readonly DeclaredResource[]): readonly Requirement[] {
  return cached(REQUIREMENTS, resource, () => [
    ...mountRequirements(resource),
    ...jobRequirements(resource, siblings),
    ...containerFileRequirements(resource, siblings),
  ]);
}

/** Returns the questions that show whether the resources of one role work. */
export function requirementQueries(resources: readonly DeclaredResource[]): readonly ProbeQuery[] {
  return resources.flatMap((resource) => requirementsOf(resource, resources).map(({ query }) => query));
}

/** Returns the finding for a resource that cannot work on this node, or null. */
export function findUnmetRequirement(
  resource: DeclaredResource,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const findings = requirementsOf(resource, context.siblings).map(
    ({ query, describe, maySupply, awaitsDeployment }) => {
      const [answer] = probeAnswerLines(query, facts);
      if (answer === undefined) return null;
      const detail = describe(answer.slice(0, MAX_ANSWER_LENGTH));
      if (awaitsDeployment) return brokenFinding(NOT_IN_FORCE, detail);
      return notYetInForceFinding(context, maySupply, { reason: NOT_IN_FORCE, detail });
    },
  );
  return joinWarnings(findings);
}
