import type { DesiredState, HoldCheck } from "../../desired/desired-state.ts";
import { unitOfOwner } from "../../model/unit.ts";
import { type ObservedState, withCurrentNodeNames } from "../../observed/observed-state.ts";
import { expectedDataOf, leftDataOf, listDataHolders } from "../../plan/data/data-ledger.ts";
import { isPlainRevert } from "../../plan/releases/compare-release.ts";
import { renderingOf } from "../../plan/releases/rendering.ts";
import { rollbacksByUnit } from "../../plan/rollback/rollback-log.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import { withDroppedSecrets } from "../deployed/dropped-secrets.ts";
import { type EarlierCommits, TODAY } from "../deployed/earlier-commits.ts";
import { withEarlierRoles } from "../deployed/earlier-roles.ts";
import { findUnchangedNodes } from "../deployed/unchanged-nodes.ts";
import { findAdmittedUnits } from "./admitted-units.ts";
import { checkHold } from "./check-hold.ts";
import { type HistoryDepth, withCodeHistories } from "./code-history.ts";
import type { FleetHistory } from "./fleet-history.ts";
import { listReleases, releaseBefore, runningRelease } from "./list-releases.ts";

/** Adds to the desired state what the planner must know of earlier commits. Every command that plans needs it. */
export async function withHistory<State extends DesiredState>(
  state: State,
  known: ObservedState,
  commits: EarlierCommits,
  depth: HistoryDepth = "for-runs",
): Promise<State> {
  const fleet = { state, observedState: withCurrentNodeNames(known, state.nodes), commits };
  const holdChecks = new Map<string, HoldCheck>();
  for (const [unit, history] of rollbacksByUnit(known)) {
    const check = await checkHold(history, fleet);
    if (check !== null) holdChecks.set(unit, check);
  }

  const reverts = new Map<string, ReadonlySet<string>>();
  for (const unit of rolesThatMayWait(fleet)) reverts.set(unit, await findRevertedNodes(unit, fleet));

  const holders = listDataHolders(state, fleet.observedState);
  const withCode = await withCodeHistories(fleet, depth);
  const withData = {
    ...withCode,
    expectedData: expectedDataOf(holders),
    leftData: leftDataOf(holders),
    admitted: await findAdmittedUnits(fleet),
  };
  const withRules = await withEarlierRoles(
    await withDroppedSecrets(withData, fleet.observedState, commits),
    known,
    commits,
  );
  const unchanged = await findUnchangedNodes(fleet);
  const isPlain = holdChecks.size + reverts.size + unchanged.size === 0;
  return isPlain ? withRules : { ...withRules, holdChecks, reverts, unchanged };
}

/** Only `after` and a freeze treat a revert differently, so other roles need not be compared. */
function rolesThatMayWait({ state, observedState }: FleetHistory): readonly string[] {
  const mayBeFrozen = observedState.freezes?.at(-1)?.event === "freeze";
  const roles = [...state.roles.values()].filter((role) => !role.nodeDigests && (mayBeFrozen || role.rollout.after));
  const hasWaitingChange = (unit: string, node: string): boolean => {
    const verified = observedState.states.get(node)?.markers.find((marker) => marker.unit === unit)?.proved;
    if (!verified) return false;

    const declared = assignmentIn(state, unit, node);
    return declared !== undefined && declared.digest !== verified.digest;
  };

  return roles
    .map(({ name }) => unitOfOwner(name))
    .filter((unit) => state.nodes.some(({ name }) => hasWaitingChange(unit, name)));
}

/** Returns the nodes to which main gives the release that their stage ran before. */
async function findRevertedNodes(unit: string, fleet: FleetHistory): Promise<ReadonlySet<string>> {
  const found = new Set<string>();
  for (const stage of await listReleases(unit, fleet, 2)) {
    const running = runningRelease(stage);
    const before = running && releaseBefore(stage, running);
    if (running === undefined || before === undefined) continue;

    const loaded = await Promise.all([before, running].map(({ commit }) => fleet.commits.load(commit, unit, TODAY)));
    for (const { node } of running.nodes) {
      const [earlier, release, main] = [...loaded, fleet.state].map((state) => state && renderingOf(state, unit, node));
      if (earlier && release && main && isPlainRevert(main, earlier, release)) found.add(node.name);
    }
  }
  return found;
}
