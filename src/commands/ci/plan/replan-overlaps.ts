import { readFleet } from "../../../desired/draft.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { PullRequest } from "../../../model/github/forge.ts";
import type { Forge } from "../../../ports/forge.ts";
import type { WorkflowRun } from "../../../ports/workflow-run.ts";
import { PLAN_COMMENT_MARKER, readPlanMark } from "../../../render/plan/plan-mark.ts";
import { type CommandResult, EXIT, refused } from "../../result.ts";
import type { MainTip } from "../comment/comment-scope.ts";
import { MergeHistory, WITHOUT_GITHUB } from "../status/merge-history.ts";
import { isNearLimit, type PullRequestPorts, planAndReport } from "./pull-request.ts";
import { type PlanSubject, trialMergeSubject } from "./pull-request-subject.ts";
import { isSameLogin } from "./unattended-status.ts";

/** The newest open pull requests that are compared with a merge. GitHub lists this many with one request. */
const MAX_OPEN = 100;

/**
 * Runs `ci pull-request --overlapping`, which plans each open pull request again that changes a unit of the push to main.
 * Its reviewers then see the combined result, and its own merge is not held. After a merge run, it plans those of
 * `github.unattended` again instead, because their status depends on which rollouts have finished.
 */
export async function runCiReplan(ports: PullRequestPorts, scheduleMs: number | null): Promise<CommandResult> {
  const { event, forge, run } = ports;
  const main = await ports.repository.main();
  if ((event.name !== "push" && event.name !== "workflow_run") || main === null) {
    const hint = "call it from its own workflow, see docs/guides/github.md";
    return refused(
      { code: "event", message: "--overlapping handles a push to the default branch, or the end of a merge run", hint },
      EXIT.usage,
    );
  }
  if (forge === null)
    return refused(
      { code: "no-forge", message: ports.forgeProblem, hint: "check the step's environment" },
      EXIT.failed,
    );
  const selection =
    event.name === "push"
      ? await selectOverlapping(ports, main, event.payload.before)
      : await selectUnattended({ ...ports, forge }, main);
  const open = selection && (await forge.openPullRequests(main.branch.replace(/^origin\//, ""), MAX_OPEN));
  if (open?.kind === "failed") return refused(open, EXIT.failed);
  const planned: number[] = [];
  for (const pull of open?.value ?? []) {
    if (isNearLimit(forge)) {
      run.annotate({ level: "warning", text: "few requests to GitHub are left, so not every overlap was planned" });
      break;
    }
    const subject = selection === null ? null : await selection.subjectOf(pull);
    if (!subject) continue;
    await planAndReport({ ...ports, run: runFor(run, pull.number) }, subject, { fromRun: true, scheduleMs });
    planned.push(pull.number);
  }
  const numbers = abbreviateList(
    planned.map((number) => `#${number}`),
    MAX_OPEN,
  );
  const text = planned.length === 0 ? "no open pull request overlaps this merge\n" : `planned again: ${numbers}\n`;
  await run.summary(text);
  return { exitCode: EXIT.ok, document: { ok: true, planned }, text: () => text };
}

interface Selection {
  /** Returns the trial merge of a pull request that needs a new plan, and null for any other. */
  subjectOf(pull: PullRequest): Promise<PlanSubject | null>;
}

async function selectOverlapping(
  ports: PullRequestPorts,
  main: MainTip,
  pushedOnto: string | undefined,
): Promise<Selection | null> {
  const { history } = ports;
  const before = pushedOnto === undefined ? undefined : await history.commit(pushedOnto);
  const merges = new MergeHistory({ ...ports, forge: WITHOUT_GITHUB }, main);
  const since = before?.id ?? (await history.commit(main.commit))?.firstParent ?? null;
  const merged = await merges.unitsOf({ before: since, after: main.commit });
  if (merged.length === 0) return null;
  return {
    async subjectOf(pull) {
      const trial = await trialMergeSubject(pull, ports.commits);
      if (trial.kind !== "subject") return null;
      const own = await merges.unitsOf({ before: trial.subject.base, after: trial.subject.merge });
      return own.some((unit) => merged.includes(unit)) ? trial.subject : null;
    },
  };
}

async function selectUnattended(
  { repository, store, forge, commits }: PullRequestPorts & { readonly forge: Forge },
  main: MainTip,
): Promise<Selection | null> {
  const files = await repository.at(main.commit);
  const fleet = files && readFleet(files).value?.value;
  const authors = fleet?.github?.unattended ?? [];
  if (fleet === undefined || authors.length === 0) return null;
  const { observed } = await store(fleet.observedBranch).read();
  return {
    async subjectOf(pull) {
      if (!authors.some((author) => isSameLogin(author, pull.author))) return null;
      const comment = await forge.findComment(pull.number, PLAN_COMMENT_MARKER);
      if (comment.kind === "ok" && readPlanMark(comment.value?.body ?? "")?.observed === observed.commit) return null;
      const trial = await trialMergeSubject(pull, commits);
      return trial.kind === "subject" ? trial.subject : null;
    },
  };
}

/** Keeps the documents of several pull requests apart in one artifact. */
function runFor(run: WorkflowRun, number: number): WorkflowRun {
  return {
    pages: run.pages,
    url: run.url,
    prefix: run.prefix ?? "",
    actor: run.actor,
    commit: run.commit,
    summary: async () => {},
    output: async () => {},
    document: (file, content) => run.document(`${number}-${file}`, content),
    annotate: (annotation) => run.annotate({ ...annotation, text: `#${number}: ${annotation.text}` }),
    group: (title, text) => run.group(`#${number}: ${title}`, text),
    mask: (value) => run.mask(value),
  };
}
