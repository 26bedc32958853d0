import type { Node } from "../../../desired/desired-state.ts";
import { type NodeWork, narrowToRoles, workForVisit } from "../../../engine/node/node-work.ts";
import {
  compareWithFacts,
  type NodeObservation,
  type ObservedNode,
  observeNode,
} from "../../../engine/node/observe-node.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { convergeNode } from "../../../engine/visit/converge-node.ts";
import { anonymize } from "../../../kit/anonymize.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import type { PlannedItem } from "../../../model/document/plan-document.ts";
import type { AnonymousVolumes } from "../../../model/node/anonymous-volumes.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import { MAX_TEXT_BYTES } from "../../../model/node/node-query.ts";
import type { OwnedResource } from "../../../model/node/owned-resource.ts";
import type { KnownEntry } from "../../../model/node/simulated-machine.ts";
import type { Marker } from "../../../model/observed/marker.ts";
import { entryOfProof } from "../../../model/observed/marker.ts";
import type { NodeProxies } from "../../../model/observed/node-record.ts";
import { ownerOf } from "../../../model/unit.ts";
import { hasReason, isCausedBySecretChange, itemKey, type RecordedItem } from "../../../observed/recorded-items.ts";
import { itemKind, plannedItem, UNLESS_EDITED } from "../../../plan/document/planned-item.ts";
import type { DriftEntry } from "../../../plan/drift/drift.ts";
import { adoptsManualChange, isDueOnlyFor } from "../../../plan/keep/manual-change.ts";
import { classifyOwnedResources } from "../../../plan/leftovers/classify-entries.ts";
import type { SimulatedMachine } from "../../../ports/simulator.ts";
import { assetsOf } from "../../../resources/assets.ts";
import { asCommand } from "../../../resources/command/command-spec.ts";
import { isStoppedStack } from "../../../resources/compose/find-stack.ts";
import { asRunning } from "../../../resources/compose/release/stopped-stack.ts";
import type { DeclaredResource } from "../../../resources/contract.ts";
import { isHealthCheck } from "../../../resources/health-check.ts";
import { appliesOnce, resourceType } from "../../../resources/index.ts";
import { asReportedFields } from "../../../simulation/from-report.ts";
import type { Assignment } from "../../../units/contract.ts";
import { comparedAssignmentsOf } from "../../../units/index.ts";
import { isContinuousUnit } from "../../../units/kinds.ts";
import { healthCheckItems } from "../document/check-items.ts";
import { itemFromReport, recordedReasons, wasNeverDeployed, whyNotManual } from "../document/item-from-report.ts";
import { forgetPreservedAttributes } from "../document/preserved-attributes.ts";
import { seedSimulation, simulatedPrerequisites } from "../document/simulated-needs.ts";
import type { RoleBaseline } from "./known-state.ts";
import { baselineAssignments } from "./known-state.ts";
import { contentKey, simulatedContents } from "./planned-contents.ts";
import type { ExpectedVisit, NodePrediction, PredictionInput } from "./prediction.ts";
import { simulatedRun, simulatedWork } from "./simulated-run.ts";

/** Everything known about one node that affects its predicted changes. */
export interface NodeSimulationInput {
  readonly node: string;
  readonly visits: readonly ExpectedVisit[];
  readonly grounds: readonly RoleBaseline[];
  /** Markers of applied versions that match no loaded desired state, so they cannot be replayed. */
  readonly left: readonly Marker[];
  /** The resources whose entries differ from those of a new machine. */
  readonly adopted: readonly KnownEntry[];
  /** The entries that wait for an answer, and that no known version declares. */
  readonly unsettled: readonly OwnedResource[];
  readonly proxies: NodeProxies;
  readonly anonymousVolumes: readonly AnonymousVolumes[];
  /** The names of the roles to simulate, or null for all. */
  readonly roles: ReadonlySet<string> | null;
}

interface Known {
  readonly grounds: ReadonlyMap<string, RoleBaseline>;
  /** The identities of all resources that were verified on the node. */
  readonly managed: ReadonlySet<string>;
  readonly applied: readonly DeclaredResource[];
  /** The identities of the resources that rollcall itself has applied, for whichever role. */
  readonly written: ReadonlySet<string>;
  /**
   * Differences that the simulator could not remove when recreating the node, keyed by {@link itemKey}. The plan omits
   * them.
   */
  readonly beyond: ReadonlyMap<string, DriftEntry>;
}

/** A simulated node in its last known state. */
interface SimulatedNode {
  readonly node: Node;
  readonly machine: SimulatedMachine;
  readonly run: RunContext;
  readonly known: Known;
}

