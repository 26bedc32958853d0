import type { DesiredState, Node } from "../../../desired/desired-state.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import type { Marker } from "../../../model/observed/marker.ts";
import type { NodeReport } from "../../../model/observed/node-record.ts";
import { isActionUnit } from "../../../model/operator-action.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { hasReason, isDrift, type RecordedItem, unitOfItem } from "../../../observed/recorded-items.ts";
import { hasWriterInBetween, isBackAtVerified } from "../../../plan/record/release-on.ts";
import { WAITING_REASONS } from "../../../resources/compose/release/stopped-stack.ts";
import { TRIGGERED_REASONS } from "../../../resources/due-restart.ts";
import { writtenAttributesOf } from "../../../resources/paths/omitted-attributes.ts";
import type { Assignment } from "../../../units/contract.ts";
import { assignmentsOf, comparedAssignmentsOf } from "../../../units/index.ts";
import { isContinuousUnit } from "../../../units/kinds.ts";

/** A version of the desired state that may have been applied, with its nodes indexed by name. */
export interface DeclaredState {
  readonly state: DesiredState;
  readonly nodes: ReadonlyMap<string, Node>;
}

/** The version of a role that a node is known to have, and the drift seen since. */
export interface RoleBaseline {
  readonly role: string;
  /** The index of the desired state whose version of the role the node has. */
  readonly source: number;
  /** The role's digests in that desired state: the unit's and the node's. */
  readonly digests: readonly string[];
  /** The recorded drift from that version. Empty if none was found or the node has not been checked since. */
  readonly drift: readonly RecordedItem[];
  /** What the node lacks of that version on purpose, because a stack is stopped. */
  readonly waiting?: readonly RecordedItem[];
  /** Whether the last check compared the node with exactly this version. */
  readonly read: boolean;
  /** Whether the drift comes from an unfinished change rather than from a manual edit. */
  readonly halfway: boolean;
  /** After an unfinished change, the digest that was verified before it. */
  readonly verified?: string | undefined;
  /** False if the node has only been compared with the role, as in observe mode. */
  readonly wasApplied: boolean;
}

/**
 * Determines which version of each role a node has, from its marker or else from an audit against that version. Earlier
 * sources take precedence. Markers from a different machine are ignored.
 */
export function roleBaselines(
  node: string,
  sources: readonly DeclaredState[],
  observedState: ObservedState,
): readonly RoleBaseline[] {
  const report = observedState.reports.get(node);
  const markers = validMarkers(node, observedState);
  if (report === undefined && markers.size === 0) return [];

  const left = leftHalfway(node, observedState);
  const baselines = new Map<string, RoleBaseline>();
  for (const [source, { state, nodes }] of sources.entries()) {
    const declared = nodes.get(node);
    for (const assignment of declared === undefined ? [] : comparedAssignmentsOf(declared, state)) {
      const { name, unit, unitDigest, digest } = assignment;
      const marker = markers.get(unit);
      const read = report?.digests[unit] === digest;
      if (baselines.has(name) || (marker === undefined ? !read : marker.digest !== digest)) continue;

      const drift = driftOf(assignment, report);
      const halfway = marker === undefined && left.has(unit);
      baselines.set(name, {
        role: name,
        source,
        digests: [unitDigest, assignment.anonymousDigest ?? digest],
        drift,
        waiting: report?.items.filter((item) => isWaiting(item) && unitOfItem(item) === unit) ?? [],
        read,
        halfway,
        verified: left.get(unit),
        wasApplied: marker !== undefined,
      });
    }
  }
  return [...baselines.values()].sort((a, b) => (a.role < b.role ? -1 : 1));
}

/**
 * Returns the baselines that a node would have once it had caught up with the roles and agents of the first source. A manual
 * change stays on it, unless catching up would write that resource anyway.
 */
