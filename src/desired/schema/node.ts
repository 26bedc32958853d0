import * as z from "zod";
import { NODE_OSES, NODE_TRANSPORTS } from "../../model/node/node.ts";
import {
  account,
  boolean,
  hostAddress,
  moment,
  name,
  port,
  probe,
  sha256,
  text,
  unitIdSchema,
} from "../../model/scalar.ts";
import type { Fleet, Node } from "../desired-state.ts";
import { agentSchema } from "./agent.ts";
import { declaredFactsSchema, variablesSchema } from "./variables.ts";

/** The `digest` of a claim that covers every version of its unit. */
export const ANY_DIGEST = "any";

/** The schema of the digest prefix that ties a claim to one version of a unit. */
const unitDigest = z
  .string()
  .regex(/^([0-9a-f]{12,64}|any)$/, "must be at least the first 12 digits of the unit's digest, or any");

const nodeKeys = z.strictObject({
  name: name.describe("Must equal the file name without its extension."),
  class: name.describe("The kind of machine, used to choose canaries and in selectors."),
  source: name
    .optional()
    .describe(
      "The list from which [`node sync`](../guides/generated-nodes.md) sets its address, class, labels and host key.",
    ),
  os: z
    .enum(NODE_OSES)
    .default("linux")
    .describe("macOS nodes run only command parcels. Windows nodes can only be declared and claimed."),
  address: hostAddress.describe("Host name or IP address. Its host key must be in `roster/known_hosts`."),
  port: port.optional().describe("The SSH port. This key and the next three override `defaults` in fleet.yaml."),
  user: account.optional().describe("The SSH user."),
  become: z.enum(["sudo", "none"]).optional().describe("How to become root."),
  transport: z.enum(NODE_TRANSPORTS).optional().describe("The SSH client."),
  jump: name.optional().describe("Another node to use as a jump host."),
  aliases: z.array(name).default([]).describe("Other names that commands accept."),
  roles: z.array(name).default([]).describe("Its roles in addition to `host`. To order them, give a role `requires`."),
  profiles: z.array(name).default([]).describe("Kinds of services it runs, for upgrades: `roster/profiles/NAME.yaml`."),
  labels: z.record(name, text).default({}).describe("For selectors: `label:region=eu`."),
  vars: variablesSchema.describe(
    "Its [variables](../guides/variables.md). They replace those of roles, the fleet and groups.",
  ),
  facts: declaredFactsSchema,
  machine_id: sha256.optional().describe("SHA-256 of its /etc/machine-id: another machine at its address is refused."),
  enabled: boolean
    .optional()
    .describe("`false`: no command contacts it, and its changes stay pending. Unlike `down`, this does not end."),
  state: z
    .enum(["active", "retired"])
    .optional()
    .describe("`retired`: it stays in the roster, but no command contacts it, and no unit targets it."),
  agents: z.array(agentSchema).default([]).describe("Long-running programs with a terminal, see below."),
  declines: z
    .array(z.strictObject({ unit: unitIdSchema, reason: text, by: text, at: moment }))
    .default([])
    .describe("Units that it does not get: `rollcall node decline`."),
  claims: z
    .array(z.strictObject({ unit: unitIdSchema, digest: unitDigest, note: text, by: text, at: moment }))
    .default([])
    .describe(
      "Versions of units that were applied by hand: `rollcall node claim`. `digest: any` covers every version.",
    ),
  leftovers: z
    .record(name, z.record(z.string(), z.enum(["keep", "remove"], { error: "must be keep or remove" })))
    .default({})
    .describe(
      "Answers about [resources that are no longer declared](removals.md), by role and id: `rollcall node leftover`.",
    ),
  adopt: z
    .strictObject({ reason: text, by: text, at: moment })
    .optional()
    .describe("Takes it over from another fleet: `rollcall node adopt`."),
  down: z
    .strictObject({ reason: text, recheck: probe.default("reachable"), by: text, since: moment })
    .optional()
    .describe(
      "Set by `rollcall node down`. Runs [skip the node](../reference/nodes.md#exceptions) for at most 30 days.",
    ),
});

/** A parsed node file, before the fleet's defaults are applied. */
export type NodeFile = Omit<Node, "port" | "user" | "become" | "transport"> & {
  readonly port: number | null;
  readonly user: string | null;
  readonly become: Node["become"] | null;
  readonly transport: Node["transport"] | null;
};

/** The schema of `roster/nodes/<name>.yaml`. */
export const nodeSchema = nodeKeys.transform(toNodeFile);

export function withFleetDefaults(node: NodeFile, defaults: Fleet["defaults"]): Node {
  return {
    ...node,
    port: node.port ?? defaults.port,
    user: node.user ?? defaults.user,
    become: node.become ?? defaults.become,
    transport: node.transport ?? defaults.transport,
  };
}

/**
 * Converts parsed keys to a `NodeFile`. Fields are copied individually, because a rest pattern is slower than the
 * validation itself.
 */
function toNodeFile(keys: z.output<typeof nodeKeys>): NodeFile {
  return {
    name: keys.name,
    ...(keys.source !== undefined && { source: keys.source }),
    class: keys.class,
    os: keys.os,
    address: keys.address,
    port: keys.port ?? null,
    user: keys.user ?? null,
    become: keys.become ?? null,
    transport: keys.transport ?? null,
    jump: keys.jump ?? null,
    aliases: keys.aliases,
    roles: keys.roles,
    profiles: keys.profiles,
    labels: keys.labels,
    vars: keys.vars,
    groups: [],
    facts: keys.facts,
    machineId: keys.machine_id ?? null,
    agents: keys.agents,
    declines: keys.declines,
    // Claims match by prefix, so an empty digest covers every version.
    claims: keys.claims.map((claim) => ({ ...claim, digest: claim.digest === ANY_DIGEST ? "" : claim.digest })),
    ...(keys.enabled === false && { inactive: "disabled" }),
    ...(keys.state === "retired" && { inactive: "retired" }),
    leftovers: keys.leftovers,
    adopt: keys.adopt ?? null,
    down: keys.down ?? null,
  };
}
