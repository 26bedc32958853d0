import { parseUnit } from "../../model/unit.ts";
import { type KeepOffer, refuseRecordedFile } from "../../plan/keep/keep-refusals.ts";
import { manualChangeOf } from "../../plan/keep/manual-change.ts";
import type { NodeFinding } from "../../plan/status/excluded-findings.ts";
import type { WaitingChangeFinder } from "./waiting-change.ts";

/**
 * Decides which findings an audit offers to keep, with every check of `keep` that needs no further visit. The item of a
 * file with secrets has no hash, so it is never offered.
 */
export async function findKeepOffers(
  findings: readonly NodeFinding[],
  findWaitingChange: WaitingChangeFinder,
): Promise<ReadonlyMap<NodeFinding, KeepOffer>> {
  const offers = new Map<NodeFinding, KeepOffer>();
  for (const finding of findings) {
    const { node, unit, item } = finding;
    const change = parseUnit(unit)?.kind === "role" ? manualChangeOf(item) : null;
    if (change === null) continue;
    const why = refuseRecordedFile(item, change)?.why ?? (await findWaitingChange(node, item));
    offers.set(finding, why === null ? { change } : { why });
  }
  return offers;
}