export function assumedBaselines(
  node: string,
  sources: readonly DeclaredState[],
  observedState: ObservedState,
): readonly RoleBaseline[] {
  const known = new Map(roleBaselines(node, sources, observedState).map((baseline) => [baseline.role, baseline]));
  const [first] = sources;
  const declared = first?.nodes.get(node);
  if (first === undefined || declared === undefined) return [...known.values()];

  const enforced = new Set(assignmentsOf(declared, first.state).map(({ name }) => name));
  const declined = new Set(declared.declines.map(({ unit }) => unit));
  const baselines = comparedAssignmentsOf(declared, first.state).flatMap((assignment): readonly RoleBaseline[] => {
    const { name, unit, unitDigest, digest, anonymousDigest = digest } = assignment;
    const real = known.get(name);
    const isAssumed = enforced.has(name) && isContinuousUnit(unit) && !declined.has(unit);
    if (!isAssumed || (real?.source === 0 && real.wasApplied)) return real === undefined ? [] : [real];

    const drift = real?.wasApplied ? real.drift.filter((item) => isDeclaredIn(assignment, item)) : [];
    const digests = [unitDigest, anonymousDigest];
    return [{ role: name, source: 0, digests, drift, read: true, halfway: false, wasApplied: true }];
  });
  return baselines.sort((a, b) => (a.role < b.role ? -1 : 1));
}

/** Returns a node's role assignments at the versions that it is known to have. */
export function baselineAssignments(
  node: string,
  baselines: readonly RoleBaseline[],
  sources: readonly DeclaredState[],
): readonly Assignment[] {
  return baselines.flatMap(({ role, source: index }) => {
    const source = sources[index];
    const declared = source?.nodes.get(node);
    if (source === undefined || declared === undefined) return [];
    return comparedAssignmentsOf(declared, source.state).find(({ name }) => name === role) ?? [];
  });
}

/** Returns the units whose last change on the node was interrupted or failed, each with the verified digest from which it started. */
function leftHalfway(node: string, observedState: ObservedState): ReadonlyMap<string, string | undefined> {
  const markers = observedState.states.get(node)?.markers ?? [];
  return new Map(
    markers
      .filter(({ result }) => result === "begun" || result === "differs")
      .map((marker) => [
        marker.unit,
        hasWriterInBetween(node, marker, observedState) ? undefined : marker.proved?.digest,
      ]),
  );
}

function isWaiting(item: RecordedItem): boolean {
  return WAITING_REASONS.some((reason) => hasReason(item, reason));
}

/**
 * Returns the recorded drift of a role. If the report compared a different version, items caused only by the version
 * difference are dropped.
 */
function driftOf(assignment: Assignment, report: NodeReport | undefined): readonly RecordedItem[] {
  const seen = (report?.items ?? []).filter((item) => isDrift(item) && unitOfItem(item) === assignment.unit);
  const isRead = report?.digests[assignment.unit] === assignment.digest;
  return isRead ? seen : seen.filter((item) => isDeclaredIn(assignment, item));
}

/**
 * Returns whether a drift item was compared with this exact declaration, and was not triggered by another pending
 * change.
 */
function isDeclaredIn({ resources }: Assignment, { resource, declared, action_to_apply: { params } }: RecordedItem) {
  const own = resources.find(({ spec }) => spec.type === resource.type && spec.id === resource.id);
  const isDue =
    Array.isArray(params?.reasons) && params.reasons.some((reason) => TRIGGERED_REASONS.has(String(reason)));
  const isOther = params?.sha256 !== undefined && own?.content?.sha256 !== params.sha256;
  if (own === undefined || isDue || isOther) return false;

  // A report omits what is derived. That is a detail for a path, but the whole model of a stack, which then never matches.
  const reported = writtenAttributesOf(own.spec) ? { ...own.spec, derived: undefined } : own.spec;
  return stableJson(reported) === stableJson(declared);
}

/**
 * Clears the machine id and findings of the given nodes, because data from a replaced machine does not describe its
 * successor.
 */
export function withoutMachineData(observedState: ObservedState, nodes: ReadonlySet<string>): ObservedState {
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

/**
 * Returns the marker of the last version applied to the node's current machine, keyed by unit. After a complete
 * rollback, that is the previous version.
 */
export function validMarkers(node: string, observedState: ObservedState): ReadonlyMap<string, Marker> {
  const state = observedState.states.get(node);
  const machine = observedState.reports.get(node)?.machine_id ?? state?.machine_id ?? null;
  const valid = (state?.markers ?? []).flatMap((marker): readonly Marker[] => {
    if (marker.machine_id !== machine || isActionUnit(marker.unit)) return [];
    if (marker.result === "converged") return [marker];
    const { proved } = marker;
    return proved !== null && isBackAtVerified(node, marker, observedState)
      ? [{ ...marker, digest: proved.digest }]
      : [];
  });
  return new Map(valid.map((marker) => [marker.unit, marker]));
}

export function indexDesiredState(state: DesiredState): DeclaredState {
  return { state, nodes: new Map(state.nodes.map((node) => [node.name, node])) };
}
