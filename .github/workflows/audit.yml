name: rollcall audit
# The whole fleet, read-only: what differs, who is silent, which verdicts are stale. One issue says it.
on:
  schedule:
    - cron: '41 5 * * *'
  workflow_dispatch:

permissions: {}

concurrency:
  group: rollcall-audit

jobs:
  audit:
    if: ${{ vars.ROLLCALL_FLEET == 'true' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment: rollcall
    permissions:
      # For the record alone.
      contents: write
      issues: write
      pull-requests: read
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
      - id: audit
        uses: ./controller/action
        with:
          command: audit
          directory: fleet
          ssh-key: ${{ secrets.ROLLCALL_SSH_KEY }}
          signing-key: ${{ secrets.ROLLCALL_SIGNING_KEY }}
      - name: Keep the full reports
        if: ${{ !cancelled() && steps.audit.outputs.folder != '' }}
        continue-on-error: true
        uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: rollcall-audit
          retention-days: 7
          path: ${{ steps.audit.outputs.folder }}
          if-no-files-found: ignore
      - id: site
        name: Pack the board for GitHub Pages
        if: ${{ !cancelled() && vars.ROLLCALL_PAGES == 'true' && steps.audit.outputs.folder != '' }}
        env:
          FOLDER: ${{ steps.audit.outputs.folder }}
        run: cd "$RUNNER_TEMP" && mkdir site && cp "$FOLDER/board.html" site/index.html && tar -cf artifact.tar -C site .
      - if: ${{ !cancelled() && steps.site.outcome == 'success' }}
        uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: github-pages
          path: ${{ runner.temp }}/artifact.tar
          retention-days: 1
    outputs:
      site: ${{ steps.site.outcome }}

  # Only where the repository's variable ROLLCALL_PAGES is true: the board names nodes and what they said.
  pages:
    needs: audit
    if: ${{ !cancelled() && needs.audit.outputs.site == 'success' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    permissions:
      pages: write
      id-token: write
    steps:
      - id: pages
        uses: actions/deploy-pages@cd2ce8fcbc39b97be8ca5fce6e763baed58fa128 # v5.0.0
