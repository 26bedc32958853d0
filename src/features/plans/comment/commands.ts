import { plural } from "../../../kit/text.ts";
import { codeBlock, markdownCode, markdownText } from "../../../output/markdown/markdown-text.ts";
import { formatNodeNames } from "../../../output/text/node-names.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import type { PlannedCommand } from "../overview/commands.ts";
import { groupAlike } from "../overview/effects.ts";
import { unitName } from "./words.ts";

/**
 * The maximum number of characters for commands in the plan comment. A change that needs more is blocked as
 * unreviewable.
 */
const ROOM = 14_000;

/** Renders commands in full. `left` is the number of commands that do not fit. */
export function commandSection(commands: readonly PlannedCommand[]): {
  readonly lines: readonly string[];
  readonly left: number;
} {
  const lines: string[] = [];
  let room = ROOM;
  let shown = 0;

  const blocks = groupAlike(commands, ({ units, nodes }) => [units, nodes]).flatMap((those) =>
    those.map((command, index) => [...(index === 0 ? heading(command) : []), ...commandLines(command)]),
  );
  for (const block of blocks) {
    room -= block.join("\n").length + 1;
    if (room < 0) break;
    lines.push(...block);
    shown += 1;
  }

  const left = commands.length - shown;
  const rest = left === 0 ? [] : ["", `… and **${plural(left, "more command")} that nobody can review here**`];
  return { lines: [...lines, ...rest], left };
}

function heading({ units, nodes }: PlannedCommand): readonly string[] {
  const on = markdownCode(formatNodeNames(nodes, Number.POSITIVE_INFINITY));
  return ["", `**Runs on nodes** ${on} (${units.map(unitName).join(", ")})`];
}

/** Renders a command inline if it has one line. Joining several lines could hide code behind a shell comment. */
function commandLines({ name, step, text, as }: PlannedCommand): readonly string[] {
  const label = name === null ? step : step === "apply" ? markdownCode(name) : `${markdownCode(name)}, ${step}`;
  const head = `- ${label} as ${markdownText(as)}:`;
  const written = text.trim().split("\n");
  if (written.length === 1) return [`${head} ${markdownCode(text.trim())}`];
  const printable = written.map((line) => line.split("\t").map(escapeUnprintable).join("\t"));
  return [head, ...codeBlock(printable, "sh")];
}
