import { type Answer, invalid, listed, ok, pullOf, refused } from "./answers.ts";
import { exampleOf } from "./contract.ts";
import type { Route } from "./routes.ts";
import { mergeObstacles } from "./rules.ts";
import type { World } from "./world.ts";

export const RELEASE_APP = "shipper[bot]";
export const RELEASE_PERMISSIONS = ["contents:write", "pull_requests:write", "actions:read"];

/** The operations that open, close and merge pull requests, and that list workflow runs. */
export const releaseRoutes: Readonly<Record<string, Route>> = {
  "pulls/create": {
    needs: ["pull_requests:write"],
    answer: ({ world, token, body: { head, base, title, body } }) => {
      const headSha = world.git.tipOf(head);
      if (headSha === undefined) return invalid("PullRequest", "head", "invalid", "head is invalid");
      if ([...world.issues.values()].some(({ state, pull }) => state === "open" && pull?.headBranch === head))
        return invalid("PullRequest", "head", "custom", `A pull request already exists for acme:${head}.`);

      const issue = world.pull(token.login, { headSha, headBranch: head, baseBranch: base }, { title, body });
      return ok(pullOf(world, issue, true), 201);
    },
  },
  "pulls/update": {
    needs: ["pull_requests:write"],
    answer: ({ world, operation, body }) =>
      ok(pullOf(world, Object.assign(world.issues.get(Number(operation.path.pull_number)), body), true)),
  },
  "pulls/merge": {
    needs: ["contents:write"],
    answer: ({ world, operation, body, token: { login } }) => {
      const issue = world.issues.get(Number(operation.path.pull_number));
      if (body.sha !== issue.pull.headSha)
        return refused(409, "Head branch was modified. Review and try the merge again.");
      if (!world.mergeMethods.includes(body.merge_method)) return refused(405, "This merge method is not allowed.");
      if (mergeObstacles(world, issue.number, login, issue.author).length > 0)
        return refused(405, "Repository rule violations found");

      const message = `${body.commit_title}\n\n${body.commit_message}`;
      if (issue.state !== "open" || !world.git.merge(issue.number, body.merge_method, message, login))
        return refused(405, "Pull Request is not mergeable");
      return ok({ sha: issue.pull.commits[0], merged: true, message: "Pull Request successfully merged" });
    },
  },
  "actions/list-workflow-runs-for-repo": {
    needs: ["actions:read"],
    answer: ({ world, query }) => listRuns(world.runs.filter(({ commit }) => commit === query.get("head_sha"))),
  },
  "actions/list-workflow-runs": {
    needs: ["actions:read"],
    answer: ({ world, operation }) =>
      listRuns(world.runs.filter(({ workflow }) => workflow === operation.path.workflow_id)),
  },
};

const LINKS = ["html", "jobs", "logs", "check_suite", "artifacts", "cancel", "rerun", "workflow"];

function listRuns(runs: World["runs"]): Answer {
  const { base, url, created_at, updated_at } = exampleOf("pull-request");
  const described = runs.map(({ workflow, commit, conclusion }, id) => ({
    ...Object.fromEntries(LINKS.map((name) => [`${name}_url`, url])),
    id,
    node_id: "run",
    run_number: id,
    workflow_id: 1,
    url,
    created_at,
    updated_at,
    event: "push",
    display_title: workflow,
    pull_requests: [],
    head_branch: null,
    head_commit: null,
    repository: base.repo,
    head_repository: base.repo,
    path: `.github/workflows/${workflow}`,
    head_sha: commit,
    status: conclusion === null ? "in_progress" : "completed",
    conclusion,
  }));
  return listed(described.toReversed(), "workflow_runs");
}
