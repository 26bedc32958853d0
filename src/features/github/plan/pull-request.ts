import { STALE_GENERATION } from "../../../desired/generation-fence.ts";
import { loadDesired } from "../../../desired/load-desired.ts";
import { sha256Hex } from "../../../kit/digest.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import type { PlanDocument, PlanFinding } from "../../../model/document/plan-document.ts";
import { FORGE_BODY_LIMIT } from "../../../model/github/forge.ts";
import { formatCommand, recommendCommand } from "../../../model/next-step.ts";
import type { RehearsalSummary } from "../../../model/rehearsal/summary.ts";
import { EMPTY_OBSERVED_STATE } from "../../../observed/observed-state.ts";
import { pickJsonFields } from "../../../output/json/fields.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import { PLAIN } from "../../../output/text/colour.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { Forge } from "../../../ports/forge.ts";
import type { WorkflowRun } from "../../../ports/workflow-run.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { BUMP_FIXABLE_CODES } from "../../plans/comment/decisions.ts";
import type { PlanCommentContext, PreviousPlan } from "../../plans/comment/frame.ts";
import { planComment } from "../../plans/comment/plan-comment.ts";
import { PLAN_COMMENT_MARKER, type PlanMark, readPlanMark } from "../../plans/comment/plan-mark.ts";
import { readRehearsalMark } from "../../plans/comment/rehearsal-comment.ts";
import { type PlanPorts, planDocumentOf } from "../../plans/plan-document-of.ts";
import { repositoryAtCommit } from "../../plans/recomputed-plan.ts";
import { renderPlan } from "../../plans/terminal/render-plan.ts";
import { type OpenPullRequest, withPullRequestConflicts } from "./change-conflicts.ts";
import { findEarlierMerges } from "./earlier-merges.ts";
import { planAnnotations } from "./plan-annotations.ts";
import { planSummary } from "./plan-summary.ts";
import { failedPosting, type PostCommentResult, postPlan } from "./post-plan.ts";
import { compareWithPreviousPlan } from "./previous-plan.ts";
import { type PlanSubject, resolvePlanSubject } from "./pull-request-subject.ts";
import { withReviewLimit } from "./review-limit.ts";
import { storedPlans, storePlan } from "./stored-plan.ts";
import { reportUnattended } from "./unattended-status.ts";
import { canTamperWithPlan, WORKFLOW_CHANGED } from "./workflow-changes.ts";

export type PullRequestPorts = Omit<PlanPorts, "open"> &
  Pick<Ports, "history" | "commits" | "event" | "run" | "forge" | "forgeProblem">;

type ReportingPorts = Omit<PullRequestPorts, "event">;

export interface PullRequestRequest {
  /**
   * True in the follow-up run for a pull request whose own run cannot write. It only posts the plan and never blocks.
   */
  readonly fromRun: boolean;
  /** The interval between scheduled runs in milliseconds, or null if it is unknown. */
  readonly scheduleMs: number | null;
  /** The result of the rehearsal whose run started this one. */
  readonly rehearsal?: RehearsalSummary;
}

/** The maximum number of open pull requests to check for conflicts. */
const MAX_OTHERS = 30;

/** All jobs of a repository share one hourly limit. Plans leave this many requests for merges and comment commands. */
const RESERVED_REQUESTS = 200;

export const isNearLimit = (forge: Forge | null): boolean => forge !== null && forge.requestsLeft() < RESERVED_REQUESTS;

/**
 * Runs `ci pull-request`, which reports the plan as a comment, annotations and a job summary. It exits with 2 if the
 * plan is blocked, except with `--from-run`. A failure to comment does not affect the exit code, but it exits with 1 if
 * it cannot set the status of `github.unattended`.
 */
export async function runCiPullRequest(ports: PullRequestPorts, request: PullRequestRequest): Promise<CommandResult> {
  const { run } = ports;
  const answer = await resolvePlanSubject(ports, request.fromRun, request.rehearsal !== undefined);
  if (answer.kind === "refused")
    return withErrorAnnotation(run, refused(answer.refusal, exitOf(answer.refusal)), answer.refusal.message);
  if (answer.kind === "nothing") return nothing(answer.why);
  return planAndReport(ports, answer.subject, request);
}

