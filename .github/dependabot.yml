version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    groups:
      minor:
        update-types: [minor, patch]
    ignore:
      # These types must describe the oldest Node.js that rollcall supports.
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]

  # The fleet's workflows are generated, so their test fails until src/features/github/workflows/templates/parts.ts has
  # the new pins too. That file also pins the actions of every user's workflows.
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    groups:
      actions:
        patterns: ["*"]
