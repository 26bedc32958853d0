import type { ForgeAnswer, PullRequest } from "../../../../src/model/github/forge.ts";
import type { Forge } from "../../../../src/ports/forge.ts";
import type { Comment, Issue, World } from "../world.ts";

export const BOT = "github-actions[bot]";

const ok = async <Value>(value: Value): Promise<ForgeAnswer<Value>> => ({ kind: "ok", value });

/** Serves the same world as the stand-in for GitHub, without HTTP and without checking requests against its description. */
export function memoryForge(world: World): Forge {
  const issues = (): Issue[] => [...world.issues.values()];
  const comment = ({ id, body }: Comment) => ({ id, body, url: `https://github.com/acme/fleet/comments/${id}` });
  const startsWith = (body: string | null, mark: string): boolean => body?.split("\n", 1)[0] === mark;
  const pulls = (isWanted: (issue: Issue) => boolean): PullRequest[] =>
    issues().flatMap((issue) => (issue.pull !== null && isWanted(issue) ? pullRequestOf(issue) : []));
  const missing = { kind: "failed", code: "not-found", message: "404", hint: "" } as const;
  const forge: Partial<Forge> = {
    requestsLeft: () => Number.POSITIVE_INFINITY,
    findComment: (number, mark) => {
      const found = [...world.comments.values()].find(
        ({ issue, author, body }) => issue === number && author === BOT && startsWith(body, mark),
      );
      return ok(found === undefined ? null : comment(found));
    },
    createComment: (number, body) => ok(comment(world.comment(number, BOT, body))),
    updateComment: (id, body) => ok(comment(Object.assign(world.comments.get(id), { body }))),
    react: (id, content) => ok(void world.reactions.push({ comment: id, login: BOT, content })),
    createCheck: ({ commit, name, text }) =>
      ok(void world.checks.push({ commit, name, app: "github-actions", summary: text, completedAt: world.now })),
    findChecks: (head, wanted) => {
      const own = world
        .checksOf(head)
        .filter(({ name }) => name === wanted)
        .toReversed();
      return ok(
        own.map(({ summary, completedAt }) => ({ text: summary, completedAt: new Date(completedAt).toISOString() })),
      );
    },
    findIssues: ({ label, mark, state }) => {
      const own = issues().filter((one) => one.author === BOT && one.labels.includes(label));
      const found = own.filter(
        (one) => [one.state, "all"].includes(state) && (mark === null || startsWith(one.body, mark)),
      );
      return ok(found.map((one) => ({ ...one })));
    },
    createIssue: ({ title, body, labels }) => ok({ ...world.issue(BOT, { title, body, labels: [...labels] }) }),
    updateIssue: (number, change) => ok({ ...Object.assign(world.issues.get(number), change) }),
    ensureLabel: () => ok(null),
    permission: () => ok("write"),
    pullRequest: (number) => ok(pulls((one) => one.number === number)[0]),
    pullRequestCommits: (number) => {
      const { pushed = [] } = world.issues.get(number)?.pull ?? {};
      return ok(
        pushed.map(({ sha, author, signer }) => ({ id: sha, verifiedAuthor: signer === author ? author : null })),
      );
    },
    setCommitStatus: (sha, status) => ok(world.statuses.push({ sha, ...status })),
    setDeployment: () => ok(null),
    setStageDeployment: () => ok(null),
    approvals: () => ok([]),
    pullRequestsOf: (commit) => ok(pulls(({ pull }) => pull?.commits.includes(commit) === true)),
    openPullRequests: () => ok(pulls(({ state }) => state === "open").toReversed()),
    guard: async (branch) => ({ branch, protection: missing, rules: missing }),
    dispatch: (workflow, _ref, inputs) => ok({ run: world.dispatches.push({ workflow, inputs }) }),
  };
  return forge as Forge;
}

function pullRequestOf({ number, title, state, author, pull, updatedAt }: Issue): PullRequest {
  return {
    number,
    url: `https://github.com/acme/fleet/pull/${number}`,
    title,
    state: pull.merged ? "merged" : state,
    mergedAt: pull.merged ? new Date(updatedAt).toISOString() : null,
    mergedBy: pull.mergedBy,
    draft: pull.draft,
    headSha: pull.headSha,
    headBranch: pull.headBranch,
    baseBranch: pull.stackBase ?? pull.baseBranch,
    ...(pull.stackBase && { stack: { id: 1, isBottom: pull.stackBase === pull.baseBranch } }),
    fromFork: pull.headRepo !== "acme/fleet",
    author,
    authorType: author.endsWith("[bot]") ? "bot" : "person",
  };
}
