import * as z from "zod";
import { parseSchedule } from "../../kit/schedule.ts";
import {
  absolutePath,
  account,
  boolean,
  duration,
  fraction,
  moment,
  name,
  positiveInteger,
  text,
  unitIdSchema,
} from "../../model/scalar.ts";
import { FAILURE_POLICIES } from "../../model/upgrade-operation.ts";
import { builtinCheckSchema, shellScriptSchema } from "../../resources/procedure/verify.ts";
import { ARCHITECTURES } from "../../resources/upgrade/artifact.ts";
import { FILES_VERSION } from "../current-files.ts";
import { variableNamesSchema } from "./profile.ts";
import { timeWindowSchema } from "./time-window.ts";

const count = z
  .string()
  .regex(/^(0|[1-9]\d{0,3})$/, "must be a whole number from 0")
  .transform(Number)
  .meta({ type: "integer" });

/** The schema of a parcel's id, which is also its directory name under `parcels/`. */
export const parcelId = z
  .string()
  .regex(/^[A-Za-z0-9][A-Za-z0-9._-]{1,63}$/, "must be 2 to 64 letters, digits, dots, dashes or underscores");

/** The schema of a relative path within a parcel's `payload/` or `templates/` directory. */
const payloadPath = z
  .string()
  .max(1000)
  .regex(/^(?!.*(^|\/)\.{0,2}(\/|$))[^\p{Cc}]+$/u, "must be a plain relative path");

const id = parcelId.describe("Must equal the directory name.");

/** The keys common to all kinds of parcel. */
const shared = {
  start: z
    .enum(["on-merge", "manual"])
    .default("on-merge")
    .describe("manual: it waits for `rollcall rollout start parcel:ID` after the merge."),
  after: z.array(unitIdSchema).default([]).describe("Units that must be applied on a node first."),
  supersedes: z
    .array(parcelId)
    .default([])
    .describe(
      "Older parcels that this one replaces on its targets. They are no longer applied, verified or counted there.",
    ),
};

const repeat = z
  .string()
  .transform((written, context) => {
    const schedule = parseSchedule(written);
    if (!("problem" in schedule)) return schedule;
    context.addIssue({ code: "custom", message: schedule.problem });
    return z.NEVER;
  })
  .optional()
  .describe(
    "Runs the parcel in rounds: at the times of a cron expression (`0 4 * * 2 Europe/Berlin`, in UTC without a zone), or with `manual` at each `rollcall rollout start`.",
  );

const window = timeWindowSchema
  .optional()
  .describe(
    "A maintenance window, such as `Sat-Sun 02:00-05:00 Europe/Berlin`. Outside it, only `apply --unit` starts a node. It replaces `rollout.hours`.",
  );

/** The schema of the map from file names to hashes that `register` appends to a manifest. */
const payload = z.record(payloadPath, z.string().regex(/^sha256:[0-9a-f]{64}$/, "must be sha256: and 64 hex digits"));

/** The schema of `parcels/<id>/parcel.yaml` for `kind: command`. */
export const commandSchema = z.strictObject({
  id,
  title: text.describe("One line for reviewers and for the board."),
  kind: z.literal("command").default("command").describe("Runs once on each target, and is checked by `verify`."),
  targets: z
    .array(text)
    .min(1, "must name a node or a selector")
    .describe(
      "Nodes, or selectors: all, class:NAME, role:NAME, group:NAME, profile:NAME, label:KEY=VALUE. `register` resolves and freezes them; with `repeat`, each round resolves them.",
    ),
  apply: shellScriptSchema.describe(
    "Makes the change. It runs only where verify fails, as root unless run_as names an account.",
  ),
  verify: z
    .union([shellScriptSchema, builtinCheckSchema])
    .describe("A shell command or built-in check that passes only if the change is in place."),
  rollback: shellScriptSchema.optional().describe("Undoes the change. Required for a risky parcel."),
  backup: z
    .array(absolutePath)
    .default([])
    .describe("Files copied to $STATE/before/ on the node before apply, for the rollback to use."),
  on_failure: z
    .enum(["print", "rollback"])
    .default("print")
    .describe("What happens when apply or the verify after it fails: the rollback is printed, or it is run."),
  confirm: boolean
    .prefault("false")
    .describe("true: it may lock rollcall out. The node runs the rollback itself unless a new connection confirms it."),
  run_as: account.optional().describe("The account that runs the steps, with its XDG_RUNTIME_DIR; root when left out."),
  reboot: z
    .enum(["never", "if-needed"])
    .default("never")
    .describe("if-needed: the node is rebooted after apply when the system asks for it, and verified afterwards."),
  risk: z
    .enum(["risky", "safe"])
    .default("risky")
    .describe("safe: all targets in one wave, and no rollback is needed."),
  waves: z
    .strictObject({
      canary: name.optional().describe("The node that goes first."),
      concurrent: boolean.prefault("false").describe("Use two simultaneous canaries, to expose races."),
    })
    .prefault({}),
  repeat,
  window,
  ...shared,
  shell: z.enum(["sh", "bash", "powershell"]).default("sh").describe("The shell that runs the steps."),
  payload: payload.default({}).describe("Every file under payload/ with its hash. `register` writes it."),
});

