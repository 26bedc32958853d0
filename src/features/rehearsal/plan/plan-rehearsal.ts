import type { DesiredState } from "../../../desired/desired-state.ts";
import { abbreviateList } from "../../../kit/text.ts";
import { DEFAULT_REHEARSAL, type RehearsalSettings } from "../../../model/rehearsal/settings.ts";
import { unitId } from "../../../model/unit.ts";
import { resourceType } from "../../../resources/index.ts";
import type { Assignment } from "../../../units/contract.ts";
import { assignmentsOf, unitsOf } from "../../../units/index.ts";
import type { Machine, NetworkRules } from "./machine.ts";
import { imageForFacts, layOutMachines } from "./machine-layout.ts";
import { networkRulesOf } from "./network-rules.ts";
import { type FleetChange, type NodeVersions, pairNodeVersions, unitsChangedOnNode } from "./node-versions.ts";
import type { RehearsedContainers } from "./rehearsed-containers.ts";
import { selectRehearsedParcels } from "./rehearsed-parcels.ts";
import { rehearsedState } from "./rehearsed-state.ts";
import { type NodeSelection, selectBootedNodes } from "./select-nodes.ts";

export interface RehearsalRequest extends FleetChange {
  /** The change as real nodes get it, without the variable `rehearsal`. */
  readonly real: DesiredState;
  /** The fleet whose settings may open private addresses, or null if there is none. */
  readonly main: DesiredState | null;
  /** The names of nodes that must be booted. */
  readonly named: ReadonlySet<string>;
  readonly now: Date;
}

/** What a rehearsal boots and applies. `base` and `head` have only the booted nodes. */
export interface RehearsalPlan extends FleetChange {
  readonly machines: readonly Machine[];
  readonly network: NetworkRules;
  readonly settings: RehearsalSettings;
  /** The units that the change alters, in run order, each with the booted nodes of the base that it alters. */
  readonly changes: readonly { readonly unit: string; readonly nodes: readonly string[] }[];
  readonly containerRoles: RehearsedContainers["containerRoles"];
  readonly alike: number;
  readonly leftOut: readonly string[];
  readonly notes: readonly string[];
}

export function planRehearsal(request: RehearsalRequest): RehearsalPlan {
  const { real, main, named, now } = request;
  const settings = real.fleet.rehearsal ?? DEFAULT_REHEARSAL;
  const { parcels, notes } = selectRehearsedParcels(request.base, request.head, now);
  const base = request.base && withoutAgents({ ...request.base, parcels: new Map() });
  const head = withoutAgents({ ...request.head, parcels });

  const imageOf = ({ all: [{ node }] }: NodeVersions): string | null =>
    node.os === "linux" ? (settings.image ?? imageForFacts(node)) : null;
  const nodes = pairNodeVersions({ base, head });
  const selection = selectBootedNodes(nodes, { maxMachines: settings.maxMachines, named, imageOf });
  const { booted, alike, leftOut } = selection;
  const bootedIn = (version: "before" | "after") => new Set(booted.flatMap((node) => node[version]?.node.name ?? []));
  const rehearsed = rehearsedState(head, bootedIn("after"));

  return {
    base: base === null || bootedIn("before").size === 0 ? null : rehearsedState(base, bootedIn("before")),
    head: rehearsed,
    machines: layOutMachines(booted, imageOf),
    network: networkRulesOf(request, main, booted),
    settings,
    changes: changesOf(rehearsed, booted),
    containerRoles: new Set(),
    alike,
    leftOut: leftOut.map(({ name }) => name),
    notes: [
      ...describeSelection(selection, settings.maxMachines, imageOf),
      ...notes,
      ...describeObserving(request),
      ...describeSkipped(real, booted),
      ...new Set(booted.flatMap(({ after }) => after?.units ?? []).flatMap(notesOfTypes)),
    ],
  };
}

/** An agent is a program that acts on its own, and a rehearsal must not start one. */
function withoutAgents(state: DesiredState): DesiredState {
  return { ...state, nodes: state.nodes.map((node) => (node.agents.length === 0 ? node : { ...node, agents: [] })) };
}

function changesOf(head: DesiredState, booted: readonly NodeVersions[]): RehearsalPlan["changes"] {
  const existing = booted.filter(({ before }) => before !== null);
  return unitsOf(head, { states: new Map(), reports: new Map() }).flatMap(({ id }) => {
    const isAltered = (node: NodeVersions): boolean => unitsChangedOnNode(node).some(({ unit }) => unit === id);
    return booted.some(isAltered) ? [{ unit: id, nodes: existing.filter(isAltered).map(({ name }) => name) }] : [];
  });
}

function notesOfTypes({ resources }: Assignment): readonly string[] {
  return resources.flatMap(({ spec }) => resourceType(spec.type).order?.rehearsalNote ?? []);
}

function describeSelection(
  { leftOut, missingPeers, refused }: NodeSelection,
  maxMachines: number,
  imageOf: (node: NodeVersions) => string | null,
): readonly string[] {
  const sentence = (nodes: readonly NodeVersions[], rest: string): readonly string[] =>
    nodes.length === 0 ? [] : [`${abbreviateList(nodes.map(({ name }) => name))}: ${rest}`];
  const withImage = leftOut.filter((node) => imageOf(node) !== null);
  const withoutImage = leftOut.filter((node) => imageOf(node) === null);

  return [
    ...sentence(withImage, `changed, but left out, because rehearsal.max_machines is ${maxMachines}.`),
    ...sentence(withoutImage, "changed, but left out, because no image fits. For Linux, set rehearsal.image."),
    ...sentence(
      refused.filter((node) => imageOf(node) !== null),
      `not booted, because rehearsal.max_machines is ${maxMachines}.`,
    ),
    ...sentence(
      refused.filter((node) => imageOf(node) === null),
      "not booted, because no image fits.",
    ),
    ...sentence(missingPeers, "not booted, although booted nodes work with them."),
  ];
}

/** A role that only observes passes every phase, although nothing of it has run. */
function describeObserving({ base, head }: FleetChange): readonly string[] {
  return [...head.roles.values()]
    .filter(({ name, mode, digest }) => mode === "observe" && base?.roles.get(name)?.digest !== digest)
    .map(({ name }) => `${unitId("role", name)} was not applied, because of mode: observe.`);
}

/** Describes what real nodes get and the machines do not. */
function describeSkipped(real: DesiredState, booted: readonly NodeVersions[]): readonly string[] {
  const nodes = real.nodes.filter(({ name }) => booted.some((node) => node.name === name));
  const skipped = nodes.flatMap((node) => {
    const units = booted.find(({ name }) => name === node.name)?.after?.units ?? [];
    return assignmentsOf(node, real).flatMap(({ unit, resources }) => {
      const rehearsed = units.find((assignment) => assignment.unit === unit)?.resources ?? resources;
      const ids = new Set(rehearsed.map(({ spec }) => spec.id));
      return resources.flatMap(({ spec }) => (ids.has(spec.id) ? [] : spec.id));
    });
  });

  return [
    ...(skipped.length === 0 ? [] : [`The roles skip ${abbreviateList([...new Set(skipped)], 8)} in a rehearsal.`]),
    ...(nodes.some(({ agents }) => agents.length > 0) ? ["Terminal agents were not started."] : []),
  ];
}
