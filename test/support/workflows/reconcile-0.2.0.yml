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
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    # The key to the nodes is a secret of this environment, which only the default branch may deploy to.
    environment: rollcall
    permissions:
      contents: write
      issues: write
      pull-requests: write
      # What was reviewed is kept there.
      checks: read
      actions: read
    outputs:
      shards: ${{ steps.reconcile.outputs.shards }}
      wave: ${{ steps.reconcile.outputs.wave }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ github.event.repository.default_branch }}
          ssh-key: ${{ secrets.ROLLCALL_PUSH_KEY }}
          fetch-depth: 0
      - id: reconcile
        uses: acme/rollcall@1111111111111111111111111111111111111111 # v0.2.0
        with:
          command: reconcile
          accept_escalation: ${{ inputs.accept_escalation }}
          take_over_lock: ${{ github.run_attempt == 1 && inputs.take_over_lock || '' }}
          main_rewritten: ${{ github.run_attempt == 1 && inputs.main_rewritten || '' }}
          instead: ${{ inputs.instead }}
          answer_to: ${{ inputs.answer_to }}
          ssh-key: ${{ secrets.ROLLCALL_SSH_KEY }}
          signing-key: ${{ secrets.ROLLCALL_SIGNING_KEY }}
          arguments: |
            --budget
            50m
            --shard-size
            1
        env:
          API_TOKEN: ${{ secrets.API_TOKEN }}
          ROLLCALL_AGE_KEY: ${{ secrets.ROLLCALL_AGE_KEY }}
      - name: Keep the full reports
        if: ${{ !cancelled() && steps.reconcile.outputs.folder != '' }}
        uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: rollcall-reconcile
          path: ${{ steps.reconcile.outputs.folder }}
          if-no-files-found: ignore

  # Its part of a wave that is too large for one job. It has the key, and a token that can write nothing.
  shard:
    needs: reconcile
    if: ${{ !cancelled() && needs.reconcile.outputs.shards != '' }}
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(needs.reconcile.outputs.shards) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment: rollcall
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ github.event.repository.default_branch }}
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: rollcall-reconcile
          merge-multiple: true
          path: ${{ runner.temp }}/handed
      - id: shard
        uses: acme/rollcall@1111111111111111111111111111111111111111 # v0.2.0
        with:
          command: reconcile
          ssh-key: ${{ secrets.ROLLCALL_SSH_KEY }}
          arguments: |
            --shard
            ${{ matrix.shard }}
            --handed
            ${{ runner.temp }}/handed
        env:
          API_TOKEN: ${{ secrets.API_TOKEN }}
          ROLLCALL_AGE_KEY: ${{ secrets.ROLLCALL_AGE_KEY }}
      - name: Keep the full reports
        if: ${{ always() && steps.shard.outputs.folder != '' }}
        uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: rollcall-${{ matrix.shard }}
          path: ${{ steps.shard.outputs.folder }}
          if-no-files-found: ignore

  # Records what these did, whatever became of them, and starts the run of the next wave unless one was cancelled.
  collect:
    needs: [reconcile, shard]
    if: ${{ always() && needs.reconcile.outputs.shards != '' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    # Its one secret signs the record. Without reviewers: what was done is recorded whoever is away.
    environment:
      name: rollcall-record
      deployment: false
    permissions:
      contents: write
      issues: write
      pull-requests: write
      checks: read
      actions: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ github.event.repository.default_branch }}
          ssh-key: ${{ secrets.ROLLCALL_PUSH_KEY }}
          fetch-depth: 0
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: rollcall-*
          merge-multiple: true
          path: ${{ runner.temp }}/handed
      - id: collect
        uses: acme/rollcall@1111111111111111111111111111111111111111 # v0.2.0
        with:
          command: reconcile
          signing-key: ${{ secrets.ROLLCALL_SIGNING_KEY }}
          arguments: |
            --wave
            ${{ needs.reconcile.outputs.wave }}
            --handed
            ${{ runner.temp }}/handed
            ${{ needs.shard.result == 'cancelled' && '--cancelled' || '' }}
      - name: Keep the full reports
        if: ${{ !cancelled() && steps.collect.outputs.folder != '' }}
        uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: rollcall-collect
          path: ${{ steps.collect.outputs.folder }}
          if-no-files-found: ignore
