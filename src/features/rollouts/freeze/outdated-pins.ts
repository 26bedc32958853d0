import type { WorkflowFile } from "../../../model/github/workflow-file.ts";
import { formatCommand } from "../../../model/next-step.ts";

/** The first version that reads the state format of a freeze. */
const FIRST_VERSION = "0.4.0";

/** Matches a step that runs a pinned rollcall, and captures the version in its comment. */
const PINNED_STEP =
  /uses: \S+@[0-9a-f]{40}(?: +# v?(\d+\.\d+\.\d+)\S*)?\r?\n(?: +[^-\s].*\r?\n){1,30}? +command: (?:pull-request|reconcile|audit|comment)\b/g;

/** Returns a warning if workflows pin a build that refuses a fleet which has ever been frozen, and otherwise null. */
export function describeOutdatedPins(workflows: readonly WorkflowFile[]): string | null {
  const outdated = workflows.flatMap(({ file, text }) => {
    const versions = [...text.matchAll(PINNED_STEP)].map(([, version]) => version ?? "unknown version");
    const old = versions.find((version) => !/^\d/.test(version) || isBeforeFirstVersion(version));
    return old === undefined ? [] : `${file} (${old})`;
  });
  if (outdated.length === 0) return null;
  return `rollcall before ${FIRST_VERSION} refuses this fleet from now on, also after an unfreeze, and main pins it in ${outdated.join(", ")}; run ${formatCommand("workflows", "--write")} and merge the result`;
}

function isBeforeFirstVersion(version: string): boolean {
  return version.localeCompare(FIRST_VERSION, "en", { numeric: true }) < 0;
}
