import * as z from "zod";
import { commitId } from "../recorded-scalar.ts";

/**
 * This file parses the fields that rollcall uses from GitHub's workflow event payloads. They are untrusted, because
 * anyone can choose titles, branch names, logins and comments.
 */
const number = z.int().min(1);
const line = z.string().max(1000);
const login = z.object({ login: line, type: line.optional() });
const side = z.object({ sha: commitId, ref: line, repo: z.object({ full_name: line }).nullable().optional() });

const PAYLOADS = {
  pull_request: z.object({
    number,
    pull_request: z.object({
      merged: z.boolean().nullish(),
      draft: z.boolean().optional(),
      head: side,
      base: side,
      stack: z.object({ base: z.object({ ref: line }) }).nullish(),
      user: login.nullable().optional(),
    }),
  }),
  merge_group: z.object({ merge_group: z.object({ head_sha: commitId, base_sha: commitId }) }),
  workflow_run: z.object({
    workflow_run: z.object({
      head_sha: commitId,
      head_branch: line.nullable(),
      head_repository: z.object({ full_name: line }).nullable(),
    }),
  }),
  workflow_dispatch: z.object({ ref: line, repository: z.object({ full_name: line }) }),
  schedule: z.object({}),
  push: z.object({ before: commitId.optional() }),
  issue_comment: z.object({
    action: line,
    issue: z.object({ number, pull_request: z.unknown().optional() }),
    comment: z.object({
      id: number,
      body: z.string().nullable().default(""),
      user: login.nullable(),
      created_at: z.iso.datetime({ offset: true }).optional(),
    }),
    sender: login.optional(),
  }),
} as const;

type Payloads = typeof PAYLOADS;
export type WorkflowEventName = keyof Payloads;
export type WorkflowPayload<Name extends WorkflowEventName> = z.output<Payloads[Name]>;

export type WorkflowEvent =
  | { [Name in WorkflowEventName]: { readonly name: Name; readonly payload: WorkflowPayload<Name> } }[WorkflowEventName]
  /** An event that no command handles, or whose payload is malformed. `why` is a one-line reason. */
  | { readonly name: "unknown"; readonly why: string };

/** Validates the event that started a workflow. `raw` is the parsed event file. */
export function readWorkflowEvent(name: string, raw: unknown): WorkflowEvent {
  if (!Object.hasOwn(PAYLOADS, name))
    return { name: "unknown", why: name === "" ? "GITHUB_EVENT_NAME is not set" : `the event is ${name}` };
  const known = name as WorkflowEventName;
  const { success, data, error } = PAYLOADS[known].safeParse(raw);
  if (success) return { name: known, payload: data } as WorkflowEvent;
  const [first] = error.issues;
  return { name: "unknown", why: `the event file of ${known}: ${first?.path.join(".") ?? ""} ${first?.message ?? ""}` };
}
