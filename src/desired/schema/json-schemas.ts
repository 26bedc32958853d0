import * as z from "zod";
import { boardSchema } from "../../model/document/board.ts";
import { planDocumentSchema } from "../../model/document/plan-document.ts";
import { rolloutDocumentSchema } from "../../model/document/rollout-document.ts";
import { driftItemSchema } from "../../model/node/drift-item.ts";
import { fleetSchema } from "./fleet.ts";
import { nodeGroupSchema } from "./group.ts";
import { withJinjaForms } from "./jinja-forms.ts";
import { nodeSchema } from "./node.ts";
import { parcelSchema, registrationSchema } from "./parcel.ts";
import { profileSchema } from "./profile.ts";
import { expansionKeys, wholeRoleSchema } from "./role.ts";

const SCHEMAS = [
  { file: "fleet.json", title: "roster/fleet.yaml", schema: fleetSchema },
  { file: "node.json", title: "roster/nodes/<name>.yaml", schema: nodeSchema },
  { file: "profile.json", title: "roster/profiles/<profile>.yaml", schema: profileSchema },
  { file: "role.json", title: "host-roles/<role>.yaml", schema: wholeRoleSchema },
  { file: "parcel.json", title: "parcels/<id>/parcel.yaml", schema: parcelSchema },
  { file: "group.json", title: "roster/groups/<name>.yaml", schema: nodeGroupSchema },
  { file: "registration.json", title: "parcels/<id>/registration.yaml", schema: registrationSchema },
  { file: "board.v1.json", title: "what `rollcall board --json` prints", schema: boardSchema },
  { file: "plan.v1.json", title: "plan.v1, what `rollcall plan --json` prints", schema: planDocumentSchema },
  {
    file: "drift-item.v2.json",
    title: "drift-item.v2, what reports hold: v1, parcels and agents",
    schema: driftItemSchema,
  },
  {
    file: "rollout.v1.json",
    title: "rollout.v1, what `rollcall rollout get UNIT --json` prints",
    schema: rolloutDocumentSchema,
  },
] as const;

/**
 * JSON Schemas (draft 7) of the files that people write and of the documents that tools read: file name → text. Of files
 * they say what may be written (`mode: "0644"`, `port: 22`), not what becomes of it, and know nothing of what holds across files.
 */
export function jsonSchemas(): ReadonlyMap<string, string> {
  return new Map(
    SCHEMAS.map(({ file, title, schema }) => {
      const { $schema, ...body } = z.toJSONSchema(schema, {
        io: "input",
        target: "draft-7",
        override: forEditors,
      });
      return [
        file,
        `${JSON.stringify({ $schema, title, ...(schema === wholeRoleSchema ? withJinjaForms(body, z.toJSONSchema(expansionKeys, { io: "input", override: forEditors })) : body) }, null, 2)}\n`,
      ];
    }),
  );
}

interface Property {
  type?: unknown;
  pattern?: string | undefined;
  default?: unknown;
}

/** What zod writes as it reads YAML, every scalar a text, becomes what editors and other languages' tools understand. */
export function forEditors({ jsonSchema }: { jsonSchema: Property }): void {
  portablePattern(jsonSchema);
  if (jsonSchema.type === "boolean" && typeof jsonSchema.default === "string")
    jsonSchema.default = jsonSchema.default === "true";
}

/** Classes such as `\p{Cc}` need a flag that other languages' tools do not set. */
function portablePattern(jsonSchema: Property): void {
  if (jsonSchema.pattern === undefined) return;
  jsonSchema.pattern = jsonSchema.pattern.replaceAll("\\p{Cc}", "\\u0000-\\u001f\\u007f-\\u009f");
}