/** Recreates a node's last known state in the simulator. Returns undefined if the node is not in the roster. */
export async function simulateNode(
  simulated: NodeSimulationInput,
  input: Omit<PredictionInput, "observedState">,
  machineId: string | null,
): Promise<SimulatedNode | undefined> {
  const node = input.head.nodes.get(simulated.node);
  if (node === undefined) return undefined;

  const before = baselineAssignments(simulated.node, simulated.grounds, input.sources);
  const owned = [...simulated.left.flatMap(resourcesLeftBehind), ...simulated.unsettled];
  const gone = classifyOwnedResources(owned, []).released.flatMap((entry) => entry.gone ?? []);
  const after = [...comparedAssignmentsOf(node, input.head.state).filter(isSimulated(simulated)), { resources: gone }];
  const machine = input.simulator.assume(simulatedPrerequisites({ name: node.name, machineId }, before, after));
  seedSimulation(machine.node, before, after);

  // An older desired state may list the node under a former name.
  const names = [...input.sources, input.head].flatMap(({ nodes }) => nodes.get(node.name)?.name ?? []);
  const run = simulatedRun(input.simulator.transport(new Map(names.map((name) => [name, machine])), []), input.now);
  const beyond = await applyKnownVersions(simulated, input, run);
  machine.node.engine.proxies = new Map(Object.entries(simulated.proxies));
  machine.node.engine.anonymousVolumes = simulated.anonymousVolumes;
  machine.owns(owned, simulated.adopted);
  forgetPreservedAttributes(machine.node, before, after);

  const recorded = simulated.grounds.flatMap(({ drift, waiting = [] }) => [...waiting, ...drift]);
  for (const { resource, declared, observed, action_to_apply } of recorded)
    resourceType(resource.type).simulation?.replay?.(
      machine.node,
      asReportedFields(declared),
      observed === null ? null : asReportedFields(observed),
      asReportedFields(action_to_apply.params),
    );

  const proved = [...before.flatMap((role) => role.resources), ...gone];
  const unapplied = new Set(simulated.grounds.flatMap(({ role, wasApplied }) => (wasApplied ? [] : role)));
  const known = {
    written: new Set(proved.filter(({ role }) => !unapplied.has(role)).flatMap(identitiesOf)),
    grounds: new Map(simulated.grounds.map((baseline) => [baseline.role, baseline])),
    managed: new Set(proved.flatMap(identitiesOf)),
    applied: proved,
    beyond,
  };
  return { node, machine, run, known };
}

/** Predicts a node's changes by simulating one visit per unit, in the order of a real run. */
export async function predictNode(simulated: NodeSimulationInput, input: PredictionInput): Promise<NodePrediction> {
  const prediction = new Map<string, readonly PlannedItem[]>();
  const made = await simulateNode(simulated, input, null);
  if (made === undefined) return prediction;

  const { node, run, known } = made;
  const exposedSecrets = [input.head, ...input.sources].flatMap(({ state }) => state.exposedSecrets);
  const whole = { ...simulatedWork(input.head.state, node, null, isSimulated(simulated)), exposedSecrets };

  /** The node's facts after the previous visit. */
  let facts: NodeFacts | null = null;
  for (const [index, visit] of simulated.visits.entries()) {
    const { unit } = visit;
    const role = ownerOf(unit);
    const work = workForExpectedVisit(whole, visit);
    const observation: NodeObservation =
      facts === null
        ? await observeNode(work, run)
        : { kind: "observed", observed: compareWithFacts(work, facts, input.now, input.now) };
    if (observation.kind === "left") continue;

    const contents = await simulatedContents(observation, run);
    prediction.set(unit, itemsOf(observation.observed, role, known, contents));
    if (index === simulated.visits.length - 1) break;

    const { after } = await convergeNode(observation.observed, run);
    facts = after?.facts ?? null;
  }
  return prediction;
}

/** Narrows a node's work to the unit of a visit. Releasing a parcel means rolling it back. */
function workForExpectedVisit(whole: NodeWork, { unit, action }: ExpectedVisit): NodeWork {
  const work = narrowToRoles(whole, new Set([ownerOf(unit)]));
  return action === "release" && !isContinuousUnit(unit) ? workForVisit(work, { undoes: true, isCanary: false }) : work;
}

export function isSimulated({ roles }: Pick<NodeSimulationInput, "roles">): (role: Assignment) => boolean {
  return ({ name }) => roles?.has(name) ?? true;
}

/** Returns the managed resources listed in a marker whose version cannot be replayed. */
export function resourcesLeftBehind({ unit, proved }: Marker): OwnedResource[] {
  const role = ownerOf(unit);
  return (proved?.resources ?? [])
    .filter(({ removal, origin }) => removal !== null || origin === "added")
    .map((resource) => entryOfProof(resource, role));
}

