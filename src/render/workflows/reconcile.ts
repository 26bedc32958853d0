import {
  action,
  artifact,
  checkout,
  DEFAULT_BRANCH,
  HANDED,
  handedOver,
  identity,
  ifReachesNodes,
  pushingCheckout,
  reporting,
  sshKey,
  type WorkflowSetup,
  x,
  yamlName,
} from "./parts.ts";

const SIGNING = { "signing-key": x("secrets.ROLLCALL_SIGNING_KEY") };

export const reconcileWorkflow = (setup: WorkflowSetup): string => `name: rollcall reconcile
# The merge run: all that is due on main's tip, in waves, resumable. It always reconciles HEAD, so the order of runs does not
# matter; the generation decides.
on:
  push:
    branches: [${yamlName(setup.branch ?? "main")}]
  schedule:
    - cron: '23 * * * *'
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
  reconcile:${ifReachesNodes(setup)}
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    # The key to the nodes is a secret of this environment, which only the default branch may deploy to.
    environment: rollcall
    permissions:
      contents: write
      issues: write
      pull-requests: write${reporting(setup)}
      # What was reviewed is kept there.
      checks: read
      actions: read${identity(setup)}${setup.shardSize === null ? "" : OUTPUTS}
    steps:
${pushingCheckout(setup)}
${action(setup, {
  id: "reconcile",
  command: "reconcile",
  inputs: {
    accept_escalation: x("inputs.accept_escalation"),
    take_over_lock: reason("take_over_lock"),
    main_rewritten: reason("main_rewritten"),
    instead: x("inputs.instead"),
    answer_to: x("inputs.answer_to"),
    ...sshKey(setup),
    ...SIGNING,
  },
  words: ["--budget", "50m", ...(setup.shardSize === null ? [] : ["--shard-size", String(setup.shardSize)])],
  secrets: true,
})}
${artifact("reconcile", "rollcall-reconcile", { optional: x("steps.reconcile.outputs.wave == ''") })}
${setup.shardSize === null ? "" : shardJobs(setup)}`;

/** Passes an override input only on the first attempt, because a rerun may meet a different lock or history. */
const reason = (input: string): string => x(`github.run_attempt == 1 && inputs.${input} || ''`);

const OUTPUTS = `
    outputs:
      shards: ${x("steps.reconcile.outputs.shard_names")}
      wave: ${x("steps.reconcile.outputs.wave")}
      # The runner drops an output that contains a line of a secret. This one is too short for that.
      sharded: ${x("steps.reconcile.outputs.wave != '' && '✓' || ''")}`;

const HAS_OUTPUTS = "needs.reconcile.outputs.shards != '' && needs.reconcile.outputs.wave != ''";

const shardJobs = (setup: WorkflowSetup): string => `
  # Its part of a wave that is too large for one job. It has the key, and a token that can write nothing.
  shard:
    needs: reconcile
    if: ${x(`!cancelled() && ${HAS_OUTPUTS}`)}
    strategy:
      fail-fast: false
      matrix:
        shard: ${x(`fromJSON(format('["{0}"]', needs.reconcile.outputs.shards))`)}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment: rollcall
    permissions:
      contents: read${identity(setup)}
    steps:
${checkout(setup, DEFAULT_BRANCH, false)}
${handedOver("rollcall-reconcile")}
${action(setup, {
  id: "shard",
  command: "reconcile",
  inputs: sshKey(setup),
  words: ["--shard", x("matrix.shard"), "--handed", HANDED],
  secrets: true,
})}
${artifact("shard", `rollcall-${x("matrix.shard")}`, { always: true, optional: "false" })}

  # Records what these did, whatever became of them, and starts the run of the next wave unless one was cancelled.
  collect:
    needs: [reconcile, shard]
    if: ${x("always() && needs.reconcile.outputs.sharded != ''")}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    # Its one secret signs the record. Without reviewers: what was done is recorded whoever is away.
    environment:
      name: rollcall-record
      deployment: false
    permissions:
      contents: write
      issues: write
      pull-requests: write${reporting(setup)}
      checks: read
      actions: write
    steps:
${pushingCheckout(setup)}
${handedOver("rollcall-*")}
${action(setup, {
  id: "collect",
  command: "reconcile",
  inputs: SIGNING,
  words: [
    `--wave=${x("needs.reconcile.outputs.wave")}`,
    "--handed",
    HANDED,
    x(`!(${HAS_OUTPUTS}) && '--outputs-missing' || ''`),
    x("needs.shard.result == 'cancelled' && '--cancelled' || ''"),
  ],
})}
${artifact("collect", "rollcall-collect")}
`;
