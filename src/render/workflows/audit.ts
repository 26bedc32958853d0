import {
  action,
  artifact,
  deploySite,
  identity,
  ifReachesNodes,
  pushingCheckout,
  site,
  sshKey,
  type WorkflowSetup,
  x,
} from "./parts.ts";

export const auditWorkflow = (setup: WorkflowSetup): string => `name: rollcall audit
# The whole fleet, read-only: what differs, who is silent, which verdicts are stale. One issue says it.
on:
  schedule:
    - cron: '41 5 * * *'
  workflow_dispatch:

permissions: {}

concurrency:
  group: rollcall-audit

jobs:
  audit:${ifReachesNodes(setup)}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment: rollcall
    permissions:
      # For the record alone.
      contents: write
      issues: write${identity(setup)}
    steps:
${pushingCheckout(setup)}
${action(setup, {
  id: "audit",
  command: "audit",
  inputs: {
    ...sshKey(setup),
    "signing-key": x("secrets.ROLLCALL_SIGNING_KEY"),
  },
  secrets: true,
})}
${artifact("audit", "rollcall-audit")}
${site("audit")}
    outputs:
      site: ${x("steps.site.outcome")}

  # Only where the repository's variable ROLLCALL_PAGES is true: the board names nodes and what they said.
  pages:
    needs: audit
    if: ${x("!cancelled() && needs.audit.outputs.site == 'success'")}
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment:
      name: github-pages
      url: ${x("steps.pages.outputs.page_url")}
    permissions:
      pages: write
      id-token: write
    steps:
${deploySite}
`;
