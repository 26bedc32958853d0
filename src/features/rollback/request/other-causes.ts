import type { DesiredState } from "../../../desired/desired-state.ts";
import { mapSecretReferences } from "../../../desired/roles/secret-revisions.ts";
import type { Release, StageReleases } from "../../../engine/releases/list-releases.ts";
import { describeRelease, type MergedFleet } from "../../../engine/releases/release-changes.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import type { Advice } from "../../../model/next-step.ts";
import type { RoleChange } from "../../../model/observed/rollback-events.ts";
import { readRekeyedSecrets, rekeyedReference } from "../../../model/secret/rekeyed-secrets.ts";
import { ownerOf, unitOfOwner } from "../../../model/unit.ts";
import { adviseTriedRevert } from "../../../plan/record/return-advice.ts";
import { nameChanges } from "../../../plan/rollback/role-rollback.ts";
import { assignmentIn } from "../../../units/assignment-in.ts";
import { type AssetMove, findMoves } from "../../revert/prepare/moved-resources.ts";
import { describeStage, type RoleReleases } from "./role-releases.ts";
import { ambiguous, type RollbackRefusal } from "./rollback-request.ts";

/** A commit of main with the fleet before and after it, each with its own nodes and secrets. */
interface LoadedChange extends RoleChange {
  readonly before: DesiredState;
  readonly after: DesiredState;
}

/** Offers the reverts of these changes, newest first. One that conflicts with main is left out. */
export async function offerReverts(changes: readonly RoleChange[], { main }: MergedFleet): Promise<Advice> {
  const steps: Advice[number][] = [];
  for (const change of changes.toReversed())
    steps.push(...adviseTriedRevert(change.commit, nameChanges([change]), await main.tryRevert(change.commit)));
  return steps;
}

/**
 * Refuses to undo a release after which its nodes have got other secrets or peers, because those may be the cause. Returns
 * null if secrets were only encrypted again.
 */
export async function refuseOtherChange(
  { unit, fleet }: RoleReleases,
  stage: StageReleases,
  release: Release,
): Promise<RollbackRefusal | null> {
  const since = [release.latest.commit, release.commit] as const;
  const revises = ({ before, after }: LoadedChange): boolean => differsOnAny(unit, stage.nodes, [before, after]);
  const isOther = (loaded: LoadedChange): boolean => revises(loaded) && !isRekey(unit, stage.nodes, loaded);
  const change = await findChange(unit, since, isOther, fleet);
  if (change === undefined && (await findChange(unit, since, revises, fleet)) !== undefined) return null;

  const name = change === undefined ? "a change of secrets or nodes" : nameChanges([change]);
  return {
    ...ambiguous(
      `after ${describeRelease(release)} of ${unit}, ${describeStage(stage)} got ${name}, which is no release and would stay`,
    ),
    alternative: await offerReverts(change === undefined ? [] : [change], fleet),
  };
}

/** Returns whether a merge has changed a role on a node that already had it. */
export async function isChangedByMerge(
  unit: string,
  merge: { readonly before: string | null; readonly after: string },
  { commits }: MergedFleet,
): Promise<boolean> {
  const before = merge.before === null ? null : await commits.load(merge.before, unit);
  const after = await commits.load(merge.after, unit);
  return before !== null && after !== null && differsOnAny(unit, before.nodes, [before, after]);
}

function isRekey(unit: string, nodes: DesiredState["nodes"], { before, after }: LoadedChange): boolean {
  const rekeyed = readRekeyedSecrets(after.secretFiles);
  const describe = (state: DesiredState, node: string): string =>
    stableJson(
      (assignmentIn(state, unit, node)?.resources ?? [])
        .map((resource) => mapSecretReferences(resource, (reference) => rekeyedReference(reference, rekeyed)))
        .map(({ spec, content }) => [spec, content?.sha256 ?? null]),
    );
  const kept = nodes.filter(({ name }) => [before, after].every((state) => assignmentIn(state, unit, name)));
  return rekeyed.size > 0 && kept.every(({ name }) => describe(before, name) === describe(after, name));
}

function differsOnAny(
  unit: string,
  nodes: DesiredState["nodes"],
  states: readonly [DesiredState, DesiredState],
): boolean {
  return nodes.some(({ name }) => {
    const [old, now] = states.map((state) => assignmentIn(state, unit, name)?.digest);
    return old !== undefined && now !== undefined && old !== now;
  });
}

/** A change that moved resources from one role to another, as a rename or a split does. */
export interface Handover extends RoleChange {
  readonly message: string;
  /** The last change of the role that had the resources before. */
  readonly earlier: readonly RoleChange[];
}

