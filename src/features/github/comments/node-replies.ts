import type { DriftReport } from "../../../model/node/drift-report.ts";
import { type NodeOutcome, OUTCOMES } from "../../../model/node/node-outcome.ts";
import { itemName } from "../../../model/node/resource-name.ts";
import { unitOfItem } from "../../../observed/recorded-items.ts";
import { codeBlock, markdownCode } from "../../../output/markdown/markdown-text.ts";
import { type CommandResult, EXIT } from "../../../output/result.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { unifiedDiff } from "../../../plan/drift/unified-diff.ts";
import { manualChangeOf } from "../../../plan/keep/manual-change.ts";
import { findKeptEdit, type KeepPorts, type KeptEdit } from "../../keep/keep.ts";
import type { CommentOutcome } from "./comment-outcome.ts";

/** The parts of the documents of `check` and `apply` that a reply uses. A refusal has none of them. */
interface NodesDocument {
  readonly reports?: readonly Pick<DriftReport, "items" | "stage">[];
  readonly outcomes?: readonly NodeOutcome[];
  readonly held?: readonly { readonly node: string; readonly unit: string }[];
  readonly stopped?: object | null;
}

/** Each shown edit takes further visits to its node. */
const MAX_EDITS = 5;
const MAX_LINES = 40;
const MAX_LINE_LENGTH = 160;

/** Shows the hand edits that a check has found, as the change that `keep` would make. What it would refuse stays on the node. */
export async function describeHandEdits(ports: KeepPorts, { document }: CommandResult): Promise<readonly string[]> {
  const { reports = [] } = document as NodesDocument;
  const edited = reports.flatMap(({ items }) => items.filter((item) => manualChangeOf(item)?.has("content")));
  const paragraphs: string[] = [];
  for (const item of edited.slice(0, MAX_EDITS)) {
    const kept = await findKeptEdit(ports, { node: item.host, item: itemName(item) });
    const lines = "exitCode" in kept ? [] : diffLines(kept);
    if (lines.length === 0) continue;
    const shown = lines.slice(0, MAX_LINES).map(printableLine);
    const rest = lines.length > MAX_LINES ? [`… and ${lines.length - MAX_LINES} more lines`] : [];
    paragraphs.push(
      `The edit of ${markdownCode(itemName(item))} on ${markdownCode(item.host)}, as \`/rollcall keep\` would adopt it:`,
      codeBlock([...shown, ...rest], "diff").join("\n"),
    );
  }
  return paragraphs;
}

function printableLine(line: string): string {
  const shown = line.replace(/\r$/, "").split("\t").map(escapeUnprintable).join("\t");
  return shown.length > MAX_LINE_LENGTH ? `${shown.slice(0, MAX_LINE_LENGTH)}…` : shown;
}

function diffLines({ writes, files }: KeptEdit): readonly string[] {
  return writes.flatMap(({ path, text }) => {
    if (typeof text !== "string") return [];
    const declared = files.read(path);
    const before = { text: declared === undefined ? null : new TextDecoder().decode(declared.bytes()), label: "main" };
    return unifiedDiff(path, before, { text, label: "kept" })?.trimEnd().split("\n") ?? [];
  });
}

/** Returns a successful reply for an apply that left only the units which wait for their rollout, or else null. */
export function repairedExceptWaiting(result: CommandResult): CommentOutcome | null {
  const { reports = [], outcomes = [], held = [], stopped } = result.document as NodesDocument;
  const waitsOn = (name: string): readonly string[] => held.flatMap(({ node, unit }) => (node === name ? unit : []));
  const isFailed = outcomes.some(
    ({ node, outcome }) => !OUTCOMES[outcome].good && (outcome !== "not-converged" || waitsOn(node).length === 0),
  );

  const differs = reports
    .flatMap(({ stage, items }) => (stage === "after" ? items : []))
    .some((item) => item.severity !== "warn" && !waitsOn(item.host).includes(unitOfItem(item)));
  if (held.length === 0 || stopped !== null || isFailed || differs) return null;

  const units = [...new Set(held.map(({ unit }) => markdownCode(unit)))];
  return {
    headline: `Done, except for ${units.join(", ")}, which still ${units.length === 1 ? "waits" : "wait"}:`,
    output: outcomes
      .flatMap(({ node, message }) => (message === "" ? [] : escapeUnprintable(`${node}: ${message}`)))
      .join("\n"),
    after: [],
    result: { ...result, exitCode: EXIT.ok },
  };
}
