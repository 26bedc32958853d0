name: rollcall pull request
# What a merge would do, from git and the observed branch alone. Nothing here has keys to any node, and of the pull request
# only data is read.
on:
  pull_request:
    # `edited`: the branch that it goes into can change.
    types: [opened, reopened, synchronize, edited, ready_for_review]
  merge_group:
  # For the branch of a pull request: `/rollcall bump` starts it, since a push by a workflow's token starts none.
  workflow_dispatch:

permissions: {}

concurrency:
  group: rollcall-pull-request-${{ github.event.pull_request.number || github.ref }}
  # A canceled run fails the required check, and may count in place of a later run of the same commit.
  queue: max

jobs:
  # The one required check. A job that is skipped counts as passed, so never give it `if`, `needs` or `continue-on-error`.
  rollcall:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
      # A pull request from a fork has a token that cannot write, whatever stands here: comment.yml posts for it.
      pull-requests: write
      # Keeps what was shown where only this app can change it: the merge is compared with it.
      checks: write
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
      - name: Check out the change, as data
        uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          path: fleet
          fetch-depth: 0
      - id: plan
        uses: ./controller/action
        with:
          command: pull-request
          directory: fleet
          arguments: |
            --schedule
            1h
      - name: Keep the full plan
        if: ${{ !cancelled() && steps.plan.outputs.folder != '' }}
        continue-on-error: true
        uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: rollcall-plan
          retention-days: 7
          path: ${{ steps.plan.outputs.folder }}
          if-no-files-found: ignore
