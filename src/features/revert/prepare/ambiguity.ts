import type { DesiredState, Node } from "../../../desired/desired-state.ts";
import { readDraft } from "../../../desired/draft.ts";
import { nodeFile } from "../../../desired/layout.ts";
import { loadDesired } from "../../../desired/load-desired.ts";
import { loadWithPeers } from "../../../desired/with-peers.ts";
import { MergeHistory, type Search, WITHOUT_GITHUB } from "../../../engine/releases/merge-history.ts";
import { readRekeyedSecrets, rekeyedReference } from "../../../model/secret/rekeyed-secrets.ts";
import { ownerOf, rolloutId, unitId } from "../../../model/unit.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { attemptsOf } from "../../../plan/releases/attempts.ts";
import { renderAlike, renderingOf } from "../../../plan/releases/rendering.ts";
import { foldRollout } from "../../../plan/rollout/fold-rollout.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { secretRefsOf } from "../../../resources/marked-secrets.ts";
import { assignmentIn } from "../../../units/assignment-in.ts";
import type { UnitReverter } from "../../../units/contract.ts";
import type { GitPorts } from "./git-ports.ts";

/** The reason why `revert UNIT` cannot tell what to restore, and the candidate commits, newest first. */
export interface RevertAmbiguity {
  readonly why: string;
  readonly commits: readonly string[];
}

interface Change {
  readonly commit: string;
  readonly before: DesiredFiles;
  readonly after: DesiredFiles;
}

async function* changesOf(search: Search, ports: GitPorts): AsyncGenerator<Change> {
  if (search.paths?.length === 0) return;

  const merges = new MergeHistory({ ...ports, forge: WITHOUT_GITHUB }, { branch: "", commit: "HEAD" });
  for await (const { id, firstParent } of merges.commits(search)) {
    const before = firstParent && (await ports.repository.at(firstParent));
    const after = await ports.repository.at(id);
    if (!before || !after) return;
    yield { commit: id, before, after };
  }
}

export interface RevertedUnit {
  readonly unit: string;
  readonly name: string;
  readonly earlier: UnitReverter;
  readonly observedState: ObservedState;
}

/**
 * Detects a role whose last change came from a variable or a group, in which case restoring its own files would not
 * help.
 */
export async function findChangeOutsideRoleFiles(
  { unit, name, earlier }: RevertedUnit,
  now: DesiredFiles,
  ports: GitPorts,
): Promise<RevertAmbiguity | null> {
  const { groups } = readDraft(now);
  const isGiven = groups.some(({ value }) => value.roles.includes(ownerOf(unit)));
  const readsVariables = loadDesired(now).state?.roles.get(ownerOf(unit))?.byNode !== undefined;
  if (!isGiven && !readsVariables) return null;

  const nodesIn = (state: DesiredState | null) => state?.nodes.filter((node) => renderingOf(state, unit, node)) ?? [];
  for await (const { commit, before, after } of changesOf({ units: [unit] }, ports)) {
    if (isGiven && nodesIn(loadDesired(before).state).length === 0 && nodesIn(loadDesired(after).state).length > 0)
      return { why: `a group gave ${unit} to its nodes`, commits: [commit] };
    if (earlier.content(name, before) !== earlier.content(name, after)) return null;

    // A new peer or a rotated secret is no release.
    const has = loadDesired(after).state;
    const states = [loadWithPeers(before, after, name)?.state ?? loadDesired(before).state, has] as const;
    const isAssignedInBoth = states.every((state) => nodesIn(state).length > 0);
    if (isAssignedInBoth && !renderAlike(states, unit, nodesIn(has)))
      return { why: `the last change of ${unit} is a value outside the role`, commits: [commit] };
  }
  return null;
}

/** Detects a role that fails on a node which has verified its present files, with other secrets or peers. */
export async function findFailureOutsideRoleFiles(
  { unit, name, earlier, observedState }: RevertedUnit,
  now: DesiredFiles,
  ports: GitPorts,
): Promise<RevertAmbiguity | null> {
  const attempts = attemptsOf(observedState.rollouts, unit);
  const failed = attempts.findLast(({ result }) => result === "failed");
  if (failed === undefined) return null;

  const digestIn = (files: DesiredFiles): string | undefined => {
    const { state } = loadDesired(files);
    return state === null ? undefined : assignmentIn(state, unit, failed.node)?.digest;
  };
  const resultOf = (digest: string | undefined) =>
    attempts.findLast((attempt) => attempt.node === failed.node && attempt.digest === digest)?.result;
  if (resultOf(digestIn(now)) !== "failed") return null;

  const commits: string[] = [];
  for await (const { commit, before, after } of changesOf({ units: [unit] }, ports)) {
    if (earlier.content(name, before) !== earlier.content(name, after)) return null;
    const digest = digestIn(before);
    if (digest !== digestIn(after)) commits.push(commit);
    if (resultOf(digest) === "verified")
      return { why: `${unit} worked on ${failed.node} until a secret or another value outside it changed`, commits };
  }
  return null;
}

