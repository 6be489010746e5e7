name: CI

on:
  push:
    branches: [main]
  pull_request:
  # These two run the later stages, hours of load, Kubernetes and the scan for advisories instead.
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    env:
      # The runner's own JDKs share a folder, where tests find the other one: Cassandra needs 17.
      JAVA_HOME: /usr/lib/jvm/temurin-25-jdk-amd64
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # As root, because tests cut networks, mount disks and limit processors.
      - name: Test
        run: sudo --preserve-env --set-home env "PATH=$JAVA_HOME/bin:$PATH" .ci/run
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: reports
          path: "**/target/*-reports"

  changed:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      subjects: ${{ steps.find.outputs.subjects }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - id: find
        env:
          BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
        run: |
          .ci/changed "$BASE" >"$RUNNER_TEMP/subjects"
          echo "subjects=$(jq -cnR '[inputs]' "$RUNNER_TEMP/subjects")" >>"$GITHUB_OUTPUT"

  subject:
    needs: changed
    if: needs.changed.outputs.subjects != '[]'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        subject: ${{ fromJSON(needs.changed.outputs.subjects) }}
    env:
      JAVA_HOME: /usr/lib/jvm/temurin-25-jdk-amd64
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Test
        run: sudo --preserve-env --set-home env "PATH=$JAVA_HOME/bin:$PATH" .ci/stages ${{ matrix.subject }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: reports-${{ matrix.subject }}
          path: |
            **/target/*-reports
            target/stages

  stage:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        stage: [seeds, mutations, cluster, import, console, testkits, kafka, packaging, features, nightly, benchmark]
    env:
      JAVA_HOME: /usr/lib/jvm/temurin-25-jdk-amd64
    steps:
      - uses: actions/checkout@v5
        with:
          # Two stages build the last release.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Test
        run: sudo --preserve-env --set-home env "PATH=$JAVA_HOME/bin:$PATH" .ci/night ${{ matrix.stage }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: reports-${{ matrix.stage }}
          path: |
            **/target/*-reports
            target/stages

  load:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        job: [drill-sqlite, drill-postgres, drill-cassandra, kubernetes-postgres, kubernetes-cassandra]
    env:
      JAVA_HOME: /usr/lib/jvm/temurin-25-jdk-amd64
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Test
        run: sudo --preserve-env --set-home env "PATH=$JAVA_HOME/bin:$PATH" .ci/night ${{ matrix.job }}

  advisories:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: micromamba create -q -y -p "$RUNNER_TEMP/scanner" -c conda-forge osv-scanner=2
      - run: ./mvnw -B -ntp package -pl tools/distribution -am -Dmaven.test.skip
      # The advisories of a WebJar are filed under the name of its npm package.
      - name: Scan the bill of materials
        run: |
          jq '.components[].purl |= sub("^pkg:maven/org[.](webjars([.]npm)?|mvnpm)/"; "pkg:npm/")' \
            tools/distribution/target/bom.json >"$RUNNER_TEMP/bom.json"
          "$RUNNER_TEMP/scanner/bin/osv-scanner" scan source --lockfile "$RUNNER_TEMP/bom.json"

  # The test command of the README, as a user other than root.
  quick:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, ubuntu-24.04]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: ./mvnw verify
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: reports-${{ matrix.os }}
          path: "**/target/*-reports"

  # The command needs a Unix shell, so Linux writes the projects that Windows builds.
  new-project:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: Create a project, and copy the sample for Spring Boot
        run: |
          ./parvi install
          mkdir -p "$RUNNER_TEMP/user/repository/dev"
          git archive --prefix=spring/ HEAD:samples/spring | tar -x -C "$RUNNER_TEMP/user"
          cd "$RUNNER_TEMP/user"
          ~/.local/bin/parvi new shop
          cp -R ~/.m2/repository/dev/parvi repository/dev
      - uses: actions/upload-artifact@v4
        with:
          name: new-project
          path: ${{ runner.temp }}/user

  windows:
    needs: new-project
    runs-on: windows-2025
    timeout-minutes: 20
    steps:
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/download-artifact@v5
        with:
          name: new-project
      - name: Build and test the project without Bash
        shell: cmd
        working-directory: shop
        run: mvn -B "-Dmaven.repo.local=%GITHUB_WORKSPACE%\repository" verify
      - name: Build the Spring application, and test it while it runs
        shell: cmd
        working-directory: spring
        run: mvn -B "-Dmaven.repo.local=%GITHUB_WORKSPACE%\repository" verify
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: reports-windows
          path: "*/target/*-reports"
