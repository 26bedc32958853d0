import { inParallelByGroup } from "../../kit/in-parallel-by-group.ts";
import { abbreviateList } from "../../kit/text.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { mergeDrains } from "../../model/observed/drain.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { rolloutId } from "../../model/unit.ts";
import { hasDrainRecord } from "../../plan/waves/drain-record.ts";
import { waveConcurrency } from "../../plan/waves/wave-concurrency.ts";
import { putBackNode, putBackReturnedNode, putBackVisit } from "../run/put-back.ts";
import type { DrainContext, WitnessedWave } from "../run/rollout-run.ts";
import { WaveDrains } from "../run/wave-drains.ts";
import type { AppliedVisit } from "../visit/late-failures.ts";
import { nodeStartedEvent, type VisitResult } from "../visit/markers.ts";
import { whyNeverReversed } from "../visit/side-effects.ts";

/** The successful visit of one wave to one node. */
export interface MadeChange {
  readonly wave: WitnessedWave;
  readonly visit: AppliedVisit;
}

export interface UndoneChange extends MadeChange {
  readonly result: VisitResult;
}

/** Lists the changes of these waves, oldest first, except on the nodes where they have failed since. */
export function listMadeChanges(waves: readonly WitnessedWave[]): readonly MadeChange[] {
  return waves.flatMap((wave, index) => {
    const later = waves.slice(index).filter(({ unit }) => unit.id === wave.unit.id);
    const standing = wave.changes.filter(({ target }) => !later.some(({ failures }) => failures.has(target.node)));
    return standing.map((visit) => ({ wave, visit }));
  });
}

/** Returns why these waves stay as a whole, or null if they can all be rolled back. */
export function whyWavesStay(waves: readonly WitnessedWave[]): string | null {
  if (waves.some(({ unit }) => unit.kind === "action")) return "a restart or reboot cannot be undone";

  for (const { wave, visit } of listMadeChanges(waves)) {
    const why = whyChangeStays({ wave, visit });
    if (why !== null) return `${wave.unit.id} on ${visit.target.node} ${why}`;
  }

  for (const { unit, failures } of waves) {
    const nodes = [...failures].filter(([, { hasStayed }]) => hasStayed).map(([node]) => node);
    if (nodes.length > 0) return `${unit.id} has failed and stayed on ${abbreviateList(nodes)}`;
  }
  return null;
}

function whyChangeStays({ wave: { unit }, visit }: MadeChange): string | null {
  const { target, isolation, rollback, withheld } = visit;
  const never = isolation && whyNeverReversed({ unit, target }, isolation);
  if (never === null && rollback?.onFailure === true) return null;

  const why = never ?? withheld;
  return why ? `has no rollback: ${why}` : "has no automatic rollback";
}

/**
 * Rolls changes back, newest wave first, and drains the nodes that were drained for them. The caller logs the results.
 * It stops early if the run has lost its lock or cannot push.
 */
export async function undoChanges(
  changes: readonly MadeChange[],
  failure: Omit<NodeOutcome, "node">,
  drainContext: () => DrainContext,
): Promise<readonly UndoneChange[]> {
  const undone: UndoneChange[] = [];

  // If the run dies while it undoes a cure, the next one must still find the cause unfinished.
  for (const change of changes) {
    const marker = unfinishedMarker(change, "begun");
    if (marker !== null) drainContext().recorder.mark(change.visit.target.node, marker);
  }

  for (const [wave, own] of Map.groupBy(changes.toReversed(), (change) => change.wave)) {
    const { unit, context } = wave;
    const { visits, recorder, run, onNode } = context;
    const drains = new WaveDrains(unit, { ...drainContext(), visits }, onNode);
    if (!(await announceUndoing(wave, own, drains))) break;

    const items = own.map((change) => ({ ...change, node: change.visit.target.node }));
    const turns = waveConcurrency([unit], run.parallel, () => true);
    await inParallelByGroup(items, turns, async ({ node, visit }) => {
      // A service that fails for everyone does not wait for a load balancer that fails too.
      const undrained = await drains.takeOut(node);
      const message = [failure.message, undrained && `${node} could not be drained`].filter(Boolean).join("; ");
      const attempt = { ...visit.attempt, marker: recorder.markerOn(node, unit.id) };
      const result = await visits.rollBack(unit, { ...visit, attempt }, { ...failure, node, message }, run);

      if (result.marker !== null) recorder.mark(node, result.marker, result.marker.machine_id);
      if (result.newReport !== null) recorder.report(node, result.newReport);
      undone.push({ wave, visit, result });
      await drains.finish(node, undefined, true);

      // A node that releases a role is left out of service, without a record of that.
      const hasRoleAgain = visit.target.action === "release" && result.outcome.outcome === "rolled-back";
      if (hasRoleAgain) for (const failed of await putBackReturnedNode(unit.id, node, drainContext())) onNode(failed);
    });
  }
  return undone;
}

