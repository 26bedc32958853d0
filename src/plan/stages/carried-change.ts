import type { DesiredState } from "../../desired/desired-state.ts";
import { cached } from "../../kit/cached.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { decodeUtf8 } from "../../kit/text.ts";
import { MAX_TEXT_BYTES } from "../../model/node/node-query.ts";
import type { Proof } from "../../model/observed/marker.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { assignmentIn, nodeIn } from "../../units/assignment-in.ts";
import type { Assignment } from "../../units/contract.ts";
import type { UnitStage } from "../fleet/fleet-plan.ts";
import { planFleet } from "../fleet/planner.ts";
import { isMarkedDown } from "../status/down-verdict.ts";
import { firstClosedStage } from "../waves/plan-stages.ts";
import { hasRules } from "../waves/role-versions.ts";

/** A change from one desired state to another. Null stands for a state that declares nothing. */
export interface StateChange {
  readonly before: DesiredState | null;
  readonly after: DesiredState | null;
}

/**
 * Returns whether releasing a unit to a node would bring it any part of an earlier change. The declarations are
 * compared line by line, so that a change that was reverted since does not count.
 */
export function carriesChange(unit: string, node: string, release: StateChange, earlier: StateChange): boolean {
  const applied = linesOf(unit, node, release.before);
  const released = linesOf(unit, node, release.after);
  const before = linesOf(unit, node, earlier.before);
  const after = linesOf(unit, node, earlier.after);
  return [...before.keys(), ...after.keys()].some((line) => {
    const direction = (from: LineCounts, to: LineCounts): number => (to.get(line) ?? 0) - (from.get(line) ?? 0);
    return direction(before, after) * direction(applied, released) > 0;
  });
}

/** Returns the stage at which each unit of an earlier desired state would wait now. */
export function stagesWaitingAt(
  state: DesiredState,
  observedState: ObservedState,
  now: Date,
): ReadonlyMap<string, UnitStage> {
  const stages = planFleet(state, observedState, now).units.flatMap(({ unit, stages: all }) => {
    const stage = firstClosedStage(all);
    return stage === undefined ? [] : [[unit.id, stage] as const];
  });
  return new Map(stages);
}

/** Returns whether a promotion would reach a node. What only the others lack is their backlog, which nobody should revert. */
export function isLive(name: string, state: DesiredState, observedState: ObservedState, now: Date): boolean {
  const node = nodeIn(state, name);
  const isUnreachable = (observedState.heartbeats.get(name)?.failing_since ?? null) !== null;
  return node !== undefined && !isUnreachable && !isMarkedDown(node, observedState, now);
}

/** Returns what a node last verified, from which a promotion is counted. `releaseOn` says what it runs. */
export function verifiedProof({ states }: ObservedState, unit: string, node: string): Proof | null {
  const marker = states.get(node)?.markers.find((candidate) => candidate.unit === unit);
  return marker?.result === "released" ? null : (marker?.proved ?? null);
}

type LineCounts = ReadonlyMap<string, number>;

const counted = new WeakMap<Assignment, LineCounts>();

function linesOf(unit: string, node: string, state: DesiredState | null): LineCounts {
  const assignment = state === null ? undefined : assignmentIn(state, unit, node);
  if (state === null || assignment === undefined || assignment.mode === "observe") return new Map();

  return cached(counted, assignment, () => {
    const counts = new Map<string, number>();
    for (const resource of assignment.resources)
      for (const line of declaredLines(resource)) {
        const key = `${resource.spec.id}\n${line}`;
        counts.set(key, (counts.get(key) ?? 0) + 1);
      }

    const role = state.roles.get(assignment.name);
    if (hasRules(role)) counts.set(stableJson([role?.drain, role?.rollout.maxUnavailable]), 1);
    return counts;
  });
}

function declaredLines({ spec, content }: DeclaredResource): string[] {
  const text = content === null || content.size > MAX_TEXT_BYTES ? undefined : decodeUtf8(content.bytes());
  const keys = Object.entries(spec).filter(([key]) => key !== "content" || content === null);

  const lines = [
    ...keys.flatMap(([key, value]) =>
      (Array.isArray(value) ? value : [value]).map((member) => JSON.stringify([key, member])),
    ),
    ...(text?.split("\n") ?? (content === null ? [] : [content.sha256])),
  ];
  // A removal repeats the type and path of what it removes, but contains nothing of the change that added it.
  return resourceType(spec.type).removal(spec) === null ? lines.map((line) => `removal ${line}`) : lines;
}
