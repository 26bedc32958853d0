import { setTimeout } from "node:timers/promises";
import {
  type Approval,
  FORGE_PERMISSIONS,
  type ForgeCommit,
  type ForgePermission,
  type ForgeResponse,
  mayWrite,
  type PullRequest,
} from "../../../model/github/forge.ts";
import type { Forge } from "../../../ports/forge.ts";
import { callGitHub } from "./call-github.ts";
import type { GitHubResponseData } from "./client.ts";
import { type GitHubRepo, PAGE_SIZE } from "./repo.ts";

type PullRequests = Pick<
  Forge,
  | "approvals"
  | "pullRequest"
  | "pullRequestCommits"
  | "pullRequestsOf"
  | "pullRequestsFrom"
  | "openPullRequests"
  | "permission"
>;

export function gitHubPullRequestsApi(repo: GitHubRepo): PullRequests {
  const { client, place } = repo;
  const { pulls, repos } = client.rest;
  const permission = async (login: string): ForgeResponse<ForgePermission> => {
    const ask = () => repos.getCollaboratorPermissionLevel({ ...place, username: login });
    const answer = await callGitHub(async () => permissionOf((await ask()).data));
    return answer.kind === "failed" && answer.code === "not-found" ? { kind: "ok", value: "none" } : answer;
  };

  return {
    pullRequest: (number) =>
      callGitHub(async () => pullRequest((await pulls.get({ ...place, pull_number: number })).data)),

    pullRequestCommits: (number) =>
      callGitHub(async () =>
        (await client.paginate(pulls.listCommits, { ...place, ...PAGE_SIZE, pull_number: number })).map(forgeCommit),
      ),

    async approvals(number) {
      const reviews = await callGitHub(() =>
        client.paginate(pulls.listReviews, { ...place, ...PAGE_SIZE, pull_number: number }),
      );
      if (reviews.kind === "failed") return reviews;

      // Only each reviewer's latest review counts, and a comment does not withdraw an approval.
      const last = new Map(
        reviews.value.filter(({ state }) => state !== "COMMENTED").map((review) => [review.user?.login, review]),
      );

      const found: Approval[] = [];
      for (const [by, { state, commit_id: commit }] of last) {
        if (by === undefined || state !== "APPROVED") continue;
        const allowed = await permission(by);
        if (allowed.kind === "failed") return allowed;
        if (mayWrite(allowed.value)) found.push({ by, commit });
      }
      return { kind: "ok", value: found };
    },

    pullRequestsOf: (commit) => callGitHub(() => pullRequestsOfCommit(repo, commit)),

    pullRequestsFrom: (repository, branch) =>
      callGitHub(async () => {
        const head = `${repository.split("/")[0]}:${branch}`;
        return (await client.paginate(pulls.list, { ...place, ...PAGE_SIZE, state: "open", head })).map(pullRequest);
      }),

    openPullRequests: (base, limit) =>
      callGitHub(async () => {
        // GitHub's own filter would miss the upper pull requests of a stack.
        const { data } = await pulls.list({ ...place, ...PAGE_SIZE, state: "open" });
        const wanted = data.map(pullRequest).filter(({ baseBranch }) => baseBranch === base);
        return wanted.slice(0, limit);
      }),

    permission,
  };
}

/** GitHub may not yet know the commits of a pull request that was merged within this time. */
const INDEX_DELAY_MS = 5 * 60_000;
/** With five seconds each, these make a minute. */
const MAX_INDEX_WAITS = 12;

/** GitHub fills its index of commits late, so an empty list alone does not mean a direct push. */
async function pullRequestsOfCommit(
  { client, place, now, settleMs }: GitHubRepo,
  commit: string,
): Promise<readonly PullRequest[]> {
  const { pulls, repos } = client.rest;
  const indexed = async (sha: string) => {
    const query = { ...place, ...PAGE_SIZE, commit_sha: sha };
    return (await client.paginate(repos.listPullRequestsAssociatedWithCommit, query)).map(pullRequest);
  };
  const found = await indexed(commit);
  if (found.length > 0) return found;

  const { data: closed } = await pulls.list({ ...place, state: "closed", sort: "updated", direction: "desc" });
  const own = closed.filter((pull) => pull.merged_at !== null && pull.merge_commit_sha === commit);
  const recent = closed.flatMap((pull) =>
    now() - Date.parse(pull.merged_at ?? "") < INDEX_DELAY_MS ? (pull.merge_commit_sha ?? []) : [],
  );
  if (own.length > 0 || recent.length === 0) return own.map(pullRequest);

  // A rebase merge names only its last commit, so the earlier ones have to wait for the index.
  let waits = 0;
  for (const last of recent)
    while (waits < MAX_INDEX_WAITS && (await indexed(last)).length === 0) {
      waits += 1;
      await setTimeout(5 * settleMs);
    }
  return indexed(commit);
}

/**
 * Prefers `role_name`, which distinguishes triage and maintain. For a custom role it falls back to the base
 * `permission`.
 */
function permissionOf(raw: { permission: string; role_name: string }): ForgePermission {
  const known = (name: string) => FORGE_PERMISSIONS.find((permission) => permission === name);
  return known(raw.role_name) ?? known(raw.permission) ?? "none";
}

/** A signature vouches for the committer. GitHub commits as `web-flow`, and signs only for the author who asked it to. */
function forgeCommit({
  sha,
  commit,
  author,
  committer,
}: GitHubResponseData<"pulls", "listCommits">[number]): ForgeCommit {
  const login = author?.login ?? null;
  const isVerified = commit.verification?.verified === true && [login, "web-flow"].includes(committer?.login ?? "");
  return { id: sha, verifiedAuthor: isVerified ? login : null };
}

export function pullRequest(
  raw: GitHubResponseData<"pulls", "list">[number] | GitHubResponseData<"pulls", "get">,
): PullRequest {
  // Octokit's types do not include stacks yet.
  const { stack } = raw as {
    readonly stack?: { readonly id?: number; readonly base: { readonly ref: string } } | null;
  };
  return {
    number: raw.number,
    url: raw.html_url,
    title: raw.title,
    state: raw.merged_at ? "merged" : raw.state === "closed" ? "closed" : "open",
    mergedAt: raw.merged_at,
    ...("merged_by" in raw && raw.merged_at && raw.merged_by && { mergedBy: raw.merged_by.login }),
    draft: raw.draft ?? false,
    headSha: raw.head.sha,
    headBranch: raw.head.ref,
    baseBranch: stack?.base.ref ?? raw.base.ref,
    ...(stack && { stack: { id: stack.id ?? null, isBottom: stack.base.ref === raw.base.ref } }),
    // `head.repo` is null if the fork was deleted, although the types do not allow that.
    fromFork: (raw.head.repo as { full_name: string } | null)?.full_name !== raw.base.repo.full_name,
    author: raw.user?.login ?? "",
    authorType: raw.user?.type === "Bot" ? "bot" : "person",
  };
}
