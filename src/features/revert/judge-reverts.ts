import type { MergeHistory } from "../../engine/releases/merge-history.ts";
import { cached } from "../../kit/cached.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Ports } from "../../workspace/ports.ts";
import type { EarlierChange } from "../plans/overview/other-changes.ts";
import { revertRange } from "./prepare/revert-range.ts";
import { describeReturnsBelowData } from "./revert-remarks.ts";

export type RevertJudgePorts = Pick<Ports, "repository"> & {
  readonly history: Pick<Ports["history"], "commit" | "merge">;
};

/** Marks a change whose revert on main may start older code on newer data. */
export type RevertJudge = (change: EarlierChange) => Promise<EarlierChange>;

export function createRevertJudge(
  ports: RevertJudgePorts,
  merges: MergeHistory,
  main: { readonly commit: string; readonly observedState: ObservedState },
): RevertJudge {
  const { repository, history } = ports;
  const verdicts = new Map<string | number, Promise<boolean>>();

  const isBelowData = async (change: EarlierChange): Promise<boolean> => {
    const merge = await merges.mergeOfChange(change);
    const now = await repository.at(main.commit);
    const after = await repository.at(merge.after);
    const before = merge.before === null ? undefined : await repository.at(merge.before);
    if (!now || !after || !before) return false;

    // If later changes are in the way, the whole role returns, as it does for a comment.
    const revert = await revertRange(history, now, { before, after }, merge.before);
    if (revert === null || "conflicts" in revert) return false;
    return (await describeReturnsBelowData(ports, { now, writes: revert.writes }, main.observedState)).length > 0;
  };

  return async (change) => {
    const verdict = await cached(verdicts, change.pullRequest ?? change.commit, () => isBelowData(change));
    return verdict ? { ...change, revertsBelowData: true } : change;
  };
}