export type CommandKeys = z.output<typeof commandSchema>;

/** The schema of a parcel manifest with `kind: patch`. */
export const patchSchema = z.strictObject({
  id,
  title: text.optional().describe("One line for reviewers and for the board."),
  kind: z.literal("patch").describe("Installs package updates once on each Linux target."),
  targets: commandSchema.shape.targets,
  updates: z
    .enum(["all", "security"])
    .default("all")
    .describe("security: only packages with a newer version in a security source."),
  exclude: z
    .array(
      z.string().regex(/^[A-Za-z0-9*?][A-Za-z0-9*?+._-]*$/, "must be a package name, in which * and ? are wildcards"),
    )
    .default([])
    .describe(
      "Packages to leave alone, such as `postgresql-*`. Held packages and versions that a role declares are always left alone.",
    ),
  only_tested: boolean
    .prefault("false")
    .describe("true: a later stage installs only the versions that earlier stages have. It needs `stages`."),
  reboot: z
    .enum(["never", "if-needed"])
    .default("if-needed")
    .describe("if-needed: reboot for a newer kernel, or when the system asks for it."),
  restart: z
    .enum(["never", "if-needed"])
    .default("never")
    .describe(
      "if-needed: restart the services of the node's roles that have replaced files loaded. never: only report them.",
    ),
  autoremove: z
    .enum(["never", "kernels", "all"])
    .default("never")
    .describe("kernels: remove old kernels. all: also remove other dependencies that nothing needs or uses any more."),
  timeout: duration.prefault("30m").describe("How long the installation may take on one node."),
  risk: z.enum(["risky", "safe"]).default("risky").describe("safe: all targets in one wave."),
  waves: commandSchema.shape.waves,
  repeat,
  window,
  ...shared,
  payload: payload.default({}).describe("Always empty: a patch ships nothing."),
});

const checksum = z
  .string()
  .regex(/^sha256:[0-9a-f]{64}$/, "must be sha256: and 64 lower-case hex digits, of the file itself");
const address = text.describe("Where the nodes fetch it.");

const strategy = z.strictObject({
  type: z
    .enum(["waves", "rolling", "canary", "all_at_once"])
    .default("waves")
    .describe(
      "waves: as roles. rolling: batch_size nodes at a time. canary: canary_size nodes first, watched twice as long. all_at_once: one wave.",
    ),
  batch_size: positiveInteger.optional().describe("For rolling and canary: nodes per wave. Default: 1."),
  canary_size: positiveInteger.optional().describe("For canary: nodes in the first wave. Default: 1."),
  failure_threshold: fraction
    .optional()
    .describe(
      "The rollout stops when more than this share of the attempted nodes has failed. Default: the fleet's value.",
    ),
  health_wait: duration.optional().describe("How long a node is watched after its start; 60s when left out."),
  force_continue: boolean.optional().describe("For all_at_once: continue despite failures."),
  skip_validation: boolean
    .optional()
    .describe("For all_at_once: skip the health checks. The service must still be running."),
});

