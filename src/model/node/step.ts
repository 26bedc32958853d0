import { sha256Hex } from "../../kit/digest.ts";
import type { FileContent } from "../file-content.ts";

/** `command`: a failed command ends a script. `pipe`: so does one inside a pipe. */
export type StopsAt = "command" | "pipe";

/** A user-supplied shell command to run on a node, with its environment. */
export interface StepText {
  readonly run: string;
  readonly shell: "sh" | "bash";
  /** Without it, only the last exit status counts. */
  readonly stopsAt?: StopsAt;
  /** The user to run as, or null for root. */
  readonly runAs: string | null;
  /** The value of `$PARCEL`, which also names the directory `$STATE`. */
  readonly parcel: string;
  /** The value of `$NODE`. */
  readonly node: string;
  /** The files available under `$PAYLOAD`, or null if the parcel ships none. */
  readonly payload: Payload | null;
  /** The value of `$ROUND_START`, which only the steps of a recurring parcel have. */
  readonly roundStart?: number;
}

/** Files that are uploaded to a node before a step runs, into a directory named after their digest. */
export interface Payload {
  readonly digest: string;
  readonly files: readonly { readonly name: string; readonly content: FileContent }[];
}

/** Builds a payload from files, or returns null if there are none. */
export function payloadOf(files: Payload["files"]): Payload | null {
  if (files.length === 0) return null;
  const lines = files.map(({ name, content }) => `${content.sha256} ${name}`).sort();
  return { digest: sha256Hex(lines.join("\n")), files };
}
