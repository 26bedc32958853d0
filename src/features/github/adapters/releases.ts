import type { MergeRefusalReason } from "../../../model/github/forge.ts";
import type { ReleaseForge } from "../../../ports/forge.ts";
import { callGitHub } from "./call-github.ts";
import { pullRequest } from "./pull-requests.ts";
import { type GitHubRepo, PAGE_SIZE } from "./repo.ts";

/** A rebase takes no message, by which the merge run would recognize the commit. */
const MARKED_METHODS = ["squash", "merge"] as const;

/** GitHub gives its reasons only as text, and may give several. The first match wins, so the final ones come first. */
const REFUSALS: readonly (readonly [MergeRefusalReason["kind"], RegExp])[] = [
  ["method", /(merges|merge commits|merge method) (is|are) not allowed/i],
  ["unsigned", /verified signatures|commits to be signed/i],
  ["rule", /approv|code owner|requested changes|resolved|merge queue|failing|errored|cancell?ed/i],
  ["check-running", /status checks?\b.*\b(in progress|pending|queued)/i],
  [
    "not-ready",
    /status check|branch was modified|out of date|not mergeable|already in progress|waiting for .*results/i,
  ],
];

export function classifyMergeRefusal(message: string): MergeRefusalReason {
  // A check's name may contain any of these words.
  const withoutNames = message.replace(/"[^"]*"/g, "");
  return { kind: REFUSALS.find(([, pattern]) => pattern.test(withoutNames))?.[0] ?? "rule", message };
}

export function gitHubReleasesApi({ client, place }: GitHubRepo): ReleaseForge {
  const { pulls, actions } = client.rest;
  return {
    createPullRequest: (request) =>
      callGitHub(async () => pullRequest((await pulls.create({ ...place, ...request })).data)),

    closePullRequest: (number, title) =>
      callGitHub(() => pulls.update({ ...place, pull_number: number, title, state: "closed" })),

    async mergePullRequest(number, { head, title, body }) {
      const request = { ...place, pull_number: number, sha: head, commit_title: title, commit_message: body };
      const refusals: MergeRefusalReason[] = [];
      for (const method of MARKED_METHODS) {
        const answer = await callGitHub(() => pulls.merge({ ...request, merge_method: method }));
        if (answer.kind === "ok") return { kind: "ok", value: null };
        if (answer.code !== "validation") return answer;

        // A fault that passes is no reason to use another method.
        const refusal = classifyMergeRefusal(answer.message);
        if (refusal.kind === "check-running" || refusal.kind === "not-ready") return { kind: "ok", value: refusal };
        refusals.push(refusal);
      }
      return { kind: "ok", value: refusals.reduce((first, next) => (first.kind === "method" ? next : first)) };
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
