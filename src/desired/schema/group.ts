import * as z from "zod";
import { name, text, wholeNumber } from "../../model/scalar.ts";
import { declaredFactsSchema, variablesSchema } from "./variables.ts";

/** `roster/groups/<name>.yaml`: roles, variables and facts that several nodes share. */
export const nodeGroupSchema = z.strictObject({
  description: text.optional().describe("One line for readers."),
  match: z
    .array(
      z
        .string()
        .regex(
          /^(all|class:.+|label:[^=]+=.*)$/,
          "must be all, class:NAME or label:KEY=VALUE; list names under nodes:",
        ),
    )
    .default([])
    .describe("A node that fits all of these is a member: `all`, `class:NAME`, `label:KEY=VALUE`."),
  nodes: z.array(name).default([]).describe("Further members, by name."),
  priority: wholeNumber
    .prefault("0")
    .describe("Where two groups of a node disagree, the higher one wins. Equal priorities make that an error."),
  roles: z.array(name).default([]).describe("Roles of every member, in addition to those that the node lists."),
  vars: variablesSchema.describe("Variables of the members. They replace those of roles and of the fleet."),
  facts: declaredFactsSchema,
});

export type NodeGroup = z.output<typeof nodeGroupSchema>;
