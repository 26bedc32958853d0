import { stableJson } from "../kit/stable-json.ts";
import type { Code, Writer } from "./node/release-record.ts";

/** The code that one commit declares for a role, by today's names of the nodes. */
export interface CommitCode {
  readonly commit: string;
  readonly generation: number;
  readonly byNode: ReadonlyMap<string, readonly Code[]>;
}

/** What a command has read from main's history about one role, so that moves can be judged without git. */
export interface CodeHistory {
  /** The commits of writers, with today's peers. One that main's history lacks is null. */
  readonly writers: ReadonlyMap<string, CommitCode | null>;
  /** For each writer whose commit main lacks, a commit of main with the same release. {@link placementKey} gives the keys. */
  readonly placed?: ReadonlyMap<string, CommitCode>;
  /** Other commits of main, oldest first. They are read only if a decision needs them. */
  readonly earlier: readonly CommitCode[];
  /** The release that `revert` would restore, if there is one. */
  readonly reverted: CommitCode | null;
}

export function placementKey(node: string, writer: Writer): string {
  return `${node} ${stableJson(writer)}`;
}
