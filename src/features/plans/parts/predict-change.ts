import type { DesiredState } from "../../../desired/desired-state.ts";
import type { EarlierCommits } from "../../../engine/deployed/earlier-commits.ts";
import { addToGroup } from "../../../kit/add-to-group.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import type { FleetPlan } from "../../../plan/fleet/fleet-plan.ts";
import { assignmentIn } from "../../../units/assignment-in.ts";
import { isContinuousUnit } from "../../../units/kinds.ts";
import { predictNodes } from "../predict/predict.ts";
import type { ExpectedVisit, NodePrediction, PredictionInput } from "../predict/prediction.ts";
import { withRekeyedSecrets } from "../predict/rekeyed-state.ts";
import { earlierDeclaredState } from "../predict/renamed-nodes.ts";
import { ProposedChange } from "./proposed-change.ts";
import { isRunning, type Timing, type Timings, timingsOf, unapprovedNodes } from "./timings.ts";
import { readTipTimings, type TipTimings } from "./tip-timings.ts";

/** The facts from which a plan is split into its parts. */
export interface PredictedChange {
  /** Null for a plan of main itself, which proposes nothing and shows all that is due as its own. */
  readonly change: ProposedChange | null;
  readonly timings: Timings;
  /** What the change alone would do, for the nodes on which the next runs do something else. */
  readonly proposed: ReadonlyMap<string, NodePrediction>;
  /** All that nodes do when they return, if they are marked down and the merge lets unapproved work reach them. */
  readonly onReturn: ReadonlyMap<string, NodePrediction>;
  /** Null if the plan has no earlier work. */
  readonly tip: TipTimings | null;
}

export interface ChangeSource {
  readonly plan: FleetPlan;
  readonly state: DesiredState;
  /** Main's tip, or null if there is no valid one. */
  readonly tip: DesiredState | null;
  readonly isProposal: boolean;
  /** Observed state as the tip sees it, with the former names of nodes and the data of replaced machines. */
  readonly observedAtTip: ObservedState;
  readonly input: PredictionInput & { readonly commits: EarlierCommits };
}

/** Finds out what a change does by itself. Nodes that have main's tip and get the change need no second simulation. */
export async function predictChange(source: ChangeSource): Promise<PredictedChange> {
  const { plan, state, tip, input } = source;
  const { observedState, commits, now } = input;
  const planned = timingsOf(plan, state, observedState, now);
  const change = source.isProposal ? new ProposedChange(tip, state, observedState) : null;
  if (change === null) return { change, timings: planned, proposed: new Map(), onReturn: new Map(), tip: null };

  const timings = withLastingHold(planned, change, observedState);
  const visits = proposedVisits(change, timings, source);
  const proposed = await predictNodes(
    visits,
    tip === null
      ? input
      : {
          ...input,
          sources: [earlierDeclaredState(withRekeyedSecrets(tip, state), change.formerNames), ...input.sources],
          assumesFirstSource: true,
        },
  );

  const hasEarlierWork =
    visits.size > 0 ||
    plan.units.some(({ repairs }) => repairs.length > 0) ||
    [...timings].some(([unit, nodes]) =>
      [...nodes].some(([node, timing]) => (isRunning(timing) || timing === "down") && !change.affects(unit, node)),
    );
  if (tip === null || !hasEarlierWork) return { change, timings, proposed, onReturn: new Map(), tip: null };

  const tipSource = { tip, result: state, observedState: source.observedAtTip, commits, now };
  const atTip = await readTipTimings(tipSource);
  const onReturn = await predictNodes(releasedOnReturn(change, timings, atTip, source), input);
  return { change, timings, proposed, onReturn, tip: atTip };
}

/** Returns the visits to nodes that are marked down whose backlog lacks a promotion, which this change gives or drops. */
function releasedOnReturn(
  change: ProposedChange,
  timings: Timings,
  tip: TipTimings,
  source: ChangeSource,
): ReadonlyMap<string, readonly ExpectedVisit[]> {
  const unapproved = unapprovedNodes(source.plan);
  const isReleased = (unit: string, node: string): boolean => {
    const name = change.formerNames.get(node) ?? node;
    const wasWaiting = change.originsOf(unit, node).some((origin) => tip.unapproved.get(origin)?.has(name));
    return wasWaiting && (change.promotes(unit) || unapproved.get(unit)?.has(node) !== true);
  };

  const released = new Map<string, string[]>();
  for (const [unit, nodes] of timings)
    for (const [node, timing] of nodes)
      if (timing === "down" && isReleased(unit, node)) addToGroup(released, node, unit);
  return visitsOf(released, source);
}

/** A merge run keeps holding a direct push that nobody has reviewed, unless the merge changes its units again. */
function withLastingHold(timings: Timings, change: ProposedChange, { reconciled }: ObservedState): Timings {
  const hold = reconciled?.unreviewed;
  const isPush = hold !== undefined && hold.pull_requests.length === 0;
  if (!isPush || hold.causes.every((unit) => change.targets.has(unit))) return timings;

  const held = (nodes: ReadonlyMap<string, Timing>): ReadonlyMap<string, Timing> =>
    new Map([...nodes].map(([node, timing]) => [node, isRunning(timing) ? "held" : timing]));
  return new Map([...timings].map(([unit, nodes]) => [unit, hold.units.includes(unit) ? held(nodes) : nodes]));
}

/** Returns the visits of the change, in run order, for each node that is behind or waits. */
function proposedVisits(
  change: ProposedChange,
  timings: Timings,
  source: ChangeSource,
): ReadonlyMap<string, readonly ExpectedVisit[]> {
  const { plan, tip } = source;
  const all = new Map<string, string[]>();
  for (const unit of new Set([...plan.units.map((unitPlan) => unitPlan.unit.id), ...change.targets.keys()]))
    for (const node of change.targets.get(unit) ?? [])
      if (timings.get(unit)?.get(node) !== "skipped") addToGroup(all, node, unit);

  const waits = (unit: string, node: string): boolean => !isRunning(timings.get(unit)?.get(node) ?? "now");
  const isBehind = (node: string): boolean => tip !== null && change.lackedBy(node).some(isContinuousUnit);
  const unusual = [...all].filter(([node, units]) => isBehind(node) || units.some((unit) => waits(unit, node)));
  return visitsOf(new Map(unusual), source);
}

function visitsOf(
  unitsByNode: ReadonlyMap<string, readonly string[]>,
  { plan, state }: ChangeSource,
): ReadonlyMap<string, readonly ExpectedVisit[]> {
  const releases = new Set(
    plan.units.flatMap(({ unit }) =>
      unit.targets.filter(({ action }) => action === "release").map(({ node }) => `${unit.id} ${node}`),
    ),
  );
  const visitOf = (unit: string, node: string): readonly ExpectedVisit[] => {
    const isDeclared = assignmentIn(state, unit, node) !== undefined;
    if (releases.has(`${unit} ${node}`) || (!isDeclared && isContinuousUnit(unit)))
      return [{ unit, action: "release" }];
    return isDeclared ? [{ unit, action: "converge" }] : [];
  };
  return new Map([...unitsByNode].map(([node, units]) => [node, units.flatMap((unit) => visitOf(unit, node))]));
}
