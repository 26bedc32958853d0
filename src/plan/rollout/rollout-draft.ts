import type { OpenVisit, Rollout, RolloutFailure, RolloutNode, StopRemark } from "./rollout.ts";

/** A mutable rollout used while replaying its log, which avoids copying 10,000 nodes for each event. */
export type RolloutDraft = { -readonly [Key in keyof Rollout]: Rollout[Key] } & {
  skipped: Set<string>;
  stopped: Map<string, StopRemark>;
  succeeded: Map<string, string | null>;
  /** The digest with which each node last succeeded. */
  succeededDigests: Map<string, string>;
  failures: Map<string, RolloutFailure>;
  openVisits: Map<string, OpenVisit>;
  /** The run and address of each node's last visit. */
  begun: Map<string, { readonly run: string; readonly address: string }>;
  /** The nodes to retry, which may not be in the latest waves. */
  due: Set<string>;
  nodes: Map<string, RolloutNode>;
  escapes: Rollout["escapes"][number][];
  ignored: Rollout["ignored"][number][];
  supersededBy: string | null;
  /** The latest digest for every node that was ever in a wave. */
  digests: Map<string, string>;
};
