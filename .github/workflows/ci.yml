name: ci
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "41 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  # Together, these jobs run the quick tests, the core and all parts.
  test:
    # Real nodes mount overlays, make namespaces and boot systemd, so they need a virtual machine, not a container.
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        part: [ci --core, ci --part=1, ci --part=2, ci --part=3, ci --part=4, ci --part=5, ci --part=6, ci --part=7, ci --part=8, ci --part=9, ci --part=10]
        # The command line requires 26. The action runs on 24, the newest version that GitHub's runners offer to actions.
        node: ["24", "26"]
        include:
          - { part: quick, node: "24" }
          - { part: quick, node: "26" }
          - { part: quick, node: latest }
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # Tests build earlier releases from the history.
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: ${{ matrix.node }}
          # Root runs what follows: nothing of it may come from, or go into, a cache that other runs read.
          package-manager-cache: false
      - name: Unload the runner's AppArmor profiles, which would also confine programs on the nodes
        run: sudo aa-teardown || true
      - name: Install Debian's keys, which a test of apt needs
        run: sudo apt-get update -qq && sudo apt-get install -y -qq debian-archive-keyring
      # Real nodes need root. sudo resets PATH, so it is passed on.
      - run: sudo env "PATH=$PATH" bash .ci/run $PART
        env:
          PART: ${{ matrix.part }}

  # A new advisory has nothing to do with a pull request, so it fails only the weekly run and one that is started by hand.
  advisories:
    if: ${{ github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      # The program bundles its development dependencies, so they count too.
      - run: npm audit --include=dev
