import { compareText } from "../kit/compare-text.ts";
import type { ProvidedKind } from "./capabilities/provides.ts";
import * as declarable from "./catalogue.ts";
import { certificateOrder } from "./certificate/certificate-order.ts";
import type { ResourceSpec } from "./contract.ts";
import { factsType } from "./facts/facts.ts";
import { health } from "./health/health.ts";
import { KNOWN_TYPES, resourceType } from "./known-types.ts";
import { patch } from "./patch/patch.ts";
import { procedure } from "./procedure/procedure.ts";
import type { ResourceType } from "./resource-type.ts";
import { session } from "./session/session.ts";
import { upgrade } from "./upgrade/upgrade.ts";
import { upgradeConfig } from "./upgrade/upgrade-config.ts";

/** The resource types that a role may declare, sorted by name. Schemas and docs are generated from this list. */
export const RESOURCE_CATALOGUE = (Object.values(declarable) as unknown as ResourceType[]).sort((a, b) =>
  compareText(a.type, b.type),
);

const GENERATED = [health, factsType, procedure, patch, session, upgrade, upgradeConfig, certificateOrder];

for (const type of [...RESOURCE_CATALOGUE, ...GENERATED]) KNOWN_TYPES.set(type.type, type as unknown as ResourceType);

export { resourceType };

export const TYPE_NAMES: readonly string[] = [...KNOWN_TYPES.keys()];

export function resourceProvides(spec: Pick<ResourceSpec, "type">, kind: ProvidedKind): boolean {
  return resourceType(spec.type).provides?.kind === kind;
}

/** Returns the name or path of what a resource creates, if that is of this kind. */
export function providedName(spec: ResourceSpec, kind: ProvidedKind): string | undefined {
  const { provides } = resourceType(spec.type);
  return provides?.kind === kind ? provides.name(spec) : undefined;
}

/** Returns whether a resource is applied once rather than enforced, so that a difference is not a manual change. */
export function appliesOnce({ type }: Pick<ResourceSpec, "type">): boolean {
  return resourceType(type).parcel !== undefined;
}
