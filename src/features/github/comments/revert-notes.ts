import type { MergeHistory } from "../../../engine/releases/merge-history.ts";
import { markdownAdvice } from "../../../output/markdown/comment-advice.ts";
import { code, type Phrase, phrase, phraseMarkdown, pullRequestLink } from "../../../output/text/phrase.ts";
import { realPathOf } from "../../../ports/desired-files.ts";
import type { Repository } from "../../../ports/repository.ts";
import { unitNames } from "../../plans/overview/effects.ts";
import { type EarlierChange, nameChanges, nameRoleChanges } from "../../plans/overview/other-changes.ts";
import { describeAdditions } from "../../revert/leftovers.ts";
import type { PlannedRevert } from "../../revert/plan-revert.ts";
import type { OverwrittenPart } from "../../revert/prepare/revert-range.ts";

const LIMITS = { characters: 120, lines: 12 };

/** Returns the paragraphs that name the version to which a revert returns, and what it removes and leaves. */
export async function describePlannedRevert(
  merges: MergeHistory,
  repository: Pick<Repository, "at">,
  { returning, overwritten = [], removed, staying, rollbacks = [] }: PlannedRevert,
): Promise<readonly string[]> {
  const versions: Phrase[] = [];
  if (returning !== undefined)
    for (const unit of returning.units.slice(0, LIMITS.lines))
      versions.push(await describeReturn(merges, unit, returning.commit));
  for (const key of overwritten.slice(0, LIMITS.lines))
    versions.push(await describeOverwritten(merges, repository, key));
  if (overwritten.length > LIMITS.lines) versions.push(phrase`The diff shows more such places.`);

  const undone = rollbacks.map(
    ({ unit, span }) => phrase`Reverts what ${nameRoleChanges(span.changes)} changed in ${unitNames([unit])}.`,
  );
  return [...undone, ...versions, ...describeAdditions(removed, staying)].map((line) => phraseMarkdown(line, LIMITS));
}

export function describeRemarks({ remarks }: PlannedRevert): readonly string[] {
  return remarks.map(({ text, advice }) => `${phraseMarkdown(text, LIMITS)} ${markdownAdvice(advice)}`.trim());
}

async function describeOverwritten(
  merges: MergeHistory,
  repository: Pick<Repository, "at">,
  { path, key, commit, valueIn }: OverwrittenPart,
): Promise<Phrase> {
  const valueAt = async (id: string | null) => valueIn((await repository.at(id ?? commit))?.read(path)?.bytes());
  const undone: EarlierChange[] = [];
  for await (const { id, firstParent } of merges.commits({ until: commit })) {
    if ((await valueAt(id)) !== (await valueAt(firstParent))) undone.push(await merges.changeOf(id));
  }
  const file = code(realPathOf((await repository.at("HEAD")) ?? {}, path));
  const part = key === null ? phrase`${file} to its content` : phrase`${code(key)} in ${file} to its value`;
  return phrase`Returns ${part} at commit ${code(commit.slice(0, 12))}. That undoes what ${nameChanges(undone)} changed there.`;
}

async function describeReturn(merges: MergeHistory, unit: string, commit: string): Promise<Phrase> {
  const undone: EarlierChange[] = [];
  for await (const { id, firstParent } of merges.commits({ until: commit, units: [unit] })) {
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
