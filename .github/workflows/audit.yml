# Checks the locked npm packages for known vulnerabilities. .github/dependabot.yml updates them. See docs/dependencies.md.
name: Audit

on:
  schedule:
    - cron: "7 3 * * 1"
  pull_request:
    paths: ["**/package-lock.json"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    strategy:
      fail-fast: false
      matrix:
        directory: [., editors/vscode]
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false

      - uses: actions/setup-node@v4
        with:
          node-version: 26

      # The bundled libraries are development dependencies, so --omit=dev would check nothing.
      - name: Audit the lock file
        working-directory: ${{ matrix.directory }}
        run: npm audit --package-lock-only --include=dev
