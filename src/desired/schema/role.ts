import * as z from "zod";
import { boolean, name, positiveInteger, text } from "../../model/scalar.ts";
import { onlySelectorsSchema } from "../../resources/common-keys.ts";
import { RESOURCE_CATALOGUE } from "../../resources/index.ts";
import { builtinCheckSchema, shellScriptSchema } from "../../resources/procedure/verify.ts";
import { roleRolloutSchema } from "./rollout.ts";
import { drainSchema } from "./stages.ts";
import { variablesSchema, varsSchemaOutline } from "./variables.ts";

const ROLE_KEYS = {
  role: name
    .optional()
    .describe(
      "The file's name without its extension, which is also the default. Nodes list it in `roles:`; every Linux node has `host`.",
    ),
  version: positiveInteger
    .optional()
    .describe(
      "With [derived counters](counters.md), a lower bound. Otherwise it is required, and every change to the role must increment it.",
    ),
  description: text.optional().describe("One line for reviewers and for the board."),
  requires: z.array(name).default([]).describe("Roles that a node must have as well, and that come first."),
  mutually_exclusive: z.array(name).default([]).describe("Roles that cannot be on the same node."),
  mode: z
    .enum(["enforce", "observe"])
    .default("enforce")
    .describe("observe: report differences and change nothing. Imported roles start this way."),
  risk: z
    .enum(["risky", "safe"])
    .default("risky")
    .describe("risky: in waves, a canary first; safe: all nodes at once."),
  on_release: z
    .enum(["keep", "remove"])
    .optional()
    .describe(
      "Changes [what happens](removals.md) to resources that are no longer declared. keep: all but access stays. remove: what rollcall added goes, also packages and empty directories.",
    ),
  reboot: z
    .enum(["never", "if-needed"])
    .optional()
    .describe(
      "if-needed: a node is rebooted in its wave when its system asks for it after the change, and read again.",
    ),
  vars: variablesSchema.describe("Defaults of its [variables](../guides/variables.md)."),
  vars_schema: varsSchemaOutline
    .optional()
    .describe("A [JSON Schema for each variable](templates.md#schemas-of-variables)."),
  rollout: roleRolloutSchema,
  drain: drainSchema,
  health: z
    .array(z.union([shellScriptSchema, ...builtinCheckSchema.options]))
    .default([])
    .describe(
      "Checks that the service works, each a shell command or one of the forms of a parcel's `verify`. A change that makes one fail is rolled back.",
    ),
};

/**
 * The schema of the top level of `host-roles/<role>.yaml`. Each resource is validated separately against its own type,
 * which gives clearer errors than a union.
 */
export const roleSchema = z.strictObject({ ...ROLE_KEYS, resources: z.array(z.unknown()) });

/**
 * The schema of the keys that control a resource's Jinja expansion: conditions, loops, templating and node selectors.
 */
export const expansionKeysSchema = z.looseObject({
  when: z
    .union([text, z.array(text)])
    .optional()
    .describe("A Jinja condition, or a list of them that must all hold."),
  for_each: z
    .union([text, z.array(z.unknown()), z.record(z.string(), z.unknown())])
    .optional()
    .describe("One resource for each `item` of a list. A map gives `item.key` and `item.value`."),
  template: boolean
    .optional()
    .describe("Whether the content is Jinja. By default, inline content and a source that ends in `.j2` are."),
  only: onlySelectorsSchema,
});

export type RoleKeys = z.output<typeof roleSchema>;

type Records = readonly [z.core.$ZodTypeDiscriminable, ...z.core.$ZodTypeDiscriminable[]];

/** The complete role schema, including all resource types, used to generate the JSON Schema. */
export const completeRoleSchema = z.strictObject({
  ...ROLE_KEYS,
  // The cast is safe because every resource schema has a literal `type`, which the catalogue's type cannot express.
  resources: z
    .array(z.discriminatedUnion("type", RESOURCE_CATALOGUE.map((type) => type.schema) as unknown as Records))
    .describe(
      "What a node with this role has, in apply order. Each type has [a page of its own](resources/README.md).",
    ),
});
