import { workflowTexts } from "../../../src/render/workflows/workflow-files.ts";

const ACTION = `acme/rollcall@${"1".repeat(40)}`;

/** As `rollcall workflows --write` writes them for a fleet that names one secret, and this repository's own. */
export const FLEET_WORKFLOWS = workflowTexts({
  controller: { kind: "released", action: ACTION, version: "1.2.3" },
  secrets: ["API_TOKEN"],
  signer: null,
  shardSize: null,
});
/** The same for one whose runs get certificates. */
export const SIGNED_WORKFLOWS = workflowTexts({
  controller: { kind: "released", action: ACTION, version: "1.2.3" },
  secrets: ["API_TOKEN"],
  signer: "https://ca.example.org/1.0/ssh/sign",
  shardSize: null,
});
/** The same for one whose waves are too large for one job. */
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
