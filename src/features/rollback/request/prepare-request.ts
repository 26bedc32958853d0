import { listReleases } from "../../../engine/releases/list-releases.ts";
import type { MergedFleet } from "../../../engine/releases/release-changes.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import type { Advice, Hint } from "../../../model/next-step.ts";
import { damagedLogs } from "../../../observed/damage.ts";
import { adviseRevertOfHeld, adviseTriedRevert } from "../../../plan/record/return-advice.ts";
import { MAX_RELEASES } from "../../../plan/releases/attempts.ts";
import { nameChanges, roleRollbacks } from "../../../plan/rollback/role-rollback.ts";
import type { Unit } from "../../../units/contract.ts";
import { unitsOf } from "../../../units/index.ts";
import { resolveRelease, targetsAt } from "./named-target.ts";
import { offerChoices } from "./offer-choices.ts";
import { findHandover, type Handover, isChangedByMerge, offerRevertsAcross } from "./other-causes.ts";
import { type PreparedRollback, prepareRollback } from "./prepare-rollback.ts";
import { inStage, type RoleReleases } from "./role-releases.ts";
import { NOTHING_TO_ROLL_BACK, type RollbackAsked, type RollbackRefusal } from "./rollback-request.ts";
import { selectTargets } from "./select-targets.ts";
import { mentionTrial } from "./unmerged-changes.ts";

/** A request without `--to` needs the running release and the one before it. */
const USUAL_DEPTH = 2;

/** Prepares the rollback of all the roles or of none. A role with nothing to roll back does not keep the others from it. */
export async function prepareRequest(
  asked: RollbackAsked,
  fleet: MergedFleet,
): Promise<readonly PreparedRollback[] | AdvisedRefusal> {
  try {
    const roles = await readRoles(asked, fleet, asked.to ? MAX_RELEASES : USUAL_DEPTH);
    const prepared = await prepareRoles(roles, asked, fleet);
    if (!("code" in prepared)) return prepared;

    const { code, message, hint, alternative = [] } = prepared;
    if (hint !== undefined) return { code, message, hint };

    const choices = [...alternative, ...(await listChoices(asked, fleet))];
    return choices.length > 0 ? { code, message, hint: choices } : await adviseRevert(prepared, asked, fleet);
  } catch (error) {
    return refusalOf(error);
  }
}

/** Returns the commands with `--to` that would be accepted in place of a request. */
export async function listChoices(asked: RollbackAsked, fleet: MergedFleet): Promise<Advice> {
  const roles = await readRoles(asked, fleet, MAX_RELEASES);
  return offerChoices(roles, asked, async (choice) => {
    const own = roles.filter(({ unit }) => choice.units.includes(unit));
    const result = await prepareRoles(own, choice, fleet).catch(refusalOf);
    if ("code" in result) return result;

    const lacksData = choice.withData === true && !result.some(({ canReturnData }) => canReturnData);
    return lacksData ? { code: "nothing-to-restore", message: "no data goes back" } : null;
  });
}

type AdvisedRefusal = RollbackRefusal & { readonly hint: Hint };

function refusalOf(error: unknown): AdvisedRefusal {
  if (!(error instanceof ExpectedError)) throw error;
  return { code: error.code, message: error.message, hint: error.hint };
}

/** Completes a refusal for which no rollback would be accepted. It names a rename that is in the way. */
export async function adviseRevert(
  { code, message }: RollbackRefusal,
  { units, pullRequest }: RollbackAsked,
  fleet: MergedFleet,
): Promise<AdvisedRefusal> {
  let handover: Handover | undefined;
  for (const unit of units) handover ??= await findHandover(unit, fleet);

  // The revert of the handover itself would not undo the change before it.
  const own = pullRequest && handover?.commit !== pullRequest.after ? pullRequest : null;
  const ownRevert = own === null ? [] : adviseTriedRevert("", `#${own.number}`, await fleet.main.tryRevert(own.after));
  const reverts =
    ownRevert.length > 0 || handover === undefined ? ownRevert : await offerRevertsAcross(handover, fleet);

  const rollbacks = roleRollbacks(fleet.state, fleet.observedState);
  const held = units.map((unit) => rollbacks.get(unit)).find((rollback) => rollback?.endedBy === null);
  const otherwise: Hint =
    held === undefined ? "merge a correction instead" : [adviseRevertOfHeld(held.unit, nameChanges(held.span.changes))];
  return {
    code,
    message: handover === undefined ? message : `${message}; ${handover.message}`,
    hint: reverts.length > 0 ? reverts : otherwise,
  };
}

