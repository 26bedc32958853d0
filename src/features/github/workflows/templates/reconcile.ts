import {
  ARTIFACT_DIRECTORY,
  actionStep,
  checkoutSteps,
  DEFAULT_BRANCH,
  downloadArtifactsStep,
  githubExpression,
  idTokenPermission,
  nodeJobCondition,
  pushingCheckoutSteps,
  reportingPermissions,
  sshKeyInput,
  uploadArtifactStep,
  type WorkflowSetup,
  yamlName,
} from "./parts.ts";
import { HOURLY, SCHEDULES, scheduleArguments } from "./schedule.ts";

const SIGNING = { "signing-key": githubExpression("secrets.ROLLCALL_SIGNING_KEY") };

export const reconcileWorkflow = (setup: WorkflowSetup): string => `name: rollcall reconcile
# The merge run: all that is due on main's tip, in waves, resumable. It always reconciles HEAD, so the order of runs does not
# matter; the generation decides.
on:
  push:
    branches: [${yamlName(setup.branch ?? "main")}]
  schedule:
    - cron: '${SCHEDULES[setup.schedule ?? HOURLY]}'
  workflow_dispatch:
    inputs:
      accept_escalation:
        description: Reason to allow changes that were not reviewed
        type: string
      take_over_lock:
        description: Reason to take over the fleet lock
        type: string
      main_rewritten:
        description: Reason for a rewritten history of main
        type: string
      instead:
        description: "Not the merge run, but: apply UNIT|NODE…, or check UNIT|NODE…"
        type: string
      answer_to:
        description: Written by /rollcall commands
        type: string

permissions: {}

concurrency:
  group: rollcall-reconcile
  queue: max

jobs:
  reconcile:${nodeJobCondition(setup)}
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    # The key to the nodes is a secret of this environment, which only the default branch may deploy to.
    environment: rollcall
    permissions:
      contents: write
      issues: write
      pull-requests: write${reportingPermissions(setup)}
      # What was reviewed is kept there.
      checks: write
      actions: read${idTokenPermission(setup)}${setup.shardSize === null ? "" : OUTPUTS}
    steps:
${pushingCheckoutSteps(setup)}
${actionStep(setup, {
  id: "reconcile",
  command: "reconcile",
  inputs: {
    accept_escalation: githubExpression("inputs.accept_escalation"),
    take_over_lock: reason("take_over_lock"),
    main_rewritten: reason("main_rewritten"),
    instead: githubExpression("inputs.instead"),
    answer_to: githubExpression("inputs.answer_to"),
    ...sshKeyInput(setup),
    ...SIGNING,
  },
  words: [
    ...replanArguments(setup),
    "--budget",
    "50m",
    ...(setup.shardSize === null ? [] : ["--shard-size", String(setup.shardSize)]),
  ],
  secrets: true,
})}
${uploadArtifactStep("reconcile", "rollcall-reconcile", { optional: githubExpression("steps.reconcile.outputs.wave == ''") })}
${afterCancelStep(setup)}${setup.shardSize === null ? "" : shardJobs(setup)}`;

/** A job that plans pull requests again stores those plans in check runs, so it needs `checks: write`. */
const replanArguments = ({ schedule }: WorkflowSetup): readonly string[] => [
  "--replan",
  ...scheduleArguments(schedule),
];

const afterCancelStep = (
  setup: WorkflowSetup,
): string => `      # The next run continues what a canceled one has left, so the people who wait for it are told.
${actionStep(setup, {
  id: null,
  command: "reconcile",
  condition: "cancelled() && inputs.instead == ''",
  words: ["--after-cancel", ...scheduleArguments(setup.schedule)],
})}
`;

/** Passes an override input only on the first attempt, because a rerun may meet a different lock or history. */
const reason = (input: string): string => githubExpression(`github.run_attempt == 1 && inputs.${input} || ''`);

const OUTPUTS = `
    outputs:
      shards: ${githubExpression("steps.reconcile.outputs.shard_names")}
      wave: ${githubExpression("steps.reconcile.outputs.wave")}
      # The runner drops an output that contains a line of a secret. This one is too short for that.
      sharded: ${githubExpression("steps.reconcile.outputs.wave != '' && '✓' || ''")}`;

const HAS_OUTPUTS = "needs.reconcile.outputs.shards != '' && needs.reconcile.outputs.wave != ''";

const shardJobs = (setup: WorkflowSetup): string => `
  # Its part of a wave that is too large for one job. It has the key, and a token that can write nothing.
  shard:
    needs: reconcile
    if: ${githubExpression(`!cancelled() && ${HAS_OUTPUTS}`)}
    strategy:
      fail-fast: false
      matrix:
        shard: ${githubExpression(`fromJSON(format('["{0}"]', needs.reconcile.outputs.shards))`)}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment: rollcall
    permissions:
      contents: read${idTokenPermission(setup)}
    steps:
${checkoutSteps(setup, DEFAULT_BRANCH, false)}
${downloadArtifactsStep("rollcall-reconcile")}
${actionStep(setup, {
  id: "shard",
  command: "reconcile",
  inputs: sshKeyInput(setup),
  words: ["--shard", githubExpression("matrix.shard"), "--handed", ARTIFACT_DIRECTORY],
  secrets: true,
})}
${uploadArtifactStep("shard", `rollcall-${githubExpression("matrix.shard")}`, { always: true, optional: "false" })}

  # Records what these did, whatever became of them, and starts the run of the next wave unless one was cancelled.
  collect:
    needs: [reconcile, shard]
    if: ${githubExpression("always() && needs.reconcile.outputs.sharded != ''")}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    # Its one secret signs the record. Without reviewers: what was done is recorded whoever is away.
    environment:
      name: rollcall-record
      deployment: false
    permissions:
      contents: write
      issues: write
      pull-requests: write${reportingPermissions(setup)}
      checks: write
      actions: write
    steps:
${pushingCheckoutSteps(setup)}
${downloadArtifactsStep("rollcall-*")}
${actionStep(setup, {
  id: "collect",
  command: "reconcile",
  inputs: SIGNING,
  words: [
    `--wave=${githubExpression("needs.reconcile.outputs.wave")}`,
    "--handed",
    ARTIFACT_DIRECTORY,
    githubExpression(`!(${HAS_OUTPUTS}) && '--outputs-missing' || ''`),
    githubExpression("needs.shard.result == 'cancelled' && '--cancelled' || ''"),
    ...replanArguments(setup),
  ],
})}
${uploadArtifactStep("collect", "rollcall-collect")}
`;
