import { redactSecretsDeep } from "../../../engine/node/masked.ts";
import { nodeWork } from "../../../engine/node/node-work.ts";
import { compareWithFacts, type ObservedNode, observeNode } from "../../../engine/node/observe-node.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { addToGroup } from "../../../kit/add-to-group.ts";
import { inParallel } from "../../../kit/in-parallel.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import type { PlannedItem } from "../../../model/document/plan-document.ts";
import { ownerOf, unitOfOwner } from "../../../model/unit.ts";
import { plannedItem } from "../../../plan/document/planned-item.ts";
import type { DriftEntry } from "../../../plan/drift/drift.ts";
import { compareNode } from "../../../plan/drift/drift.ts";
import { reviewedNodes } from "../../../plan/fleet/attempts.ts";
import type { FleetPlan } from "../../../plan/fleet/fleet-plan.ts";
import type { DeclaredResource, SecretValues } from "../../../resources/contract.ts";
import { isHealthCheck } from "../../../resources/health-check.ts";
import { resourceType } from "../../../resources/index.ts";
import { secretRefsOf } from "../../../resources/marked-secrets.ts";
import type { Assignment } from "../../../units/contract.ts";
import { isContinuousUnit } from "../../../units/kinds.ts";
import { healthCheckItems } from "../document/check-items.ts";
import { baselineAssignments, type DeclaredState, roleBaselines } from "./known-state.ts";
import { contentKey, readContents } from "./planned-contents.ts";
import { predictNodes } from "./predict.ts";
import type { ExpectedVisit, NodePrediction, PredictionInput } from "./prediction.ts";
import { withPredictedWithheldItems } from "./withheld-resources.ts";

/** The planned changes, keyed by unit and then by node. */
export type PlanItems = ReadonlyMap<string, ReadonlyMap<string, readonly PlannedItem[]>>;

/** The context that `plan --live` needs to read nodes. Unreachable nodes fall back to prediction. */
export interface LivePlanContext {
  readonly run: RunContext;
  readonly secrets: SecretValues;
}

/** Returns, for each node, the units that the next run will visit it for, in order. */
export function expectedVisitsByNode(plan: FleetPlan): ReadonlyMap<string, readonly ExpectedVisit[]> {
  const visits = new Map<string, ExpectedVisit[]>();
  for (const unitPlan of plan.units) {
    const { unit } = unitPlan;
    const visit = {
      converge: { unit: unit.id, action: "converge" },
      release: { unit: unit.id, action: "release" },
    } as const;
    const actions = new Map(unit.targets.map(({ node, action }) => [node, action]));
    for (const node of reviewedNodes(unitPlan)) addToGroup(visits, node, visit[actions.get(node) ?? "converge"]);
  }
  return visits;
}

/**
 * Returns the commits that were applied to nodes but match none of `sources`, most frequent first. Loading them lets
 * the plan predict changes for nodes that are behind.
 */
export function findOlderAppliedCommits(
  visits: ReadonlyMap<string, readonly ExpectedVisit[]>,
  sources: readonly DeclaredState[],
  observedState: PredictionInput["observedState"],
): readonly string[] {
  const counts = new Map<string, number>();
  for (const [node, expected] of visits) {
    const known = new Set<string>(roleBaselines(node, sources, observedState).map(({ role }) => unitOfOwner(role)));
    const wanted = new Set(expected.map(({ unit }) => unit));
    for (const { unit, proved } of observedState.states.get(node)?.markers ?? []) {
      const commit = proved?.commit ?? null;
      if (commit !== null && wanted.has(unit) && !known.has(unit)) counts.set(commit, (counts.get(commit) ?? 0) + 1);
    }
  }
  return [...counts].sort(([a, few], [b, many]) => many - few || (a < b ? -1 : 1)).map(([commit]) => commit);
}

/**
 * Returns the changes that the next run will make, read from the nodes if `live` is set and predicted otherwise.
 * `asked` has the time (RFC 3339) at which each node answered.
 */
