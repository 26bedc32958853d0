import { sha256Hex } from "../../kit/digest.ts";
import type { MergeRefusalReason, PullRequest } from "../../model/github/forge.ts";
import { ReleaseError } from "../../model/release-error.ts";
import { markdownText } from "../../output/markdown/markdown-text.ts";
import { truncateText } from "../../output/text/truncate-text.ts";
import type { CommitOrder } from "./application.ts";
import { type Build, type BuildBase, readBuildBase } from "./build.ts";
import { type BuildRecord, buildRecordPath } from "./build-records.ts";
import { type BuildPorts, permissionHint, type ReleasePorts, readObserved, requireAnswer } from "./release-ports.ts";
import { describeVerdict, type Verdict } from "./release-result.ts";
import { readKnownRollbacks } from "./rolled-back-builds.ts";

/** A build as a commit on top of the fleet's main branch. */
export interface Proposal {
  readonly base: string;
  readonly head: string;
  readonly paths: readonly string[];
  readonly record: BuildRecord;
}

export interface OpenBuild {
  readonly pull: PullRequest;
  /** How its commit of the application relates to the one that is being released. */
  readonly order: CommitOrder;
}

const MAX_OPEN = 100;
const MAX_VALUE = 300;

/** Ends the title of a pull request that a job has closed. One that a person has closed is not opened again. */
const REPLACED = " (replaced)";

export async function recordOfBuild(ports: BuildPorts, build: Build, base: BuildBase): Promise<BuildRecord> {
  const { builds } = ports;
  const { role, application, commit, checkout, title, digest, parts } = build;
  const fleet = { builds, observedState: await readObserved(ports, base), head: base.commit };
  return {
    role,
    application,
    commit,
    ...(checkout !== commit && { checkout }),
    sequence: (await builds.list(role, base.commit)).length + 1,
    title,
    digest,
    parts,
    ...(await readKnownRollbacks(fleet, role)),
    copied: [...base.copied],
  };
}

/** Commits a build. The same build on the same base gives the same commit, so a repeated job finds its own work. */
export async function commitBuild(ports: BuildPorts, build: Build, base: BuildBase): Promise<Proposal> {
  const { branches, application } = ports;
  const record = await recordOfBuild(ports, build, base);
  const writes = [...base.writes, { path: buildRecordPath(build), text: `${JSON.stringify(record, null, 2)}\n` }];

  const head = await branches.commit(base.commit, writes, `${titleOfBuild(build)}\n`, application.committedAt);
  return { base: base.commit, head, paths: writes.map(({ path }) => path), record };
}

/** Anyone with write access can open a pull request, so one is resumed only if this job would make the same commit. */
export async function reproduceProposal(
  ports: BuildPorts,
  build: Build,
  main: BuildBase,
  pulls: readonly PullRequest[],
): Promise<{ readonly pull: PullRequest; readonly proposal: Proposal } | null> {
  const { commits, history, repository } = ports;
  for (const pull of pulls) {
    const commit = (await commits.fetch(pull.headSha)) ? (await history.commit(pull.headSha))?.firstParent : null;
    if (!commit) continue;

    const { descends: isOnMain } = await repository.lineage(main.commit, commit);
    const files = isOnMain ? await repository.at(commit) : undefined;
    if (files === undefined) continue;

    const proposal = await commitBuild(ports, build, await readBuildBase(repository, build, { commit, files }));
    if (proposal.head === pull.headSha && (await tryMerge(ports, main, proposal)) !== null) return { pull, proposal };
  }
  return null;
}

/** Returns the commit that a merge would give, or null after a conflict. */
export async function tryMerge(
  { history }: ReleasePorts,
  main: BuildBase,
  { base, head }: Proposal,
): Promise<string | null> {
  return base === main.commit ? head : history.merged(main.commit, head);
}

/** Returns whether main has changed a file of the proposal since its base, even if only for a while. */
export async function mayHaveConflicted(
  { history }: ReleasePorts,
  main: BuildBase,
  { base, paths }: Proposal,
): Promise<boolean> {
  if (base === main.commit) return false;
  return (await history.newestChange(paths, main.commit)) !== (await history.newestChange(paths, base));
}

