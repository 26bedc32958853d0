import type { DesiredState, Node, Role } from "../../desired/desired-state.ts";
import { cached } from "../../kit/cached.ts";
import { ownerOf, parseUnit, unitOfOwner } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { withCurrentNodeNames } from "../../observed/observed-state.ts";
import { wholeReleaseOn } from "../../plan/record/release-on.ts";
import { roleRollbacks } from "../../plan/rollback/role-rollback.ts";
import { hasDrainRecord } from "../../plan/waves/drain-record.ts";
import { attemptedVersion, hasRules, haveSameRules } from "../../plan/waves/role-versions.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import type { EarlierCommits } from "./earlier-commits.ts";

/** A version of a role that some nodes have, or were getting when a run ended. */
interface VersionInUse {
  readonly role: string;
  readonly digest: string;
  readonly commit: string;
  /** The nodes on which it is verified, each with the digest of its resources there. */
  readonly verified: Map<Node, string>;
}

/**
 * Adds to the desired state the earlier versions of roles whose `drain` or `max_unavailable` still apply to some node.
 * A fleet that has never had those keys costs nothing.
 */
export async function withEarlierRoles<State extends DesiredState>(
  state: State,
  known: ObservedState,
  commits: EarlierCommits,
): Promise<State> {
  if (known.reconciled?.has_had_rules !== true && ![...state.roles.values()].some(hasRules)) return state;

  const versions = [
    ...rollbackTargets(state, known),
    ...versionsInUse(state, withCurrentNodeNames(known, state.nodes)),
  ];

  const rulesCommits = listRulesCommits(known);
  const earlierRoles = new Map<string, Role | null>();
  for (const version of versions) {
    const main = state.roles.get(version.role);
    const commit = rulesCommits.get(version.digest) ?? version.commit;
    const rules = await commits.rulesOf(commit, version.role);
    if (rules !== null && haveSameRules(rules, main)) continue;

    const role = (await commits.load(commit, unitOfOwner(version.role)))?.roles.get(version.role);
    if (role === undefined) {
      if (main?.drain !== undefined && !isVerifiedAnywhere(version, state)) earlierRoles.set(version.digest, null);
    } else if (!haveSameRules(role, main)) earlierRoles.set(version.digest, role);
  }
  return earlierRoles.size === 0 ? state : { ...state, earlierRoles };
}

function rollbackTargets(state: DesiredState, observedState: ObservedState): readonly VersionInUse[] {
  const versions = new Map<string, VersionInUse>();
  for (const { unit, pins } of roleRollbacks(state, observedState).values()) {
    for (const node of state.nodes) {
      const to = pins.get(node.name)?.to;
      if (to === undefined) continue;
      const version = { role: ownerOf(unit), digest: to.unit_digest, commit: to.commit, verified: new Map() };
      cached(versions, to.unit_digest, () => version).verified.set(node, to.digest);
    }
  }
  return [...versions.values()].filter(({ role, digest }) => state.roles.get(role)?.digest !== digest);
}

function versionsInUse({ nodes, roles }: DesiredState, observedState: ObservedState): readonly VersionInUse[] {
  const versions = new Map<string, VersionInUse>();
  for (const node of nodes) {
    for (const marker of observedState.states.get(node.name)?.markers ?? []) {
      const role = ownerOf(marker.unit);
      const main = roles.get(role);
      const isOver = marker.result === "released" && !hasDrainRecord(observedState, node.name);
      if (parseUnit(marker.unit)?.kind !== "role" || main?.mode === "observe" || isOver) continue;

      const add = (digest: string, commit: string | null): VersionInUse | null =>
        commit === null || digest === main?.digest
          ? null
          : cached(versions, digest, () => ({ role, digest, commit, verified: new Map() }));
      const { proved } = marker;
      if (proved !== null) add(proved.unit_digest, proved.commit)?.verified.set(node, proved.digest);

      const running = wholeReleaseOn(node.name, marker, observedState);
      if (running !== null) add(running.unit_digest, running.commit);
      const attempt = marker.drained && attemptedVersion(node.name, marker, observedState);
      if (attempt) add(attempt.digest, attempt.commit);
    }
  }
  return [...versions.values()];
}

/** Returns the commits that replace their own as the source of some versions' rules, by the digest of the version. */
function listRulesCommits({ states }: ObservedState): ReadonlyMap<string, string> {
  const proofs = [...states.values()].flatMap(({ markers }) => markers.flatMap(({ proved }) => proved ?? []));
  return new Map(
    proofs.flatMap(({ unit_digest, rules_commit }) => (rules_commit ? [[unit_digest, rules_commit]] : [])),
  );
}

/** Returns whether some node has exactly the resources that a desired state declares for it. */
function isVerifiedAnywhere({ role, verified }: VersionInUse, state: DesiredState): boolean {
  return [...verified].some(([node, digest]) => assignmentIn(state, unitOfOwner(role), node.name)?.digest === digest);
}
