import * as z from "zod";
import { duration, name, text } from "../../model/scalar.ts";
import type { Stage } from "../desired-state.ts";

export const stagesSchema = z
  .array(
    z
      .strictObject({
        name: name.describe("Shown in plans and on the board."),
        match: z
          .array(text)
          .default([])
          .describe(
            "Selectors that must all fit. A node is in the first stage that fits, and the last stage takes the rest.",
          ),
        soak: duration.optional().describe("How long a change must stay healthy here before the next stage opens."),
        approval: z.literal("manual").optional().describe("The stage waits for `rollcall rollout promote`."),
      })
      .transform(
        ({ name, match, soak = 0, approval }): Stage => ({
          name,
          match,
          soakMs: soak,
          needsApproval: approval === "manual",
        }),
      ),
  )
  .default([])
  .describe("[Stages](../guides/rollouts.md#stages) that every change passes in order.");

const command = z
  .string()
  .max(4000)
  .regex(/^[^\0]*\S[^\0]*$/, "must be a command");

export const drainSchema = z
  .strictObject({
    on: z
      .array(text)
      .default([])
      .describe("Selectors, which must all fit, of the nodes that run the commands. Default: the drained node."),
    only: z
      .array(text)
      .min(1, "must name a node or a selector")
      .optional()
      .describe("Drains only the nodes that fit one of these selectors, such as label:env=production. Default: all."),
    out: command.describe("Takes `$NODE` out of service, and returns once its requests have finished."),
    in: command.describe("Puts `$NODE` back. Both commands must be safe to repeat."),
  })
  .optional()
  .describe("Takes a node [out of service](../guides/draining.md) while it is changed.");