export async function planItems(
  visits: ReadonlyMap<string, readonly ExpectedVisit[]>,
  input: PredictionInput,
  live: LivePlanContext | null,
): Promise<{ readonly items: PlanItems; readonly asked: ReadonlyMap<string, string> }> {
  // One read cannot show an upgrade that builds on another, or what a rollback restores.
  const hasSteps = (node: string): boolean =>
    input.head.state.upgradePaths?.nodes.get(node)?.some(({ steps }) => steps.length > 0) === true;
  const rollsBack = (node: string): boolean =>
    visits.get(node)?.some(({ unit, action }) => action === "release" && !isContinuousUnit(unit)) === true;

  const readable = new Map([...visits].filter(([node]) => !hasSteps(node)));
  const read = live === null ? new Map<string, Reading>() : await readAll(readable, input, live);
  const unread = new Map([...visits].filter(([node]) => rollsBack(node) || read.get(node)?.withheld.length !== 0));
  const predictions = new Map(await predictNodes(unread, input));
  for (const [node, { prediction, withheld }] of read) {
    const predicted = predictions.get(node);
    if (predicted === undefined) predictions.set(node, prediction);
    else if (rollsBack(node)) predictions.set(node, withObservedCauses(predicted, prediction));
    else predictions.set(node, withPredictedWithheldItems(prediction, predicted, withheld));
  }

  const items = new Map<string, Map<string, readonly PlannedItem[]>>();
  for (const [node, prediction] of predictions) {
    for (const [unit, list] of prediction) {
      const ofUnit = items.get(unit) ?? new Map<string, readonly PlannedItem[]>();
      items.set(unit, ofUnit.set(node, list));
    }
  }
  return { items, asked: new Map([...read].map(([node, { at }]) => [node, at])) };
}

interface Reading {
  readonly at: string;
  readonly prediction: NodePrediction;
  readonly withheld: readonly DeclaredResource[];
}

async function readAll(
  visits: ReadonlyMap<string, readonly ExpectedVisit[]>,
  { head, sources, observedState }: PredictionInput,
  { run, secrets }: LivePlanContext,
): Promise<Map<string, Reading>> {
  run.progress.event({ kind: "begin", task: "check", nodes: [...visits.keys()] });
  const read = await inParallel([...visits], run.parallel, async ([name, expected]) => {
    const node = head.nodes.get(name);
    if (node === undefined) return [];

    const workFor = (only: ReadonlySet<string> | null) => ({
      ...nodeWork(head.state, node, only, secrets),
      releasesDroppedRoles: true,
    });
    const observation = await observeNode(workFor(null), run);
    if (observation.kind === "left") return [];

    const { observed } = observation;
    const { facts, startedAt, finishedAt } = observed;
    const alone = (role: string) => compareWithFacts(workFor(new Set([role])), facts, startedAt, finishedAt).entries;
    const baselines = roleBaselines(name, sources, observedState);
    const applied = baselineAssignments(name, baselines, sources).flatMap((role) => role.resources);
    const settled = baselines.filter(({ wasApplied, halfway }) => wasApplied && !halfway);
    const edited = findManualChanges(observed, baselineAssignments(name, settled, sources));
    const found = byUnit(observed, alone, expected, { applied, edited }, await readContents(observation, run));

    const masked = ({ params, why, ...item }: PlannedItem): PlannedItem => ({
      ...item,
      ...redactSecretsDeep({ params, why }, run.secrets.redact),
    });
    const prediction = new Map([...found].map(([unit, items]) => [unit, items.map(masked)]));
    const outcome = observed.entries.length === 0 ? "converged" : "drift";
    run.progress.event({ kind: "finished", node: name, outcome });

    const withheld = observed.work.everyRole.flatMap(({ resources }) =>
      resources.filter((resource) => run.withholds?.(name, resource)),
    );
    return [[name, { at: finishedAt.toISOString(), prediction, withheld }] as const];
  });
  return new Map(read.flat());
}

/**
 * Returns the keys of the resources that differ from their applied version too. That version is compared only where it
 * asks the node the same questions, and has no secret whose value may have changed.
 */
