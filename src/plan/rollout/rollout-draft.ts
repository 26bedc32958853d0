import type { Failure, OpenVisit, Rollout, RolloutNode } from "./rollout.ts";

/** A rollout while it is being folded: it may be written, so that a fold of 10,000 nodes copies none of them twice. */
export type RolloutDraft = { -readonly [Key in keyof Rollout]: Rollout[Key] } & {
  skipped: Set<string>;
  succeeded: Map<string, string | null>;
  failures: Map<string, Failure>;
  openVisits: Map<string, OpenVisit>;
  /** By node: its last visit. */
  begun: Map<string, { readonly run: string; readonly address: string }>;
  /** Nodes that are to be tried again; the waves that were formed last may not have them. */
  due: Set<string>;
  nodes: Map<string, RolloutNode>;
  escapes: Rollout["escapes"][number][];
  ignored: Rollout["ignored"][number][];
  supersededBy: string | null;
  /** What was asked last of each node that ever was in a wave. */
  digests: Map<string, string>;
};
