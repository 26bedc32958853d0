import { plural } from "../../../kit/text.ts";
import type { PlanDocument } from "../../../model/document/plan-document.ts";
import { FORGE_BODY_LIMIT } from "../../../model/github/forge.ts";
import { recommendCommand } from "../../../model/next-step.ts";
import { COMMENT_PAINT } from "../../../output/markdown/comment-advice.ts";
import { markdownCode, markdownText } from "../../../output/markdown/markdown-text.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import { loadMergedState } from "../../../workspace/merged-state.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { planComment } from "../../plans/comment/plan-comment.ts";
import { type PlanPorts, planDocumentOf } from "../../plans/plan-document-of.ts";
import { repositoryAtCommit } from "../../plans/recomputed-plan.ts";
import type { SubjectPorts } from "../plan/pull-request-subject.ts";
import { renderCommentAnswer } from "./comment-answer.ts";
import {
  type CommentEvent,
  type CommentPorts,
  nothingToDoResult,
  postCommentReply,
  readCommentEvent,
  resultFromError,
  textCommandResult,
  trialMergeOf,
} from "./comment-event.ts";
import { refuseUnseenCommit } from "./pull-request-branch.ts";
import { createReadOnlyRun, type ReadOnlyRun } from "./read-only-run.ts";

type CiLivePorts = CommentPorts & Omit<PlanPorts, "open"> & Pick<Ports, "open"> & Pick<SubjectPorts, "commits">;

/**
 * Runs `ci comment --live`, which replies with a pull request's plan based on the nodes' current state. The pull
 * request is read only as data, through {@link createReadOnlyRun}.
 */
export async function runCiLiveComment(ports: CiLivePorts): Promise<CommandResult> {
  const event = await readCommentEvent(ports);
  if ("exitCode" in event) return event;
  if (event.command.kind !== "plan" || !event.command.live || !event.onPullRequest)
    return nothingToDoResult("it does not ask for a live plan");

  const outcome = await livePlan(ports, event);
  await event.forge.react(event.comment, "exitCode" in outcome ? "-1" : "+1");
  if ("exitCode" in outcome) {
    const output = outcome.text(COMMENT_PAINT);
    return postCommentReply(event, { to: event.comment, headline: "No live plan:", output, after: [] }, outcome);
  }

  await ports.run.document("plan-live.json", outcome.document);
  const answer = liveAnswer(event.comment, outcome, ports.run.url);
  const result = textCommandResult(EXIT.ok, { answered: true, live: true }, `posted the live plan of #${event.number}`);
  return postCommentReply(event, answer, result);
}

interface LivePlan {
  readonly document: PlanDocument;
  readonly unread: ReadOnlyRun["unread"];
  readonly head: string;
}

async function livePlan(ports: CiLivePorts, event: CommentEvent): Promise<LivePlan | CommandResult> {
  try {
    const change = await trialMergeOf(event, ports.commits, [
      { ...recommendCommand("plan", "--live"), after: ", on main" },
    ]);
    if ("exitCode" in change) return change;

    const { merge, base, head } = change;
    const unseen = await refuseUnseenCommit(event, head);
    if (unseen !== null) return unseen;

    const main = await loadMergedState(ports.repository);
    if ("exitCode" in main) return { ...main, exitCode: EXIT.failed };

    const { fleet } = main.state;
    const guarded = createReadOnlyRun(ports.open(fleet.rollout.parallel), main.state);
    const answer = await planDocumentOf(
      {
        ...ports,
        repository: repositoryAtCommit(ports.repository, merge),
        // Use the observed branch that main names, so that a pull request cannot choose the state it is planned
        // against.
        store: () => ports.store(fleet.observedBranch),
        open: () => guarded.run,
      },
      { base, scheduleMs: null },
    );
    if ("refusal" in answer) return refused(answer.refusal, EXIT.failed);
    return { document: answer.document, unread: guarded.unread, head };
  } catch (error) {
    return resultFromError(error);
  }
}

/** The maximum number of unread nodes to list by name. The rest are only counted. */
const MAX_UNREAD = 30;

function liveAnswer(to: number, { document, unread, head }: LivePlan, run: string | null) {
  const asked = document.nodes.filter(({ basis }) => basis === "live").map(({ node }) => node);
  const others = document.nodes.filter(({ basis }) => basis !== "live").map(({ node }) => node);
  const lines = others
    .slice(0, MAX_UNREAD)
    .map((node) => `- ${markdownCode(node)}: ${markdownText(unread.get(node) ?? NOT_ASKED)}`);
  const more = others.length > MAX_UNREAD ? [`- and ${others.length - MAX_UNREAD} more`] : [];
  const list = others.length === 0 ? [] : [["Not read:", "", ...lines, ...more].join("\n")];

  const nodes = `${asked.length} of ${plural(document.nodes.length, "node")}`;
  const headline = `**Live plan** of ${markdownCode(head.slice(0, 7))}: ${nodes} read just now, nothing changed. File content on nodes is not shown here.`;
  const start = renderCommentAnswer({ to, headline, output: null, after: list });
  const frame = { mark: null, run, files: null, notes: [], previous: { kind: "first" as const } };
  const plan = planComment(document, frame, FORGE_BODY_LIMIT - start.length - 100);
  return { to, headline, output: null, after: [...list, plan] };
}

const NOT_ASKED = "nothing to do there, or no answer";
