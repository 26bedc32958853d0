import {
  actionStep,
  deploySiteStep,
  githubExpression,
  idTokenPermission,
  nodeJobCondition,
  packSiteSteps,
  pushingCheckoutSteps,
  sshKeyInput,
  uploadArtifactStep,
  type WorkflowSetup,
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
  audit:${nodeJobCondition(setup)}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment: rollcall
    permissions:
      # For the record alone.
      contents: write
      issues: write
      pull-requests: read${idTokenPermission(setup)}
    steps:
${pushingCheckoutSteps(setup)}
${actionStep(setup, {
  id: "audit",
  command: "audit",
  inputs: {
    ...sshKeyInput(setup),
    "signing-key": githubExpression("secrets.ROLLCALL_SIGNING_KEY"),
  },
  secrets: true,
})}
${uploadArtifactStep("audit", "rollcall-audit")}
${packSiteSteps("audit")}
    outputs:
      site: ${githubExpression("steps.site.outcome")}

  # Only where the repository's variable ROLLCALL_PAGES is true: the board names nodes and what they said.
  pages:
    needs: audit
    if: ${githubExpression("!cancelled() && needs.audit.outputs.site == 'success'")}
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment:
      name: github-pages
      url: ${githubExpression("steps.pages.outputs.page_url")}
    permissions:
      pages: write
      id-token: write
    steps:
${deploySiteStep}
`;
