name: CI

on:
  push:
    branches: [main]
  pull_request:
  # These two run the long tests instead.
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ (github.event_name == 'push' || github.event_name == 'pull_request') && 90 || 360 }}
    strategy:
      fail-fast: false
      matrix:
        jdk: [17, 25]
    env:
      SCRIPT: ${{ (github.event_name == 'push' || github.event_name == 'pull_request') && '.ci/run' || '.ci/long' }}
      # The runner's own JDKs share a folder, where tests find the other one: Cassandra needs 17, and one benchmark 25.
      JAVA_HOME: /usr/lib/jvm/temurin-${{ matrix.jdk }}-jdk-amd64
    steps:
      - uses: actions/checkout@v5
        with:
          # The long tests build the last release.
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # As root, because tests cut networks, mount disks and limit processors.
      - name: Test
        run: sudo --preserve-env --set-home env "PATH=$JAVA_HOME/bin:$PATH" "$SCRIPT"
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: reports-jdk-${{ matrix.jdk }}
          path: "**/target/*-reports"