/** Marks the nodes as `begun` again, so that the next run judges them if this one dies. Returns whether that was stored. */
async function announceUndoing(
  { unit, context }: WitnessedWave,
  changes: readonly MadeChange[],
  drains: WaveDrains,
): Promise<boolean> {
  const { state, recorder, stopCheck } = context;
  // The time limit and an interruption end no rollback.
  await stopCheck.mayContinue();
  if (stopCheck.stop?.reason === "lock-lost" || stopCheck.stop?.reason === "unrecorded") return false;

  const wereDrained = changes.filter(({ visit }) => visit.attempt.marker?.drained !== undefined);
  const nodes = new Map(state.nodes.map((node) => [node.name, node]));
  drains.plan(
    wereDrained.map(({ visit }) => visit.target.node),
    nodes,
  );

  for (const change of changes) {
    const { node } = change.visit.target;
    const marker = unfinishedMarker(change, "begun");
    if (marker === null) continue;

    const drained = mergeDrains([...(marker.drained ?? []), ...drains.plannedDrains(node)]);
    recorder.mark(node, drained.length === 0 ? marker : { ...marker, drained });
    recorder.append(unit.id, unit.digest, nodeStartedEvent(node, marker));
  }
  return stopCheck.recorded(await recorder.flush(`chore(rollout): ${rolloutId(unit.id, unit.digest)}: goes back`));
}

/** Withdraws the verification of a change. A restart or reboot has none. */
export function unfinishedMarker({ wave, visit }: MadeChange, result: "begun" | "differs"): Marker | null {
  const { marker: begun } = visit.attempt;
  if (begun === undefined || wave.unit.kind === "action") return null;

  const { drained: _planned, ...undrained } = begun;
  const { record, drained } = wave.context.recorder.markerOn(visit.target.node, wave.unit.id) ?? {};
  if (result === "begun") return { ...undrained, result, ...(drained && { drained }) };
  return { ...undrained, result, failures: begun.failures + 1, ...(record && { record }), ...(drained && { drained }) };
}

/** Reads nodes again that were rolled back while the cause was still elsewhere, and puts those back that stayed out for it. */
export async function settleUndoneNodes(waves: readonly WitnessedWave[], context: DrainContext): Promise<void> {
  const { visits, recorder, run } = context;
  const names = [...new Set(waves.flatMap(({ changing }) => changing))];
  visits.checks.forget(names);
  for (const check of await visits.checks.check(names, run)) recorder.recordCheck(check);

  for (const name of names.filter((node) => hasDrainRecord(recorder.observedState, node))) {
    const failed = (await putBackNode(name, context)).filter(({ failure }) => failure !== null);
    for (const attempt of failed) waves[0]?.context.onNode(putBackVisit(attempt, ([unit]) => unit));
  }
}

/** Leaves changes as a killed run does, so that the next one judges them by the same checks, and can roll them back. */
export function leaveUnjudged(waves: readonly WitnessedWave[], { recorder, visits }: DrainContext): void {
  for (const change of listMadeChanges(waves.filter(({ isRepair }) => !isRepair))) {
    const { node } = change.visit.target;
    const { id, digest } = change.wave.unit;
    const marker = unfinishedMarker(change, "begun");
    if (marker === null) continue;

    recorder.mark(node, marker);
    recorder.append(id, digest, nodeStartedEvent(node, marker));
    visits.keepRollback(node, id);
  }
}
