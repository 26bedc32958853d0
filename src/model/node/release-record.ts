import * as z from "zod";
import { sha256Hex } from "../../kit/digest.ts";
import { commitId, count, digest, label } from "../recorded-scalar.ts";
import { withoutRevisions } from "../secret/managed-secret.ts";

/** The name of whatever a role's commands without `undo` work on, which includes its data directories. */
export const COMMANDS = "commands";

const codePartSchema = z.object({
  /** A `step` is a command or a job. An `image` may convert data when it starts, and an `other-image` does not. */
  kind: z.enum(["step", "image", "other-image"]),
  /** The command's id or the service's name. */
  name: z.string().max(4200),
  hash: z.string().regex(/^[0-9a-f]{16}$/),
});
export type CodePart = z.output<typeof codePartSchema>;

/** The rotation of a secret in `text` leaves the part as it is. */
export function codePart(kind: CodePart["kind"], name: string, text: string): CodePart {
  return { kind, name, hash: sha256Hex(withoutRevisions(text)).slice(0, 16) };
}

const codeSchema = z.object({
  /** A stack, such as `compose:shop`, or {@link COMMANDS}. */
  data: label,
  parts: z.array(codePartSchema),
});
/** The part of a release that can change some data for good. */
export type Code = z.output<typeof codeSchema>;

const writerSchema = z.object({
  unit: label,
  /** The commit that brought the code, or null if it was not merged. */
  commit: commitId.nullable(),
  /** Orders that commit among others. For unmerged code, it is the generation that main had. */
  generation: count,
  /** Null if only the release is known. It then stands for all code that its commit declares. */
  code: codeSchema.nullable(),
});
/** Code that has run on its data, or may have. */
export type Writer = z.output<typeof writerSchema>;

const releaseSchema = z.object({ digest, unit_digest: digest, commit: commitId.nullable() });
export type PresentRelease = z.output<typeof releaseSchema>;

/** What one role has left on a node. */
export const releaseRecordSchema = z.object({
  /** The release whose steps began last, unless they were completely rolled back. A new machine has none. */
  present: releaseSchema.nullable(),
  /** How many of those steps ran. If that is `unknown`, the node may instead have an earlier release. */
  extent: z.enum(["whole", "partial", "unknown"]),
  /** Data has several writers until a release is whole. */
  writers: z.array(writerSchema),
});
export type ReleaseRecord = z.output<typeof releaseRecordSchema>;

/** A node's record as a run has stored it with the role's marker. */
export const recordCopySchema = releaseRecordSchema.extend({
  /** The hash of the node's own record at that time. It is null if there was none, and absent if the node was not read. */
  seen: digest.nullable().optional(),
  /** What an unfinished visit was going to record. */
  begun: z.object({ present: releaseSchema, writers: z.array(writerSchema) }).optional(),
});
export type RecordCopy = z.output<typeof recordCopySchema>;

/** A line of the record on a node. Its fields replace those of earlier lines, except that `adds` names a further writer. */
export const recordLineSchema = releaseRecordSchema.partial().extend({
  adds: writerSchema.optional(),
  /** The hash of the record that a first line replaces, so that no two visits leave the same text. */
  follows: digest.nullable().optional(),
});
export type RecordLine = z.output<typeof recordLineSchema>;

/** What a node writes to one role's record during a request. */
export interface RecordChange {
  readonly role: string;
  /** Starts the record again before the first step. Later passes of a visit have none. */
  readonly first: RecordLine | null;
  /** The lines that must be on disk before certain steps, by their index. */
  readonly beforeSteps: ReadonlyMap<number, RecordLine>;
  /** Follows the role's steps if all have succeeded. */
  readonly last: RecordLine | null;
  /** What a complete rollback restores. */
  readonly before: ReleaseRecord;
}

export const PARTLY_UNDONE: RecordLine = { extent: "partial" };
