import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { stableJson } from "../../kit/stable-json.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { NodeReport } from "../../model/observed/node-record.ts";
import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { isDrift, type RecordedItem, unitOfItem } from "../../observed/recorded-items.ts";
import { DUE_REASONS } from "../../resources/due-restart.ts";
import type { Assignment } from "../../units/contract.ts";
import { assignmentsOf } from "../../units/index.ts";

/** A desired state that nodes may have been made as, looked up by node. */
export interface DeclaredState {
  readonly state: DesiredState;
  readonly nodes: ReadonlyMap<string, Node>;
}

/** What is known of one role on one node, and from where. */
export interface RoleGround {
  readonly role: string;
  /** Index among the sources: the node is as that state declares the role. */
  readonly source: number;
  /** Its digests there, of the unit and of the node. */
  readonly digests: readonly string[];
  /** How the node was seen to differ from that; empty: it was not read since, or it did not. */
  readonly drift: readonly RecordedItem[];
  /** The last reading was of this very digest. */
  readonly read: boolean;
  /** A change that did not end left it so, and nobody else. */
  readonly halfway: boolean;
}

/**
 * The roles that a node is known to have as some source declares them: by its marker, or, where it has none that counts, because an audit
 * compared it with just that. Earlier sources count first. A marker of another machine proves nothing.
 */
export function roleGrounds(
  node: string,
  sources: readonly DeclaredState[],
  observedState: ObservedState,
): readonly RoleGround[] {
  const report = observedState.reports.get(node);
  const markers = validMarkers(node, observedState);
  if (report === undefined && markers.size === 0) return [];
  const left = leftHalfway(node, observedState);
  const grounds = new Map<string, RoleGround>();
  for (const [source, { state, nodes }] of sources.entries()) {
    const declared = nodes.get(node);
    for (const assignment of declared === undefined ? [] : assignmentsOf(declared, state)) {
      const { name, unit, unitDigest, digest } = assignment;
      const marker = markers.get(unit);
      const read = report?.digests[unit] === digest;
      if (grounds.has(name) || (marker === undefined ? !read : marker.digest !== digest)) continue;
      const drift = driftOf(assignment, report);
      const halfway = marker === undefined && left.has(unit);
      grounds.set(name, {
        role: name,
        source,
        digests: [unitDigest, assignment.anonymousDigest ?? digest],
        drift,
        read,
        halfway,
      });
    }
  }
  return [...grounds.values()].sort((a, b) => (a.role < b.role ? -1 : 1));
}

/** The roles as the node is known to have them. */
export function groundAssignments(
  node: string,
  grounds: readonly RoleGround[],
  sources: readonly DeclaredState[],
): readonly Assignment[] {
  return grounds.flatMap(({ role, source: index }) => {
    const source = sources[index];
    const declared = source?.nodes.get(node);
    if (source === undefined || declared === undefined) return [];
    return assignmentsOf(declared, source.state).find(({ name }) => name === role) ?? [];
  });
}

/** Units whose last change did not end as it should. */
function leftHalfway(node: string, { states }: ObservedState): ReadonlySet<string> {
  const markers = states.get(node)?.markers ?? [];
  return new Set(markers.flatMap(({ unit, result }) => (result === "begun" || result === "differs" ? [unit] : [])));
}

/** What differed when it was read. Held against a later version, what that one changed differs too: nobody did it on the node. */
function driftOf(assignment: Assignment, report: NodeReport | undefined): readonly RecordedItem[] {
  const seen = (report?.items ?? []).filter((item) => isDrift(item) && unitOfItem(item) === assignment.unit);
  const isRead = report?.digests[assignment.unit] === assignment.digest;
  return isRead ? seen : seen.filter((item) => isDeclaredIn(assignment, item));
}

/** Just as the item was held against it, and not for the sake of something else that was to change. */
function isDeclaredIn({ resources }: Assignment, { resource, declared, action_to_apply: { params } }: RecordedItem) {
  const own = resources.find(({ spec }) => spec.type === resource.type && spec.id === resource.id);
  const isDue = Array.isArray(params?.reasons) && params.reasons.some((reason) => DUE_REASONS.has(String(reason)));
  const isOther = params?.sha256 !== undefined && own?.content?.sha256 !== params.sha256;
  return own !== undefined && !isDue && !isOther && stableJson(own.spec) === stableJson(declared);
}

/** What was read of a machine says nothing of the one that takes its place: as if these nodes had answered as others, and not said more. */
export function withoutMachines(observedState: ObservedState, nodes: ReadonlySet<string>): ObservedState {
  if (nodes.size === 0) return observedState;
  const changed = <Value extends object>(known: ReadonlyMap<string, Value>, change: Partial<Value>) =>
    new Map([...known].map(([name, value]) => [name, nodes.has(name) ? { ...value, ...change } : value]));
  const states = changed(observedState.states, { machine_id: null });
  return {
    ...observedState,
    states,
    reports: changed(observedState.reports, { machine_id: null, digests: {}, items: [] }),
  };
}

/** By unit: what the machine that stands there was last made as. A change that was taken back whole left what was there before. */
export function validMarkers(node: string, observedState: ObservedState): ReadonlyMap<string, Marker> {
  const state = observedState.states.get(node);
  const machine = observedState.reports.get(node)?.machine_id ?? state?.machine_id ?? null;
  const valid = (state?.markers ?? []).flatMap((marker): readonly Marker[] => {
    if (marker.machine_id !== machine) return [];
    if (marker.result === "converged") return [marker];
    const { proved } = marker;
    return proved !== null && wentBack(node, marker, observedState) ? [{ ...marker, digest: proved.digest }] : [];
  });
  return new Map(valid.map((marker) => [marker.unit, marker]));
}

function wentBack(node: string, { unit, result, run_id }: Marker, { rollouts }: ObservedState): boolean {
  if (result !== "differs") return false;
  const known =
    rolledBack.get(rollouts) ?? new Set([...rollouts].flatMap(([id, events]) => visitsRolledBack(id, events)));
  rolledBack.set(rollouts, known);
  return known.has(`${unit} ${node} ${run_id}`);
}

/** Of each record once, however many nodes are asked about. */
const rolledBack = new WeakMap<ObservedState["rollouts"], ReadonlySet<string>>();

function visitsRolledBack(id: string, events: readonly RolloutEvent[]): readonly string[] {
  const unit = id.slice(0, id.lastIndexOf("@"));
  return events.flatMap((event) =>
    event.event === "node-failed" && event.outcome === "rolled-back" ? [`${unit} ${event.node} ${event.run_id}`] : [],
  );
}

export function declaredStateOf(state: DesiredState): DeclaredState {
  return { state, nodes: new Map(state.nodes.map((node) => [node.name, node])) };
}