/** Returns the roles in run order. */
function readRoles({ units }: RollbackAsked, fleet: MergedFleet, depth: number): Promise<readonly RoleReleases[]> {
  const rollbacks = roleRollbacks(fleet.state, fleet.observedState);
  const ids = unitsOf(fleet.state, fleet.observedState)
    .filter(({ id }) => units.includes(id))
    .map(({ id }) => id);

  return Promise.all(
    ids.map(async (unit) => ({
      unit,
      stages: await listReleases(unit, fleet, depth),
      last: rollbacks.get(unit),
      fleet,
    })),
  );
}

async function prepareRoles(
  roles: readonly RoleReleases[],
  asked: RollbackAsked,
  fleet: MergedFleet,
): Promise<readonly PreparedRollback[] | RollbackRefusal> {
  const commit = asked.to === null ? null : await resolveRelease(asked.to, roles, fleet);
  if (commit !== null && typeof commit !== "string") return commit;

  const refusals: RoleRefusal[] = [];
  const prepared: PreparedRollback[] = [];
  for (const unit of unitsOf(fleet.state, fleet.observedState))
    for (const role of roles.filter((other) => other.unit === unit.id)) {
      const result = await prepareRole(unit, role, commit, asked, fleet);
      if ("code" in result) refusals.push({ ...result, unit: unit.id });
      else prepared.push(result);
    }

  const blocking = refusals.find(({ code }) => code !== NOTHING_TO_ROLL_BACK);
  if (blocking !== undefined) return blocking;

  const [first, ...others] = prepared;
  if (first === undefined) return (await selectRefusal(refusals, asked, fleet)) ?? [];

  // The first request also names the roles that had nothing to roll back.
  const left = [...(first.event.left ?? []), ...refusals.map(({ message }) => message.slice(0, 4000))];
  return [{ ...first, event: { ...first.event, left } }, ...others];
}

type RoleRefusal = RollbackRefusal & { readonly unit: string };

/** A pull request that adds a node concerns all of its roles, but the operator means one that changed on the other nodes. */
async function selectRefusal(
  refusals: readonly RoleRefusal[],
  { pullRequest }: RollbackAsked,
  fleet: MergedFleet,
): Promise<RoleRefusal | undefined> {
  if (pullRequest === null) return refusals[0];

  for (const refusal of refusals) if (await isChangedByMerge(refusal.unit, pullRequest, fleet)) return refusal;
  return refusals[0];
}

async function prepareRole(
  unit: Unit,
  role: RoleReleases,
  commit: string | null,
  asked: RollbackAsked,
  fleet: MergedFleet,
): Promise<PreparedRollback | RollbackRefusal> {
  const damage = damagedLogs(fleet.observedState, fleet.state.fleet.observedBranch).get(unit.id);
  if (damage !== undefined) return { code: "record-damaged", message: damage.detail, hint: damage.advice };
  if (!unit.enforced)
    return {
      code: NOTHING_TO_ROLL_BACK,
      message: `${unit.id} is only observed`,
      hint: [{ do: "revert-commit", effect: "undoes that change in git" }],
    };

  const scope = inStage(role, asked.stage);
  const targets = await (commit === null
    ? selectTargets(scope, asked.pullRequest)
    : targetsAt(scope, commit, asked.to ?? commit));
  const result = "code" in targets ? targets : await prepareRollback(unit, role, targets, asked, fleet);
  return "code" in result ? mentionTrial(result, scope, asked) : result;
}
