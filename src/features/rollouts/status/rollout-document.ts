import type { RolloutDocument } from "../../../model/document/rollout-document.ts";
import type { Rollout } from "../../../plan/rollout/rollout.ts";
import type { Unit } from "../../../units/contract.ts";

/**
 * Builds the output of `rollout get --json`. `current` is whether main declares this version, and `about` is the unit
 * as declared there.
 */
export function rolloutDocument(rollout: Rollout, current: boolean | null, about: Unit | undefined): RolloutDocument {
  const { id, unit, digest, round, state, reason, generation, commit, strategy, wave, reasons } = rollout;
  const group = about?.kind === "upgrade" && about.group ? { id: about.group.id, index: about.group.index } : null;
  const targets = new Map(rollout.targets.map((target) => [target.node, target]));
  return {
    title: about?.title ?? "",
    group,
    notes: [...(about?.notes ?? [])],
    id,
    unit,
    digest,
    current,
    round,
    state,
    reason,
    generation,
    commit,
    created_by: rollout.createdBy,
    created_at: rollout.createdAt,
    strategy,
    wave,
    waves: rollout.waves.map((nodes) => [...nodes]),
    reasons: { ...reasons, warnings: [...reasons.warnings] },
    forced: rollout.forced,
    accepted_already_true: rollout.acceptsAlreadyTrue,
    restart_requested: rollout.restartRequested === true,
    nodes: [...rollout.nodes.values()].flatMap((node) => {
      const target = targets.get(node.node);
      return target === undefined
        ? []
        : [{ ...target, ...node, skipped: rollout.skipped.has(node.node) ? ("signal" as const) : null }];
    }),
    left_out: rollout.leftOut.map((skipped) => ({ ...skipped })),
    escapes: rollout.escapes.map((override) => ({ ...override })),
    ignored: rollout.ignored.map((signal) => ({ ...signal })),
    last_seq: rollout.lastSeq,
    last_at: rollout.lastAt,
  };
}