/** Returns the handover that gave a role its newest version, or deleted it. No rollback crosses one. */
export async function findHandover(unit: string, fleet: MergedFleet): Promise<Handover | undefined> {
  const edits = (role: string) => (change: LoadedChange) =>
    change.before.roles.get(role)?.digest !== change.after.roles.get(role)?.digest;
  const change = await findChange(unit, [fleet.main.head], edits(ownerOf(unit)), fleet);
  if (change === undefined) return undefined;

  const move = findMoves([change.before, change.after]).find((candidate) => rolesOf(candidate).includes(ownerOf(unit)));
  if (move === undefined) return undefined;

  const from = unitOfOwner(move.from);
  const to = unitOfOwner(move.to);
  const isEarlier = (loadedChange: LoadedChange): boolean =>
    loadedChange.commit !== change.commit && loadedChange.before.roles.has(move.from) && edits(move.from)(loadedChange);
  const earlier = await findChange(from, [change.commit], isEarlier, fleet);

  return {
    commit: change.commit,
    pull_request: change.pull_request,
    message: `${nameChanges([change])} moved resources from ${from} to ${to}, and a rollback cannot cross that`,
    earlier: earlier === undefined ? [] : [earlier],
  };
}

/** Offers to revert the change before a handover. If that conflicts with the handover, the handover has to go first. */
export async function offerRevertsAcross(handover: Handover, fleet: MergedFleet): Promise<Advice> {
  const direct = await offerReverts(handover.earlier, fleet);
  if (direct.length > 0 || handover.earlier.length === 0) return direct;

  const first = await offerReverts([handover], fleet);
  return first.map((step) => ({
    ...step,
    effect: `${step.effect}; after its merge, revert ${nameChanges(handover.earlier)}`,
  }));
}

/** Returns whether one of the undone releases moved resources between a role and another that does not go back with it. */
export async function crossesHandover(
  unit: string,
  steps: readonly { readonly from: Release; readonly to: Release }[],
  asked: readonly string[],
  fleet: MergedFleet,
): Promise<boolean> {
  const { commits, state } = fleet;
  for (const { from, to } of steps) {
    // One run may apply several commits, and the first of them may have dropped what the last adds.
    const before = await commits.load((await findRunBefore(from, fleet)) ?? to.commit, unit);
    const after = await commits.load(from.commit, unit);
    if (before === null || after === null) continue;

    const goesBack = (role: string): boolean =>
      asked.includes(unitOfOwner(role)) &&
      before.roles.has(role) &&
      state.nodes.some(({ name }) => assignmentIn(state, unitOfOwner(role), name) !== undefined);
    const moves = findMoves([before, after]).map(rolesOf);
    if (moves.some((roles) => roles.includes(ownerOf(unit)) && !roles.every(goesBack))) return true;
  }
  return false;
}

function rolesOf({ from, to }: AssetMove): readonly string[] {
  return [from, to];
}

/** Returns the last commit before a release from which a run has changed nodes. */
async function findRunBefore(release: Release, { observedState, commits }: MergedFleet): Promise<string | undefined> {
  const earlier = [...observedState.rollouts.values()]
    .flat()
    .flatMap((event) =>
      event.event === "created" && event.commit ? { commit: event.commit, generation: event.generation } : [],
    )
    .filter(({ commit, generation }) => commit !== release.commit && generation <= release.generation);

  // Git orders the commits that share a generation.
  let found: (typeof earlier)[number] | undefined;
  for (const run of earlier.sort((a, b) => b.generation - a.generation)) {
    if (found !== undefined && run.generation < found.generation) break;
    const isLater = found === undefined || (await commits.isAncestor(found.commit, run.commit));
    if (isLater && (await commits.isAncestor(run.commit, release.commit))) found = run;
  }
  return found?.commit;
}

/** Returns the newest commit from `head` back to `until` that can have changed the role, and passes the test. */
async function findChange(
  unit: string,
  [head, until]: readonly [head: string, until?: string],
  isWanted: (change: LoadedChange) => boolean,
  { main, commits }: MergedFleet,
): Promise<LoadedChange | undefined> {
  for await (const { id, firstParent } of main.changes(unit, head, until)) {
    const before = firstParent && (await commits.load(firstParent, unit));
    const after = await commits.load(id, unit);
    if (before && after && isWanted({ commit: id, pull_request: null, before, after }))
      return { commit: id, pull_request: await main.pullRequestOf(id), before, after };
  }
  return undefined;
}
