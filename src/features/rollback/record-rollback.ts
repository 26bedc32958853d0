import type { DesiredState } from "../../desired/desired-state.ts";
import { rollBackParcelStep } from "../../model/next-step.ts";
import type { RolloutEventBody } from "../../model/observed/rollout-event.ts";
import { parseUnit, unitOfOwner } from "../../model/unit.ts";
import { appendEvents } from "../../observed/append-events.ts";
import { withCurrentNodeNames } from "../../observed/observed-state.ts";
import { readObservedState } from "../../observed/read-observed-state.ts";
import { didYouMeanHint, type Refusal } from "../../output/result.ts";
import { rollbacksByUnit } from "../../plan/rollback/rollback-log.ts";
import type { ObservedStore } from "../../ports/observed-store.ts";
import { checkMergeFence } from "../../workspace/check-merge-fence.ts";
import { checkReason } from "../../workspace/check-reason.ts";
import { refuseCopiedFleet } from "../../workspace/copied-fleet.ts";
import { createAncestorReader } from "../../workspace/earlier-commits.ts";
import type { MergedState } from "../../workspace/merged-state.ts";
import type { Ports } from "../../workspace/ports.ts";
import { resolveSelectors, WHOLE_FLEET } from "../../workspace/selectors.ts";
import { type MainCommitPorts, readMainCommits } from "../revert/main-commits.ts";
import { adviseRevert, prepareRequest } from "./request/prepare-request.ts";
import type { PreparedRollback } from "./request/prepare-rollback.ts";
import type { RollbackAsked } from "./request/rollback-request.ts";

export interface RollbackOrder extends RollbackAsked {
  readonly actor: string;
  readonly runId: string;
}

/**
 * Records the rollback of all the roles or of none, and returns those that go back. It takes no lock, so that it also
 * stops a run that is still releasing them.
 */
export async function recordRollback(
  ports: MainCommitPorts & Pick<Ports, "clock">,
  merged: MergedState,
  store: ObservedStore,
  order: RollbackOrder,
): Promise<readonly string[] | Refusal> {
  const { repository, clock } = ports;
  const { state } = merged;
  const { actor, runId, comment } = order;
  const without = resolveSelectors(state, { ...WHOLE_FLEET, nodes: order.without });
  if ("code" in without) return without;

  const wrong =
    checkReason(order.reason) ?? checkStage(order, state) ?? (await refuseCopiedFleet(state.fleet, repository));
  if (wrong !== null) return wrong;

  const { observed, live } = await store.read();
  const observedState = withCurrentNodeNames(readObservedState(observed, live), state.nodes);

  // A comment is recorded once, even if its workflow runs again.
  const repeated = [...rollbacksByUnit(observedState).values()]
    .flat()
    .filter(({ request }) => request.comment === comment);
  if (comment !== null && repeated.length > 0) return repeated.map(({ unit }) => unit);

  const { refusal } = await checkMergeFence(repository, merged, observedState);
  if (refusal !== null) return refusal;

  const commits = createAncestorReader(repository, merged, null, clock.now());
  const fleet = { state, observedState, commits, main: readMainCommits(ports, merged, observedState) };
  const unknown = findUnknownRole(order, state);
  if (unknown !== null) {
    const wasRole = [...observedState.rollouts.keys()].some((id) => id.startsWith(`${unknown.unit}@`));
    if (!wasRole || parseUnit(unknown.unit)?.kind !== "role") return unknown.refusal;
    const message = `${unknown.unit} is no longer a role of this fleet`;
    return adviseRevert({ code: unknown.refusal.code, message }, { ...order, units: [unknown.unit] }, fleet);
  }

  const prepared = await prepareRequest({ ...order, without: without.flatMap(({ nodes }) => [...nodes]) }, fleet);
  if ("code" in prepared) return prepared;

  const shared = { at: clock.now().toISOString(), run_id: runId, actor };
  const units = prepared.map(({ unit }) => unit);
  const written = await store.record(
    (files) =>
      new Map(
        prepared.flatMap((rollback) => {
          const events = eventsOf(rollback, merged).map((event) => ({ ...event, ...shared }));
          return [...appendEvents(files, rollback.unit, rollback.log, runId, events)];
        }),
      ),
    { message: `chore(rollout): roll back ${units.join(" ")}`, lock: null },
  );
  return written.kind === "failed" ? written : units;
}

function eventsOf({ event, hasEnded }: PreparedRollback, { commit }: MergedState): readonly RolloutEventBody[] {
  return hasEnded ? [event, { event: "rollback-ended", commit, reason: null }] : [event];
}

function findUnknownRole(
  { units }: RollbackOrder,
  { roles }: DesiredState,
): { readonly unit: string; readonly refusal: Refusal } | null {
  const ids: readonly string[] = [...roles.keys()].map(unitOfOwner);
  const unit = units.find((candidate) => !ids.includes(candidate));
  if (unit === undefined) return null;

  const kind = parseUnit(unit)?.kind;
  const near = didYouMeanHint(kind ? unit : unitOfOwner(unit), ids, [
    { do: "show-board", before: "write role:NAME; ", after: " lists the roles" },
  ] as const);
  const hint = kind === "parcel" ? [rollBackParcelStep(unit)] : near;
  return { unit, refusal: { code: "unknown-unit", message: `${unit} is not a role of this fleet`, hint } };
}

function checkStage({ stage }: RollbackOrder, { fleet }: DesiredState): Refusal | null {
  const names = fleet.stages.map(({ name }) => name);
  if (stage === null || names.includes(stage)) return null;
  const known =
    names.length === 0 ? "this fleet has no stages; leave out --stage" : `the stages are ${names.join(", ")}`;
  return { code: "usage", message: `${stage} is not a stage of this fleet`, hint: didYouMeanHint(stage, names, known) };
}
