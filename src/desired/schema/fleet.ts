import * as z from "zod";
import { parseDuration } from "../../kit/duration.ts";
import { NOTICES } from "../../model/document/cloud-event.ts";
import { NODE_TRANSPORTS } from "../../model/node/node.ts";
import {
  absolutePath,
  account,
  boolean,
  duration,
  moment,
  name,
  port,
  positiveInteger,
  text,
} from "../../model/scalar.ts";
import { secretRef, secretRefText, secretVariable } from "../../model/secret/secret-ref.ts";
import type { Fleet } from "../desired-state.ts";
import { parcelId } from "./parcel.ts";
import { fleetRollout } from "./rollout.ts";
import { stagesSchema } from "./stages.ts";
import { variables } from "./variables.ts";

/** A git branch name, as far as `git check-ref-format` can be told from the text. */
const branch = z
  .string()
  .regex(
    /^(?!.*(\.\.|\/\/|@\{|\.lock(\/|$)|\/\.))[^\s~^:?*[\\/.-][^\s~^:?*[\\]*(?<![/.])$/,
    "must be a git branch name",
  );

const identity = z.strictObject({
  id: z
    .string()
    .regex(/^[0-9a-f]{16,64}$/, "must be 16 to 64 lower-case hex digits, as rollcall makes them")
    .describe("Which fleet this is. `rollcall init` makes it; a node obeys one fleet."),
  home: z
    .string()
    .regex(
      /^(?!.*\.git$)[\w./~+-]{1,200}$/,
      "must be owner/name on GitHub, or host/path of another remote: no protocol, user, port or .git",
    )
    .optional()
    .describe("Where its repository lives: `owner/name` on GitHub. A copy elsewhere contacts no node."),
});

const fleetKeys = z.strictObject({
  version: z
    .literal("2", { error: "must be 2" })
    .meta({ type: "integer", const: 2, description: "Of this file's format." }),
  fleet: identity.optional().describe("Left out in a fleet that was never changed by a command."),
  generation: positiveInteger.describe("Every change of the fleet raises it: `rollcall generation bump`."),
  observed_branch: branch.default("observed").describe("The branch with the record of what nodes are."),
  defaults: z
    .strictObject({
      user: account.default("deploy").describe("The login on every node that names no other."),
      port: port.prefault("22").describe("The port of SSH."),
      become: z
        .enum(["sudo", "none"])
        .default("sudo")
        .describe("How the login becomes root: `sudo` without a password, or `none` where it is root."),
      transport: z
        .enum(NODE_TRANSPORTS)
        .default("ssh2")
        .describe("How it is reached: `ssh2` in rollcall itself, or `openssh`, the program `ssh`."),
      connect_timeout: durationWithin("10m").prefault("10s").describe("How long a node may take to answer."),
      step_timeout: durationWithin("24h").prefault("180s").describe("How long one step on a node may take."),
      confirm_wait: durationWithin("24h")
        .prefault("3m")
        .describe(
          "A node takes back a change that can cut the way in, unless a new connection confirms it within this time.",
        ),
      visit_timeout: durationWithin("24h")
        .prefault("10m")
        .describe("How long a run waits for one node. The node works on, and a later run reads the result."),
    })
    .prefault({}),
  secrets: z
    .strictObject({
      env: z
        .array(secretVariable)
        .default([])
        .describe("Variables that `secret_ref: env:NAME` may name. `rollcall workflows --write` passes them on."),
      folder: absolutePath
        .refine(
          (path) => !/^\/((proc|sys|dev(?!\/shm\/))(\/|$)|$)/.test(path),
          "must be a folder that holds nothing but secrets",
        )
        .optional()
        .describe("Folder on the runner whose files `secret_ref: file:NAME` may name."),
    })
    .prefault({}),
  ssh_signer: z
    .string()
    .regex(
      /^https:\/\/[\w.-]+(:\d{1,5})?(\/[\w.~-]+)+$/,
      "must be an address such as https://ca.example.org/1.0/ssh/sign",
    )
    .optional()
    .describe("Who signs the SSH key that each run in GitHub makes for itself: see certificates.md."),
  shard_size: positiveInteger
    .optional()
    .describe(
      "For fleets of more than 10,000 nodes: a larger wave is split over jobs of GitHub with about so many nodes each.",
    ),
  rollout: fleetRollout,
  drift: z
    .strictObject({
      heal: boolean.prefault("false").describe("Whether the merge run also undoes what was changed on nodes by hand."),
      alert_after: positiveInteger
        .optional()
        .describe(
          "Number of consecutive audits that must find a difference before one reports it. By default the first does.",
        ),
      ignore: z
        .array(z.strictObject({ host: name, resource: text, reason: text, until: moment }))
        .default([])
        .describe("Differences that do not count for a while: on which node, of which resource, why, until when."),
    })
    .prefault({}),
  agents: z
    .strictObject({
      user: account.default("agents").describe("The login that agents run as, unless one names its own."),
      socket: absolutePath.optional().meta({ deprecated: true }),
      holder: name.optional().meta({ deprecated: true }),
      heartbeat_interval: duration.optional().meta({ deprecated: true }),
      home: absolutePath.default("/var/lib/rollcall-agents").describe("The folder on nodes with their homes."),
    })
    .prefault({}),
  signatures: z
    .enum(["required", "risky", "off"])
    .default("required")
    .describe("Which parcels must be signed by somebody in `roster/allowed_signers`."),
  notify: z
    .strictObject({
      url: z.strictObject({ secret_ref: secretRef }).describe("A webhook that is told of rollouts, as a secret."),
      on: z
        .array(z.enum(NOTICES))
        .default(["paused", "failed", "completed", "incident"])
        .describe("What it is told of."),
    })
    .optional(),
  github: z
    .strictObject({
      deployments: boolean
        .optional()
        .describe("Whether the merge run reports each rollout as a deployment to the environment `fleet`."),
      statuses: boolean.optional().describe("Whether the merge run sets the commit status `rollcall`."),
    })
    .optional()
    .describe("Further reports on GitHub. Run `rollcall workflows --write` after a change, to grant the permissions."),
  migrated: z
    .strictObject({ generation: positiveInteger, remove_on_release: z.array(name).default([]) })
    .optional()
    .meta({ readOnly: true })
    .describe("Written by `rollcall migrate`, and needed to read older commits and nodes. Do not edit it."),
  stages: stagesSchema,
  vars: variables.describe("[Variables](variables.md) of all nodes. They replace the defaults of roles."),
  withdrawn: z
    .array(z.strictObject({ parcel: parcelId, reason: text, by: text, at: moment }))
    .default([])
    .describe("Parcels that go nowhere any more: `rollcall parcel withdraw`."),
});

/** `roster/fleet.yaml` (DESIGN §3); every key but `version` and `generation` has a default. */
export const fleetSchema = fleetKeys.transform(toFleet);

function toFleet(keys: z.output<typeof fleetKeys>): Fleet {
  return {
    generation: keys.generation,
    identity: keys.fleet === undefined ? null : { id: keys.fleet.id, home: keys.fleet.home ?? null },
    observedBranch: keys.observed_branch,
    defaults: {
      user: keys.defaults.user,
      port: keys.defaults.port,
      become: keys.defaults.become,
      transport: keys.defaults.transport,
      connectTimeoutMs: keys.defaults.connect_timeout,
      stepTimeoutMs: keys.defaults.step_timeout,
      confirmWaitMs: keys.defaults.confirm_wait,
      visitTimeoutMs: keys.defaults.visit_timeout,
    },
    secrets: { env: keys.secrets.env, folder: keys.secrets.folder ?? null },
    sshSigner: keys.ssh_signer ?? null,
    shardSize: keys.shard_size ?? null,
    rollout: keys.rollout,
    drift: {
      heal: keys.drift.heal,
      ignore: keys.drift.ignore,
      ...(keys.drift.alert_after && { alertAfter: keys.drift.alert_after }),
    },
    ...(keys.github && { github: keys.github }),
    agents: keys.agents,
    signatures: keys.signatures,
    notify: keys.notify === undefined ? null : { url: secretRefText(keys.notify.url.secret_ref), on: keys.notify.on },
    withdrawn: keys.withdrawn,
    vars: keys.vars,
    stages: keys.stages,
    ...(keys.migrated !== undefined && { removeOnRelease: keys.migrated.remove_on_release }),
  };
}

/** Milliseconds, from a second to `most`: a time-out of nothing fails everything, one of weeks is none. */
function durationWithin(most: string) {
  const limit = parseDuration(most) ?? Number.POSITIVE_INFINITY;
  return duration.refine((milliseconds) => milliseconds >= 1000 && milliseconds <= limit, `must be from 1s to ${most}`);
}
