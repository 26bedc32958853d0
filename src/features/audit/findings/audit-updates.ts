import type { NodeWork } from "../../../engine/node/node-work.ts";
import type { NodeObservation } from "../../../engine/node/observe-node.ts";
import { mergeQueries } from "../../../model/node/node-query.ts";
import { MAX_LIST_AGE_DAYS, MAX_STORED_NAMES, type PendingUpdates } from "../../../model/observed/pending-updates.ts";
import type { PendingUpdatesByNode } from "../../../observed/pending-updates.ts";
import { describeUnlistedUpdates, readUpdates, updateQueries } from "../../../shell/queries/updates.ts";

/** Makes the round trip of an audit also ask for the node's pending updates. */
export function withUpdateQueries(work: NodeWork, known: PendingUpdatesByNode): NodeWork {
  if (work.node.os !== "linux") return work;
  return { ...work, queries: mergeQueries([work.queries, updateQueries(known.get(work.node.name)?.stamp ?? "")]) };
}

/** Returns the pending updates of the nodes that answered. `known` is what the queries were made with. */
export function observedUpdates(
  observations: readonly NodeObservation[],
  known: PendingUpdatesByNode,
): PendingUpdatesByNode {
  const found = new Map<string, PendingUpdates>();
  for (const observation of observations) {
    if (observation.kind === "left") continue;

    const { work, facts, finishedAt } = observation.observed;
    const before = known.get(work.node.name);
    const answer = readUpdates(facts, before?.stamp ?? "");
    if (answer === null) continue;

    const { updates, listsAt, needsReboot, stamp } = answer;
    const oldCode = describeUnlistedUpdates(answer, MAX_LIST_AGE_DAYS).join("; ");
    const security = (updates ?? []).filter(({ isSecurity }) => isSecurity).map(({ name }) => name);
    const counts =
      updates === null && before !== undefined
        ? { updates: before.updates, security: before.security, security_names: before.security_names }
        : {
            updates: (updates ?? []).filter(({ isPhased }) => !isPhased).length,
            security: security.length,
            security_names: security.slice(0, MAX_STORED_NAMES),
          };

    found.set(work.node.name, {
      ...counts,
      read_at: finishedAt.toISOString(),
      lists_at: listsAt,
      reboot: needsReboot,
      ...(oldCode !== "" && { old_code: oldCode.slice(0, 4000) }),
      stamp,
    });
  }
  return found;
}
