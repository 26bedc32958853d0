import { answerLeftovers } from "../../desired/edit/node-edits.ts";
import { overlayWrites } from "../../desired/edit/overlay.ts";
import { loadDesired } from "../../desired/load-desired.ts";
import type { ResourceOnNode } from "../../model/node/owned-resource.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { code, list, nodeNames, type Phrase, phrase, phraseMarkdown } from "../../output/text/phrase.ts";
import { findUndeclaredResources } from "../../plan/leftovers/undeclared-resources.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { distinct, groupAlike } from "../plans/overview/effects.ts";

/** Names resources with their nodes, as in `file:/etc/a, file:/etc/b on web-01`. */
function nameResources(resources: readonly ResourceOnNode[]): Phrase {
  const places = groupAlike(resources, ({ resource }) => resource).map((those) => ({
    name: code(those[0].resource),
    nodes: distinct(those.map(({ node }) => node)),
  }));
  return list(
    groupAlike(places, ({ nodes }) => nodes).map(
      (those) =>
        phrase`${list(
          those.map(({ name }) => name),
          12,
        )} on ${nodeNames(those[0].nodes)}`,
    ),
    5,
  );
}

/** Says what a revert does with the resources that the reverted change added. */
export function describeAdditions(
  removed: readonly ResourceOnNode[],
  staying: readonly ResourceOnNode[],
): readonly Phrase[] {
  return [
    ...(removed.length === 0 ? [] : [phrase`Removes what the change added: ${nameResources(removed)}.`]),
    ...(staying.length === 0
      ? []
      : [phrase`Added or taken over by the change, and not removed: ${nameResources(staying)}.`]),
  ];
}

const LEAD = "**No longer managed, and not removed:** ";

/** Returns the line of a status that names what its merge leaves on the nodes, or none. */
export function leftoverLines(resources: readonly ResourceOnNode[]): readonly string[] {
  if (resources.length === 0) return [];
  return [`${LEAD}${phraseMarkdown(nameResources(resources), { characters: 120, lines: 12 })}.`];
}

/** A node forgets these resources with the change, so later runs take the line from the status. */
export function readLeftoverLines(status: string): readonly string[] {
  return status.split("\n").filter((line) => line.startsWith(LEAD));
}

/** What becomes of the resources that the reverted change added. */
export interface UndoneAdditions {
  readonly removed: readonly ResourceOnNode[];
  readonly staying: readonly ResourceOnNode[];
}

/** Also returns the revert's writes with the answer `keep` for all that would raise a question, so that nothing holds it up. */
export function findUndoneAdditions(
  now: DesiredFiles,
  writes: readonly FileWrite[],
  observedState: ObservedState,
): UndoneAdditions & { readonly writes: readonly FileWrite[] } {
  const files = overlayWrites(now, writes);
  const { state } = loadDesired(files);
  if (state === null) return { removed: [], staying: [], writes };

  const undeclared = findUndeclaredResources(state, observedState, () => true);
  const answers = state.nodes.flatMap((node) => {
    const asked = undeclared.filter((resource) => resource.isAsked && resource.node === node.name);
    const edit = asked.length === 0 ? null : answerLeftovers(node, asked, "keep")(files);
    return edit !== null && "writes" in edit ? edit.writes : [];
  });

  return {
    removed: undeclared.filter(({ isExpectedToGo }) => isExpectedToGo),
    staying: undeclared.filter(({ isExpectedToGo }) => !isExpectedToGo),
    writes: [...writes.filter(({ path }) => !answers.some((answer) => answer.path === path)), ...answers],
  };
}