function findManualChanges(
  { entries, facts, work, finishedAt }: ObservedNode,
  applied: readonly Assignment[],
): ReadonlySet<string> {
  const queriesOf = ({ spec }: DeclaredResource): string => stableJson(resourceType(spec.type).queries(spec));
  const differing = new Map(entries.map((entry) => [keyOf(entry), entry.resource]));
  const roles = applied.map((role) => {
    const resources = role.resources.filter((resource) => {
      const now = differing.get(contentKey(role.name, resource.spec.id));
      return now !== undefined && secretRefsOf(resource).length === 0 && queriesOf(now) === queriesOf(resource);
    });
    return { ...role, resources, mode: "observe" } as const;
  });
  const compared = compareNode(roles, { host: work.node.name, facts, at: finishedAt, everyRole: applied });
  return new Set(compared.entries.flatMap((entry) => (entry.finding.severity === "drift" ? keyOf(entry) : [])));
}

/**
 * Splits a comparison of all roles into one list per unit, since a run visits units one at a time. A service restart is
 * listed under the unit that triggers it, and again only if the service's own unit also does. `alone` returns what a
 * visit for just that role would find.
 */
function byUnit(
  { entries, facts, work }: ObservedNode,
  alone: (role: string) => readonly DriftEntry[],
  expected: readonly ExpectedVisit[],
  { applied, edited }: { readonly applied: readonly DeclaredResource[]; readonly edited: ReadonlySet<string> },
  contents: Awaited<ReturnType<typeof readContents>>,
): NodePrediction {
  const found = new Map<string, readonly PlannedItem[]>();
  const restarted = new Set<string>();
  for (const { unit } of expected) {
    const role = ownerOf(unit);
    const visit = alone(role);
    const beside = visit.filter((entry) => entry.role.name !== role);
    const own = entries.filter((entry) => entry.role.name === role && !restarted.has(keyOf(entry)));
    const again = visit
      .filter((entry) => entry.role.name === role && restarted.has(keyOf(entry)))
      .flatMap(asRepeatedRestart);
    for (const entry of beside) restarted.add(keyOf(entry));

    const items = [...own, ...again, ...beside]
      .filter(({ resource }) => !isHealthCheck(resource.spec))
      .map((entry): PlannedItem => {
        const context = {
          basis: "live",
          declaredBefore: true,
          facts,
          entries,
          exposedSecrets: work.exposedSecrets,
        } as const;
        const item = plannedItem(entry, context, contents.get(keyOf(entry)) ?? null);
        return edited.has(keyOf(entry)) ? { ...item, manual_change: true } : item;
      });
    const checks = work.roles
      .filter(({ name }) => name === role)
      .flatMap((own) => healthCheckItems(own, applied, items));
    found.set(unit, [...items, ...checks]);
  }
  return found;
}

/** Reduces a service's entry to a repeated restart or reload, since the earlier visit handled its other changes. */
function asRepeatedRestart(entry: DriftEntry): DriftEntry[] {
  const { because, enable: _done, ...params } = entry.finding.params;
  if (!Array.isArray(because)) return [];
  const reasons = entry.finding.reasons.filter((reason) => reason === "restart-due" || reason === "reload-due");
  return [{ ...entry, finding: { ...entry.finding, reasons, params: { ...params, because } } }];
}

function keyOf({ role, resource }: DriftEntry): string {
  return contentKey(role.name, resource.spec.id);
}

/** Adds the causes that only the real node knows, such as a package that owns the program of an upgrade. */
function withObservedCauses(predicted: NodePrediction, observed: NodePrediction): NodePrediction {
  const explained = (unit: string, item: PlannedItem): PlannedItem => {
    const cause = observed.get(unit)?.find(({ resource }) => resource === item.resource)?.params.reason;
    return typeof cause === "string" ? { ...item, why: cause } : item;
  };
  return new Map([...predicted].map(([unit, items]) => [unit, items.map((item) => explained(unit, item))]));
}
