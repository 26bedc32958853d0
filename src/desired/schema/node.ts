import * as z from "zod";
import { NODE_OSES, NODE_TRANSPORTS } from "../../model/node/node.ts";
import { account, boolean, hostAddress, moment, name, port, probe, sha256, text, unitId } from "../../model/scalar.ts";
import type { Fleet, Node } from "../desired-state.ts";
import { agentSchema } from "./agent.ts";
import { declaredFacts, variables } from "./variables.ts";

/** Of what is claimed to be in place: a claim says nothing of a later version. */
const unitDigest = z.string().regex(/^[0-9a-f]{12,64}$/, "must be at least the first 12 digits of the unit's digest");

const nodeKeys = z.strictObject({
  name: name.describe("The file's name without its ending."),
  class: name.describe("What kind of machine it is. Waves take one of each kind first, and selectors name it."),
  os: z
    .enum(NODE_OSES)
    .default("linux")
    .describe("macOS nodes run only command parcels. Windows nodes can only be declared and claimed."),
  address: hostAddress.describe("Where SSH finds it. Its host key stands in `roster/known_hosts`."),
  port: port.optional().describe("Where it differs from `defaults` of fleet.yaml, as the next two."),
  user: account.optional().describe("The login."),
  become: z.enum(["sudo", "none"]).optional().describe("How the login becomes root."),
  transport: z.enum(NODE_TRANSPORTS).optional().describe("`ssh2`, or `openssh` for the program `ssh`."),
  jump: name.optional().describe("The node through which it is reached."),
  aliases: z.array(name).default([]).describe("Other names that commands take for it."),
  roles: z.array(name).default([]).describe("Its roles beside `host`, in apply order."),
  profiles: z.array(name).default([]).describe("Kinds of services it runs, for upgrades: `roster/profiles/NAME.yaml`."),
  labels: z.record(name, text).default({}).describe("For selectors: `label:region=eu`."),
  vars: variables.describe(
    "Its [variables](variables.md). They replace those of roles, the fleet and groups. A role without `syntax: jinja` reads them as `{{ node.vars.NAME }}`.",
  ),
  facts: declaredFacts,
  machine_id: sha256.optional().describe("SHA-256 of its /etc/machine-id: another machine at its address is refused."),
  enabled: boolean.optional().meta({ deprecated: true }),
  state: z.enum(["active", "retired"]).optional().meta({ deprecated: true }),
  agents: z.array(agentSchema).default([]).describe("Long-running programs with a terminal, see below."),
  declines: z
    .array(z.strictObject({ unit: unitId, reason: text, by: text, at: moment }))
    .default([])
    .describe("Units that are not for it: `rollcall node decline`."),
  claims: z
    .array(z.strictObject({ unit: unitId, digest: unitDigest.optional(), note: text, by: text, at: moment }))
    .default([])
    .describe("Units in one version that somebody did by hand: `rollcall node claim`."),
  adopt: z
    .strictObject({ reason: text, by: text, at: moment })
    .optional()
    .describe("Takes it over from another fleet: `rollcall node adopt`."),
  down: z
    .strictObject({ reason: text, recheck: probe.default("reachable"), by: text, since: moment })
    .optional()
    .describe("Runs skip it until its recheck passes: `rollcall node down`."),
});

/** A node as its file has it: the fleet's defaults are not filled in yet. */
export type NodeFile = Omit<Node, "port" | "user" | "become" | "transport"> & {
  readonly port: number | null;
  readonly user: string | null;
  readonly become: Node["become"] | null;
  readonly transport: Node["transport"] | null;
};

/** `roster/nodes/<name>.yaml` (DESIGN §3). */
export const nodeSchema = nodeKeys.transform(toNodeFile);

export function withDefaults(node: NodeFile, defaults: Fleet["defaults"]): Node {
  return {
    ...node,
    port: node.port ?? defaults.port,
    user: node.user ?? defaults.user,
    become: node.become ?? defaults.become,
    transport: node.transport ?? defaults.transport,
  };
}

/** Named key by key: to take one out of a copied object costs more than the rest of the check. */
function toNodeFile(keys: z.output<typeof nodeKeys>): NodeFile {
  return {
    name: keys.name,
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
    claims: keys.claims.map((claim) => ({ ...claim, digest: claim.digest ?? "" })),
    ...(keys.enabled === false && { inactive: "disabled" }),
    ...(keys.state === "retired" && { inactive: "retired" }),
    adopt: keys.adopt ?? null,
    down: keys.down ?? null,
  };
}