/** Computes the plan for a pull request and publishes it as a comment, a summary and artifacts. */
export async function planAndReport(
  ports: PullRequestPorts,
  subject: PlanSubject,
  request: PullRequestRequest,
): Promise<CommandResult> {
  const { run } = ports;
  const planned = await plannedAs(ports, subject, request);
  if ("refusal" in planned)
    return withErrorAnnotation(run, refused(planned.refusal, planned.exitCode), planned.refusal.message);

  const { document, notes } = await comparedWithOthers(ports, subject, planned.document);
  const earlier = await findEarlierMerges(
    isNearLimit(ports.forge) ? { ...ports, forge: null } : ports,
    subject,
    document,
    planned.observedState,
  );
  const frame = { ...frameOf(ports, subject, document), notes: [...subject.notes, ...notes], earlier };
  const posting = await reportToPullRequest(ports, subject, document, { ...frame, rehearsal: request.rehearsal });
  if (posting.kind === "failed") run.annotate({ level: "warning", text: `the plan comment: ${posting.problem}` });

  const problems = [
    ...notes,
    ...(posting.kind === "failed" ? [`The comment could not be written: ${posting.problem}`] : []),
  ];

  await run.document("plan.json", document);
  await run.document("plan.md", planSummary(document, frame, []));
  await run.summary(planSummary(document, frame, problems));
  await run.output("blocked", String(document.blocks.length > 0));
  await run.output("decisions", String(document.decisions.length));
  run.group("The plan", renderPlan(document, PLAIN));
  for (const annotation of request.fromRun ? [] : planAnnotations(document)) run.annotate(annotation);

  // A merge whose plan was not stored counts as unreviewed, and would be held.
  const problem = await reportUnattended(ports, subject, document, posting.kind !== "failed" && !posting.isUnsaved);
  if (problem === null) return resultOf(document, posting, request);

  const message = `the commit status could not be set: ${problem}`;
  const hint = [
    {
      ...recommendCommand("workflows", "--write"),
      before: "if the job lacks statuses: write, merge the result of ",
      after: "; then run it again",
    },
  ];
  return withErrorAnnotation(run, refused({ code: "not-posted", message, hint }, EXIT.failed), message);
}

async function plannedAs(ports: ReportingPorts, subject: PlanSubject, { scheduleMs }: PullRequestRequest) {
  const { merge, base } = subject;
  const { history, simulator, signatures, clock, repository } = ports;
  // Use the observed branch that the base names, so that a pull request cannot choose the state it is planned against.
  const files = base === null ? undefined : await repository.at(base);
  const named = files === undefined ? undefined : loadDesired(files).state?.fleet.observedBranch;
  const store = (branch: string) => ports.store(named ?? branch);

  const all = {
    repository: repositoryAtCommit(repository, merge),
    history,
    simulator,
    signatures,
    clock,
    store,
    open: null,
  };
  const planned = await planDocumentOf(all, { base, scheduleMs });
  if ("refusal" in planned) return planned;

  const hint = await generationHint(subject, repository);
  // A pull request enters a merge queue only after its own check saw the increment, which a squash may since have dropped.
  const sharesGeneration =
    subject.number === null && planned.document.head.generation === planned.document.base?.generation;
  const blocks = planned.document.blocks
    .filter(({ code }) => !(sharesGeneration && code === STALE_GENERATION))
    .map((block) => (hint !== null && BUMP_FIXABLE_CODES.includes(block.code) ? { ...block, hint } : block));

  const { units, trust } = planned.document;
  const isUnreviewed =
    base !== null && units.length + trust.length > 0 && (await canTamperWithPlan(history, base, subject.head));
  const warnings = [...(isUnreviewed ? [WORKFLOW_CHANGED] : []), ...planned.document.warnings];
  return {
    document: withReviewLimit(withDraftsBlocked({ ...planned.document, blocks, warnings }, files)),
    observedState: planned.made?.input.observedState ?? EMPTY_OBSERVED_STATE,
  };
}

/**
 * Returns a hint for a branch that is behind its base, where a plain generation bump would conflict. Returns null if a
 * bump is enough.
 */
