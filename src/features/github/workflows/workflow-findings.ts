import { parse } from "yaml";
import * as z from "zod";
import type { WorkflowFile } from "../../../model/github/workflow-file.ts";
import { formatCommand } from "../../../model/next-step.ts";
import type { WorkflowTriggers } from "../doctor/actions-findings.ts";
import type { RepoFinding } from "../doctor/repo-finding.ts";
import { KEY_SECRET, REQUIRED_CHECK, ruleFinding } from "../doctor/repo-findings.ts";
import { readVersionStamp } from "./templates/stamp.ts";

/** The `ci` subcommands, each of which has a generated workflow of the same name. */
const VERBS = ["pull-request", "reconcile", "audit", "comment"] as const;

/** The `name` of pull-request.yml, by which comment.yml is triggered. */
const PULL_REQUEST_NAME = "rollcall pull request";

const WRITE = `run ${formatCommand("workflows", "--write")}`;

/** The parts of a GitHub workflow that are checked. */
const workflowSchema = z.object({
  name: z.string().optional(),
  on: z.unknown(),
  jobs: z.record(
    z.string(),
    z.looseObject({
      steps: z
        .array(z.object({ uses: z.string().optional(), with: z.record(z.string(), z.unknown()).nullish() }))
        .optional(),
    }),
  ),
});

type Workflow = z.output<typeof workflowSchema> & WorkflowFile;

/** Checks that the required workflows exist and are configured safely. */
export function workflowFindings(files: readonly WorkflowFile[], mergeQueue: boolean | null): readonly RepoFinding[] {
  const read = files.map((file) => ({ file: file.file, workflow: workflowOf(file) }));
  const workflows = read.flatMap(({ workflow }) => workflow ?? []);
  const broken = read.filter(({ workflow }) => workflow === null).map(({ file }) => file);
  const ours = VERBS.map((verb) => ({ verb, workflow: workflows.find((workflow) => calls(workflow, verb)) }));

  return [
    ...ours.map(({ verb, workflow }) =>
      ruleFinding(
        {
          code: `workflow-${verb}`,
          about: `a workflow runs rollcall ci ${verb}`,
          change: `${verb}.yml is missing: ${WRITE}`,
        },
        workflow !== undefined && (verb !== "reconcile" || workflow.file === "reconcile.yml"),
        workflow === undefined
          ? "there is none"
          : `it is named ${workflow.file}, but /rollcall commands start reconcile.yml`,
        workflow?.file,
      ),
    ),
    ...chained(ours.find(({ verb }) => verb === "pull-request")?.workflow, mergeQueue),
    ...workflows.flatMap(skippedCheckFindings),
    ...pinned(ours.flatMap(({ workflow }) => workflow ?? [])),
    ruleFinding(
      {
        code: "pull-request-target",
        about: "no workflow runs on pull_request_target",
        change: "let it run on pull_request; the plan of a fork is posted by comment.yml",
      },
      workflows.every(({ on }) => !("pull_request_target" in eventsOf(on))),
      `anyone can start such a run, and it can read secrets: ${filesWith(workflows, "pull_request_target")}`,
    ),
    ...workflows.flatMap(keyOutside),
    ...broken.map((file) =>
      ruleFinding(
        { code: "workflow-unread", about: `${file} can be read`, change: "fix the file" },
        false,
        "it is not a workflow",
      ),
    ),
  ];
}

/** Finds the workflows that were generated before a role referenced files, and that a change of those does not start. */
export function pathFilterFindings(files: readonly WorkflowFile[]): readonly RepoFinding[] {
  const filtered = files.filter(
    ({ text }) => readVersionStamp(text) !== null && /^ +paths: .*parcels\/\*\*"\]$/m.test(text),
  );
  return filtered.map(({ file }) =>
    ruleFinding(
      { code: "workflow-paths", about: `${file} runs when a referenced file changes`, change: WRITE },
      false,
      "it runs only for the fleet's own directories",
    ),
  );
}

/** With one of these keys, GitHub can count a job as passed although its steps have not succeeded. */
const SKIPPING_KEYS = ["if", "needs", "continue-on-error"];

function skippedCheckFindings(workflow: Workflow): readonly RepoFinding[] {
  const job = workflow.jobs[REQUIRED_CHECK];
  if (job === undefined || !calls({ ...workflow, jobs: { job } }, "pull-request")) return [];

  const keys = SKIPPING_KEYS.filter((key) => key in job).join(" and ");
  const rule = {
    code: "workflow-check",
    about: `the check ${REQUIRED_CHECK} passes only with a plan`,
    change: `remove ${keys} from the job ${REQUIRED_CHECK} in ${workflow.file}`,
  };
  return keys === ""
    ? []
    : [ruleFinding(rule, false, `with ${keys}, it can pass although the plan was skipped or has failed`)];
}

