import type { DriftItem } from "../../model/node/drift-item.ts";
import { asCommand } from "../../resources/command/command-spec.ts";
import type { BoundResource, ObservedResourceState, ResourceFinding } from "../../resources/contract.ts";
import { omitSecretRevealingFields } from "../../resources/marked-secrets.ts";

/** Builds the drift item for a report. `at` (RFC 3339) becomes `discovered_at`. */
export function driftItem(of: {
  readonly host: string;
  readonly role: string;
  readonly resource: BoundResource;
  readonly finding: ResourceFinding;
  readonly observed: ObservedResourceState | null;
  readonly at: string;
}): DriftItem {
  const { spec, codeOf } = of.resource.shown ?? of.resource;
  const { derived: _derived, ...declared } = spec;
  const { verb, params, reasons, severity } = of.finding;
  return {
    host: of.host,
    role: of.role,
    resource: { type: spec.type, id: spec.id },
    declared,
    observed: omitSecretRevealingFields(of.resource, of.observed),
    action_to_apply: { verb, params: { ...omitSecretRevealingFields(of.resource, params), reasons } },
    severity,
    ...(codeOf === undefined ? {} : { code: codeOf(of.finding) }),
    idempotent: asCommand(spec)?.idempotent !== false,
    discovered_at: of.at,
  };
}