async function generationHint(
  { number, base, head, into }: PlanSubject,
  { lineage }: Pick<PullRequestPorts["repository"], "lineage">,
): Promise<string | null> {
  if (number === null)
    return "After the pull requests ahead of it are merged, comment /rollcall bump and queue it again";
  if (base === null || (await lineage(head, base)).descends) return null;
  return `Run: git fetch && git merge origin/${into} && ${formatCommand("generation bump")}`;
}

/** Adds conflicts with other open pull requests to the plan, or a note if they could not be listed. */
async function comparedWithOthers(
  { forge, run, commits, history }: ReportingPorts,
  subject: PlanSubject,
  document: PlanDocument,
) {
  const { into, base } = subject;
  if (forge === null || into === null || base === null || document.units.length === 0) return { document, notes: [] };

  const others = await forge.openPullRequests(into, MAX_OTHERS);
  if (others.kind === "failed") {
    run.annotate({
      level: "warning",
      text: `other pull requests could not be read: ${others.code}: ${others.message}`,
    });
    return { document, notes: ["Other open pull requests could not be read; conflicts with them are not shown."] };
  }

  const rest: OpenPullRequest[] = [];
  const ownStack = others.value.find(({ number }) => number === subject.number)?.stack?.id ?? null;

  // The files come from git, because all jobs of a repository share one hourly limit of API requests.
  for (const other of others.value.filter(
    ({ number, stack }) => number !== subject.number && (ownStack === null || stack?.id !== ownStack),
  )) {
    const files = (await commits.fetch(other.headSha)) ? await history.changedPaths(base, other.headSha) : null;
    if (files !== null) rest.push({ ...other, files });
  }
  return { document: withPullRequestConflicts(document, rest), notes: [] };
}

function frameOf({ run }: ReportingPorts, subject: PlanSubject, document: PlanDocument): PlanCommentContext {
  const { base, head, merge, notes } = subject;
  const digest = sha256Hex(stableJson(document));
  return {
    mark: { base, head, merge, observed: document.observed.commit, digest },
    run: run.url,
    files: run.pages === null ? null : `${run.pages}/blob/${head}/${encodeURI(run.prefix ?? "")}`.slice(0, -1),
    notes,
    previous: { kind: "first" },
  };
}

async function reportToPullRequest(
  ports: ReportingPorts,
  { number, teller, head }: PlanSubject,
  document: PlanDocument,
  frame: PlanCommentContext,
): Promise<PostCommentResult & { readonly isUnsaved?: boolean }> {
  const { forge, run } = ports;
  if (number === null || teller === "nobody") return { kind: "left", why: "there is no pull request to comment on" };
  if (teller === "later-run")
    return { kind: "left", why: "this run cannot write; the next workflow posts the comment" };
  if (forge === null) return { kind: "failed", problem: ports.forgeProblem };
  if (isNearLimit(forge)) {
    const problem = `GitHub's last ${RESERVED_REQUESTS} requests of this hour are kept for merges and commands; run this job again in an hour`;
    return { kind: "failed", problem };
  }

  const pull = await forge.pullRequest(number);
  if (pull.kind === "failed") return failedPosting(pull);
  if (pull.value.state !== "open") return { kind: "left", why: `the pull request is ${pull.value.state}` };
  if (pull.value.headSha !== head)
    return { kind: "left", why: "the pull request has newer commits, which have their own run" };

  const known = await forge.findComment(number, PLAN_COMMENT_MARKER);
  if (known.kind === "failed") return failedPosting(known);

  const { mark } = frame;
  const before = known.value === null ? undefined : readPlanMark(known.value.body);
  if (mark !== null && before?.digest === mark.digest && before.head === mark.head && frame.rehearsal === undefined) {
    return { kind: "left", why: "it is up to date", isUnsaved: !(await keepPlan(ports, forge, mark)) };
  }

  const replaces = known.value === null ? null : await commitToCompareWith(forge, before, frame);
  const previous = await previousPlanOf(ports, replaces, document, frame);

  // A rehearsal holds for its commit, however often that is planned again.
  const shown = known.value !== null && before?.head === head ? readRehearsalMark(known.value.body) : null;
  const rehearsal = frame.rehearsal ?? shown ?? undefined;
  const body = planComment(document, { ...frame, previous, rehearsal }, FORGE_BODY_LIMIT);
  await run.document("comment.md", body);

  const posting = await postPlan(forge, number, body, known.value);
  if (mark === null || posting.kind === "failed") return posting;
  return { ...posting, isUnsaved: !(await keepPlan(ports, forge, mark, replaces)) };
}

