import { plural } from "../../../kit/text.ts";
import { affectedNodes } from "../../../model/document/affected-nodes.ts";
import type { PlannedUnit } from "../../../model/document/plan-document.ts";
import { codeBlock, markdownCode } from "../../../output/markdown/markdown-text.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { truncateText } from "../../../output/text/truncate-text.ts";
import {
  describeNextAction,
  describeReach,
  describeReboots,
  describeRestartRisk,
  describeSecondCanary,
  describeSupersededState,
  durationLine,
  formatRollbackCondition,
  hasPlainRollback,
  reachesOneNode,
} from "../overview/plan-words.ts";
import type { ShownUnit } from "../overview/shown-units.ts";
import type { DetailLevel } from "./frame.ts";
import { groupBlocks } from "./items.ts";
import { type NodesByName, nodeNamesCode, truncatedMarkdown, unitName, unitTitle } from "./words.ts";

/** Renders the items and the rollout of each unit. `shownDiffs` has the keys of the diffs that the comment shows above. */
export function unitSections(
  units: readonly ShownUnit[],
  nodes: NodesByName,
  detail: DetailLevel,
  shownDiffs: ReadonlySet<string>,
): readonly string[] {
  const told = new Set(shownDiffs);
  return units
    .slice(0, detail.sections)
    .flatMap((unit) => [
      "",
      `#### ${unitTitle(unit)}${unit.title === "" ? "" : ` · ${truncatedMarkdown(unit.title, detail)}`}`,
      ...groupBlocks(unit, nodes, { ...detail, told }),
      "",
      ...unitFacts(unit, detail).flatMap(([label, text]) => (text === "" ? [] : `- **${label}** ${text}`)),
    ]);
}

type Fact = readonly [label: string, text: string];

function unitFacts(unit: ShownUnit, detail: DetailLevel): readonly Fact[] {
  const { next, supersedes } = unit;
  const ended = supersedes
    .slice(0, 10)
    .map(({ id, state }) => `${markdownCode(id)} (${truncatedMarkdown(describeSupersededState(state), detail)})`);

  return [
    ["Rollout", `${truncatedMarkdown(describeNextAction(unit), detail)} · ${unit.risk} · strategy ${unit.strategy}`],
    ...(unit.waves.length === 0 ? [] : waveFacts(unit, detail)),
    ...(affectedNodes(unit).length === 0 ? [] : changeFacts(unit, detail)),
    ["Ends", ended.join(", ")],
    ["Next", markdownCode(truncateText(next.hint, detail.characters))],
  ];
}

function waveFacts(unit: ShownUnit, detail: DetailLevel): readonly Fact[] {
  const { reasons, after } = unit;
  const order: readonly Fact[] = [
    ["Waves", wavesLine(unit, detail)],
    ["Canary", truncatedMarkdown(reasons?.canary ?? "", detail)],
    ["Second canary", truncatedMarkdown(describeSecondCanary(unit), detail)],
  ];

  return [
    ...(reachesOneNode(unit) ? [] : order),
    ["After", after.slice(0, 12).map(unitName).join(", ")],
    [reachesOneNode(unit) ? "Services" : "Blast radius", radiusLine(unit, detail)],
    ["Duration", durationLine(unit.duration)],
  ];
}

function changeFacts(unit: ShownUnit, detail: DetailLevel): readonly Fact[] {
  const { how, tier, on_failure } = unit.rollback;
  return [
    [
      "Rollback",
      tier === "none" ? "" : commandCode(truncateText(how, detail.characters)) + formatRollbackCondition(unit.rollback),
    ],
    ["If it fails", hasPlainRollback(unit) ? "" : truncatedMarkdown(on_failure, detail)],
    ...(unit.routine?.notes ?? []).slice(0, 6).map((note): Fact => ["Note", truncatedMarkdown(note, detail)]),
  ];
}

/**
 * Renders a command as code. A multi-line command needs a code block, because joining its lines would change its
 * meaning.
 */
function commandCode(command: string): string {
  const lines = command.trimEnd().split("\n");
  if (lines.length === 1) return markdownCode(command.trimEnd());
  return codeBlock(lines.map(escapeUnprintable), "sh")
    .map((line) => `\n  ${line}`)
    .join("");
}

/** Renders the sequence of waves, such as `web-01 (canary) → web-02 … web-09 (8 nodes)`. */
function wavesLine({ waves, reasons, strategy }: PlannedUnit, detail: DetailLevel): string {
  const isStaged = strategy === "waves" && reasons !== null;
  const shown = waves.slice(0, 12).map(({ nodes }, index) => {
    const role =
      !isStaged || waves.length < 2
        ? ""
        : index === 0
          ? "canary"
          : index === 1 && !reasons.second_canary.missing
            ? "second canary"
            : "";
    const notes = [role, ...(nodes.length > 3 ? [`${nodes.length} nodes`] : [])].filter((part) => part !== "");
    return `${nodeNamesCode(nodes, detail)}${notes.length === 0 ? "" : ` (${notes.join(", ")})`}`;
  });
  const more = waves.length - shown.length;
  return [...shown, ...(more > 0 ? [plural(more, "more wave")] : [])].join(" → ");
}

function radiusLine(unit: ShownUnit, detail: DetailLevel): string {
  const restarts = unit.waves[0]?.restarts ?? [];
  const units = restarts
    .slice(0, 12)
    .map(({ unit, how }) => `${markdownCode(truncateText(unit, detail.characters))} ${how}s`);
  const what = units.length === 0 ? describeRestartRisk(unit) : [units.join(", ")];
  return [...describeReach(unit), ...what, ...describeReboots(unit)].join("; ");
}