/** It has no text of the application, because GitHub would act on `[skip ci]` or `fixes #5` there. */
export function titleOfBuild({ role, application, commit }: Build): string {
  return `Release ${role} from ${application}@${commit.slice(0, 12)}`;
}

function branchOf(build: Build, { head }: Proposal): string {
  return `${branchPrefixOf(build)}${build.commit}-${head.slice(0, 8)}`;
}

function branchPrefixOf({ role, application, parts }: Build): string {
  return `rollcall/release-${role}-${sha256Hex(JSON.stringify([application, parts])).slice(0, 8)}-`;
}

/** Lists the open pull requests that set the same parts of the role, from the same application. */
export async function listOpenBuilds(ports: ReleasePorts, build: Build, main: string): Promise<readonly OpenBuild[]> {
  const prefix = branchPrefixOf(build);
  const pulls = await requireAnswer(ports.openForge().openPullRequests(main, MAX_OPEN), "Pull requests: write");

  const builds: OpenBuild[] = [];
  const own = pulls.filter(({ fromFork, headBranch }) => !fromFork && headBranch.startsWith(prefix));
  for (const pull of own) {
    const commit = /^[0-9a-f]{40,64}/.exec(pull.headBranch.slice(prefix.length))?.[0];
    if (commit !== undefined) builds.push({ pull, order: await ports.application.compare(commit, build.commit) });
  }
  return builds;
}

/** Returns whether a pull request has other commits than the one that its branch is named after. */
export function isEdited({ headBranch, headSha }: PullRequest): boolean {
  return !headBranch.endsWith(`-${headSha.slice(0, 8)}`);
}

export async function openPullRequest(
  ports: ReleasePorts,
  build: Build,
  proposal: Proposal,
  main: string,
): Promise<PullRequest> {
  const branch = branchOf(build, proposal);
  const failure = await ports.branches.push(branch, proposal.head);
  if (failure !== null)
    throw new ReleaseError(`the release's branch could not be pushed: ${failure.message}`, {
      code: failure.code,
      hint: `${permissionHint("Contents: write")}. The checkout of the fleet needs the same token, and rules must allow branches named rollcall/…`,
    });

  const body = [
    `Releases ${build.application}@${build.commit}: ${markdownText(build.title)}`,
    "",
    ...[...build.values].map(([name, value]) => `- Sets ${markdownText(truncateText(`${name}=${value}`, MAX_VALUE))}`),
  ].join("\n");
  const request = { head: branch, base: main, title: titleOfBuild(build), body };
  return requireAnswer(ports.openForge().createPullRequest(request), "Pull requests: write");
}

/** A branch stays if a person has pushed to it. */
export async function closePullRequest(ports: ReleasePorts, pull: PullRequest): Promise<void> {
  // Another job may merge or close it meanwhile. One that stays open conflicts with its successor.
  const closed = await ports.openForge().closePullRequest(pull.number, pull.title + REPLACED);
  if (closed.kind === "ok" && !isEdited(pull)) await ports.branches.push(pull.headBranch, null);
}

export function isReplaced({ title }: PullRequest): boolean {
  return title.endsWith(REPLACED);
}

/** Whoever merges it instead may never see the application's log, and that log must not show the fleet's rules. */
export async function commentOnEnding(
  { openForge }: ReleasePorts,
  { number }: PullRequest,
  verdict: Verdict,
  refusal: MergeRefusalReason | undefined,
): Promise<void> {
  const { state, message, next } = describeVerdict(verdict);
  if (state !== "needs-person" && verdict.ending !== "merge-timeout") return;

  const paragraphs = [
    `This release ${state === "needs-person" ? "needs a person" : "has timed out"}: ${markdownText(message)}.`,
    ...(refusal === undefined ? [] : [`GitHub's reason: ${markdownText(refusal.message)}`]),
    `next: ${next}. If the pull request has conflicts by then, run the application's job again.`,
  ];
  await openForge().createComment(number, paragraphs.join("\n\n"));
}
