name: rollcall comment
# Commands in comments, and the plan comments that a pull request's own run cannot write. All jobs run the default branch's
# code; what people wrote is data in files that the event brought.
on:
  issue_comment:
    types: [created]
  workflow_run:
    workflows: [rollcall pull request]
    types: [completed]
  push:
    branches: [main]
    paths: ["roster/**", "host-roles/**", "parcels/**"]

permissions: {}

concurrency:
  group: rollcall-comment-${{ github.event.issue.number || github.event.workflow_run.id }}
  queue: max

jobs:
  # Asks GitHub whether the author may; has no key to any node.
  command:
    if: ${{ github.event_name == 'issue_comment' && contains(github.event.comment.body, '/rollcall') && (startsWith(github.event.comment.body, '/') || startsWith(github.event.comment.body, ' ') || startsWith(github.event.comment.body, '>')) }}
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
      checks: write
      actions: write
    outputs:
      live: ${{ steps.comment.outputs.live }}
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
      - id: comment
        uses: ./controller/action
        with:
          command: comment
          directory: fleet
          signing-key: ${{ secrets.ROLLCALL_SIGNING_KEY }}
          parcel-key: ${{ secrets.ROLLCALL_PARCEL_KEY }}
          arguments: |
            --schedule
            1h

  # `/rollcall plan --live`, after the job above has seen write permission: reads nodes, from main's code, and changes nothing.
  live:
    if: ${{ vars.ROLLCALL_FLEET == 'true' && needs.command.outputs.live == 'true' }}
    needs: [command]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: rollcall
    permissions:
      contents: read
      checks: read
      issues: write
      pull-requests: write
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
          fetch-depth: 0
      - uses: ./controller/action
        with:
          command: comment
          directory: fleet
          ssh-key: ${{ secrets.ROLLCALL_SSH_KEY }}
          arguments: |
            --live

  # Plans the open pull requests again that change the same units as a merge, so that their reviewers see the combined result.
  overlapping:
    if: ${{ github.event_name == 'push' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      pull-requests: write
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
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ github.event.repository.default_branch }}
          path: fleet
          fetch-depth: 0
      - id: plan
        uses: ./controller/action
        with:
          command: pull-request
          directory: fleet
          arguments: |
            --overlapping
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

  # Pull requests of forks and bots: their own run has a token that cannot write.
  fork:
    if: >-
      ${{ github.event_name == 'workflow_run' && github.event.workflow_run.event == 'pull_request' &&
      (github.event.workflow_run.head_repository.full_name != github.repository ||
      github.event.workflow_run.actor.login == 'dependabot[bot]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
      pull-requests: write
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
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ github.event.repository.default_branch }}
          path: fleet
          fetch-depth: 0
      - id: plan
        uses: ./controller/action
        with:
          command: pull-request
          directory: fleet
          arguments: |
            --from-run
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
