name: rollcall audit
# The whole fleet, read only: what differs, who is silent, which verdicts are stale. One issue says it.
on:
  schedule:
    - cron: '41 5 * * *'
  workflow_dispatch:

permissions: {}

concurrency:
  group: rollcall-audit

jobs:
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment: rollcall
    permissions:
      # For observed-live alone.
      contents: write
      issues: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ github.event.repository.default_branch }}
          fetch-depth: 0
      - id: audit
        uses: ./.github/actions/rollcall
        with:
          command: audit
          ssh-key: ${{ secrets.ROLLCALL_SSH_KEY }}
      - name: Keep the full reports
        if: ${{ !cancelled() && steps.audit.outputs.folder != '' }}
        uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: rollcall-audit
          path: ${{ steps.audit.outputs.folder }}
          if-no-files-found: ignore