/** Applies each role's known version to the simulated node, and returns the differences that remain. */
async function applyKnownVersions(
  simulated: NodeSimulationInput,
  { sources }: Pick<PredictionInput, "sources">,
  run: RunContext,
): Promise<ReadonlyMap<string, DriftEntry>> {
  const { node, grounds } = simulated;
  const beyond = new Map<string, DriftEntry>();

  // Apply older states first, so that the most likely state wins where several declare the same resource.
  for (const index of [...sources.keys()].reverse()) {
    const source = sources[index];
    const declared = source?.nodes.get(node);
    const only = new Set(grounds.filter((baseline) => baseline.source === index).map(({ role }) => role));
    if (source === undefined || declared === undefined || only.size === 0) continue;

    const work = enforced(simulatedWork(source.state, declared, only, isSimulated(simulated)));
    await installStoppedStacks(work, run);
    const applied = await applyAndObserve(await observeNode(work, run), run);
    // The roles were applied together, so a later one may have made a restart due in an earlier one.
    const isRestartDue = applied.kind === "observed" && applied.observed.facts.pending.size > 0;
    const observation = isRestartDue ? await applyAndObserve(applied, run) : applied;
    if (observation.kind === "left") continue;
    for (const entry of observation.observed.entries) beyond.set(itemKey(entry.item), entry);
  }
  return beyond;
}

/** A stopped stack has the files and containers from the time when it ran. */
async function installStoppedStacks(work: NodeWork, run: RunContext): Promise<void> {
  if (!work.roles.some(({ resources }) => resources.some(isStoppedStack))) return;

  const start = (roles: NodeWork["roles"]) =>
    roles.map((role) => ({ ...role, resources: role.resources.map(asRunning) }));
  const running = { ...work, roles: start(work.roles), everyRole: start(work.everyRole) };
  await applyAndObserve(await observeNode(running, run), run);
}

async function applyAndObserve(before: NodeObservation, run: RunContext): Promise<NodeObservation> {
  if (before.kind === "left") return before;
  const { work } = before.observed;
  const { outcome } = await convergeNode(before.observed, run);
  if (work.roles.length > 1 && outcome.outcome === "failed") await applyEachRole(work, run);
  return observeNode(work, run);
}

/** A failed step skips those of all later roles, although the node has them. A role may also need a later one. */
async function applyEachRole(work: NodeWork, run: RunContext): Promise<void> {
  for (const { name } of [...work.roles, ...work.roles]) {
    const observation = await observeNode(narrowToRoles(work, new Set([name])), run);
    if (observation.kind === "observed") await convergeNode(observation.observed, run);
  }
}

/** Switches every role to enforce mode, so that the simulation also recreates roles that were only observed. */
function enforced(work: NodeWork): NodeWork {
  const inForce = (units: NodeWork["roles"]) => units.map((unit) => ({ ...unit, mode: "enforce" as const }));
  return { ...work, roles: inForce(work.roles), everyRole: inForce(work.everyRole) };
}

/** The simulation cannot take away all that a check has found gone, such as an account or a running service. */
function wasFoundGone({ finding: { verb } }: DriftEntry, seen: RecordedItem): boolean {
  if (verb === "stop") return asReportedFields(seen.observed).active === false;
  return verb === "remove" && hasReason(seen, "missing");
}

