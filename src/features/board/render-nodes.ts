import { formatTimestamp } from "../../kit/format-timestamp.ts";
import { plural } from "../../kit/text.ts";
import type { Paint } from "../../output/text/colour.ts";
import { alignColumns } from "../../output/text/columns.ts";
import { nextLines } from "../../output/text/next-steps.ts";
import { escapeUnprintable } from "../../output/text/printable.ts";
import type { NodeStatus, UnitOnNodeStatus } from "../../plan/status/node-status.ts";
import { describePending } from "./board-view.ts";

export const CONTACT_LABELS: Readonly<Record<NodeStatus["contact"], string>> = {
  ok: "answers",
  down: "marked down",
  "never-reported": "never contacted",
  unreachable: "does not answer",
  stale: "not checked lately",
  "not-kept": "not kept for the past",
};

/** Renders `node list` as a table with one line per node. */
export function renderNodeList(nodes: readonly NodeStatus[], paint: Paint): string {
  if (nodes.length === 0) return "no nodes yet\nnext: rollcall node add NAME --class CLASS --address ADDRESS\n";
  const head = ["NODE", "CLASS", "ADDRESS", "UNITS", "CONTACT", "LAST ANSWER"];
  const [title = "", ...lines] = alignColumns([head, ...nodes.map(rowOf)].map((row) => row.map(escapeUnprintable)));
  return `${paint.dim(title)}\n${lines.map((line, index) => colourOf(nodes[index], paint)(line)).join("\n")}\n`;
}

function rowOf({ node, class: kind, address, units, contact, last_answer }: NodeStatus): readonly string[] {
  const counted = units.filter(({ state }) => state !== "observed" && state !== "not-for-me");
  const applied = counted.filter(({ state }) => state === "applied").length;
  const last = contact === "not-kept" ? "" : last_answer === null ? "never" : formatTimestamp(last_answer);
  return [node, kind, address, `${applied} of ${counted.length} applied`, CONTACT_LABELS[contact], last];
}

function colourOf(node: NodeStatus | undefined, paint: Paint): (text: string) => string {
  const behind = node?.units.some(({ state }) => state === "pending" || state === "claimed") ?? false;
  return behind || node?.contact !== "ok" ? paint.yellow : (text) => text;
}

const MAX_ITEMS = 20;

/** Renders `node show`: the node's connection, its units, and the differences found by the last check. */
export function renderNode(node: NodeStatus, paint: Paint): string {
  const { user, address, port, jump, contact, detail, last_answer, items } = node;
  const way = `${user}@${address}:${port}${jump === null ? "" : ` through ${jump}`}`;
  const labels = Object.entries(node.labels).map(([key, value]) => `${key}=${value}`);
  const contactParts = [
    CONTACT_LABELS[contact],
    node.shortDetail ?? detail,
    last_answer === null ? "" : `last answer ${formatTimestamp(last_answer)}`,
  ];

  const facts = [
    ["machine", [node.class, node.os, way].join(" · ")],
    ["contact", contactParts.filter((part) => part !== "").join(" · ")],
    ["labels", labels.join(", ")],
    ["aliases", node.aliases.join(", ")],
  ];

  const more = items.length > MAX_ITEMS ? [`  and ${items.length - MAX_ITEMS} more: rollcall check ${node.node}`] : [];
  return [
    paint.bold(node.node),
    ...alignColumns(
      facts.filter(([, text]) => text !== "").map((row) => row.map(escapeUnprintable)),
      "  ",
    ),
    "",
    ...alignColumns(
      node.units.map((unit) => unitRow(unit, paint)),
      "  ",
    ),
    ...(items.length === 0 ? [] : ["", paint.yellow(`  ${plural(items.length, "difference")} when it was last read:`)]),
    ...alignColumns(
      items
        .slice(0, MAX_ITEMS)
        .map(({ role, resource, action_to_apply }) => [role, resource.id, action_to_apply.verb].map(escapeUnprintable)),
      "    ",
    ),
    ...more,
    "",
  ].join("\n");
}

function unitRow(
  { unit, state, reason, detail, shortDetail, advice, last_applied }: UnitOnNodeStatus,
  paint: Paint,
): readonly string[] {
  const last = last_applied === null ? "" : lastWords(last_applied);
  const words = [
    reason === null ? detail : describePending({ reason, detail, shortDetail }),
    state === "applied" ? last : last === "" ? "" : `before: ${last}`,
    ...nextLines(advice, paint),
  ];

  const colour =
    state === "applied" ? paint.green : state === "pending" || state === "claimed" ? paint.yellow : paint.dim;
  return [
    escapeUnprintable(unit),
    colour(state === "not-for-me" ? "declined" : state),
    escapeUnprintable(words.filter((word) => word !== "").join(" · ")),
  ];
}

function lastWords({ at, commit, by }: NonNullable<UnitOnNodeStatus["last_applied"]>): string {
  const from = commit === null ? "not merged" : `commit ${commit.slice(0, 7)}`;
  return [`applied ${formatTimestamp(at)}`, from, ...(by === null ? [] : [`by ${by}`])].join(", ");
}
