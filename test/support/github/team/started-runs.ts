import { starts, type WorkflowEvent } from "../../workflows/event.ts";
import { EVENTS } from "../../workflows/events.ts";
import { filled, holds } from "../../workflows/expressions.ts";
import { type Workflow, workflowOf } from "../../workflows/workflow-file.ts";
import { startsRuns } from "../rules.ts";

export interface StartedRun {
  readonly file: string;
  readonly event: WorkflowEvent;
  /** Runs of one group wait for each other. */
  readonly group: string | undefined;
  /** Each job with the command and arguments of its first step that runs rollcall, if it has one. */
  readonly jobs: readonly { readonly id: string; readonly words: readonly string[] }[];
  /** The event that its end sends. */
  readonly completion: WorkflowEvent;
}

export function parseWorkflows(texts: ReadonlyMap<string, string>): ReadonlyMap<string, Workflow> {
  return new Map([...texts].map(([file, text]) => [file, workflowOf(file, text)]));
}

/** Derives the runs of an event from triggers and conditions. `only` names the workflow of a schedule or a dispatch. */
export function listStartedRuns(
  workflows: ReadonlyMap<string, Workflow>,
  event: WorkflowEvent,
  only?: string,
): StartedRun[] {
  if (!startsRuns(event.name, event.actor)) return [];
  return [...workflows]
    .filter(([file, workflow]) => (only ?? file) === file && starts(workflow, event) && followsRun(workflow, event))
    .map(([file, workflow]) => describeRun(file, workflow, event));
}

function describeRun(file: string, { name, jobs, concurrency }: Workflow, event: WorkflowEvent): StartedRun {
  const github = { event: event.payload, event_name: event.name, repository: "acme/fleet", ref: event.ref };
  const needs = Object.fromEntries(Object.keys(jobs).map((id) => [id, { result: "success", outputs: {} }]));
  const started = Object.entries(jobs).filter(([, job]) => holds(job.if, { github, needs, vars: {} }, "success"));

  const head_repository = { full_name: "acme/fleet" };
  const workflow_run = { name, event: event.name, head_repository, actor: { login: event.actor } };
  return {
    file,
    event,
    group: filled(concurrency?.group, { github }),
    jobs: started.map(([id, { steps }]) => {
      const inputs = steps.find((step) => step.with?.command)?.with;
      return { id, words: inputs === undefined ? [] : [inputs.command, ...(inputs.arguments ?? "").split("\n")] };
    }),
    completion: { ...EVENTS.workflowRun, actor: event.actor, payload: { action: "completed", workflow_run } },
  };
}

function followsRun({ on }: Workflow, { name, payload }: WorkflowEvent): boolean {
  return name !== "workflow_run" || on.workflow_run.workflows.includes(payload.workflow_run.name);
}
