import { inParallel } from "../../kit/in-parallel.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import type { Preview, ResourcePreview } from "../../model/node/preview.ts";
import type { PreviewCapability } from "../../resources/capabilities/preview.ts";
import type { BoundResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { missingSecretFinding } from "../../resources/marked-secrets.ts";
import { redactSecretsDeep } from "./masked.ts";
import type { NodeWork } from "./node-work.ts";
import type { NodeObservation } from "./observe-node.ts";
import { showableOutput } from "./program-output.ts";
import type { RunContext } from "./run-context.ts";

/** Asks the nodes what their observed roles would change. This runs code of those roles, so they must come from main. */
export async function previewObservedRoles(
  observations: readonly NodeObservation[],
  run: RunContext,
): Promise<readonly ResourcePreview[]> {
  const works = observations.flatMap((observation) =>
    observation.kind === "observed" ? observation.observed.work : [],
  );
  const previews = await inParallel(works, run.parallel, (work) => previewNode(work, run));
  return previews.flat();
}

async function previewNode(work: NodeWork, run: RunContext): Promise<readonly ResourcePreview[]> {
  const resources = work.roles.filter(({ mode }) => mode === "observe").flatMap((role) => role.resources);

  const previews: ResourcePreview[] = [];
  for (const resource of resources) {
    const capability = resourceType(resource.spec.type).preview;
    if (capability === undefined) continue;

    const preview = redactSecretsDeep(await previewResource(resource, capability, work, run), run.secrets.redact);
    previews.push({ node: work.node.name, role: resource.role, resource: resource.spec.id, ...preview });
  }
  return previews;
}

async function previewResource(
  resource: BoundResource,
  capability: PreviewCapability<BoundResource["spec"]>,
  work: NodeWork,
  run: RunContext,
): Promise<Preview> {
  const failed = (failure: string): Preview => ({ changes: [], unknown: [], failure });
  const lacking = missingSecretFinding(resource);
  if (lacking !== null) return failed(lacking.reasons.join(", "));

  const query = capability.query(resource);
  const answer = await run.transport.observe(work.target, { ...NO_QUERIES, checks: [query] });
  if (answer.kind === "failure") return failed(answer.message);
  const result = answer.facts.checks.get(query.key);
  if (result === undefined) return failed("not-observed");

  const preview = capability.read(result);
  return preview.failure === null ? preview : { ...preview, failure: showableOutput(work, preview.failure) };
}
