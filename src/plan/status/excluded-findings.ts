import type { DesiredState, IgnoredDrift, Node } from "../../desired/desired-state.ts";
import { type DriftReport, driftStats, isConverged } from "../../model/node/drift-report.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { itemKey, type RecordedItem, recordedItems, unitOfItem } from "../../observed/recorded-items.ts";
import { declarationOf } from "../../units/index.ts";
import { type DriftIgnoreMatcher, driftIgnoreMatcher } from "./ignored-drift.ts";

/** One difference between a node and its declaration. */
export interface NodeFinding {
  /** The services at fault and why, if an audit has asked the node. It is not stored. */
  readonly cause?: string;
  readonly node: string;
  readonly unit: string;
  readonly item: RecordedItem;
}

/** The stable codes for why a finding does not count as drift. */
export type ExclusionReason = "observe-mode" | "declined" | "claimed" | "ignored" | "below-alert-after";

export interface ExcludedFinding extends NodeFinding {
  readonly why: ExclusionReason;
  /** A human-readable explanation in one line. */
  readonly detail: string;
}

export interface ExclusionRules {
  readonly state: DesiredState;
  readonly ignores: DriftIgnoreMatcher;
}

/** Returns why the repository excludes a finding from drift, or null if the finding counts. */
export function findExclusion(
  { node: name, unit, item }: NodeFinding,
  node: Node,
  { state, ignores }: ExclusionRules,
): Pick<ExcludedFinding, "why" | "detail"> | null {
  if (unitModeOf(unit, state) === "observe") return { why: "observe-mode", detail: "its role only observes" };
  const statement = declineOrClaimOf(unit, node, state);
  if (statement !== null) return statement;
  const ignored = ignores(name, item);
  return ignored === undefined ? null : { why: "ignored", detail: `"${ignored.reason}", until ${ignored.until}` };
}

/**
 * Returns an operator's decline of the unit on this node, or a claim of its current version. Returns null if there is
 * neither.
 */
export function declineOrClaimOf(
  unit: string,
  { declines, claims }: Node,
  state: DesiredState,
): Pick<ExcludedFinding, "why" | "detail"> | null {
  const declined = declines.find((decline) => decline.unit === unit);
  if (declined !== undefined) return { why: "declined", detail: `"${declined.reason}" (${declined.by})` };
  const digest = declarationOf(unit, state)?.digest;
  const claimed = claims.find((claim) => claim.unit === unit && digest?.startsWith(claim.digest) === true);
  if (claimed === undefined) return null;
  return { why: "claimed", detail: `"${claimed.note}" (${claimed.by}), but the node differs` };
}

export function unitModeOf(unit: string, state: DesiredState): "enforce" | "observe" {
  return declarationOf(unit, state)?.mode ?? "enforce";
}

export interface ComparedNodes {
  readonly reports: readonly DriftReport[];
  readonly outcomes: readonly NodeOutcome[];
  /** The units that an apply has visited, or would visit. */
  readonly visits?: readonly { readonly node: string; readonly unit: string }[];
}

/**
 * Moves excluded findings from the reports to `aside`, so that they count neither as drift nor toward the exit code.
 */
export function withoutExcludedFindings<Result extends ComparedNodes>(
  result: Result,
  state: DesiredState,
  now: Date,
): Result & { readonly aside: readonly ExcludedFinding[] } {
  const nodes = new Map(state.nodes.map((node) => [node.name, node]));
  // An apply has two reports of each node.
  const aside = new Map<string, ExcludedFinding>();
  const reports = result.reports.map((report) => {
    const node = nodes.get(report.host);
    const kept = state.fleet.drift.ignore.filter((entry) => !isResetByVisit(entry, report, result));
    const rules = { state, ignores: driftIgnoreMatcher(kept, now) };
    const items = report.items.filter((other) => {
      const [item] = other.severity === "warn" ? [] : recordedItems([other]);
      if (node === undefined || item === undefined) return true;
      const finding = { node: report.host, unit: unitOfItem(item), item };
      const why = findExclusion(finding, node, rules);
      if (why !== null) aside.set(`${report.host} ${itemKey(item)}`, { ...finding, ...why });
      return why === null;
    });
    return items.length === report.items.length ? report : { ...report, items, stats: driftStats(items) };
  });

  const clean = new Set(reports.filter(({ items }) => isConverged(items)).map(({ host }) => host));
  const outcomes = result.outcomes.map((outcome) =>
    outcome.outcome === "drift" && clean.has(outcome.node) ? { ...outcome, outcome: "converged" as const } : outcome,
  );
  return { ...result, reports, outcomes, aside: [...aside.values()] };
}

/** A visit applies its whole unit, so an ignored difference belongs to what was done. */
function isResetByVisit(
  { host, resource }: IgnoredDrift,
  report: DriftReport,
  { visits = [] }: ComparedNodes,
): boolean {
  if (report.host !== host || report.stage === "after") return false;
  const units = report.items.flatMap((item): string[] => (item.resource.id === resource ? [unitOfItem(item)] : []));
  return visits.some(({ node, unit }) => node === host && units.includes(unit));
}