/** Stores the posted plan on the commit, or returns false. Without it, the merge run treats the change as unreviewed. */
async function keepPlan(
  { run }: ReportingPorts,
  forge: Forge,
  mark: PlanMark,
  replaces: string | null = null,
): Promise<boolean> {
  const kept = await storePlan(forge, mark, replaces);
  if (kept.kind === "ok") return true;
  const text = `the plan could not be saved, so the merge will count as not reviewed: ${kept.code}: ${kept.message}`;
  run.annotate({ level: "warning", text });
  return false;
}

/** Returns the commit of the plan that the comment shows. Adding a rehearsal to a plan keeps its earlier comparison. */
async function commitToCompareWith(
  forge: Forge,
  shown: PlanMark | undefined,
  { mark, rehearsal }: PlanCommentContext,
): Promise<string | null> {
  if (shown === undefined || mark === null) return mark?.head ?? null;
  const isSamePlan = shown.head === mark.head && shown.base === mark.base && shown.observed === mark.observed;
  if (!isSamePlan || rehearsal === undefined) return shown.head;
  const stored = await storedPlans(forge, shown.head);
  if (stored.kind === "failed") return shown.head;
  return stored.value.find((plan) => plan.mark.digest === shown.digest)?.replaces ?? null;
}

/** Compares the plan with the last one of the commit `named`, which is null for the first plan of a pull request. */
async function previousPlanOf(
  ports: ReportingPorts,
  named: string | null,
  document: PlanDocument,
  { mark }: PlanCommentContext,
): Promise<PreviousPlan> {
  if (named === null || mark === null) return { kind: "first" };
  const kept = ports.forge === null ? null : await storedPlans(ports.forge, named);
  const before = kept?.kind === "ok" ? kept.value.find(({ mark: { digest } }) => digest !== mark.digest) : undefined;
  if (before === undefined) return { kind: "gone", head: named, why: "the previous plan was not kept" };
  return compareWithPreviousPlan(ports, before.mark, mark, document);
}

function resultOf(document: PlanDocument, posting: PostCommentResult, { fromRun }: PullRequestRequest): CommandResult {
  const { blocks } = document;
  const [first] = blocks;
  const comment =
    posting.kind === "posted"
      ? posting.url
      : posting.kind === "left"
        ? `not written, ${posting.why}`
        : `failed, ${posting.problem}`;

  const ending =
    first === undefined
      ? "the plan is ready"
      : `blocked by ${first.code}${blocks.length > 1 ? ` and ${blocks.length - 1} more` : ""}: ${first.message} → ${first.hint}`;

  return {
    exitCode: first === undefined || fromRun ? EXIT.ok : EXIT.refused,
    document: {
      ok: first === undefined,
      comment: pickJsonFields(posting, "kind", "url", "why", "problem"),
      plan: document,
    },
    text: () => `comment: ${escapeUnprintable(comment)}\n${escapeUnprintable(ending)}\n`,
  };
}

/** Returns the exit code for a refusal: a usage error for the wrong workflow event, and a failure otherwise. */
function exitOf({ code }: { readonly code: string }): number {
  return code === "event" ? EXIT.usage : EXIT.failed;
}

function nothing(why: string): CommandResult {
  return {
    exitCode: EXIT.ok,
    document: { ok: true, nothing: why },
    text: () => `nothing to do: ${escapeUnprintable(why)}\n`,
  };
}

function withErrorAnnotation(run: WorkflowRun, result: CommandResult, message: string): CommandResult {
  run.annotate({ level: "error", text: message });
  return result;
}

/** Turns warnings about new draft parcels into blocks, because a draft must not be merged into main. */
function withDraftsBlocked(document: PlanDocument, base: DesiredFiles | undefined): PlanDocument {
  const isNewDraft = ({ code, file }: PlanFinding) =>
    code === "unregistered" && file !== null && base?.read(file) === undefined;
  const drafts = document.warnings.filter(isNewDraft);
  if (drafts.length === 0) return document;
  const warnings = document.warnings.filter((finding) => !isNewDraft(finding));
  return { ...document, blocks: [...document.blocks, ...drafts], warnings };
}
