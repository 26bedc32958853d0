import { compareText } from "../kit/compare-text.ts";
import type { ResourceTypeName } from "../model/node/drift-item.ts";
import * as declarable from "./catalogue.ts";
import type { ResourceSpec, ResourceType } from "./contract.ts";
import { factsType } from "./facts/facts.ts";
import { health } from "./health/health.ts";
import { patch } from "./patch/patch.ts";
import { procedure } from "./procedure/procedure.ts";
import { session } from "./session/session.ts";
import { upgrade } from "./upgrade/upgrade.ts";
import { upgradeConfig } from "./upgrade/upgrade-config.ts";

/** What a role's manifest may declare. Schema, docs and JSON Schema follow from it. */
export const RESOURCE_CATALOGUE = (Object.values(declarable) as unknown as ResourceType[]).sort((a, b) =>
  compareText(a.type, b.type),
);

const BY_NAME = new Map<ResourceTypeName, ResourceType>(
  [...RESOURCE_CATALOGUE, health, factsType, procedure, patch, session, upgrade, upgradeConfig].map((type) => [
    type.type,
    type as unknown as ResourceType,
  ]),
);

/** The type of a record that came out of the schema, which admits only types of the catalogue. */
export function resourceType(name: ResourceTypeName): ResourceType {
  const type = BY_NAME.get(name);
  if (type === undefined) throw new Error(`resource type ${name} is not in the catalogue`);
  return type;
}

export const TYPE_NAMES: readonly string[] = [...BY_NAME.keys()];

export function provides(spec: Pick<ResourceSpec, "type">, what: ResourceType["provides"]): boolean {
  return resourceType(spec.type).provides === what;
}
