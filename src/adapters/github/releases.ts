import type { ForgeFailureCode } from "../../model/github/forge.ts";
import type { ReleaseForge } from "../../ports/forge.ts";
import { callGitHub } from "./call-github.ts";
import { pullRequest } from "./pull-requests.ts";
import { type GitHubRepo, PAGE_SIZE } from "./repo.ts";

/** A rebase takes no message, by which the merge run would recognize the commit. */
const MERGE_METHODS = ["squash", "merge"] as const;

/** The merge was declined, or its answer was lost. */
const NOT_MERGED: readonly ForgeFailureCode[] = ["validation", "server", "network"];

export function gitHubReleasesApi({ client, place }: GitHubRepo): ReleaseForge {
  const { pulls, actions } = client.rest;
  return {
    createPullRequest: (request) =>
      callGitHub(async () => pullRequest((await pulls.create({ ...place, ...request })).data)),

    closePullRequest: (number) => callGitHub(() => pulls.update({ ...place, pull_number: number, state: "closed" })),

    async mergePullRequest(number, { head, title, body }) {
      const request = { ...place, pull_number: number, sha: head, commit_title: title, commit_message: body };
      for (const method of MERGE_METHODS) {
        const answer = await callGitHub(() => pulls.merge({ ...request, merge_method: method }));
        if (answer.kind === "ok") return { kind: "ok", value: true };
        if (!NOT_MERGED.includes(answer.code)) return answer;
      }
      return { kind: "ok", value: false };
    },

    workflowRuns: (search) =>
      callGitHub(async () => {
        const { data } =
          "commit" in search
            ? await actions.listWorkflowRunsForRepo({ ...place, ...PAGE_SIZE, head_sha: search.commit })
            : await actions.listWorkflowRuns({ ...place, workflow_id: search.workflow, branch: search.branch });
        return data.workflow_runs.map(({ path, head_sha, status, conclusion }) => ({
          workflow: path.replace(/^\.github\/workflows\/|@.*$/g, ""),
          commit: head_sha,
          conclusion: status === "completed" ? conclusion : null,
        }));
      }),
  };
}
