# Runs the life cycles of the contract suite on other distributions. docs/reference/hosts.md lists the results.
name: Distributions

on:
  schedule:
    - cron: "47 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  contract:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        # The packages provide the programs by which test/contract/container-cases.ts selects the cases.
        include:
          - image: ubuntu:24.04
            install: apt-get update && apt-get install -y --no-install-recommends cron openssh-client procps sudo systemd systemd-sysv
          - image: rockylinux/rockylinux:9
            install: dnf install -y cronie diffutils findutils hostname openssh-clients procps-ng sudo systemd util-linux
          - image: fedora:latest
            install: dnf install -y cronie diffutils findutils hostname openssh-clients procps-ng sudo systemd util-linux
    name: ${{ matrix.image }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false

      - uses: actions/setup-node@v4
        with:
          node-version: 26

      - name: Install the test tools
        run: |
          sudo apt-get update
          sudo apt-get install -y --no-install-recommends debian-archive-keyring debootstrap podman runc systemd-container
          npm ci

      - name: Build the image
        env:
          IMAGE: ${{ matrix.image }}
          INSTALL: ${{ matrix.install }}
        run: |
          docker run --name host --env DEBIAN_FRONTEND=noninteractive "$IMAGE" sh -c "$INSTALL"
          docker export host | sudo podman import - localhost/host

      - name: Run the contract suite
        run: sudo env "PATH=$PATH" CI=true CONN3X_TEST_IMAGE=localhost/host npm run test:matrix
