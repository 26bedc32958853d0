import { READ_ONLY_BOT } from "../../../../model/github/forge.ts";
import {
  actionStep,
  checkoutSteps,
  DEFAULT_BRANCH,
  fleetPaths,
  githubExpression,
  idTokenPermission,
  nodeJobCondition,
  pushingCheckoutSteps,
  sshKeyInput,
  unattendedPermission,
  uploadArtifactStep,
  type WorkflowSetup,
  yamlName,
} from "./parts.ts";
import { scheduleArguments } from "./schedule.ts";

const startsWith = (text: string): string => `startsWith(github.event.comment.body, '${text}')`;

/** A command may follow a space or a quoted reply. A mere mention should not cost a job. */
const MAY_BE_COMMAND = `contains(github.event.comment.body, '/rollcall') && (${["/", " ", ">"].map(startsWith).join(" || ")})`;

export const commentWorkflow = (setup: WorkflowSetup): string => `name: rollcall comment
# Commands in comments, and the plan comments that a pull request's own run cannot write. All jobs run the default branch's
# code; what people wrote is data in files that the event brought.
on:
  issue_comment:
    types: [created]
  workflow_run:
    workflows: [rollcall pull request]
    types: [completed]
  push:
    branches: [${yamlName(setup.branch ?? "main")}]
    paths: ${fleetPaths(setup)}

permissions: {}

concurrency:
  group: rollcall-comment-${githubExpression("github.event.issue.number || github.event.workflow_run.id")}
  queue: max

jobs:
  # Asks GitHub whether the author may; has no key to any node.
  command:
    if: ${githubExpression(`github.event_name == 'issue_comment' && ${MAY_BE_COMMAND}`)}
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    # Its secrets sign observed state and parcels. Without reviewers: a pause cannot wait for an approval.
    environment:
      name: rollcall-record
      deployment: false
    permissions:
      contents: write
      issues: write
      pull-requests: write
      checks: write${unattendedPermission(setup)}
      actions: write
    outputs:
      live: ${githubExpression("steps.comment.outputs.live")}
    steps:
${pushingCheckoutSteps(setup)}
${actionStep(setup, {
  id: "comment",
  command: "comment",
  inputs: {
    "signing-key": githubExpression("secrets.ROLLCALL_SIGNING_KEY"),
    "parcel-key": githubExpression("secrets.ROLLCALL_PARCEL_KEY"),
  },
  words: scheduleArguments(setup.schedule),
})}

  # \`/rollcall plan --live\`, after the job above has seen write permission: reads nodes, from main's code, and changes nothing.
  live:${nodeJobCondition(setup, "needs.command.outputs.live == 'true'")}
    needs: [command]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: rollcall
    permissions:
      contents: read
      checks: read
      issues: write
      pull-requests: write${idTokenPermission(setup)}
    steps:
${checkoutSteps(setup, DEFAULT_BRANCH)}
${actionStep(setup, {
  id: null,
  command: "comment",
  inputs: sshKeyInput(setup),
  words: ["--live"],
})}

  # Plans the open pull requests again that change the same units as a merge, so that their reviewers see the combined result.
  overlapping:
    if: ${githubExpression("github.event_name == 'push'")}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      pull-requests: write
      checks: write${unattendedPermission(setup)}
    steps:
${checkoutSteps(setup, DEFAULT_BRANCH)}
${actionStep(setup, { id: "plan", command: "pull-request", words: ["--overlapping", ...scheduleArguments(setup.schedule)] })}
${uploadArtifactStep("plan", "rollcall-plan")}

  # Pull requests of forks and bots: their own run has a token that cannot write.
  fork:
    if: >-
      \${{ github.event_name == 'workflow_run' && github.event.workflow_run.event == 'pull_request' &&
      (github.event.workflow_run.head_repository.full_name != github.repository ||
      github.event.workflow_run.actor.login == '${READ_ONLY_BOT}') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
      pull-requests: write
      checks: write${unattendedPermission(setup)}
    steps:
${checkoutSteps(setup, DEFAULT_BRANCH)}
${actionStep(setup, { id: "plan", command: "pull-request", words: ["--from-run", ...scheduleArguments(setup.schedule)] })}
${uploadArtifactStep("plan", "rollcall-plan")}
`;
