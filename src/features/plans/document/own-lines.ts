import type { DesiredState } from "../../../desired/desired-state.ts";
import type { PlannedUnit } from "../../../model/document/plan-document.ts";
import { contentText } from "../../../model/text-content.ts";
import { type RenderedResource, renderingOf } from "../../../plan/releases/rendering.ts";
import { displaySecretMarks } from "../../../templates/jinja/secret-marks.ts";
import { nodeIn } from "../../../units/assignment-in.ts";

/**
 * Returns the lines of a held role's diffs that the planned change itself adds or removes, with their signs. All others
 * already differ between the nodes and `base`. It only selects among lines that the plan shows anyway.
 */
export function findOwnLines(
  { unit, groups }: PlannedUnit,
  base: DesiredState,
): { resource: string; lines: string[] }[] {
  const found = new Map<string, Set<string>>();
  for (const { nodes, items } of groups)
    for (const { resource, content, example } of items) {
      const node = nodeIn(base, example?.name ?? nodes[0] ?? "");
      const known = linesOf(node && renderingOf(base, unit, node)?.resources.get(resource));

      // The first two lines of a diff are its header.
      const changed = content?.status === "text" ? content.diff.split("\n").slice(2) : [];
      const own = changed.filter((line) => line[0] === (known.has(line.slice(1)) ? "-" : "+"));
      if (own.length > 0) found.set(resource, new Set([...(found.get(resource) ?? []), ...own]));
    }
  return [...found].map(([resource, lines]) => ({ resource, lines: [...lines] }));
}

/** `text` has a simple template filled in, and only the content has the revisions of secrets, which diffs show. */
function linesOf(rendered: RenderedResource | undefined): ReadonlySet<string> {
  const content = rendered?.binary === "" ? rendered.resource.content : null;
  const shown = content === null ? [] : displaySecretMarks(contentText(content)).split("\n");
  return new Set([...(rendered?.text.split("\n").slice(1) ?? []), ...shown]);
}