/** Detects a secret that nodes have got since the role's own files last changed, and that a revert of those would keep. */
export async function findLaterRotation(
  { unit, name, earlier, observedState }: RevertedUnit,
  ports: GitPorts,
): Promise<RevertAmbiguity | null> {
  const attempts = attemptsOf(observedState.rollouts, unit);
  const digestOn = (state: DesiredState, node: Node): string | undefined =>
    assignmentIn(state, unit, node.name)?.digest;
  const hasRotated = (had: DesiredState, has: DesiredState, node: Node): boolean => {
    const digest = digestOn(has, node);
    const hasArrived = attempts.some((attempt) => attempt.node === node.name && attempt.digest === digest);
    const isRevised = digest !== digestOn(had, node) && !isOnlyRekeyed(had, has, unit, node);
    return hasArrived && isRevised && renderAlike([had, has], unit, [node]);
  };

  let commits: readonly string[] = [];
  let present: DesiredState | undefined;
  for await (const { commit, before, after } of changesOf({ units: [unit] }, ports)) {
    if (earlier.content(name, before) !== earlier.content(name, after)) {
      const why = `after its last release, ${unit} got a new value of a secret, which would stay`;
      return commits.length === 0 ? null : { why, commits: [...commits, commit] };
    }

    const had = loadDesired(before).state;
    const has = loadDesired(after).state;
    if (had === null || has === null) continue;

    const rotated = has.nodes.filter((node) => hasRotated(had, has, node));
    if (rotated.length === 0) continue;

    // A rotation and its revert cancel out.
    present ??= has;
    const isUndone = rotated.every((node) => digestOn(had, node) === digestOn(present ?? has, node));
    commits = isUndone ? [] : [...commits, commit];
  }
  return null;
}

/** How many earlier versions of a unit are compared with its present one. */
const MAX_VERSIONS = 12;

/** Refuses to restore a version that was itself reverted, or one that has only ever failed. */
export async function findDoubtfulVersion(
  { unit, name, earlier, observedState }: RevertedUnit,
  { now, then, commit }: { readonly now: DesiredFiles; readonly then: DesiredFiles; readonly commit: string },
  ports: GitPorts,
): Promise<RevertAmbiguity | null> {
  const digest = earlier.digest(name, then);
  const current = earlier.content(name, now);
  const restored = earlier.content(name, then);
  if (digest === null || current === null || current === restored) return null;

  const paths = earlier.files(name, now);
  const newest = (await ports.history.newestChange(paths)) ?? commit;
  const rollout = foldRollout(observedState.rollouts.get(rolloutId(unit, digest)) ?? []);
  const hasOnlyFailed = rollout !== null && rollout.failures.size > 0 && rollout.succeeded.size === 0;

  let count = 0;
  for await (const change of changesOf({ paths, head: commit }, ports)) {
    const previous = earlier.content(name, change.before);
    if (previous === restored) continue;

    const commits = [newest, change.commit];
    if (hasOnlyFailed) return { why: `the previous version of ${unit} failed too`, commits };

    if (previous === current)
      return {
        why: `${unit} has already been reverted, and another revert would bring the reverted version back`,
        commits,
      };
    if (++count === MAX_VERSIONS) break;
  }
  return null;
}

/**
 * Detects nodes for which it is unclear which role the reverted unit replaced. Only a one-for-one swap in a single
 * commit is clear. `restored` maps each node to its roles after the revert.
 */
export async function findDoubtfulReplacement(
  { unit, name, earlier }: RevertedUnit,
  restored: ReadonlyMap<string, readonly string[]>,
  ports: GitPorts,
): Promise<RevertAmbiguity | null> {
  const open = new Set(restored.keys());
  const broughtBy = new Map<string, string>();
  const rolesIn = (files: DesiredFiles): ReadonlyMap<string, readonly string[]> =>
    new Map(readDraft(files).nodes.map(({ stem, value }) => [stem, value.roles]));

  for await (const { commit, before, after } of changesOf({ paths: [...open].map(nodeFile) }, ports)) {
    const had = rolesIn(before);
    const has = rolesIn(after);
    const hadUnit = new Set(earlier.nodes(name, before));
    for (const node of [...open].filter((name) => !hadUnit.has(name))) {
      const lost = without(had.get(node), has.get(node));
      const gained = without(has.get(node), had.get(node)).filter((role) => unitId("role", role) !== unit);

      const brought = broughtBy.get(node);
      const why =
        brought === undefined ? unclearSwap(lost, gained) : earlierRemoval(without(lost, restored.get(node)), gained);
      if (why !== null)
        return { why: `${node} got ${unit} ${why}`, commits: [...new Set([brought ?? commit, commit])] };

      // If this commit changed no other role, an earlier one may have removed what the unit replaces.
      if (lost.length + gained.length > 0) open.delete(node);
      broughtBy.set(node, brought ?? commit);
    }
    if (open.size === 0) break;
  }
  return null;
}

function without(all: readonly string[] = [], others: readonly string[] = []): readonly string[] {
  return all.filter((role) => !others.includes(role));
}

function unclearSwap(lost: readonly string[], gained: readonly string[]): string | null {
  if (lost.length === 0 || lost.length + gained.length === 1) return null;
  const added = gained.length === 0 ? "" : `added ${gained.join(", ")} and `;
  return `in a commit that also ${added}removed ${lost.join(", ")}, so it is unclear what it replaced`;
}

function earlierRemoval(lost: readonly string[], gained: readonly string[]): string | null {
  if (lost.length === 0 || gained.length > 0) return null;
  return `after an earlier commit removed ${lost.join(", ")}, and would be left with neither`;
}

function isOnlyRekeyed(had: DesiredState, has: DesiredState, unit: string, node: Node): boolean {
  const rekeyed = readRekeyedSecrets(has.secretFiles);
  const referencesIn = (state: DesiredState): string =>
    (assignmentIn(state, unit, node.name)?.resources ?? [])
      .flatMap(secretRefsOf)
      .map((reference) => rekeyedReference(reference, rekeyed))
      .join();
  return rekeyed.size > 0 && referencesIn(had) === referencesIn(has);
}
