# SPDX-License-Identifier: Apache-2.0
# All tests at full scale and the mutants, each night and on request. See docs/internals/testing.md.
name: nightly

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    strategy:
      fail-fast: false
      matrix:
        area: [compatibility, simulation, keeper, storage, bridges, clients, installation, tools, consensus, server]
    uses: ./.github/workflows/run.yml
    with:
      command: nightly
      area: ${{ matrix.area }}
      minutes: 350
