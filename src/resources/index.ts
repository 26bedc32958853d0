import type { ResourceTypeName } from "../model/node/drift-item.ts";
import { command } from "./command/command.ts";
import type { ResourceType } from "./contract.ts";
import { directory } from "./directory/directory.ts";
import { env } from "./env/env.ts";
import { file } from "./file/file.ts";
import { health } from "./health/health.ts";
import { packageType } from "./package/package.ts";
import { patch } from "./patch/patch.ts";
import { procedure } from "./procedure/procedure.ts";
import { session } from "./session/session.ts";
import { systemdUnit } from "./systemd-unit/systemd-unit.ts";
import { upgrade } from "./upgrade/upgrade.ts";
import { upgradeConfig } from "./upgrade/upgrade-config.ts";
import { user } from "./user/user.ts";

/** What a role's manifest may declare. Schema, docs and JSON Schema follow from it. */
export const RESOURCE_CATALOGUE = [packageType, file, directory, systemdUnit, env, command, user] as const;

const BY_NAME = new Map<ResourceTypeName, ResourceType>(
  [...RESOURCE_CATALOGUE, health, procedure, patch, session, upgrade, upgradeConfig].map((type) => [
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
