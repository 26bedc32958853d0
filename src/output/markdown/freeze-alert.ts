import { exceptionAdvice } from "../../features/github/status/hold-paragraphs.ts";
import { formatTimestamp } from "../../kit/format-timestamp.ts";
import { describeFreezeTerms, type Freeze } from "../../observed/freeze.ts";
import { truncateText } from "../text/truncate-text.ts";
import { markdownText } from "./markdown-text.ts";

/** Returns the Markdown paragraph that announces a freeze, or none if there is no freeze. `units` wait for it. */
export function freezeAlert(freeze: Freeze | null | undefined, units: readonly string[] = []): readonly string[] {
  if (!freeze) return [];

  const terms = markdownText(describeFreezeTerms({ ...freeze, reason: truncateText(freeze.reason, 500) }));
  return [
    [
      "> [!IMPORTANT]",
      `> **The fleet was frozen** by ${markdownText(freeze.by)} at ${formatTimestamp(freeze.at)}${terms}`,
      ">",
      "> Merged changes wait until the freeze ends. `/rollcall unfreeze` or `rollcall unfreeze` ends it.",
      ...exceptionAdvice(freeze, units).map((line) => `> ${line}`),
    ].join("\n"),
  ];
}