/** Lists the events of the workflows that run rollcall. Only a merge queue sends `merge_group`. */
export function workflowTriggers(
  files: readonly WorkflowFile[],
  mergeQueue: boolean | null,
): readonly WorkflowTriggers[] {
  return files
    .flatMap((file) => workflowOf(file) ?? [])
    .filter((workflow) => VERBS.some((verb) => calls(workflow, verb)))
    .map(({ file, on }) => ({
      file,
      events: Object.keys(eventsOf(on)).filter((event) => event !== "merge_group" || mergeQueue === true),
    }));
}

function workflowOf(file: WorkflowFile): Workflow | null {
  try {
    const { success, data } = workflowSchema.safeParse(parse(file.text));
    return success ? { ...data, ...file } : null;
  } catch {
    return null;
  }
}

const stepsOf = (workflow: Workflow) => Object.values(workflow.jobs).flatMap(({ steps }) => steps ?? []);

function calls(workflow: Workflow, verb: string): boolean {
  // comment.yml also calls pull-request, but only to post plans that another event has caused.
  const steps = stepsOf(workflow).filter((step) => !/--from-run|--overlapping/.test(String(step.with?.arguments)));
  return steps.some(
    (step) =>
      /(\/rollcall@|@[0-9a-f]{40}$|^\.\/controller\/action$)/.test(step.uses ?? "") && step.with?.command === verb,
  );
}

/** Checks the pull request workflow's name and events, on which comment.yml and the merge queue depend. */
function chained(workflow: Workflow | undefined, mergeQueue: boolean | null): readonly RepoFinding[] {
  if (workflow === undefined) return [];

  const events = eventsOf(workflow.on);
  return [
    ruleFinding(
      {
        code: "workflow-name",
        about: "comment.yml follows the pull request workflow",
        change: `name: ${PULL_REQUEST_NAME}`,
      },
      workflow.name === PULL_REQUEST_NAME,
      `${workflow.file} is named ${JSON.stringify(workflow.name ?? "")}, so forks get no comment`,
    ),
    ...(mergeQueue === true
      ? [
          ruleFinding(
            {
              code: "merge-group",
              about: "the required check runs in the merge queue",
              change: `on: merge_group in ${workflow.file}`,
            },
            "merge_group" in events,
            `${workflow.file} does not run for merge_group: the merge queue would wait forever`,
          ),
        ]
      : []),
  ];
}

function pinned(workflows: readonly Workflow[]): readonly RepoFinding[] {
  const loose = workflows.flatMap((workflow) =>
    stepsOf(workflow).flatMap(({ uses = "" }) =>
      uses === "" || uses.startsWith("./") || /@[0-9a-f]{40}$/.test(uses) ? [] : [`${workflow.file}: ${uses}`],
    ),
  );
  return [
    ruleFinding(
      {
        code: "workflow-pins",
        about: "actions are pinned by commit",
        change: "uses: OWNER/NAME@<40 hex digits>",
      },
      loose.length === 0,
      [...new Set(loose)].join(", "),
    ),
  ];
}

/** Reports a workflow that runs on pull requests and refers to the SSH key secret. */
function keyOutside(workflow: Workflow): readonly RepoFinding[] {
  const mentions = workflow.text.includes(KEY_SECRET);
  const events = Object.keys(eventsOf(workflow.on)).filter(
    (name) => name === "pull_request" || name === "pull_request_target",
  );
  if (!mentions || events.length === 0) return [];

  return [
    ruleFinding(
      {
        code: "key-before-merge",
        about: `${workflow.file} does not use the key on pull requests`,
        change: `remove ${KEY_SECRET} from it`,
      },
      false,
      `it runs on ${events.join(", ")} and names ${KEY_SECRET}`,
    ),
  ];
}

function filesWith(workflows: readonly Workflow[], event: string): string {
  return workflows
    .filter(({ on }) => event in eventsOf(on))
    .map(({ file }) => file)
    .join(", ");
}

function eventsOf(on: unknown): Readonly<Record<string, unknown>> {
  if (typeof on === "string") return { [on]: null };
  if (Array.isArray(on)) return Object.fromEntries(on.map((event) => [String(event), null]));
  return typeof on === "object" && on !== null ? (on as Record<string, unknown>) : {};
}
