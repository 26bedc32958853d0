import { MergeHistory } from "../../../engine/releases/merge-history.ts";
import { parseUnit } from "../../../model/unit.ts";
import { markdownText } from "../../../output/markdown/markdown-text.ts";
import type { CommandResult } from "../../../output/result.ts";
import { nameChanges } from "../../../plan/rollback/role-rollback.ts";
import { rollbacksByUnit } from "../../../plan/rollback/rollback-log.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { runParcelWithdraw } from "../../parcels/parcel-edit.ts";
import { repositoryAtCommit } from "../../plans/recomputed-plan.ts";
import { type PlannedRevert, planMergeRevert, planRevert } from "../../revert/plan-revert.ts";
import { writeRevert } from "../../revert/revert.ts";
import { readRollouts } from "../../rollouts/status/rollout-view.ts";
import { authorshipOf, type CommentEvent } from "./comment-event.ts";
import { type CommentOutcome, refusedOutcome } from "./comment-outcome.ts";
import { pinMain, readCommentScope } from "./comment-scope.ts";
import type { CommandOfKind } from "./comment-syntax.ts";
import { prepareChange, type RequestedChange } from "./prepare-change.ts";
import { describePlannedRevert, describeRemarks } from "./revert-notes.ts";

export type RevertPorts = Pick<Ports, "repository" | "history" | "store" | "branch" | "run" | "clock">;

const PARCEL_STAYS = "A withdrawn parcel runs on no further node. What it has already changed stays.";

/**
 * `/rollcall revert` prepares the change that undoes a merged pull request, a commit or a unit's newest version. Parcels
 * are withdrawn instead.
 */
export async function prepareRevert(
  ports: RevertPorts,
  event: Pick<CommentEvent, "forge" | "number" | "comment" | "onPullRequest" | "author">,
  { what: named, reason, followsRollback = false }: CommandOfKind<"revert"> & Pick<RequestedChange, "followsRollback">,
): Promise<CommentOutcome> {
  const { main } = await pinMain(ports);
  const scope = named === null || event.onPullRequest ? await readCommentScope(ports, event, main, null) : null;
  const onMain = { ...ports, repository: repositoryAtCommit(ports.repository, main.commit) };
  const withdrawal = { reason: reason ?? `reverted in #${event.number}`, ...authorshipOf(event, ports.clock) };

  const change = (name: string, title: string, units: readonly string[], notes: readonly string[]) => ({
    name: `revert-${name}`,
    title,
    notes: [
      ...notes,
      ...(reason === null ? [] : [`Reason: ${markdownText(reason)}`]),
      ...(units.some((unit) => parseUnit(unit)?.kind === "parcel") ? [PARCEL_STAYS] : []),
    ],
    followsRollback,
    author: event.author,
    origin: event,
  });

  const push = async (requested: RequestedChange, planned: PlannedRevert | CommandResult): Promise<CommentOutcome> => {
    const merges = new MergeHistory({ ...ports, forge: event.forge }, main);
    const details = "exitCode" in planned ? [] : await describePlannedRevert(merges, ports.repository, planned);
    const held = "exitCode" in planned ? undefined : planned.rollbacks?.flatMap(({ span }) => span.changes);
    const title = held ? `Revert ${nameChanges(held)}` : requested.title;
    const remarks = "exitCode" in planned ? [] : describeRemarks(planned);
    const notes = [...requested.notes, ...details, ...remarks];
    return prepareChange(ports, main, { ...requested, title, notes, remarks }, (editor) =>
      writeRevert({ ...onMain, editor }, planned, null),
    );
  };

  const held = named === null && scope?.merge ? await findRoleHeldBy(ports, event.number) : undefined;
  if (held !== undefined) return push(change(String(event.number), "", [], []), await planRevert(onMain, held));
  if (named === null && scope?.merge) {
    const notes = [`Reverts what #${event.number} changed in the fleet's files.`];
    return push(
      change(String(event.number), `Revert #${event.number}`, scope.units, notes),
      await planMergeRevert(onMain, scope.merge, withdrawal),
    );
  }

  const what = named ?? (scope?.replaced.size === 0 ? scope.units[0] : undefined);
  if (what === undefined) {
    const message =
      "without an argument, revert works on the issue of a current rollout, and on a merged pull request that changed the fleet";
    return refusedOutcome({ code: "unclear", message, hint: "write /rollcall revert UNIT, or name a commit" });
  }

  const unit = parseUnit(what);
  if (unit?.kind === "parcel")
    return prepareChange(ports, main, change(what, `Withdraw ${what}`, [what], []), (editor) =>
      runParcelWithdraw(editor, { id: unit.name, generation: null, ...withdrawal }),
    );

  // A name such as HEAD would mean another commit by the time someone reads the pull request.
  const name = unit === undefined ? ((await ports.history.commit(what))?.id.slice(0, 12) ?? what) : what;
  const merge = scope?.units.includes(what) ? scope.merge : null;
  return push(change(name, `Revert ${name}`, [], []), await planRevert(onMain, what, merge));
}

/** Returns a role that the rollback of a pull request holds. Its revert also undoes what went back with that one. */
async function findRoleHeldBy(ports: RevertPorts, number: number): Promise<string | undefined> {
  const rollbacks = [...rollbacksByUnit((await readRollouts(ports)).observedState).values()];
  return rollbacks
    .map(([last]) => last)
    .find((last) => last?.endedBy === null && last.span.changes.some(({ pull_request }) => pull_request === number))
    ?.unit;
}
