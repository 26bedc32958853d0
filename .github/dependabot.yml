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
      # These types must describe the version of Node.js that rollcall requires.
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]

  # Dependabot cannot update the templates of the generated workflows. See "An action's pin" in CONTRIBUTING.md.
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    groups:
      actions:
        patterns: ["*"]
