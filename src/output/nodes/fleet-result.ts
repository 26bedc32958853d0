import { plural } from "../../kit/text.ts";
import type { ContentDiff } from "../../model/node/content-diff.ts";
import type { DriftItem } from "../../model/node/drift-item.ts";
import type { DriftReport, UncheckedScope } from "../../model/node/drift-report.ts";
import { type NodeOutcome, OUTCOMES } from "../../model/node/node-outcome.ts";
import { nodeDataWarning, plannedContainers } from "../../model/node/planned-container.ts";
import { itemName } from "../../model/node/resource-name.ts";
import type { ExcludedFinding } from "../../plan/status/excluded-findings.ts";
import type { Paint } from "../text/colour.ts";
import { alignColumns } from "../text/columns.ts";
import { renderContentComparison } from "../text/content-diff.ts";
import { escapeUnprintable } from "../text/printable.ts";
import { reasonList } from "../text/reason-list.ts";
import { type NodeBlock, nodeBlockLines } from "./node-blocks.ts";
import { excludedFindingLines } from "./set-aside.ts";

export interface FleetResult {
  readonly reports: readonly DriftReport[];
  readonly outcomes: readonly NodeOutcome[];
  readonly diffs?: readonly ContentDiff[];
  /** Differences that do not count as drift, such as ignored or declined ones. */
  readonly aside?: readonly ExcludedFinding[];
}

/** Context about the fleet that is needed to render a run's result. */
export interface FleetView {
  /** Returns the class of the named node. */
  readonly classOf: (node: string) => string;
  readonly leftOut: UncheckedScope;
}

/** Renders the result of `check` or `apply --dry-run`: each node's differences, then a summary line. */
export function renderCheck(result: FleetResult, view: FleetView, paint: Paint): string {
  const reports = Map.groupBy(result.reports, ({ host }) => host);
  const diffsOf = Map.groupBy(result.diffs ?? [], ({ node }) => node);
  const blocks = result.outcomes.map((outcome): NodeBlock => {
    const items = reports.get(outcome.node)?.[0]?.items ?? [];
    const diffs = diffsOf.get(outcome.node) ?? [];
    return {
      ...blockOf(outcome, view, paint),
      count: items.length === 0 ? "" : plural(items.length, "item"),
      lines: itemLines(items, diffs, paint),
    };
  });
  return ending(blocks, result, view, "as declared", paint);
}

/** Renders what `apply` changed on each node and what still differs. */
export function renderApply(result: FleetResult, view: FleetView, paint: Paint): string {
  const reports = Map.groupBy(result.reports, ({ host }) => host);
  const blocks = result.outcomes.map((outcome): NodeBlock => {
    const own = reports.get(outcome.node) ?? [];
    const before = own.find(({ stage }) => stage === "before");

    const after = own.find(({ stage }) => stage === "after");
    const remaining = new Set(after?.items.map(itemKey));
    const done = after === undefined ? [] : (before?.items ?? []).filter((item) => !remaining.has(itemKey(item)));
    const doneLines = alignColumns(
      done.map((item) => [paint.green(doneWord(item)), verb(item), escapeUnprintable(itemName(item))]),
      "  ",
    );
    const lines = [...doneLines, ...itemLines(after?.items ?? before?.items ?? [], [], paint)];
    return { ...blockOf(outcome, view, paint), lines };
  });
  return ending(blocks, result, view, "converged", paint);
}

function ending(
  blocks: readonly NodeBlock[],
  result: FleetResult,
  { leftOut }: FleetView,
  goodWord: string,
  paint: Paint,
): string {
  const aside = excludedFindingLines(result.aside ?? [], paint, result.diffs);
  return [
    ...nodeBlockLines(blocks, paint),
    "",
    ...(aside.length === 0 ? [] : [...aside, ""]),
    summary(result, goodWord),
    ...leftOutLines(leftOut),
    "",
  ].join("\n");
}

function blockOf(outcome: NodeOutcome, { classOf }: FleetView, paint: Paint): NodeBlock {
  const { observed, good } = OUTCOMES[outcome.outcome];
  const colour = good ? paint.green : observed ? paint.yellow : paint.red;
  const { node, message } = outcome;
  return {
    node,
    class: classOf(node),
    outcome: colour(outcome.outcome),
    message: escapeUnprintable(message),
    count: "",
    lines: [],
  };
}

/** Returns "kept" for a released resource that stays on the node, and "done" for any other item. */
function doneWord({ action_to_apply: { verb, params } }: DriftItem): string {
  return verb === "noop" && params.on_release === "keep" ? "kept" : "done";
}

