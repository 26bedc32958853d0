import { pullRequestInSubject, WITHOUT_GITHUB } from "../../../engine/releases/merge-history.ts";
import type { PlanDocument } from "../../../model/document/plan-document.ts";
import { FORGE_BODY_LIMIT } from "../../../model/github/forge.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { planComment } from "../../plans/comment/plan-comment.ts";
import type { EarlierChanges, WorkOrigin } from "../../plans/overview/other-changes.ts";
import { readPlan } from "../../plans/plan.ts";
import type { PlanPorts, PlanRequest, PlanWithInputs } from "../../plans/plan-document-of.ts";
import { findEarlierMerges } from "./earlier-merges.ts";
import { withReviewLimit } from "./review-limit.ts";

type MarkdownPorts = PlanPorts & Pick<Ports, "history">;

/** Runs `plan --markdown`, which prints the comment that a pull request would get. It does not contact GitHub. */
export async function runPlanMarkdown(ports: MarkdownPorts, request: PlanRequest): Promise<CommandResult> {
  const answer = await readPlan(ports, request);
  if ("refusal" in answer) return refused(answer.refusal, answer.exitCode);

  const document: PlanDocument = withReviewLimit(answer.document);
  const earlier = await findEarlierCommits(ports, request, answer);
  const frame = { mark: null, run: null, files: null, notes: [], previous: { kind: "first" }, earlier } as const;
  return {
    exitCode: document.blocks.length > 0 ? EXIT.refused : EXIT.ok,
    document,
    text: () => planComment(document, frame, FORGE_BODY_LIMIT),
  };
}

/** Only the subject of a commit tells its pull request here. */
async function findEarlierCommits(
  { repository, history }: MarkdownPorts,
  request: PlanRequest,
  { document, made }: PlanWithInputs,
): Promise<EarlierChanges> {
  const merge = made?.repositoryStatus.head ?? null;
  const into = request.base ?? made?.repositoryStatus.mainBranch ?? null;
  if (made === null || merge === null || into === null) return [];

  const subject = { base: (await history.commit(into))?.id ?? null, merge, into };
  const ports = { repository, history, forge: WITHOUT_GITHUB };
  const numbered: WorkOrigin[] = [];
  for (const origin of await findEarlierMerges(ports, subject, document, made.input.observedState)) {
    const commits = await Promise.all(origin.changes.map(({ commit }) => history.commit(commit)));
    const changes = origin.changes.map((change, index) => ({
      ...change,
      pullRequest: pullRequestInSubject(commits[index]?.subject),
    }));
    numbered.push({ ...origin, changes });
  }
  return numbered;
}
