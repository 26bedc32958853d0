import {
  actionStep,
  checkoutSteps,
  githubExpression,
  unattendedPermission,
  uploadArtifactStep,
  type WorkflowSetup,
} from "./parts.ts";
import { scheduleArguments } from "./schedule.ts";

export const pullRequestWorkflow = (setup: WorkflowSetup): string => `name: rollcall pull request
# What a merge would do, from git and the observed branch alone. Nothing here has keys to any node, and of the pull request
# only data is read.
on:
  pull_request:
    # \`edited\`: the branch that it goes into can change.
    types: [opened, reopened, synchronize, edited, ready_for_review]
  merge_group:
  # For the branch of a pull request: \`/rollcall bump\` starts it, since a push by a workflow's token starts none.
  workflow_dispatch:

permissions: {}

concurrency:
  group: rollcall-pull-request-${githubExpression("github.event.pull_request.number || github.ref")}
  # A canceled run fails the required check, and may count in place of a later run of the same commit.
  queue: max

jobs:
  # The one required check. A job that is skipped counts as passed, so never give it \`if\`, \`needs\` or \`continue-on-error\`.
  rollcall:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
      # A pull request from a fork has a token that cannot write, whatever stands here: comment.yml posts for it.
      pull-requests: write
      # Keeps what was shown where only this app can change it: the merge is compared with it.
      checks: write${unattendedPermission(setup)}
    steps:
${checkoutSteps(setup, null)}
${actionStep(setup, { id: "plan", command: "pull-request", words: scheduleArguments(setup.schedule) })}
${uploadArtifactStep("plan", "rollcall-plan")}
`;
