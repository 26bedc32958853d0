import type { DesiredState } from "../../desired/desired-state.ts";
import { formatCommand } from "../../model/next-step.ts";
import { parseUnit } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { isAdoptedBy } from "../../plan/keep/adopted-drift.ts";
import { type KeepOffer, refuseRecordedFile } from "../../plan/keep/keep-refusals.ts";
import { resourcesOn } from "../../plan/keep/kept-writes.ts";
import { manualChangeOf } from "../../plan/keep/manual-change.ts";
import type { NodeFinding } from "../../plan/status/excluded-findings.ts";
import type { Repository } from "../../ports/repository.ts";
import { asReportedFields } from "../../simulation/from-report.ts";
import { waitingChangeFinder } from "./waiting-change.ts";

/**
 * Decides which findings an audit offers to keep, with every check of `keep` that needs no further visit. The item of a
 * file with secrets has no hash, so it is never offered.
 */
export async function findKeepOffers(
  repository: Pick<Repository, "at">,
  { state, observedState }: { readonly state: DesiredState; readonly observedState: ObservedState },
  findings: readonly NodeFinding[],
): Promise<ReadonlyMap<NodeFinding, KeepOffer>> {
  const findWaitingChange = waitingChangeFinder(repository, state, observedState);
  const nodes = new Map(state.nodes.map((node) => [node.name, node]));
  const offers = new Map<NodeFinding, KeepOffer>();
  for (const finding of findings) {
    const { unit, item } = finding;
    const node = nodes.get(finding.node);
    const change = parseUnit(unit)?.kind === "role" ? manualChangeOf(item) : null;
    if (node === undefined || change === null) continue;
    if (isAdoptedBy(state, node, item)) {
      offers.set(finding, { kind: "adopted" });
      continue;
    }

    const refusal = refuseRecordedFile(item, change, { login: node.user, resources: resourcesOn(state, node.name) });
    const why = refusal?.why ?? (await findWaitingChange(node.name, item));
    offers.set(finding, why === null ? { kind: "offered", change } : { kind: "refused", why });
  }
  return offers;
}

/** Returns the commands that keep the edited files among an audit's findings. */
export function listKeepCommands(offers: ReadonlyMap<NodeFinding, KeepOffer>): readonly string[] {
  return [...offers]
    .filter(([, offer]) => offer.kind === "offered" && offer.change.has("content"))
    .map(([{ node, item }]) => formatCommand("keep", node, String(asReportedFields(item.declared).path)));
}
