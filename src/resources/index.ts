import { compareText } from "../kit/compare-text.ts";
import type { ResourceTypeName } from "../model/node/drift-item.ts";
import * as declarable from "./catalogue.ts";
import { certificateOrder } from "./certificate/certificate-order.ts";
import type { ResourceSpec, ResourceType } from "./contract.ts";
import { factsType } from "./facts/facts.ts";
import { health } from "./health/health.ts";
import { patch } from "./patch/patch.ts";
import { procedure } from "./procedure/procedure.ts";
import { session } from "./session/session.ts";
import { upgrade } from "./upgrade/upgrade.ts";
import { upgradeConfig } from "./upgrade/upgrade-config.ts";

/** The resource types that a role may declare, sorted by name. Schemas and docs are generated from this list. */
export const RESOURCE_CATALOGUE = (Object.values(declarable) as unknown as ResourceType[]).sort((a, b) =>
  compareText(a.type, b.type),
);

const BY_NAME = new Map<ResourceTypeName, ResourceType>(
  [...RESOURCE_CATALOGUE, health, factsType, procedure, patch, session, upgrade, upgradeConfig, certificateOrder].map(
    (type) => [type.type, type as unknown as ResourceType],
  ),
);

/** Returns the resource type with this name. Throws for an unknown name, which validation rules out. */
export function resourceType(name: ResourceTypeName): ResourceType {
  const type = BY_NAME.get(name);
  if (type === undefined) throw new Error(`resource type ${name} is not in the catalogue`);
  return type;
}

export const TYPE_NAMES: readonly string[] = [...BY_NAME.keys()];

export function resourceProvides(spec: Pick<ResourceSpec, "type">, what: ResourceType["provides"]): boolean {
  return resourceType(spec.type).provides === what;
}
