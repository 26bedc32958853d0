import { workflowTexts } from "../../../src/features/github/workflows/templates/workflow-files.ts";

const ACTION = `acme/rollcall@${"1".repeat(40)}`;

/** The workflows that `rollcall workflows --write` generates for a fleet with one secret. */
export const FLEET_WORKFLOWS = workflowTexts({
  controller: { kind: "released", action: ACTION, version: "1.2.3" },
  secrets: ["API_TOKEN"],
  signer: null,
  shardSize: null,
});
/** The workflows for a fleet whose runs use SSH certificates. */
export const SIGNED_WORKFLOWS = workflowTexts({
  controller: { kind: "released", action: ACTION, version: "1.2.3" },
  secrets: ["API_TOKEN"],
  signer: "https://ca.example.org/1.0/ssh/sign",
  shardSize: null,
});
/** The workflows for a fleet whose waves are split across several jobs. */
export const LARGE_WORKFLOWS = workflowTexts({
  controller: { kind: "released", action: ACTION, version: "1.2.3" },
  secrets: ["API_TOKEN"],
  signer: null,
  shardSize: 1,
});
export const OWN_WORKFLOWS = workflowTexts({
  controller: { kind: "built" },
  secrets: [],
  signer: null,
  shardSize: null,
});

export type WorkflowName = "pull-request" | "reconcile" | "audit" | "comment";
export const WORKFLOW_NAMES: readonly WorkflowName[] = ["pull-request", "reconcile", "audit", "comment"];

export function textOf(workflows: ReadonlyMap<string, string>, name: WorkflowName): string {
  const text = workflows.get(`${name}.yml`);
  if (text === undefined) throw new Error(`there is no ${name}.yml`);
  return text;
}