function itemsOf(
  { entries, work, facts }: ObservedNode,
  role: string,
  known: Known,
  contents: Awaited<ReturnType<typeof simulatedContents>>,
): readonly PlannedItem[] {
  const baseline = known.grounds.get(role);
  const isFirst =
    baseline?.wasApplied === false && work.roles.some(({ unitDigest }) => unitDigest === baseline.digests[0]);
  const found = { halfway: baseline?.halfway === true, isFirst, drift: baseline?.drift ?? [] };
  const drift = new Map(found.drift.map((item) => [itemKey(item), item]));

  const isRevert = baseline?.halfway === true && work.roles.some(({ digest }) => digest === baseline.verified);
  const isUntouched = (item: RecordedItem): boolean => isRevert && wasNeverDeployed(item, drift.get(itemKey(item)));
  const items = entries
    .filter(({ item }) => !isUntouched({ ...item }))
    .filter((entry) => !isSimulatorArtifact(entry, known.beyond.get(itemKey(entry.item))))
    .map((entry) => {
      const seen = isFirstApply(entry, baseline, known) ? undefined : drift.get(itemKey(entry.item));
      const hasNewSecret = seen !== undefined && isCausedBySecretChange(seen, found.drift);
      const isManual = seen !== undefined && whyNotManual(seen, found) === null;
      const isOther = entry.role.name !== role;
      const isLikelyGone = seen !== undefined && wasFoundGone(entry, seen);
      const isAssumed = isLikelyGone || (baseline === undefined && !isOther);
      const basis = isAssumed ? "unknown" : isManual ? "audit" : "desired";
      const declaredBefore = identitiesOf(entry.resource).some((identity) => known.managed.has(identity));

      const content = contents.get(contentKey(entry.role.name, entry.resource.spec.id)) ?? null;
      const { exposedSecrets } = work;
      const item = plannedItem(entry, { basis, declaredBefore, hasNewSecret, facts, entries, exposedSecrets }, content);
      // The simulated file has unknown content, which says nothing about the syntax of the real one.
      const reasons = seen !== undefined && item.reasons.includes("malformed") ? recordedReasons(seen) : item.reasons;
      const doubts = seen === undefined && hasEditedUnless(entry, known) ? [UNLESS_EDITED] : [];
      return withExample({ ...item, reasons: [...reasons, ...doubts] }, entry.resource, work.node);
    });

  const shown = new Set(entries.map(({ item }) => itemKey(item)));
  const recorded = new Map(
    [...known.grounds.values()].flatMap((baseline) => baseline.drift).map((item) => [itemKey(item), item]),
  );
  const adopted = [...work.roles, ...work.dependentRoles].flatMap(({ name, resources }) =>
    resources.flatMap((resource) => {
      const item = recorded.get(declaredKey(name, resource));
      return item !== undefined && adoptsManualChange(resource, item) ? resource.spec.id : [];
    }),
  );

  const unseen = work.roles.flatMap((own) =>
    own.resources.flatMap((resource) => {
      const key = declaredKey(own.name, resource);
      const item = shown.has(key) || isHealthCheck(resource.spec) ? undefined : drift.get(key);
      if (item === undefined || adoptsManualChange(resource, item) || isDueOnlyFor(item, adopted)) return [];
      return isUntouched(item) ? [] : itemFromReport(item, resource, found, facts);
    }),
  );
  return [...items, ...unseen, ...work.roles.flatMap((own) => healthCheckItems(own, known.applied, items))];
}

/** The simulation fails every check that it has not seen, although an edited one may still pass on the node. */
function hasEditedUnless({ finding, resource }: DriftEntry, { applied }: Known): boolean {
  if (!finding.reasons.includes("unless-fails")) return false;

  const before = applied.find(({ role, spec }) => role === resource.role && spec.id === resource.spec.id);
  return before !== undefined && asCommand(before.spec)?.unless !== asCommand(resource.spec)?.unless;
}

/** Returns a resource's assets, such as its path. A resource without any, such as most commands, is known by its id. */
function identitiesOf(resource: DeclaredResource): readonly string[] {
  const assets = assetsOf(resource);
  return assets.length > 0 ? assets : [declaredKey(resource.role, resource)];
}

/**
 * Until a role has been applied to the node, nothing is a manual change that is missing, has not run, or was written by
 * another role, such as the same one before a rename.
 */
function isFirstApply(
  { finding, resource }: DriftEntry,
  baseline: RoleBaseline | undefined,
  { written }: Known,
): boolean {
  if (baseline?.wasApplied !== false || appliesOnce(resource.spec)) return false;
  if (identitiesOf(resource).some((identity) => written.has(identity))) return true;
  return finding.verb === "run" || itemKind(finding, resource.spec.type, false) === "create";
}

/** Names the node where the content has its name or address, since nodes that differ only in those share this item. */
function withExample(item: PlannedItem, { isOwn, content }: DeclaredResource, { name, address }: Node): PlannedItem {
  if (isOwn !== true || item.content === null) return item;
  const text =
    JSON.stringify(item.content) +
    (content === null || content.size > MAX_TEXT_BYTES ? "" : new TextDecoder().decode(content.bytes()));
  return anonymize(text, { name, address }) === text ? item : { ...item, example: { name, address } };
}

function declaredKey(role: string, { spec }: DeclaredResource): string {
  return itemKey({ role, resource: { type: spec.type, id: spec.id } });
}

/**
 * Returns whether a difference already existed before the change was simulated, which makes it an artifact of the
 * simulator.
 */
function isSimulatorArtifact(entry: DriftEntry, before: DriftEntry | undefined): boolean {
  if (before === undefined || entry.finding.severity === "warn") return false;
  const signatureOf = ({ finding, resource }: DriftEntry): string =>
    stableJson([finding.verb, finding.reasons, resource.spec, resource.content?.sha256 ?? null]);
  return signatureOf(entry) === signatureOf(before);
}
