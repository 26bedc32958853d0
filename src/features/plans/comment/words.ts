import { formatTimestamp } from "../../../kit/format-timestamp.ts";
import type { PlanDocument, PlannedItem, PlannedNode, PlannedUnit } from "../../../model/document/plan-document.ts";
import { parseUnit } from "../../../model/unit.ts";
import { disableAutolinks, markdownCode, markdownText } from "../../../output/markdown/markdown-text.ts";
import { formatNodeNames } from "../../../output/text/node-names.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { truncateText } from "../../../output/text/truncate-text.ts";
import { formatVersionChange } from "../overview/plan-words.ts";
import type { DetailLevel } from "./frame.ts";

/** Truncates untrusted text and escapes it for Markdown. */
export function truncatedMarkdown(text: string, { characters }: Pick<DetailLevel, "characters">): string {
  return markdownText(truncateText(text, characters));
}

/** Renders node names as inline code, abbreviating consecutive names as ranges. */
export function nodeNamesCode(names: readonly string[], { characters }: Pick<DetailLevel, "characters">): string {
  return markdownCode(truncateText(formatNodeNames(names), Math.max(120, characters)));
}

/**
 * Renders inline code for a table cell. Text that contains `\|` is left plain, because Markdown parsers disagree about
 * it.
 */
export function codeCell(text: string): string {
  return text.includes("\\|") ? markdownText(text) : markdownCode(text).replaceAll("|", "\\|");
}

/** Escapes text for use inside HTML in a GitHub comment, and disables mentions and references. */
export function htmlText(text: string): string {
  const escaped = escapeUnprintable(text).replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
  return disableAutolinks(escaped.replaceAll('"', "&quot;"));
}

export function htmlCode(text: string): string {
  return `<code>${htmlText(text)}</code>`;
}

/** Renders a unit's name with its version change, such as ``role `edge` 7 → 8``. */
export function unitTitle({ unit, version }: Pick<PlannedUnit, "unit" | "version">): string {
  return version === null ? unitName(unit) : `${unitName(unit)} ${formatVersionChange(version)}`;
}

/** Renders a unit ID as Markdown, such as ``role `edge` `` for `role:edge`. */
export function unitName(unit: string): string {
  const { kind, name } = parseUnit(unit) ?? { kind: null, name: unit };
  return kind === null ? markdownCode(name) : `${kind} ${markdownCode(name)}`;
}

/** Returns true if the item removes, stops, disables or downgrades something. */
export function isDestructive({ kind, verb, params }: PlannedItem): boolean {
  return (
    kind === "remove" || verb === "stop" || verb === "disable" || (verb === "upgrade" && params.downgrade === true)
  );
}

export type NodesByName = ReadonlyMap<string, PlannedNode>;

export function nodesByName({ nodes }: Pick<PlanDocument, "nodes">): NodesByName {
  return new Map(nodes.map((node) => [node.node, node]));
}

/** Describes where the facts about these nodes come from, such as `audit of 2026-11-29 06:00 UTC`. */
export function describeFactSource(names: readonly string[], nodes: NodesByName): string {
  const facts = names.flatMap((name) => nodes.get(name) ?? []);
  const moments = [
    ...new Set(facts.flatMap(({ observed_at }) => (observed_at === null ? [] : [formatTimestamp(observed_at)]))),
  ].sort();
  const never = facts.filter(({ basis }) => basis === "never").length;
  const live = facts.filter(({ basis }) => basis === "live").length;

  const audit =
    moments.length === 0
      ? []
      : moments.length === 1
        ? [`audit of ${moments[0]}`]
        : [`audits of ${moments[0]} to ${moments.at(-1)}`];

  return [
    ...(live > 0 ? [live === facts.length ? "live" : `live on ${live}`] : []),
    ...audit,
    ...(never > 0 ? [never === facts.length ? "never observed" : `${never} never observed`] : []),
  ].join(", ");
}
