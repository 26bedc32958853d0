import * as z from "zod";
import { formatTimestamp } from "../../kit/format-timestamp.ts";
import { abbreviateList } from "../../kit/text.ts";
import type { AgingKind } from "./contract.ts";

/** The strongest proof comes first. `claimed` rests on a person's word, and is never added to the others. */
export const BACKUP_STATES = ["checked", "drilled", "backed-up", "claimed", "not-backed-up"] as const;

/** For data whose backup nobody expects of this node. */
export const NEVER_OVERDUE = "9999-12-31T00:00:00.000Z";

/** The node lists the mounts of a service without any file as `SERVICE:TARGET (empty)`. */
export const EMPTY_MARK = " (empty)";

export interface BackupDetails {
  readonly state: (typeof BACKUP_STATES)[number];
  readonly backed_up_at: string | null;
  readonly drilled_at: string | null;
  /** Why the last backup or drill failed. */
  readonly failure: string | null;
  /** The tool that is claimed, or what needs attention without being a failure, such as a drill that did not run. */
  readonly note: string | null;
  /** The writable storage that no backup covers. */
  readonly uncovered: readonly string[];
  /** Set if the failure is only that the role says nothing about some of that storage. */
  readonly is_unclassified?: true | undefined;
}

const text = z.string().max(1000);

/** The backups of a node's stacks and directories. */
export const backups: AgingKind<BackupDetails> = {
  title: "Backups",
  noun: "backup",
  lapse: "not successful",
  label: "data",
  metric: {
    name: "rollcall_backup_timestamp_seconds",
    help: "When a stack or directory was last backed up, or 0 if rollcall knows of no backup.",
    labels: ({ state }) => ({ state }),
  },
  fields: (time) => ({
    state: z.enum(BACKUP_STATES),
    backed_up_at: time.nullable(),
    drilled_at: time.nullable(),
    failure: text.nullable(),
    note: text.nullable(),
    uncovered: z.array(text),
    is_unclassified: z.literal(true).optional(),
  }),
  time: ({ backed_up_at }) => backed_up_at ?? new Date(0).toISOString(),
  variant: ({ state, failure, note, uncovered }) => JSON.stringify([state, failure, note, uncovered]),
  remark: ({ state, note }) => (state === "claimed" ? null : note),
  describe: ({ name, nodes, overdue, details: [oldest] }) => {
    const { failure } = oldest;
    const uncovered = oldest.uncovered.filter((key) => !key.endsWith(EMPTY_MARK));
    const empty = oldest.uncovered.filter((key) => key.endsWith(EMPTY_MARK)).map((key) => key.replace(EMPTY_MARK, ""));
    const missed = "two scheduled backups have passed without one that succeeded";
    return [
      `${name} on ${nodes} ${describeState(oldest)}`,
      ...(uncovered.length === 0 ? [] : [`not backed up: ${abbreviateList(uncovered)}`]),
      ...(empty.length === 0 ? [] : [`no file in ${abbreviateList(empty)}`]),
      ...(overdue ? [failure ?? `${missed}; see systemctl status rollcall-backup there`] : []),
    ].join("; ");
  },
};

function describeState({ state, backed_up_at, drilled_at, note }: BackupDetails): string {
  if (state === "claimed") return `is claimed to be backed up by ${note}`;

  const remark = note === null ? "" : `; ${note}`;
  if (backed_up_at === null) return `is not backed up${remark}`;
  const proof = drilled_at === null ? "" : `, and ${state} ${formatTimestamp(drilled_at)}`;
  return `was backed up ${formatTimestamp(backed_up_at)}${proof}${remark}`;
}