function itemKey(item: DriftItem): string {
  return `${item.role} ${item.resource.id}`;
}

function itemLines(list: readonly DriftItem[], diffs: readonly ContentDiff[], paint: Paint): readonly string[] {
  const rows = list.map((item) => [
    severityWord(item, paint),
    verb(item),
    escapeUnprintable(itemName(item)),
    paint.dim(`${item.role} · ${escapeUnprintable(reasons(item))}`),
  ]);
  const lines = alignColumns(rows, "  ");

  return list.flatMap((item, index) => {
    const diff = diffs.find(({ role, resource }) => role === item.role && resource === item.resource.id);
    const below = diff === undefined ? [] : renderContentComparison(diff, paint).map((line) => `    ${line}`);
    return [lines[index] ?? "", ...below];
  });
}

function severityWord(item: DriftItem, paint: Paint): string {
  if (item.severity === "error") return paint.red("error");
  return item.severity === "warn" ? paint.yellow("warn") : paint.yellow("drift");
}

/**
 * Formats an item's action with its side actions, such as `start+enable`. A running service is restarted or reloaded
 * instead of started, and a stack whose containers all stay is only adopted.
 */
function verb(item: DriftItem): string {
  const { verb: first, params } = item.action_to_apply;
  const containers = plannedContainers({ params });
  if (containers.length > 0 && containers.every(({ action }) => action === "adopt")) return "adopt";
  const isUp = item.observed !== null && item.observed.active === true;
  const interruptions = isUp ? ["restart", "reload"].filter((rider) => params[rider] === true) : [];
  const main = first === "start" && interruptions.length > 0 ? [] : [first];
  const riders = ["enable", "disable"].filter((rider) => params[rider] === true);
  return [...new Set([...main, ...interruptions, ...riders])].join("+");
}

function reasons(item: DriftItem): string {
  const { reason, removes } = item.action_to_apply.params;
  const lost = Array.isArray(removes) ? [`removes ${removes.join(", ")}`] : [];
  const all = [...reasonList(item).map((reason) => withValues(reason, item)), ...lost].join(", ");
  const text = typeof reason === "string" ? `${all}: ${reason}` : all;
  const warning = nodeDataWarning(item.action_to_apply);
  return warning === null ? text : `${text}; ${warning}`;
}

/** Adds the old and the new value to a differing attribute, as in `mode 0755 → 0644`. */
function withValues(reason: string, { observed, action_to_apply }: DriftItem): string {
  const from = observed?.[reason];
  const to = action_to_apply.params[reason];
  const isAttribute = ["owner", "group", "mode"].includes(reason);
  return isAttribute && typeof from === "string" && typeof to === "string" ? `${reason} ${from} → ${to}` : reason;
}

function summary(result: FleetResult, goodWord: string): string {
  const { outcomes } = result;
  const namesOf = (wanted: (outcome: NodeOutcome) => boolean): string[] =>
    outcomes.filter(wanted).map(({ node }) => node);
  const good = namesOf(({ outcome }) => OUTCOMES[outcome].good && outcome !== "skipped");

  const parts = [
    `${good.length} ${goodWord}`,
    ...named(
      namesOf(({ outcome }) => OUTCOMES[outcome].observed && !OUTCOMES[outcome].good),
      "not as declared",
    ),
    ...named(
      namesOf(({ outcome }) => !OUTCOMES[outcome].observed),
      "not observed",
    ),
    ...named(
      namesOf(({ outcome }) => outcome === "skipped"),
      "skipped",
    ),
  ];
  return `${plural(outcomes.length, "node")}: ${parts.join(", ")}`;
}

/** Lists what a partial run did not select. The scope names a role by itself, and any other unit as `KIND:NAME`. */
function leftOutLines({ nodes, roles }: UncheckedScope): readonly string[] {
  const kinds = Map.groupBy(roles, (unit) => (unit.includes(":") ? unit.slice(0, unit.indexOf(":")) : "role"));
  const parts = [["node", nodes] as const, ...kinds]
    .filter(([, names]) => names.length > 0)
    .map(([kind, names]) => `${plural(names.length, kind)} (${abbreviateNodes(names)})`);
  return parts.length === 0 ? [] : [`not selected: ${parts.join(", ")}`];
}

function named(names: readonly string[], what: string): string[] {
  return names.length === 0 ? [] : [`${names.length} ${what} (${abbreviateNodes(names)})`];
}

export function abbreviateNodes(names: readonly string[]): string {
  return `${names.slice(0, 5).join(", ")}${names.length > 5 ? ", …" : ""}`;
}