/** The schema of a parcel manifest with `kind: upgrade`. */
export const upgradeSchema = z.strictObject({
  id,
  title: text.optional().describe("One line for reviewers; `NAME VERSION` when left out."),
  kind: z.literal("upgrade").describe("A new version of a running service, in place."),
  profile: name.describe("The kind of service: `roster/profiles/NAME.yaml`. Its nodes are the targets, now and later."),
  source_version: z
    .union([text.transform((selector) => [selector]), z.array(text).min(1)])
    .optional()
    .describe("The version, or the versions, that it starts from; a node on another one is skipped. Left out: any."),
  binary_name: text.describe("The file name of the profile's install_target, or the name of its container."),
  target_version: text.describe("The version that runs afterwards, as the profile's version command prints it."),
  target_url: z
    .union([address, z.partialRecord(z.enum(ARCHITECTURES), z.strictObject({ url: address, checksum }))])
    .optional()
    .describe(
      "Where the nodes fetch the binary or its `.tar.gz`, `.tar.xz` or `.zip` archive, or the image of a container by its digest: `registry/image@sha256:…`. One for each machine: `{ amd64: { url, checksum }, arm64: … }`. Left out: only configs change.",
    ),
  target_checksum: checksum
    .optional()
    .describe("The SHA-256 of the file behind target_url. The address of an image holds its own."),
  archive_member: payloadPath
    .optional()
    .describe(
      "The binary's path in the archive, or the last parts of it. Defaults to binary_name. Set it too if the URL has no archive extension.",
    ),
  confirm: boolean
    .prefault("false")
    .describe(
      "true: the new version may lock out SSH. The node rolls back unless a new connection confirms the upgrade.",
    ),
  state_compatibility: z
    .strictObject({
      migration_type: z
        .enum(["none", "compatible", "breaking"])
        .default("none")
        .describe("Whether the old version can read the state that the new one has written."),
      notes: text.optional().describe("Notes for reviewers."),
    })
    .prefault({}),
  recovery_plan: text
    .optional()
    .describe("What to do if the old version can no longer read the data. Required for breaking upgrades."),
  acknowledge_state_risk: boolean.optional().describe("Must be true for breaking upgrades."),
  config_changes: z
    .array(
      z.strictObject({
        path: absolutePath.describe("The file on the node."),
        template: payloadPath.describe("A file under templates/."),
        overrides: variableNamesSchema.describe("Variables of this upgrade, before those of node and profile."),
      }),
    )
    .default([])
    .describe("Config files that change with it."),
  strategy: strategy.optional().describe("The rollout strategy. Default: its group's, or `type: waves`."),
  ...shared,
  payload: payload.default({}).describe("Every file under templates/ with its hash. `register` writes it."),
});

export type UpgradeKeys = z.output<typeof upgradeSchema>;

/** The schema of a parcel manifest with `kind: group`, which runs related upgrades in sequence. */
export const groupSchema = z.strictObject({
  id,
  title: text.optional().describe("One line for reviewers; its components when left out."),
  kind: z.literal("group").describe("Upgrades of several services, one after the other."),
  failure_policy: z
    .enum(FAILURE_POLICIES)
    .describe(
      "When a component fails. partial_ok: those before it stay upgraded. rollback_all: they are rolled back, the last first. manual: an operator decides. Nothing after it begins.",
    ),
  desired_versions: z
    .record(name, text)
    .describe("The version of each component that it leads to: `{ geth: v1.14.0 }`."),
  component_order: z
    .array(
      z.strictObject({
        component: name.describe("Its name in desired_versions."),
        index: count.describe("Its place, from 0."),
        upgrade: parcelId.describe("The parcel of kind upgrade that brings it."),
      }),
    )
    .min(1, "must name a component")
    .describe("The next one begins when the one before is applied and healthy on all its nodes."),
  strategy: strategy.optional().describe("The default strategy of the components."),
  ...shared,
  payload: payload.default({}).describe("Always empty: a group ships nothing."),
});

export type GroupKeys = z.output<typeof groupSchema>;
export type StrategyKeys = z.output<typeof strategy>;

export type ParcelKeys = CommandKeys | z.output<typeof patchSchema> | UpgradeKeys | GroupKeys;
export const PARCEL_KINDS = ["command", "upgrade", "group", "patch"] as const satisfies readonly ParcelKeys["kind"][];

/** The union of all parcel schemas, used to generate the JSON Schema for editors. */
export const parcelSchema = z.union([commandSchema, upgradeSchema, groupSchema, patchSchema]);

/** The schema of `parcels/<id>/registration.yaml`, which `register` writes and the signature does not cover. */
export const registrationSchema = z.strictObject({
  version: positiveInteger
    .refine((version) => version === FILES_VERSION, `must be ${FILES_VERSION}; to read a higher one, update rollcall`)
    .optional()
    .describe("The version of the fleet's files at that time. It decides how templates are rendered, and is signed."),
  generation: positiveInteger.describe("When it was registered. For information only."),
  by: text.describe("Who registered it."),
  at: moment.describe("When."),
  targets: z.array(name).min(1).describe("Nodes, resolved from the manifest's targets and frozen."),
  escapes: z
    .array(z.strictObject({ gate: text, reason: text, by: text }))
    .default([])
    .describe("Overridden registration checks with their reasons, shown wherever the parcel is."),
});
