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
        description: Why the run may do more than what was reviewed
        type: string
      take_over_lock:
        description: Why the lock may be taken from its holder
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
      actions: read
      deployments: write
      statuses: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ github.event.repository.default_branch }}
          fetch-depth: 0
      - id: reconcile
        uses: ./.github/actions/rollcall
        env:
          ROLLCALL_ACCEPT_ESCALATION: ${{ inputs.accept_escalation }}
          ROLLCALL_TAKE_OVER_LOCK: ${{ inputs.take_over_lock }}
        with:
          command: reconcile
          arguments: |
            --budget
            50m
          ssh-key: ${{ secrets.ROLLCALL_SSH_KEY }}
      - name: Keep the full reports
        if: ${{ !cancelled() && steps.reconcile.outputs.folder != '' }}
        uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: rollcall-reconcile
          path: ${{ steps.reconcile.outputs.folder }}
          if-no-files-found: ignore
