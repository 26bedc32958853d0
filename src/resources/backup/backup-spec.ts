import * as z from "zod";
import { parseDuration } from "../../kit/duration.ts";
import { plural } from "../../kit/text.ts";
import { duration } from "../../model/scalar.ts";
import { secretRef, secretRefText } from "../../model/secret/secret-ref.ts";
import { commonKeys, environmentName, presenceSchema, singleLineSchema, withDefaultId } from "../common-keys.ts";
import type { ResourceSpec } from "../contract.ts";
import type { BackupSettings } from "../data/data-set.ts";

const secret = z.strictObject({ secret_ref: secretRef.transform(secretRefText) });
const value = z.union([singleLineSchema, secret]);

export const DAY_MS = 86_400_000;
export const DEFAULTS = { schedule: "02:30", retentionMs: 30 * DAY_MS, stallMs: 30_000 } as const;

/** A duration that may also have weeks and years. */
const retention = z
  .string()
  .transform((written, context) => {
    const inDays = written.replace(/(\d+)([wy])/g, (_, count, unit) => `${count * (unit === "w" ? 7 : 365)}d`);
    const milliseconds = parseDuration(inDays);
    if (milliseconds !== undefined) return milliseconds;
    context.addIssue({ code: "custom", message: "must be a duration such as 30d, 8w or 1y" });
    return z.NEVER;
  })
  .meta({ pattern: "^([0-9]+(ms|s|m|h|d|w|y))+$" });

export const backupSchema = z
  .strictObject({
    type: z.literal("backup"),
    ...commonKeys,
    repository: singleLineSchema
      .regex(
        /^(\/|[a-z][a-z0-9]*:)./,
        "must be an absolute path, or an address such as s3:https://HOST/BUCKET or sftp:USER@HOST:/PATH",
      )
      .refine(
        (text) => !/:\/\/[^/]*:[^/]*@/.test(text),
        "must not contain a password; pass that under env as a secret, such as RESTIC_REST_PASSWORD",
      )
      .optional()
      .describe(
        "An address of restic's, or a directory. Each node has its own repository below it, under its first name.",
      ),
    password: value
      .optional()
      .describe("Encrypts the repositories. Without it, nobody can restore them, so keep a copy elsewhere."),
    env: z
      .record(environmentName, value)
      .optional()
      .describe("Further variables for restic, such as `AWS_ACCESS_KEY_ID`: name → value, or `{ secret_ref: … }`."),
    schedule: z
      .string()
      .regex(/^(hourly|daily|([01]?\d|2[0-3]):[0-5]\d)$/, 'must be hourly, daily, or a time of day such as "02:30"')
      .transform((written) => (written === "daily" ? DEFAULTS.schedule : written.padStart(5, "0")))
      .optional()
      .describe(
        "`hourly`, `daily`, or a time of day in the node's time zone. Each node adds its own delay of up to 30 minutes. Default: `daily`, which is 02:30.",
      ),
    retention: retention
      .optional()
      .describe("How long a backup is kept at least, such as 90d, 8w or 1y. Default: 30d."),
    max_stall: duration
      .optional()
      .describe(
        "How long the writers of a stack or directory may stall. After that they continue, and that backup fails. Default: 30s.",
      ),
    external: singleLineSchema
      .max(100)
      .optional()
      .describe(
        "Instead of all the keys above: the name of another tool that backs the node up. Its backups are only claimed.",
      ),
    state: presenceSchema.describe("absent: removes the timer and the node's copy of the secrets. The snapshots stay."),
  })
  .transform(withDefaultId);

export type BackupSpec = z.output<typeof backupSchema>;

function intervalOf({ schedule = DEFAULTS.schedule }: BackupSpec): number {
  return schedule === "hourly" ? DAY_MS / 24 : DAY_MS;
}

function describeDestination({ repository, retention = DEFAULTS.retentionMs }: BackupSpec): string {
  return `${repository} for ${plural(Math.floor(retention / DAY_MS), "day")}`;
}

/** Returns the settings that the node's script reads. `keep` is the number of scheduled backups within the retention. */
export function settingsOf(spec: BackupSpec): string {
  const { retention = DEFAULTS.retentionMs, max_stall: stall = DEFAULTS.stallMs } = spec;
  const keep = Math.ceil(retention / intervalOf(spec));
  return `retention ${Math.ceil(retention / 1000)}\nkeep ${keep}\nstall ${Math.ceil(stall / 1000)}`;
}

/** Returns how a resource backs its node up, or null if it does not. */
export function backupSettingsOf(spec: ResourceSpec): BackupSettings | null {
  const backup = spec.type === "backup" ? (spec as BackupSpec) : undefined;
  if (backup === undefined || backup.state === "absent") return null;
  return backup.external === undefined
    ? { intervalMs: intervalOf(backup), destination: describeDestination(backup) }
    : { external: backup.external };
}
