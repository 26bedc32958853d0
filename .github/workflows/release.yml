name: release
# What fleets run: the JavaScript action on its own branch, `action`, with the tags vX.Y.Z and vX, and the command line as a package and
# as one executable, which know the commit of that action. The steps of a release are in .github/PUBLISHING.md.
on:
  workflow_dispatch:

permissions: {}

concurrency:
  group: release

jobs:
  deep:
    if: ${{ github.ref_name == github.event.repository.default_branch }}
    permissions:
      contents: read
    uses: ./.github/workflows/deep.yml

  release:
    needs: deep
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - name: Build the action, and the package and the executable that know its commit
        id: build
        run: |
          version=$(node -p 'require("./package.json").version')
          if git ls-remote --exit-code origin "refs/tags/v$version"; then
            echo "::error title=release::v$version is released already: raise the version in package.json"
            exit 1
          fi
          npm ci --no-audit --no-fund --ignore-scripts
          node build.mjs --action
          export GIT_INDEX_FILE="$RUNNER_TEMP/action-index"
          git -C action --git-dir=../.git --work-tree=. add --all --force .
          parent=$(git rev-parse --quiet --verify refs/remotes/origin/action || true)
          commit=$(git -c user.name='github-actions[bot]' -c user.email='github-actions[bot]@users.noreply.github.com' \
            commit-tree "$(git write-tree)" ${parent:+-p "$parent"} -m "v$version, built from $GITHUB_SHA")
          ROLLCALL_ACTION="$GITHUB_REPOSITORY@$commit" npm pack
          node build-executable.mjs rollcall-linux-x64
          cat dist/licenses.txt "$(dirname "$(command -v node)")/../LICENSE" >licenses.txt
          sha256sum rollcall-linux-x64 ./*rollcall-*.tgz | sed 's| \./| |' >SHA256SUMS
          echo "version=$version" >>"$GITHUB_OUTPUT"
          echo "commit=$commit" >>"$GITHUB_OUTPUT"
      - name: Attest where they were built, and from what
        # Private repositories need Enterprise Cloud for attestations.
        if: ${{ !github.event.repository.private }}
        uses: actions/attest@59d89421af93a897026c735860bf21b6eb4f7b26 # v4.1.0
        with:
          subject-path: |
            action/main.mjs
            *rollcall-*.tgz
            rollcall-linux-x64
      - name: Publish them
        env:
          GH_TOKEN: ${{ github.token }}
          VERSION: ${{ steps.build.outputs.version }}
          COMMIT: ${{ steps.build.outputs.commit }}
        run: |
          git push --atomic origin "$COMMIT:refs/heads/action" "$COMMIT:refs/tags/v$VERSION" "+$COMMIT:refs/tags/v${VERSION%%.*}"
          gh release create "v$VERSION" ./*rollcall-*.tgz rollcall-linux-x64 licenses.txt SHA256SUMS \
            --verify-tag --title "v$VERSION" --notes "Built from $GITHUB_SHA."
