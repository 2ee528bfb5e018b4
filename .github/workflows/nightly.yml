# Runs all tests with a new seed. The summary of .ci/run prints the seed, so that a failure can be reproduced.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  all:
    uses: ./.github/workflows/ci.yml
    with:
      seed: ${{ github.run_number }}
