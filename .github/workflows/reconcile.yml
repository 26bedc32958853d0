name: rollcall reconcile
# The merge run: all that is due on main's tip, in waves, resumable. It always reconciles HEAD, so the order of runs does not
# matter; the generation decides.
on:
  push:
    branches: [main]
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
  reconcile:
    if: ${{ vars.ROLLCALL_FLEET == 'true' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    # The key to the nodes is a secret of this environment, which only the default branch may deploy to.
    environment: rollcall
    permissions:
      contents: write
      issues: write
      pull-requests: write
      # What was reviewed is kept there.
      checks: write
      actions: read
    steps:
      - name: Check out the controller, from the default branch
        uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ github.event.repository.default_branch }}
          path: controller
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - name: Build the action
        working-directory: controller
        run: npm ci --no-audit --no-fund --ignore-scripts && node build.mjs --action
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ github.event.repository.default_branch }}
          path: fleet
          ssh-key: ${{ secrets.ROLLCALL_PUSH_KEY }}
          fetch-depth: 0
      - id: reconcile
        uses: ./controller/action
        with:
          command: reconcile
          directory: fleet
          accept_escalation: ${{ inputs.accept_escalation }}
          take_over_lock: ${{ github.run_attempt == 1 && inputs.take_over_lock || '' }}
          main_rewritten: ${{ github.run_attempt == 1 && inputs.main_rewritten || '' }}
          instead: ${{ inputs.instead }}
          answer_to: ${{ inputs.answer_to }}
          ssh-key: ${{ secrets.ROLLCALL_SSH_KEY }}
          signing-key: ${{ secrets.ROLLCALL_SIGNING_KEY }}
          arguments: |
            --replan
            --schedule
            1h
            --budget
            50m
      - name: Keep the full reports
        if: ${{ !cancelled() && steps.reconcile.outputs.folder != '' }}
        continue-on-error: ${{ steps.reconcile.outputs.wave == '' }}
        uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: rollcall-reconcile
          retention-days: 7
          path: ${{ steps.reconcile.outputs.folder }}
          if-no-files-found: ignore
      # The next run continues what a canceled one has left, so the people who wait for it are told.
      - uses: ./controller/action
        if: ${{ cancelled() && inputs.instead == '' }}
        with:
          command: reconcile
          directory: fleet
          arguments: |
            --after-cancel
            --schedule
            1h
