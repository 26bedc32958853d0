import type { Paint } from "../../../output/text/colour.ts";
import { codePointLength } from "../../../output/text/columns.ts";
import { formatNodeNames } from "../../../output/text/node-names.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { PAGE_WIDTH, wrapWords } from "../../../output/text/wrap.ts";
import type { RolloutSummary, RolloutSummaryNode } from "../../../plan/rollout/summarize-rollout.ts";

/**
 * Renders a rollout's waves in order, such as `db-01 → web-01 (failed) → db-02 (not yet)`. With `--verbose`, the
 * reasons for its canaries follow.
 */
export function waveProgressLines(
  { waves, canary, second_canary_missing, warnings }: RolloutSummary,
  paint: Paint,
): string[] {
  const reasons = [
    `canary: ${canary}`,
    ...(second_canary_missing === null ? [] : [`no second canary: ${second_canary_missing}`]),
  ];
  return [
    ...inLines(waves.map((wave) => groupsOf(wave, paint)).map(joined), paint),
    ...(paint.isVerbose ? reasons : []).flatMap((line) => wrapAndIndent(line, "    ", paint.dim)),
    ...warnings.flatMap((line) => wrapAndIndent(`! ${line}`, "  ", paint.yellow)),
  ];
}

/** Escapes untrusted text and wraps it to the page width with the given indent. */
export function wrapAndIndent(text: string, indent: string, colour: (line: string) => string = same): string[] {
  return wrapWords(escapeUnprintable(text), PAGE_WIDTH - indent.length).map((line) => `${indent}${colour(line)}`);
}

/** A piece of text with and without colours. The plain form is used to measure its width. */
interface Piece {
  readonly plain: string;
  readonly painted: string;
}

/** Groups a wave's nodes by result: applied first, then problems, then those not started. */
function groupsOf(wave: readonly RolloutSummaryNode[], paint: Paint): Piece[] {
  const weight = (fate: string): number => (fate === APPLIED ? 0 : fate === LATER ? 2 : 1);
  return [...Map.groupBy(wave, fateOf)]
    .sort(([a], [b]) => weight(a) - weight(b))
    .map(([fate, nodes]) => {
      const names = escapeUnprintable(formatNodeNames(nodes.map(({ node }) => node)));
      const plain = fate === APPLIED ? names : `${names} (${fate})`;
      const colour = fate === APPLIED ? paint.green : fate === LATER ? paint.dim : paint.red;
      return { plain, painted: colour(plain) };
    });
}

const APPLIED = "applied";
const LATER = "not yet";

function fateOf({ state, outcome }: RolloutSummaryNode): string {
  switch (state) {
    case "succeeded":
      return APPLIED;
    case "pending":
      return LATER;
    case "failed":
      return outcome === null || outcome === "converged" ? "failed" : outcome;
    case "skipped":
      return "skipped";
    case "rolled_back":
      return "rolled back";
    case "in_progress":
    case "validating":
      return "begun";
  }
}

function joined(groups: readonly Piece[]): Piece {
  return {
    plain: groups.map(({ plain }) => plain).join(", "),
    painted: groups.map(({ painted }) => painted).join(", "),
  };
}

/** Joins waves with arrows, wrapping before an arrow at the page width. */
function inLines(waves: readonly Piece[], paint: Paint): string[] {
  const lines: { plain: string; painted: string }[] = [];
  for (const wave of waves) {
    const last = lines.at(-1);
    const arrow = last === undefined ? "  " : `${paint.dim("→")} `;
    if (last !== undefined && codePointLength(last.plain) + 3 + codePointLength(wave.plain) <= PAGE_WIDTH) {
      last.plain += ` → ${wave.plain}`;
      last.painted += ` ${arrow}${wave.painted}`;
    } else if (last === undefined) lines.push({ plain: `  ${wave.plain}`, painted: `  ${wave.painted}` });
    else lines.push({ plain: `  → ${wave.plain}`, painted: `  ${arrow}${wave.painted}` });
  }
  return lines.map(({ painted }) => painted);
}

const same = (text: string): string => text;
