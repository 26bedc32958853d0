import type { DesiredState } from "../../desired/desired-state.ts";
import {
  NOTHING_TO_ROLL_BACK,
  type PreparedRollback,
  prepareRollback,
} from "../../engine/rollback/prepare-rollback.ts";
import type { RollbackAsked, RollbackFleet } from "../../engine/rollback/rollback-request.ts";
import { ExpectedError } from "../../kit/expected-error.ts";
import { parseUnit, unitOfOwner } from "../../model/unit.ts";
import { appendEvents } from "../../observed/append-events.ts";
import { damagedLogs } from "../../observed/damage.ts";
import { withCurrentNodeNames } from "../../observed/observed-state.ts";
import { readObservedState } from "../../observed/read-observed-state.ts";
import { rollbacksByUnit } from "../../plan/rollback/rollback-log.ts";
import type { ObservedStore } from "../../ports/observed-store.ts";
import type { Unit } from "../../units/contract.ts";
import { unitsOf } from "../../units/index.ts";
import { checkMergeFence } from "../check-merge-fence.ts";
import { refuseCopiedFleet } from "../copied-fleet.ts";
import { createAncestorReader } from "../earlier-commits.ts";
import type { MergedState } from "../merged-state.ts";
import { resolveSelectors, WHOLE_FLEET } from "../nodes/selectors.ts";
import type { Ports } from "../ports.ts";
import { checkReason } from "../reason.ts";
import { didYouMeanHint, type Refusal } from "../result.ts";

export interface RollbackOrder extends Omit<RollbackAsked, "unit"> {
  readonly units: readonly string[];
  readonly actor: string;
  readonly runId: string;
}

/**
 * Records the rollback of all the roles or of none, and returns those that go back. It takes no lock, so that it also
 * stops a run that is still releasing them.
 */
export async function recordRollback(
  { repository, clock }: Pick<Ports, "repository" | "clock">,
  merged: MergedState,
  store: ObservedStore,
  order: RollbackOrder,
): Promise<readonly string[] | Refusal> {
  const { state } = merged;
  const { actor, runId, comment } = order;
  const without = resolveSelectors(state, { ...WHOLE_FLEET, nodes: order.without });
  if ("code" in without) return without;
  const wrong =
    checkReason(order.reason) ?? checkNames(order, state) ?? (await refuseCopiedFleet(state.fleet, repository));
  if (wrong !== null) return wrong;
  const { observed, live } = await store.read();
  const observedState = withCurrentNodeNames(readObservedState(observed, live), state.nodes);
  const repeated = [...rollbacksByUnit(observedState).values()]
    .flat()
    .filter(({ request }) => request.comment === comment);
  if (comment !== null && repeated.length > 0) return repeated.map(({ unit }) => unit);
  const { refusal } = await checkMergeFence(repository, merged, observedState);
  if (refusal !== null) return refusal;
  const fleet = { state, observedState, commits: createAncestorReader(repository, merged, null, clock.now()) };
  const prepared = await prepareAll({ ...order, without: without.flatMap(({ nodes }) => [...nodes]) }, fleet);
  if ("code" in prepared) return prepared;
  const shared = { at: clock.now().toISOString(), run_id: runId, actor };
  const units = prepared.map(({ unit }) => unit);
  const written = await store.record(
    (files) =>
      new Map(
        prepared.flatMap(({ unit, log, event }) => [
          ...appendEvents(files, unit, log, runId, [{ ...event, ...shared }]),
        ]),
      ),
    { message: `chore(rollout): roll back ${units.join(" ")}`, lock: null },
  );
  return written.kind === "failed" ? written : units;
}

/** A role of a pull request that has nothing to roll back does not keep the others from it, and is named. */
async function prepareAll(order: RollbackOrder, fleet: RollbackFleet): Promise<readonly PreparedRollback[] | Refusal> {
  const units = unitsOf(fleet.state, fleet.observedState).filter(({ id }) => order.units.includes(id));
  const results = await Promise.all(units.map((unit) => prepareOne(unit, order, fleet)));
  const refusals = results.filter((one) => "code" in one);
  const [first, ...others] = results.filter((one) => "event" in one);
  const refusal = refusals.find(({ code }) => code !== NOTHING_TO_ROLL_BACK || first === undefined);
  if (refusal !== undefined || first === undefined) return refusal ?? [];
  const stays = [...new Set([...first.event.stays, ...refusals.map(({ message }) => message.slice(0, 4000))])];
  return [{ ...first, event: { ...first.event, stays } }, ...others];
}

async function prepareOne(unit: Unit, order: RollbackOrder, fleet: RollbackFleet): Promise<PreparedRollback | Refusal> {
  const damage = damagedLogs(fleet.observedState, fleet.state.fleet.observedBranch).get(unit.id);
  if (damage !== undefined) return { code: "paused", message: damage.detail, hint: damage.advice };
  if (!unit.enforced)
    return { code: NOTHING_TO_ROLL_BACK, message: `${unit.id} is only observed`, hint: [{ do: "revert-commit" }] };
  try {
    return await prepareRollback(unit, { ...order, unit: unit.id }, fleet);
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;
    return { code: error.code, message: error.message, hint: error.hint };
  }
}

function checkNames({ units, stage }: RollbackOrder, { roles, fleet }: DesiredState): Refusal | null {
  const ids: readonly string[] = [...roles.keys()].map(unitOfOwner);
  const unit = units.find((one) => !ids.includes(one));
  if (unit !== undefined) {
    const kind = parseUnit(unit)?.kind;
    const hint = didYouMeanHint(
      kind ? unit : unitOfOwner(unit),
      ids,
      "write role:NAME; rollcall board lists the roles",
    );
    const message = `${unit} is not a role of this fleet`;
    return { code: "unknown-unit", message, hint: kind === "parcel" ? [{ do: "rollback", unit }] : hint };
  }
  const names = fleet.stages.map(({ name }) => name);
  if (stage === null || names.includes(stage)) return null;
  const known =
    names.length === 0 ? "this fleet has no stages; leave out --stage" : `the stages are ${names.join(", ")}`;
  return { code: "usage", message: `${stage} is not a stage of this fleet`, hint: didYouMeanHint(stage, names, known) };
}
