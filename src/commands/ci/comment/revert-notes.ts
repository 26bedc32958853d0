import { describeAdditions } from "../../../render/github/leftovers.ts";
import { unitNames } from "../../../render/plan/overview/effects.ts";
import { type EarlierChange, nameChanges } from "../../../render/plan/overview/other-changes.ts";
import { code, type Phrase, phrase, phraseMarkdown, pullRequestLink } from "../../../render/plan/overview/phrase.ts";
import type { PlannedRevert } from "../../roster/revert.ts";
import type { MergeHistory } from "../status/merge-history.ts";

const LIMITS = { characters: 120, lines: 12 };

/** Returns the paragraphs that name the version to which a revert returns, and what it removes and leaves. */
export async function describePlannedRevert(
  merges: MergeHistory,
  { returning, overwritten = [], removed, staying }: PlannedRevert,
): Promise<readonly string[]> {
  const versions: Phrase[] = [];
  if (returning !== undefined)
    for (const unit of returning.units.slice(0, LIMITS.lines))
      versions.push(await describeReturn(merges, unit, returning.commit));
  for (const { path, key, commit } of overwritten.slice(0, LIMITS.lines))
    versions.push(
      phrase`Returns ${code(key)} in ${code(path)} to its value at commit ${code(commit.slice(0, 12))}, although it was changed again since.`,
    );
  if (overwritten.length > LIMITS.lines) versions.push(phrase`The diff shows more such keys.`);
  return [...versions, ...describeAdditions(removed, staying)].map((line) => phraseMarkdown(line, LIMITS));
}

async function describeReturn(merges: MergeHistory, unit: string, commit: string): Promise<Phrase> {
  const end = (await merges.fleetCommitAt(commit))?.id;
  const undone: EarlierChange[] = [];
  for await (const { id, firstParent } of merges.commits()) {
    if (id === end) break;
    const merge = { before: firstParent, after: id };
    if ((await merges.unitsOf(merge)).includes(unit) && (await merges.retargetedNodes(unit, merge)) === null)
      undone.push(await merges.changeOf(id));
  }
  const [origin] = await merges.originsOf(unit, [], commit);
  const pull = origin === undefined ? null : await merges.pullRequestOf(origin);
  const place = phrase`commit ${code(commit.slice(0, 12))}`;
  const version = pull === null ? place : phrase`the version of ${pullRequestLink(pull.number)} (${place})`;
  const effect = undone.length === 0 ? [] : phrase` That undoes what ${nameChanges(undone)} changed in its files.`;
  return phrase`Returns ${unitNames([unit])} to ${version}.${effect}`;
}
