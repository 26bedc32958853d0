import { parseUnit, unitId } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { type LoggedRollback, rollbacksByUnit } from "../../plan/rollback/rollback-log.ts";
import { lastRollbackOf } from "../../plan/unattended/needs-person.ts";
import type { Application } from "./application.ts";
import type { Build } from "./build.ts";
import type { BuildHistory, MergedBuild } from "./build-history.ts";
import { type BuildRecord, parsePart } from "./build-records.ts";
import type { BuildPorts } from "./release-ports.ts";

/** The rollbacks that had happened when a build was proposed. */
export type KnownRollbacks = Pick<BuildRecord, "rollback" | "other_rollbacks">;

/** A part of a build that a person has taken off the nodes of some role. */
export interface RolledBackPart {
  readonly role: string;
  /** Its names in that role and in the build that is judged. They lack the stack, which each role may name differently. */
  readonly names: readonly string[];
  /** The application's commit that was rolled back. */
  readonly from: string;
  /** The commit that was restored, or null if no release had set that value. */
  readonly to: string | null;
  /** The times that identify this rollback of the role, and its later ones. */
  readonly times: readonly string[];
}

interface FleetState {
  readonly builds: BuildHistory;
  readonly observedState: ObservedState;
  /** The commit of main. */
  readonly head: string;
}

export async function readKnownRollbacks(fleet: FleetState, role: string): Promise<KnownRollbacks> {
  const lastOf = (name: string): string | null => lastRollbackOf(fleet.observedState, unitId("role", name));
  const others = [...(await listRollbacks(fleet)).keys()].filter((name) => name !== role).sort();
  return { rollback: lastOf(role), other_rollbacks: Object.fromEntries(others.map((name) => [name, lastOf(name)])) };
}

/** Returns, for each part, the last rollback of its role after which a person has merged a build of it. */
export async function readReviewedRollbacks(
  { builds, head }: FleetState,
  { role, parts }: Build,
): Promise<readonly (string | null)[]> {
  const [newest] = await builds.list(role, head);
  const lists = await Promise.all(parts.map((part) => builds.listOfPart(role, head, part)));
  return lists.map(([last = newest]) => last?.rollback ?? null);
}

/** Lists what has been rolled back of these parts, in any role. */
export async function listRolledBackParts(fleet: FleetState, parts: readonly string[]): Promise<RolledBackPart[]> {
  const { builds } = fleet;
  const names = parts.map((part) => parsePart(part).name);
  const found: RolledBackPart[] = [];

  for (const [role, rollbacks] of await listRollbacks(fleet)) {
    const shared = await matchParts(fleet, role, names);

    for (const [index, { span }] of rollbacks.entries()) {
      const times = rollbacks.slice(0, index + 1).map(({ request }) => request.at);
      for (const { part, name } of shared) {
        const from = await builds.findDeclared(role, span.releases.at(-1) ?? span.target, part);
        if (from === undefined || (await builds.isDeclared(from, part, span.target))) continue;

        const to = await builds.findDeclared(role, span.target, part);
        found.push({ role, names: [parsePart(part).name, name], from: from.commit, to: to?.commit ?? null, times });
      }
    }
  }
  return found;
}

/** Pairs a role's released parts with these names. A name that it never released may stand for any of its parts. */
async function matchParts(
  { builds, head }: FleetState,
  role: string,
  names: readonly string[],
): Promise<readonly { readonly part: string; readonly name: string }[]> {
  const released = [...new Set((await builds.list(role, head)).flatMap((build) => build.parts))];
  const pairs: { part: string; name: string }[] = [];
  for (const name of names) {
    const same = released.filter((part) => parsePart(part).name === name);
    pairs.push(...(same.length > 0 ? same : released).map((part) => ({ part, name })));
  }
  return pairs;
}

export function isProposedAfter(build: BuildRecord, { role, times }: RolledBackPart): boolean {
  const known = build.role === role ? build.rollback : build.other_rollbacks?.[role];
  return times.some((time) => time === known);
}

/** Returns whether a build may have a fault for which some role was rolled back. */
export async function mayRepeatFault(ports: BuildPorts, fleet: FleetState, build: Build): Promise<boolean> {
  for (const fault of await listRolledBackParts(fleet, build.parts)) {
    if (!(await isSuspect(ports, build.commit, fault))) continue;

    // A third role may run another service of the repository, so its builds say nothing about this fault.
    const merged = await Promise.all([fault.role, build.role].map((role) => fleet.builds.list(role, fleet.head)));
    if (!(await containsFix(ports, build, fault, merged.flat()))) return true;
  }
  return false;
}

/** The fault may be in any commit after the restored one. */
async function isSuspect({ application }: BuildPorts, commit: string, { from, to }: RolledBackPart): Promise<boolean> {
  if (to === null) return true;
  if ((await application.compare(from, to)) === "older") return false;

  // The restored commit may be on another branch, as a hotfix is.
  const isTakenBack = (await contains(application, from, commit)) && !(await contains(application, to, commit));
  return (
    isTakenBack || (await contains(application, commit, from)) || (await application.compare(to, commit)) === "older"
  );
}

/**
 * A suspect build that was proposed after the rollback reaches main only through a person, or after such a build. It
 * corrects the rolled-back commit only if it descends from it, which a hotfix of the restored one does not. A build
 * without that commit needs no such descendant, because its branch may have been squashed or abandoned.
 */
async function containsFix(
  ports: BuildPorts,
  { commit }: Build,
  fault: RolledBackPart,
  merged: readonly MergedBuild[],
): Promise<boolean> {
  const { application } = ports;
  const candidates = merged
    .filter((build) => isProposedAfter(build, fault))
    .filter(({ parts }) => parts.some((part) => fault.names.includes(parsePart(part).name)));

  const hasRolledBack = await contains(application, commit, fault.from);
  for (const { commit: fix } of candidates) {
    if (!(await contains(application, commit, fix))) continue;
    if (await contains(application, fix, fault.from)) return true;

    const isOnOtherBranch = !hasRolledBack && !(await contains(application, fault.from, fix));
    if (isOnOtherBranch && (await isSuspect(ports, fix, fault))) return true;
  }
  return false;
}

async function contains(application: Application, head: string, commit: string): Promise<boolean> {
  return ["older", "same"].includes(await application.compare(commit, head));
}

/** Returns the rollbacks of the roles that have had a build of the application, newest first. */
async function listRollbacks({
  builds,
  observedState,
  head,
}: FleetState): Promise<ReadonlyMap<string, readonly LoggedRollback[]>> {
  const found = new Map<string, readonly LoggedRollback[]>();
  for (const [unit, rollbacks] of rollbacksByUnit(observedState)) {
    const role = parseUnit(unit)?.name;
    if (role !== undefined && (await builds.list(role, head)).length > 0) found.set(role, rollbacks);
  }
  return found;
}
