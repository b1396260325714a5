# SPDX-License-Identifier: Apache-2.0
# For a tag vVERSION: the release run, and then a draft of the release. See docs/internals/contributing.md.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: .ci/release check

  test:
    needs: check
    uses: ./.github/workflows/run.yml
    with:
      command: release
      minutes: 230

  draft:
    needs: [test]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    # Container and variables are those of run.yml, so the image gets the C library with which it was tested.
    container: node:26-bookworm
    env:
      GIT_CONFIG_COUNT: 1
      GIT_CONFIG_KEY_0: safe.directory
      GIT_CONFIG_VALUE_0: "*"
      HOME: /root
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: .ci/release tools
      - run: .ci/release build
      - run: .ci/release draft
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
