name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'

permissions:
  contents: read

jobs:
  gate:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: debian:12
      # The fault injection tests create network namespaces and mount file systems.
      options: --privileged --init
    env:
      # The image sets no locale, so Java 17 would read files and arguments as ASCII.
      LANG: C.UTF-8
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git maven python3 unzip
      - uses: actions/checkout@v5
        with:
          # The upgrade tests build earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          # The last version becomes the default.
          java-version: |
            25
            17
      - uses: mamba-org/setup-micromamba@v2
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: JAVA25_HOME="$JAVA_HOME_25_X64" .ci/run ${BASE:+since "$BASE"}
        env:
          # A pull request needs none, because it is compared with main.
          BASE: ${{ github.event_name == 'push' && !github.event.created && !github.event.forced && github.event.before || '' }}

  # The README's commands, as a user other than root.
  readme:
    if: github.event_name != 'schedule'
    strategy:
      fail-fast: false
      matrix:
        include:
          - {os: macos-15, java: 17}
          - {os: ubuntu-24.04, java: 21}
          - {os: ubuntu-24.04, java: 25}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      - run: |
          bin/leveret up
          bin/rabbitmqctl -n rabbit3 shutdown
          bin/leveret down
      - run: mvn -B -ntp verify

  nightly:
    if: github.event_name == 'schedule'
    # The Kubernetes test needs cgroup v1, so this runner is a Debian 12 machine as in docs/internals/testing.md.
    # Its user needs sudo without a password.
    runs-on: [self-hosted, linux]
    timeout-minutes: 360
    steps:
      # The last run may have been killed while root owned the workspace.
      - run: sudo -n chown -R "$(id -u):$(id -g)" "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: |
            25
            17
      - uses: mamba-org/setup-micromamba@v2
      - run: build-tools/check-reproducible
      # Git refuses to clone a repository of another user.
      - run: sudo -n chown -R root "$GITHUB_WORKSPACE"
      # The tests install packages, create namespaces, mount file systems and start a container engine.
      - run: sudo -n -H env PATH="$PATH" JAVA_HOME="$JAVA_HOME" JAVA25_HOME="$JAVA_HOME_25_X64" .ci/run all
      - if: always()
        run: sudo -n chown -R "$(id -u):$(id -g)" "$GITHUB_WORKSPACE"
