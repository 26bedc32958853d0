name: deep
# Runs every test with all of its cases. The release workflow calls it too.
on:
  schedule:
    - cron: "23 2 * * 6"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    # Real nodes mount overlays, make namespaces and boot systemd, so they need a virtual machine, not a container.
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        part: [unit integration invariants browser, fleet --shard=1/2, fleet --shard=2/2, slow --shard=1/2, slow --shard=2/2]
        store: [classic]
        include:
          - { part: slow test/slow/compose/ test/slow/docker-host/ test/slow/rollback/stack, store: containerd }
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # Tests build earlier releases from the history.
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          # Root runs what follows: nothing of it may come from, or go into, a cache that other runs read.
          package-manager-cache: false
      - name: Unload the runner's AppArmor profiles, which would also confine programs on the nodes
        run: sudo aa-teardown || true
      - name: Install Debian's keys, which a test of apt needs
        run: sudo apt-get update -qq && sudo apt-get install -y -qq debian-archive-keyring
      # Real nodes need root. sudo resets PATH, so it is passed on.
      - run: sudo env "PATH=$PATH" "ROLLCALL_TEST_IMAGE_STORE=$STORE" bash .ci/run deep $PART
        env:
          PART: ${{ matrix.part }}
          STORE: ${{ matrix.store }}
