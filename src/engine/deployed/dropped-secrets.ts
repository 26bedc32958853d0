import type { DesiredState } from "../../desired/desired-state.ts";
import { cached } from "../../kit/cached.ts";
import { withoutRevision } from "../../model/secret/managed-secret.ts";
import { parseUnit, unitOfOwner } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { secretRefsOf } from "../../resources/marked-secrets.ts";
import { followsRotation } from "../../resources/sets-secret.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import type { Assignment } from "../../units/contract.ts";
import type { EarlierCommits } from "./earlier-commits.ts";

/**
 * Adds to the desired state the secrets that nodes still use, although main's version of their role does not. A client
 * that is being switched to a second login needs the first one until the switch has reached it.
 */
export async function withDroppedSecrets<State extends DesiredState>(
  state: State,
  { states }: ObservedState,
  commits: EarlierCommits,
): Promise<State> {
  const roles = [...state.roles.values()];
  if (!hasSetter(state)) return state;

  const unrendered = new Set<string>(roles.flatMap(({ name, resources }) => (resources ? [] : unitOfOwner(name))));
  const dropped = new Map<string, Map<string, Set<string>>>();
  const loaded = new Map<string, Promise<DesiredState | null>>();
  for (const { name } of state.nodes) {
    for (const { unit, proved, result } of states.get(name)?.markers ?? []) {
      if (!proved?.commit || result === "released" || parseUnit(unit)?.kind !== "role" || unrendered.has(unit))
        continue;
      const { commit, digest } = proved;
      const declared = assignmentIn(state, unit, name);
      if (declared?.digest === digest) continue;

      const earlier = await cached(loaded, `${commit} ${unit}`, () => commits.load(commit, unit));
      const running = earlier === null ? undefined : assignmentIn(earlier, unit, name);
      for (const secret of listDropped(running, declared)) {
        const ofUnit = cached(dropped, unit, () => new Map<string, Set<string>>());
        cached(ofUnit, secret, () => new Set<string>()).add(name);
      }
    }
  }
  return dropped.size === 0 ? state : { ...state, droppedSecrets: dropped };
}

/** Only a role that sets a secret waits for its clients, so other fleets need not read earlier commits. */
function hasSetter(state: DesiredState): boolean {
  const roles = [...state.roles.values()];
  const followed = new Set<string>(
    roles.flatMap(({ requires, rollout }) => [...requires.map(unitOfOwner), ...(rollout.after ?? [])]),
  );
  return roles.some(
    ({ name, resources = [] }) =>
      followed.has(unitOfOwner(name)) && resources.some((resource) => secretRefsOf(resource).length > 0),
  );
}

function listDropped(running: Assignment | undefined, declared: Assignment | undefined): readonly string[] {
  const kept = declared && secretsOf(declared);
  return running === undefined ? [] : [...secretsOf(running)].filter((secret) => kept?.has(secret) !== true);
}

const secrets = new WeakMap<Assignment, ReadonlySet<string>>();

function secretsOf(assignment: Assignment): ReadonlySet<string> {
  return cached(secrets, assignment, () => {
    const used = assignment.resources.flatMap((resource) =>
      secretRefsOf(resource).filter((reference) => followsRotation(resource, reference)),
    );
    return new Set(used.map(withoutRevision));
  });
}
