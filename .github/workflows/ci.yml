# Runs the gate for each change, and both tiers and the search each night. docs/internals/testing.md describes them.
name: ci

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        task: ${{ fromJSON(github.event_name == 'schedule' && '["all", "search"]' || '["gate"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'schedule' && 350 || 100 }}
    container:
      # .ci/install names Debian's packages.
      image: debian:12
      # Tests mount file systems, and make network namespaces and containers.
      options: --privileged --init
    steps:
      - name: Install the tools that .ci/install expects
        run: |
          apt-get -q update
          apt-get -q -y install --no-install-recommends bzip2 ca-certificates curl git procps systemd xz-utils
          git config --global --add safe.directory '*'
      - uses: actions/checkout@v4
        with:
          # Tests build the released versions from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Run the gate
        if: matrix.task == 'gate'
        run: .ci/run
      - name: Run both tiers
        if: matrix.task == 'all'
        env:
          WEIRLOG_REQUIRE_TOOLS: 1
        run: |
          export PATH="$PATH:$PWD/.ci/target/bin"
          .ci/install
          ./check lint
          ./check all
      - name: Search for new faults
        if: matrix.task == 'search'
        run: |
          .ci/install
          ./check search --minutes 120
          deploy/librdkafka/run
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-output-${{ matrix.task }}
          path: |
            target/gate
            target/chaos
            !target/chaos/*/data
            target/all
            target/check
