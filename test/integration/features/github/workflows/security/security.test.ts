import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { EVENTS, WORKFLOW_EVENTS } from "../../../../../support/workflows/events.ts";
import { staticProblems } from "../../../../../support/workflows/static-checks.ts";
import { workflowOf } from "../../../../../support/workflows/workflow-file.ts";
import {
  FLEET_WORKFLOWS,
  LARGE_WORKFLOWS,
  SIGNED_WORKFLOWS,
  textOf,
  WORKFLOW_NAMES,
} from "../../../../../support/workflows/written-workflows.ts";
import { securityProblems } from "./security-rules.ts";
import { exposures } from "./security-walk.ts";

const ownText = (file: string) => readFileSync(`.github/workflows/${file}.yml`, "utf8");

const problemsOf = (file: string, text: string) => securityProblems(workflowOf(`${file}.yml`, text));

describe("the security check of the generated workflows", () => {
  it.each(WORKFLOW_NAMES)("finds that %s.yml never runs pull request code with keys, in any variant", (file) => {
    expect(problemsOf(file, ownText(file))).toEqual([]);
    const fleets = workflowOf(`${file}.yml`, textOf(FLEET_WORKFLOWS, file));
    expect(securityProblems(fleets, ["API_TOKEN"])).toEqual([]);
    const large = workflowOf(`${file}.yml`, textOf(LARGE_WORKFLOWS, file));
    expect(securityProblems(large, ["API_TOKEN"])).toEqual([]);
    const signed = textOf(SIGNED_WORKFLOWS, file);
    expect(signed).not.toContain("ROLLCALL_SSH_KEY");
    expect(securityProblems(workflowOf(`${file}.yml`, signed), ["API_TOKEN"], true)).toEqual([]);
  });

  it("finds the SSH key only in the expected jobs and events", () => {
    const seen = WORKFLOW_NAMES.flatMap((file) =>
      WORKFLOW_EVENTS.flatMap((event) => exposures(workflowOf(`${file}.yml`, ownText(file)), event)),
    );
    const keyed = seen.filter(({ secrets }) => secrets.includes("ROLLCALL_SSH_KEY"));
    expect([...new Set(keyed.map(({ job, event }) => `${job} on ${event}`))].sort()).toEqual([
      "audit on schedule",
      "audit on workflow_dispatch",
      // The job's `if` requires an authorized command, but the analysis ignores conditions.
      "live on issue_comment",
      "live on push",
      "live on workflow_run",
      "reconcile on push",
      "reconcile on schedule",
      "reconcile on workflow_dispatch",
    ]);
    for (const { runs } of keyed) expect(runs).not.toContain("pull-request");
  });

  it("finds that a fork's pull request gets no secrets or write permissions", () => {
    const found = exposures(workflowOf("pr.yml", ownText("pull-request")), EVENTS.forkPullRequest);
    expect(found.map(({ job, secrets, writes }) => ({ job, secrets, writes }))).toEqual([
      { job: "rollcall", secrets: [], writes: [] },
    ]);
  });

  const HEAD = `ref: \${{ github.event.pull_request.head.sha }}`;
  const DEFAULT = `ref: \${{ github.event.repository.default_branch }}`;
  const RUN = `run: echo "\${{ github.event.comment.body }}"`;
  it.each([
    ["a job with the key checks out the head", "reconcile", DEFAULT, HEAD],
    ["the live plan runs the pull request's code", "comment", /(live:[\s\S]*?)ref: .*/, "$1ref: refs/pull/7/merge"],
    ["the controller comes from the change", "pull-request", DEFAULT, HEAD],
    ["the controller comes from the event", "pull-request", `          ${DEFAULT}\n`, ""],
    ["the action is the change's", "pull-request", "./controller/action", "./fleet/action"],
    ["pull_request_target", "pull-request", "  pull_request:\n", "  pull_request_target:\n"],
    ["the key before the merge", "pull-request", "directory: fleet", `ssh-key: \${{ secrets.ROLLCALL_SSH_KEY }}`],
    ["all secrets", "pull-request", "directory: fleet", `token: \${{ toJSON(secrets) }}`],
    ["another secret beside the key", "reconcile", "command: reconcile", `token: \${{ secrets.ADMIN }}`],
    [
      "the key in the job that hears strangers",
      "comment",
      "command: comment\n",
      `command: comment\n          ssh-key: \${{ secrets.ROLLCALL_SSH_KEY }}\n`,
    ],
    ["a comment in a script", "comment", "- id: comment\n", `- ${RUN}\n      - id: comment\n`],
    [
      "an input in a script",
      "reconcile",
      "- id: reconcile\n",
      `- run: echo \${{ inputs.accept_escalation }}\n      - id: reconcile\n`,
    ],
    ["write-all", "pull-request", "permissions: {}\n\nconcurrency", "permissions: write-all\n\nconcurrency"],
    [
      "write-all in a job",
      "audit",
      /permissions:\n\s+# For.*\n\s+contents: write\n\s+issues: write\n\s+pull-requests: read/,
      "permissions: write-all",
    ],
    ["one permission more", "comment", "actions: write", "actions: write\n      id-token: write"],
    ["contents of the change's own run", "pull-request", "contents: read", "contents: write"],
    ["no permissions said", "pull-request", / {4}permissions:\n( {6}.*\n)+/, ""],
    ["an action by tag", "audit", /actions\/checkout@[0-9a-f]{40} # v7.0.1/, "actions/checkout@v7"],
    ["the key without the environment", "reconcile", "    environment: rollcall\n", ""],
    ["another environment", "audit", "environment: rollcall", "environment: lab"],
    ["the key on pull requests", "audit", "  workflow_dispatch:\n", "  pull_request:\n"],
  ])("detects an unsafe edit: %s", (_what, file, from, to) => {
    const text = ownText(file);
    const changed = text.replace(from, to);
    expect(changed).not.toBe(text);
    expect(problemsOf(file, changed)).not.toEqual([]);
  });
});

describe("GitHub's workflow parser and actionlint", () => {
  it.each([...WORKFLOW_NAMES, "ci", "release"])("accept %s.yml", async (file) => {
    expect(await staticProblems(`.github/workflows/${file}.yml`, ownText(file))).toEqual([]);
  });

  it("accept the sharded reconcile workflow for large fleets", async () => {
    expect(await staticProblems("fleet/reconcile.yml", textOf(LARGE_WORKFLOWS, "reconcile"))).toEqual([]);
  });

  it("accept rollcall's action.yml", async () => {
    const path = ".github/action/action.yml";
    expect(await staticProblems(path, readFileSync(path, "utf8"))).toEqual([]);
  });
});
