import * as z from "zod";
import { boolean } from "../model/scalar.ts";

/**
 * A stable identifier within a role's manifest, one line of text; every type fills in `type:name-or-path` when none is
 * written (DESIGN §3.2).
 */
const resourceId = z
  .string()
  .max(4200)
  .regex(/^[^\s\p{Cc}]([^\p{Cc}]*[^\s\p{Cc}])?$/u, "must be one line of text")
  .optional()
  .describe("Name of the resource within its role. Default: type and name or path, such as `file:/etc/motd`.");

/** On which nodes of the role it is asked for; `desired` takes it off the record, which says what is asked. */
const onlyFor = z
  .array(z.string().min(1))
  .min(1, "must name a node or a selector")
  .optional()
  .describe(
    "Only for these of the role's nodes: names, class:NAME, role:NAME or label:KEY=VALUE, such as label:debian=12. Default: all.",
  );

export const presence = z
  .enum(["present", "absent"], { error: "must be present or absent" })
  .default("present")
  .describe("Whether it exists.");

const confirm = boolean
  .optional()
  .describe(
    "true: it may lock rollcall out. The node takes the change back unless a new connection confirms it. Understood without it for sshd, network, firewall, sudo, PAM and keys.",
  );

/** The keys that every type of a role has. */
export const commonKeys = { id: resourceId, confirm, only: onlyFor };
