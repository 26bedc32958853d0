import { MergeHistory, WITHOUT_GITHUB } from "../../../engine/releases/merge-history.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { ForgeAnswer, PullRequest } from "../../../model/github/forge.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import type { Forge } from "../../../ports/forge.ts";
import type { WorkflowRun } from "../../../ports/workflow-run.ts";
import type { MainTip } from "../comments/comment-scope.ts";
import { isNearLimit, type PullRequestPorts, planAndReport } from "./pull-request.ts";
import { trialMergeSubject } from "./pull-request-subject.ts";
import { createStaleTest } from "./stale-statuses.ts";

/** The newest open pull requests that are considered. GitHub lists this many with one request. */
const MAX_OPEN = 100;

interface Replan {
  /** Pull requests that change one of these units are planned again. */
  readonly units: readonly string[];
  readonly scheduleMs: number | null;
  /** Leaves out the other pull requests of `github.unattended`, even if their status may be out of date. */
  readonly skipsStatuses?: boolean;
}

export interface ReplanPort {
  /** Calls {@link replanInRun} for these units, if the workflow passes `--replan`. */
  readonly replan?: (units: readonly string[]) => Promise<unknown>;
}

type ForgePorts = PullRequestPorts & { readonly forge: Forge };

/**
 * Runs `ci pull-request --overlapping`, which plans each open pull request again that changes a unit of the push to main.
 * Its reviewers then see the combined result, and its own merge is not held.
 */
export async function runCiReplan(ports: PullRequestPorts, scheduleMs: number | null): Promise<CommandResult> {
  const { event, forge, run } = ports;
  const main = await ports.repository.main();
  if (event.name !== "push" || main === null) {
    const hint = "call it from its own workflow; see rollcall manual github";
    return refused({ code: "event", message: "--overlapping handles a push to the default branch", hint }, EXIT.usage);
  }

  if (forge === null)
    return refused(
      { code: "no-forge", message: ports.forgeProblem, hint: "check the step's environment" },
      EXIT.failed,
    );

  const units = await unitsOfPush(ports, main, event.payload.before);
  // The run of a merge checks the statuses once it has changed the nodes.
  const request = { units, scheduleMs, skipsStatuses: true };
  const answer = await replan({ ...ports, forge }, main, request, () => true);
  if (answer.kind === "failed") return refused(answer, EXIT.failed);

  const planned = answer.value;
  const numbers = abbreviateList(
    planned.map((number) => `#${number}`),
    MAX_OPEN,
  );
  const text = planned.length === 0 ? "no open pull request overlaps this merge\n" : `planned again: ${numbers}\n`;
  await run.summary(text);
  return { exitCode: EXIT.ok, document: { ok: true, planned }, text: () => text };
}

/**
 * Plans pull requests again at the end of a job that changed nodes, and returns their numbers. A failure only gets a
 * warning. The job has the keys, so it reads nothing from a fork.
 */
export async function replanInRun(ports: PullRequestPorts, request: Replan): Promise<readonly number[]> {
  const { forge, run } = ports;
  let problem: string;
  try {
    const main = await ports.repository.main();
    if (forge === null || main === null) return [];
    const answer = await replan({ ...ports, forge }, main, request, ({ fromFork }) => !fromFork);
    if (answer.kind === "ok") return answer.value;
    problem = answer.message;
  } catch (error) {
    problem = error instanceof Error ? error.message : String(error);
  }

  run.annotate({ level: "warning", text: `open pull requests could not be planned again: ${problem}` });
  return [];
}

async function replan(
  ports: ForgePorts,
  main: MainTip,
  { units, scheduleMs, skipsStatuses }: Replan,
  isEligible: (pull: PullRequest) => boolean,
): Promise<ForgeAnswer<readonly number[]>> {
  const { forge, run, commits } = ports;
  const hasStaleStatus = skipsStatuses ? null : await createStaleTest(ports, main);
  if (units.length === 0 && hasStaleStatus === null) return { kind: "ok", value: [] };

  const open = await forge.openPullRequests(main.branch.replace(/^origin\//, ""), MAX_OPEN);
  if (open.kind === "failed") return open;

  const merges = new MergeHistory({ ...ports, forge: WITHOUT_GITHUB }, main);
  const planned: number[] = [];
  for (const pull of open.value.filter(isEligible)) {
    if (isNearLimit(forge)) {
      run.annotate({ level: "warning", text: "few requests to GitHub are left, so not every overlap was planned" });
      break;
    }

    const isStale = (await hasStaleStatus?.(pull)) === true;
    const trial = isStale || units.length > 0 ? await trialMergeSubject(pull, commits) : null;
    if (trial?.kind !== "subject") continue;

    const { subject } = trial;
    const own = isStale ? [] : await merges.unitsOf({ before: subject.base, after: subject.merge });
    if (!isStale && !own.some((unit) => units.includes(unit))) continue;

    await planAndReport({ ...ports, run: runFor(run, pull.number) }, subject, { fromRun: true, scheduleMs });
    planned.push(pull.number);
  }
  return { kind: "ok", value: planned };
}

async function unitsOfPush(
  ports: PullRequestPorts,
  main: MainTip,
  pushedOnto: string | undefined,
): Promise<readonly string[]> {
  const { history } = ports;
  const before = pushedOnto === undefined ? undefined : await history.commit(pushedOnto);
  const since = before?.id ?? (await history.commit(main.commit))?.firstParent ?? null;
  return new MergeHistory({ ...ports, forge: WITHOUT_GITHUB }, main).unitsOf({ before: since, after: main.commit });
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
