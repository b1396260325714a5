# SPDX-License-Identifier: Apache-2.0
# Calls .ci/run on a machine with what it needs: Debian, root, JDK 17 and 25, npm and micromamba.
# The container is privileged. The workflows pass actionlint, but have not run on GitHub: expect to adjust the container or
# the time limits after their first run.
name: run

on:
  workflow_call:
    inputs:
      command:
        description: release or nightly; empty for the gate
        type: string
        default: ""
      area:
        description: the only area of a nightly run
        type: string
        default: ""
      minutes:
        description: the time after which the job is ended
        type: number
        required: true

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.minutes }}
    container:
      image: node:26-bookworm
      # Tests create namespaces and FUSE file systems, and leave orphans that a first process has to collect.
      options: --privileged --init --shm-size 4g
    env:
      # The checkout belongs to another user than root.
      GIT_CONFIG_COUNT: 1
      GIT_CONFIG_KEY_0: safe.directory
      GIT_CONFIG_VALUE_0: "*"
      # The JVM takes the home folder from the user database, and the Maven wrapper from this variable.
      HOME: /root
    steps:
      - uses: actions/checkout@v5
        with:
          # Tests build earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          # The last one is the default.
          java-version: |
            17
            25
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/run ${COMMAND:+"$COMMAND"} ${AREA:+"$AREA"}
        env:
          COMMAND: ${{ inputs.command }}
          AREA: ${{ inputs.area }}
      - uses: actions/upload-artifact@v4
        if: failure() || inputs.command == 'release'
        with:
          name: reports-${{ job.check_run_id }}
          include-hidden-files: true
          path: |
            .ci/target
            **/target/surefire-reports/*-output.txt
            cluster-tests/target/cluster-tests/**/*.log
            cluster-tests/target/chaos
            cluster-tests/target/simulation
