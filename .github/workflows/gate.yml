# SPDX-License-Identifier: Apache-2.0
# The gate, for each push. See docs/internals/testing.md.
name: gate

on:
  push:
    branches: ["**"]

permissions:
  contents: read

jobs:
  gate:
    uses: ./.github/workflows/run.yml
    with:
      minutes: 55
