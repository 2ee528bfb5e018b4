# Runs all checks and tests of .ci/run in parallel Debian systems, and repeats the README's commands on macOS.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  workflow_call:
    inputs:
      seed:
        description: The seed of the random tests
        type: string

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    strategy:
      fail-fast: false
      matrix:
        selection:
          - --fixed
          - --stale --shard 1/6
          - --stale --shard 2/6
          - --stale --shard 3/6
          - --stale --shard 4/6
          - --stale --shard 5/6
          - --stale --shard 6/6
          - --matrix --shard 1/2
          - --matrix --shard 2/2
          - --vm
    name: ${{ matrix.selection }}
    container:
      # Debian 12 with Git and the oldest supported major version of Node.js, on which the README's commands run.
      image: node:26-bookworm
      # The lab boots systemd-nspawn hosts, which need mounts, a network bridge and their own control groups.
      # --init reaps orphaned processes, so that tests can see that they have ended.
      options: --privileged --cgroupns=host --init --tmpfs /run:exec,dev,suid,mode=755 --shm-size=1g
      volumes:
        # The lab's hosts are overlays on this directory, so it should not be on the container's own overlay.
        - /var/cache/conn3x-lab
        - /lib/modules:/lib/modules:ro
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false

      - name: Prepare the container
        run: |
          # The checkout belongs to the runner's user, but root clones it.
          git config --system --add safe.directory '*'
          # Ubuntu's kernel restricts the user namespaces of ordinary users. Debian's does not.
          setting=/proc/sys/kernel/apparmor_restrict_unprivileged_userns
          [ ! -e "$setting" ] || echo 0 >"$setting"
          # The container's /dev does not receive the loop devices that the storage tests create later.
          for minor in $(seq 0 63); do [ -e "/dev/loop$minor" ] || mknod "/dev/loop$minor" b 7 "$minor"; done

      - uses: actions/setup-go@v5
        with:
          go-version-file: scripts/tofu/go.mod
          cache: false

      # .ci/install takes the programs that Debian lacks from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none

      - name: Cache the OpenTofu build
        uses: actions/cache@v4
        with:
          path: ~/.cache/conn3x/tofu-*
          key: tofu-${{ runner.arch }}-${{ hashFiles('scripts/tofu/go.sum') }}

      - name: Run the checks and tests
        env:
          CONN3X_TEST_SEED: ${{ inputs.seed }}
        run: .ci/run ${{ matrix.selection }}

  macos:
    runs-on: macos-15
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false

      - uses: actions/setup-node@v4
        with:
          node-version: 26

      - name: "README: the demo"
        run: npm ci && npm run demo

      - name: "README: the unit tests"
        run: npm ci && npm test
