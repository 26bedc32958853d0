import { sha256Hex } from "../../kit/digest.ts";
import type { PullRequest } from "../../model/github/forge.ts";
import { ReleaseError } from "../../model/release-error.ts";
import type { CommitOrder } from "../../ports/application.ts";
import { markdownText } from "../../render/text/markdown-text.ts";
import { truncateText } from "../../render/text/truncate-text.ts";
import type { Build, BuildBase } from "./build.ts";
import { type BuildRecord, buildRecordPath } from "./build-records.ts";
import { permissionHint, type ReleasePorts, requireAnswer } from "./release-ports.ts";

/** A build as a commit on top of the fleet's main branch. */
export interface Proposal {
  readonly base: string;
  readonly head: string;
}

export interface OpenBuild {
  readonly pull: PullRequest;
  /** How its commit of the application relates to the one that is being released. */
  readonly order: CommitOrder;
}

const MAX_OPEN = 100;
const MAX_VALUE = 300;

/** Commits a build. The same build on the same base gives the same commit, so a repeated job finds its own work. */
export async function commitBuild(
  { branches, application }: ReleasePorts,
  build: Build,
  base: BuildBase,
  rollback: string | null,
): Promise<Proposal> {
  const { role, commit, title, digest, parts } = build;
  const copied = [...base.copied];
  const record: BuildRecord = { role, application: build.application, commit, title, digest, parts, rollback, copied };
  const writes = [...base.writes, { path: buildRecordPath(build), text: `${JSON.stringify(record, null, 2)}\n` }];

  const head = await branches.commit(base.commit, writes, `${titleOfBuild(build)}\n`, application.committedAt);
  return { base: base.commit, head };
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
    if (commit !== undefined) builds.push({ pull, order: await ports.application.orderOf(commit) });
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
      hint: `${permissionHint("Contents: write")}, also in its checkout, and rules must allow branches named rollcall/…`,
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
  const closed = await ports.openForge().closePullRequest(pull.number);
  if (closed.kind === "ok" && !isEdited(pull)) await ports.branches.push(pull.headBranch, null);
}
