import type { NodeFacts } from "../../../model/node/node-facts.ts";
import { plannedContainers } from "../../../model/node/planned-container.ts";
import type { ProbeQuery } from "../../../model/node/probe.ts";
import { takeoverQuery } from "../../../shell/compose/project/preview-project.ts";
import type { DeclaredResource, ResourceFinding } from "../../contract.ts";
import { declaredPath } from "../../paths/declared-path.ts";
import { type ComposeSpec, modelOf, placeOf } from "../compose-spec.ts";
import { stackOnNode } from "./stack-state.ts";
import { isTakeover } from "./takeover.ts";

interface Difference {
  readonly resource: DeclaredResource;
  readonly finding: ResourceFinding;
}

const ATTRIBUTES: ReadonlySet<string> = new Set(["owner", "group", "mode", "acl"]);

/** Returns whether a stack's change is a takeover in which only Compose could find a container to replace. */
export function plansToKeepContainers({ name }: ComposeSpec, finding: ResourceFinding, facts: NodeFacts): boolean {
  const containers = plannedContainers(finding);
  const adoptsAll = containers.length > 0 && containers.every(({ action }) => action === "adopt");
  return adoptsAll && isTakeover(stackOnNode(name, facts));
}

/**
 * Returns the query that tells whether such a takeover replaces a container. Compose answers for the files that the node
 * has now, so it is null if one of these differences changes what Compose reads.
 */
export function askAboutTakeover(spec: ComposeSpec, differences: readonly Difference[]): ProbeQuery | null {
  if (differences.some((difference) => changesProject(spec, difference))) return null;
  return takeoverQuery({ ...placeOf(spec), profiles: spec.profiles ?? [] });
}

function changesProject(spec: ComposeSpec, { resource, finding }: Difference): boolean {
  const { sources, readVariables, variableFiles } = modelOf(spec);
  const path = declaredPath(resource) ?? "";
  const { vars } = finding.params;

  const isOnlyInterpolated = path === `${spec.directory}/.env` && !variableFiles.includes(path);
  if (isOnlyInterpolated && Array.isArray(vars)) return vars.some((name) => readVariables.includes(String(name)));
  return sources.includes(path) && finding.verb !== "noop" && !finding.reasons.every((why) => ATTRIBUTES.has(why));
}
