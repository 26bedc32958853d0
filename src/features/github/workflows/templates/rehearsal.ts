import {
  ARTIFACT_DIRECTORY,
  actionStep,
  checkoutSteps,
  DEFAULT_BRANCH,
  downloadFromRunStep,
  fleetPaths,
  githubExpression,
  unattendedPermission,
  uploadArtifactStep,
  type WorkflowSetup,
} from "./parts.ts";
import { scheduleArguments } from "./schedule.ts";

export const REHEARSAL_WORKFLOW = "rehearsal.yml";

const ARTIFACT = "rollcall-rehearsal";

export const rehearsalWorkflow = (setup: WorkflowSetup): string => `name: rollcall rehearsal
# Tries a pull request on throwaway machines. The change's own commands run here and can take over the runner, so this
# workflow must have no secret, no permission to write, and no self-hosted runner.
on:
  pull_request:
    paths: ${fleetPaths(setup)}

permissions: {}

concurrency:
  group: rollcall-rehearsal-${githubExpression("github.event.pull_request.number")}
  cancel-in-progress: true

jobs:
  rehearse:
    runs-on: ubuntu-24.04${setup.rehearsesOnArm ? "-arm" : ""}
    timeout-minutes: 45
    permissions:
      contents: read
    steps:
${checkoutSteps(setup, null).replace("the change, as data", "the change")}
          persist-credentials: false
      - name: Unload the runner's AppArmor profiles, which would also confine programs on the machines
        run: sudo aa-teardown || true
${actionStep(setup, { id: "rehearse", command: "rehearse", inputs: { token: '""' }, words: ["--engine", "docker"] })}
${uploadArtifactStep("rehearse", ARTIFACT)}
`;

export const rehearsalCommentWorkflow = (setup: WorkflowSetup): string => `name: rollcall rehearsal comment
# Adds the result of a rehearsal to the plan comment. It runs the default branch's code, and reads the result as untrusted data.
on:
  workflow_run:
    workflows: [rollcall rehearsal]
    types: [completed]

permissions: {}

jobs:
  comment:
    if: ${githubExpression("github.event.workflow_run.event == 'pull_request' && github.event.workflow_run.conclusion != 'cancelled'")}
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      actions: read
      contents: read
      pull-requests: write
      checks: write${unattendedPermission(setup)}
    steps:
${checkoutSteps(setup, DEFAULT_BRANCH)}
${downloadFromRunStep(ARTIFACT)}
${actionStep(setup, {
  id: "plan",
  command: "pull-request",
  words: ["--from-run", "--rehearsal", ARTIFACT_DIRECTORY, ...scheduleArguments(setup.schedule)],
})}
${uploadArtifactStep("plan", "rollcall-plan")}
`;
