import type { HoldCheck } from "../../desired/desired-state.ts";
import { overlayWrites } from "../../desired/edit/overlay.ts";
import { changedPaths } from "../../desired/generation-fence.ts";
import { roleOfFile } from "../../desired/layout.ts";
import { loadDesired } from "../../desired/load-desired.ts";
import { checkHold } from "../../engine/releases/check-hold.ts";
import { withCodeHistories } from "../../engine/releases/code-history.ts";
import { abbreviateList } from "../../kit/text.ts";
import type { Advice } from "../../model/next-step.ts";
import { discarding } from "../../model/next-step.ts";
import type { RoleChange } from "../../model/observed/rollback-events.ts";
import { unitOfOwner } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { code, list, type Phrase, phrase, strong } from "../../output/text/phrase.ts";
import { listReturnsBelowData } from "../../plan/record/fleet-moves.ts";
import { redirectToRevert } from "../../plan/record/return-advice.ts";
import { renderAlike } from "../../plan/releases/rendering.ts";
import { UNCOMPARED } from "../../plan/rollback/role-rollback.ts";
import { rollbacksByUnit } from "../../plan/rollback/rollback-log.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { nameRoleChanges } from "../plans/overview/other-changes.ts";
import { type HistoryPorts, historyOf } from "./history-of.ts";
import type { GuardFindings } from "./prepare/guard-revert.ts";
import type { RevertWrites } from "./prepare/revert-range.ts";
import { listUnrecordedReturns } from "./prepare/unrecorded-returns.ts";

/** Something that the author of a revert must know, with the steps that it calls for. */
export interface RevertRemark {
  readonly text: Phrase;
  readonly advice: Advice;
}

/** Says what the guard has kept out of a revert, or has let through. */
export function describeGuard({ leftOut, access, restoresAccess }: GuardFindings): readonly RevertRemark[] {
  const texts = leftOut.map(
    ({ unit, commit }) =>
      phrase`It leaves out the release of ${code(unit)} at commit ${code(commit.slice(0, 12))}, which was rolled back.`,
  );
  if (access !== "")
    texts.push(
      restoresAccess
        ? phrase`It ${strong("restores access")}: ${code(access)}.`
        : phrase`It leaves ${code(access)} as in main, so that revoked access stays revoked.`,
    );
  return texts.map((text) => ({ text, advice: [] }));
}

/** Warns of each role that a revert takes below its data. */
export async function describeReturnsBelowData(
  ports: HistoryPorts,
  { now, writes }: { readonly now: DesiredFiles; readonly writes: readonly FileWrite[] },
  known: ObservedState,
): Promise<readonly RevertRemark[]> {
  const fleet = await historyOf(ports, overlayWrites(now, writes), known);
  if (fleet === null) return [];

  const state = await withCodeHistories(fleet, "thorough");
  const main = loadDesired(now).state;
  const judged = listReturnsBelowData({ ...fleet, state }).filter(
    ({ unit }) => !renderAlike([main, state], unit, state.nodes),
  );
  const unrecorded = main === null ? [] : await listUnrecordedReturns(main, fleet);
  return [...judged, ...unrecorded.filter(({ unit }) => !judged.some((known) => known.unit === unit))].map(
    ({ unit, nodes, reason }) => ({
      text: phrase`It ${strong("may start older code on newer data")} in ${code(unit)} on ${abbreviateList(nodes)}: ${reason}. Merge it only if the earlier release can work with that.`,
      advice: [],
    }),
  );
}

/** Names the roles that a revert edits in place of the one that the change edited. */
export function describeEditedHeirs({ heirs = [] }: RevertWrites): readonly RevertRemark[] {
  return heirs.map((unit) => ({
    text: phrase`It edits ${code(unit)}, which has taken over resources of the changed role.`,
    advice: [],
  }));
}

/** Says for each held role that a revert concerns whether its merge ends the hold. */
export async function describeHoldsAfter(
  ports: HistoryPorts,
  { now, writes }: { readonly now: DesiredFiles; readonly writes: readonly FileWrite[] },
  named: readonly string[],
  known: ObservedState,
): Promise<readonly RevertRemark[]> {
  const held = [...rollbacksByUnit(known)].filter(([, [last]]) => last?.endedBy === null);
  const fleet = held.length === 0 ? null : await historyOf(ports, overlayWrites(now, writes), known);
  if (fleet === null) return [];

  const edited = changedPaths(now, overlayWrites(now, writes));
  const remarks: RevertRemark[] = [];
  for (const [unit, history] of held) {
    const isConcerned =
      named.includes(unit) || !renderAlike([loadDesired(now).state, fleet.state], unit, fleet.state.nodes);
    if (!isConcerned) continue;

    const check: Partial<HoldCheck> = (await checkHold(history, fleet)) ?? {};
    const { heirs = [] } = check;
    const changes = history[0]?.span.changes ?? [];
    remarks.push(
      heirs.length > 0
        ? describeHeirs(unit, changes, heirs, edited)
        : describeHold(unit, changes, check, edited.length > 0),
    );
  }
  return remarks;
}

function describeHeirs(
  unit: string,
  changes: readonly RoleChange[],
  heirs: readonly string[],
  edited: readonly string[],
): RevertRemark {
  const held = phrase`${code(unit)} stays held by the rollback of ${nameRoleChanges(changes)}`;
  if (edited.some((path) => heirs.includes(unitOfOwner(roleOfFile(path) ?? ""))))
    return {
      text: phrase`${held}, because its resources have moved to ${list(heirs.map(code))}. The revert edits them there.`,
      advice: [{ do: "start", unit, before: "Merge it, and then use " }],
    };

  return {
    text: phrase`${held}. Its resources have moved to ${list(heirs.map(code))}, where ${strong("nothing is reverted")}.`,
    advice: [{ do: "start", unit, before: "Merge the correction there, and only then use " }],
  };
}

function describeHold(
  unit: string,
  changes: readonly RoleChange[],
  { remains: causes = [], isCorrected, isUncompared }: Partial<HoldCheck>,
  hasWrites: boolean,
): RevertRemark {
  if (hasWrites && causes.length === 0) return { text: phrase`Its merge ends the hold of ${code(unit)}.`, advice: [] };
  if (isCorrected)
    return {
      text: phrase`These files already end the hold of ${code(unit)}, with the first run that has them.`,
      advice: [],
    };

  const difference = isUncompared
    ? UNCOMPARED
    : phrase`main differs from the earlier version in ${list(causes.map(code))}`;
  const cause = causes.length === 0 ? [] : phrase`, because ${difference}`;
  const condition = isUncompared ? "If main is correct" : "If that is intended";
  const before = hasWrites ? `${condition}, merge it, and then use ` : `${condition}, use `;

  // The release may lie outside the role's files and variables, as the members of a group do.
  const reverts =
    hasWrites || isUncompared ? [] : changes.toReversed().map(({ commit }) => redirectToRevert(commit.slice(0, 12)));
  return {
    text: phrase`${code(unit)} stays held by the rollback of ${nameRoleChanges(changes)}${cause}.`,
    advice: [
      ...reverts,
      {
        do: "start",
        unit,
        before: reverts.length === 0 ? before : before.toLowerCase(),
        ...discarding("ends the rollback"),
      },
    ],
  };
}
