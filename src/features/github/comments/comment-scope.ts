import { type Merge, MergeHistory, type Replacement } from "../../../engine/releases/merge-history.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import type { ForgeAnswer } from "../../../model/github/forge.ts";
import { markdownCode } from "../../../output/markdown/markdown-text.ts";
import type { Refusal } from "../../../output/result.ts";
import type { RolloutView } from "../../rollouts/status/rollout-view.ts";
import { ALL_ISSUES } from "../issue-sync.ts";
import { readRolloutMark } from "../merge/merge-issues.ts";
import type { CiCommentPorts, CommentEvent } from "./comment-event.ts";

/** The units that the merged pull request or rollout issue under a comment is about. */
export interface CommentScope {
  readonly units: readonly string[];
  /** Those of the units that have changed since, with the change if it was found. */
  readonly replaced: ReadonlyMap<string, Replacement | null>;
  /** The commits of the pull request, or null on an issue. */
  readonly merge: Merge | null;
}

export interface MainTip {
  readonly branch: string;
  readonly commit: string;
}

/** Returns the scope of a comment, or null if it is on an open pull request or on an issue about something else. */
export async function readCommentScope(
  { repository, history }: Pick<CiCommentPorts, "repository" | "history">,
  { forge, number, onPullRequest }: Pick<CommentEvent, "forge" | "number" | "onPullRequest">,
  main: MainTip,
  wanted: RolloutView["wanted"],
): Promise<CommentScope | null> {
  const merges = new MergeHistory({ repository, history, forge }, main);
  if (onPullRequest) {
    const merge =
      valueOrThrow(await forge.pullRequest(number)).state === "merged" ? await merges.mergeOf(number) : null;
    if (merge === null) return null;
    const units = await merges.unitsOf(merge);
    return { units, merge, replaced: await merges.replacements(units, merge.after) };
  }

  // The issue is looked up among rollcall's own, because anyone can write a marker into an issue of theirs.
  const issues = valueOrThrow(await forge.findIssues({ label: ALL_ISSUES.label.name, mark: null, state: "all" }));
  const issue = issues.find((candidate) => candidate.number === number);
  const [unit, digest = ""] = readRolloutMark(issue?.body.split(/\r?\n/, 1)[0] ?? "")?.split("@") ?? [];
  if (issue === undefined || unit === undefined) return null;

  const isCurrent = issue.state === "open" && wanted?.get(unit)?.startsWith(digest) !== false;
  const replaced = new Map(isCurrent ? [] : [[unit, (await merges.replacements([unit])).get(unit) ?? null]]);
  return { units: [unit], merge: null, replaced };
}

/** Refuses a command if one of its units was changed by a merge while the comment's job waited for a runner. */
export async function refuseUnseenChange(
  { repository, history }: Pick<CiCommentPorts, "repository" | "history">,
  { forge, writtenAt }: CommentEvent,
  main: MainTip,
  units: readonly string[],
): Promise<Refusal | null> {
  const merges = new MergeHistory({ repository, history, forge }, main);
  for await (const { id, firstParent } of merges.commits()) {
    const pull = await merges.pullRequestOf(id);
    if (pull === null || !(Date.parse(pull.mergedAt ?? "") > Date.parse(writtenAt ?? ""))) break;
    const changed = await merges.unitsOf({ before: firstParent, after: id });
    const unit = units.find((candidate) => changed.includes(candidate));
    if (unit === undefined) continue;
    const message = `#${pull.number} changed ${unit} after you commented`;
    return { code: "not-seen", message, hint: "read its plan, then comment again" };
  }
  return null;
}

/** Says where the rollout of each unit continues that a later change has taken over. */
export function describeReplacements(units: readonly string[], scope: CommentScope | null): readonly string[] {
  return units.flatMap((unit) => {
    const later = scope?.replaced.get(unit);
    if (later === undefined) return [];
    if (later === null) return `\`/rollcall status ${unit}\` shows the current rollout.`;
    const place = later.pullRequest === null ? `commit ${later.commit}` : `#${later.pullRequest}`;
    return `${markdownCode(unit)} was last changed by ${place}.`;
  });
}

/** Returns the tip of main, and ports that keep seeing it, so that a merge during the command cannot change its meaning. */
export async function pinMain<Given extends Pick<CiCommentPorts, "repository">>(
  ports: Given,
): Promise<{ readonly main: MainTip; readonly ports: Given }> {
  const main = await ports.repository.main();
  if (main === null)
    throw new ExpectedError("no main branch was found", { code: "no-main-branch", hint: "push the default branch" });
  return { main, ports: { ...ports, repository: { ...ports.repository, main: async () => main } } };
}

function valueOrThrow<Value>(answer: ForgeAnswer<Value>): Value {
  if (answer.kind === "failed") throw new ExpectedError(answer.message, answer);
  return answer.value;
}
