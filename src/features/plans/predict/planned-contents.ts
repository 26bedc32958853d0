import { contentDiffs } from "../../../engine/node/content-diffs.ts";
import type { NodeObservation } from "../../../engine/node/observe-node.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import type { PlannedContent } from "../../../model/document/plan-document.ts";
import type { ContentDiff } from "../../../model/node/content-diff.ts";
import type { SideLabels } from "../../../plan/drift/content-comparison.ts";

const SIMULATED: SideLabels = { before: "last applied", after: "this change", isSimulated: true };

/** The planned file contents, keyed by {@link contentKey}. */
export type PlannedContents = ReadonlyMap<string, PlannedContent>;

/**
 * Computes file diffs against a simulated node. The old content is the last verified content. If that is unknown, the
 * plan says so instead of showing a diff.
 */
export async function simulatedContents(observation: NodeObservation, run: RunContext): Promise<PlannedContents> {
  const diffs = await contentDiffs([observation], run, SIMULATED);
  return byKey(diffs, (diff) =>
    diff.status === "unread"
      ? { status: "changed", message: "current content on the node is unknown; it will be overwritten" }
      : withoutPlace(diff),
  );
}

/** Computes file diffs against the content read from a real node. */
export async function readContents(observation: NodeObservation, run: RunContext): Promise<PlannedContents> {
  return byKey(await contentDiffs([observation], run), withoutPlace);
}

export function contentKey(role: string, resource: string): string {
  return `${role} ${resource}`;
}

function byKey(diffs: readonly ContentDiff[], shown: (diff: ContentDiff) => PlannedContent): PlannedContents {
  return new Map(diffs.map((diff) => [contentKey(diff.role, diff.resource), shown(diff)]));
}

function withoutPlace({ node: _node, role: _role, resource: _resource, ...content }: ContentDiff): PlannedContent {
  return content;
}
