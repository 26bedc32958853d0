import { isWithin } from "../../kit/paths.ts";
import { STALE_SECRET } from "../../model/secret/managed-secret.ts";
import { hasReason, type RecordedItem } from "../../observed/recorded-items.ts";
import { isStack } from "../../resources/compose/find-stack.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { resourceType } from "../../resources/index.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import type { ApplicableUnit } from "../../units/contract.ts";
import type { DriftEntry } from "./drift.ts";
import { withOrdersLast } from "./orders-last.ts";
import { blockedRoles } from "./requirements.ts";

/** A service in one of these states may be waiting for something that a later step brings. */
const PASSING_REASONS: ReadonlySet<string> = new Set(["crash-loop", "activating"]);

export function isStoppingFinding({ severity, reasons }: Pick<DriftEntry["finding"], "severity" | "reasons">): boolean {
  return severity === "error" && !PASSING_REASONS.has(reasons[0] ?? "");
}

/** Returns whether a recorded difference is an error at which the next change of its role would end. */
export function isStoppingItem(item: RecordedItem): boolean {
  const isPassing = [...PASSING_REASONS].some((reason) => hasReason(item, reason));
  return item.severity === "error" && !isPassing && !isHealthCheck(item.resource);
}

/** Returns whether an entry is an error that ends its role's change, if it is still there at its turn. */
export function isStoppingError({ role, resource, finding, release }: DriftEntry): boolean {
  return (
    isStoppingFinding(finding) && release === undefined && role.mode === "enforce" && !isHealthCheck(resource.spec)
  );
}

/** Returns whether an entry is an error whose turn comes before the first step of its role, wherever it is declared. */
function isBlockingError({ resource, finding, release }: DriftEntry): boolean {
  return (
    release === undefined &&
    finding.severity === "error" &&
    (resourceType(resource.spec.type).sequence?.guards === true || finding.reasons.includes(STALE_SECRET))
  );
}

/** What the errors among a node's differences leave to be done. */
export interface Stops {
  /** The entries that are acted on, provided that the steps above `unsettled` cure it. Errors never are. */
  readonly actionable: readonly DriftEntry[];
  /** The errors at which their roles end. */
  readonly final: readonly DriftEntry[];
  /** The errors with a step above them. Nothing tells what a step cures, so the node must be read again. */
  readonly unsettled: readonly DriftEntry[];
  /** The names of the roles that end before their first step. */
  readonly refused: ReadonlySet<string>;
}

export function findStops(entries: readonly DriftEntry[], roles: readonly ApplicableUnit[]): Stops {
  const edits = findInapplicableEdits(entries);
  const final = [...entries.filter(isBlockingError), ...edits];
  const stopped = new Set([
    ...blockedRoles(roles, entries).map(({ role }) => role),
    ...final.map(({ role }) => role.name),
  ]);

  const blocked = new Set(
    [...entries.filter(isBlockingError), ...findChangesBeforeStackRemoval(entries)].map(({ role }) => role.name),
  );
  const releases = entries.filter(
    (entry) =>
      entry.release !== undefined && isChange(entry) && (entry.release.isWithdrawal || !blocked.has(entry.role.name)),
  );
  const turns = withOrdersLast(
    entries.filter((entry) => entry.release === undefined && (isChange(entry) || isStoppingError(entry))),
    ({ resource }) => resource,
  );
  const acted = new Set(withoutReleasesBeforeError(releases, edits[0] ?? turns[0]));

  const unsettled: DriftEntry[] = [];
  for (const entry of turns) {
    const { role } = entry;
    if (stopped.has(role.name)) continue;

    // Independent units share one pass, and have no step that could cure an error.
    const mayBeCured = acted.size > 0 && role.independent !== true;
    if (!isStoppingError(entry)) acted.add(entry);
    else if (mayBeCured) unsettled.push(entry);
    else {
      final.push(entry);
      stopped.add(role.name);
    }
  }

  const actionable = entries.filter((entry) => acted.has(entry));
  const begun = new Set(actionable.filter(({ release }) => release === undefined).map(({ role }) => role.name));
  return { actionable, final, unsettled, refused: stopped.difference(begun) };
}

/** Returns the changes that do not run, although their roles are enforced. */
export function listStoppedChanges(entries: readonly DriftEntry[], roles: readonly ApplicableUnit[]): DriftEntry[] {
  const acted = new Set(findStops(entries, roles).actionable);
  return entries.filter((entry) => isChange(entry) && !acted.has(entry));
}

/** Returns whether an entry has steps, unless an error stops them. */
export function isChange(entry: DriftEntry): boolean {
  return hasAction(entry) && entry.role.mode === "enforce" && entry.release?.ready !== false;
}

/** A removed stack cannot be brought back, so it goes in a further round, once the other changes of its role are verified. */
function findChangesBeforeStackRemoval(entries: readonly DriftEntry[]): readonly DriftEntry[] {
  const changes = entries.filter(isChange);
  const losing = new Set(
    changes.filter(({ release, resource }) => release && isStack(resource)).map(({ role }) => role.name),
  );
  return changes.filter(({ role, release }) => release === undefined && losing.has(role.name));
}

function hasAction({ finding }: DriftEntry): boolean {
  return finding.verb !== "noop";
}

/** The error of an edit depends on its file alone, so it is certain unless an earlier step may change that file. */
function findInapplicableEdits(entries: readonly DriftEntry[]): readonly DriftEntry[] {
  return entries.filter((entry, index) => {
    if (!isStoppingError(entry) || !resourceType(entry.resource.spec.type).edits) return false;
    return !entries.slice(0, index).some((earlier) => mayChange(earlier, declaredPath(entry.resource)));
  });
}

function mayChange(entry: DriftEntry, path: string | null): boolean {
  const { resource } = entry;
  return (
    hasAction(entry) &&
    (resourceType(resource.spec.type).sideEffects?.mayCreateAnything === true || declaredPath(resource) === path)
  );
}

/**
 * Released resources are removed first. If the change begins with an error, their replacements would not follow, so they
 * stay unless one of them is in the way. Access is withdrawn in any case.
 */
function withoutReleasesBeforeError(
  releases: readonly DriftEntry[],
  first: DriftEntry | undefined,
): readonly DriftEntry[] {
  if (first === undefined || !isStoppingError(first)) return releases;

  const own = declaredPath(first.resource);
  const paths = releases.flatMap(({ resource }) => declaredPath(resource) ?? []);
  const isInTheWay = own !== null && paths.some((path) => isWithin(path, own) || isWithin(own, path));
  return isInTheWay
    ? releases
    : releases.filter(({ role, release }) => role.name !== first.role.name || release?.isWithdrawal);
}
