# Runs all tests, builds the release, tests it on every platform, and creates a draft release for a tag. See docs/dev/release.md.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  gate:
    uses: ./.github/workflows/ci.yml

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false

      # The packages include this version of Node.js.
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          check-latest: true

      - name: Compare the tag with the version, and check that the release is frozen
        if: github.ref_type == 'tag'
        run: |
          expected="v$(jq -r .version package.json)"
          [ "$GITHUB_REF_NAME" = "$expected" ] || { echo "The tag must be $expected, as in package.json."; exit 1; }
          [ -d "test/compatibility/releases/${expected#v}" ] || { echo "Run npm run freeze -- ${expected#v}, and commit the result."; exit 1; }

      - name: Download Node.js for every platform
        working-directory: ${{ runner.temp }}
        run: |
          version=$(node --version)
          curl -fsSLO "https://nodejs.org/dist/$version/SHASUMS256.txt"
          for platform in linux-x64 linux-arm64 darwin-x64 darwin-arm64; do
            archive="node-$version-$platform.tar.gz"
            curl -fsSLO "https://nodejs.org/dist/$version/$archive"
            grep -F "  $archive" SHASUMS256.txt | sha256sum --strict -c
            mkdir "$platform"
            tar -xzf "$archive" -C "$platform" --strip-components=1
          done

      - name: Build the release
        run: |
          npm ci --ignore-scripts
          npm run release -- --vscode --crate-licences --runtime="$RUNNER_TEMP"/{linux,darwin}-{x64,arm64}
          # The assets of a GitHub release cannot be directories.
          cd release
          provider=$(echo conn3x-*-provider)
          tar -czf "$provider-docs.tar.gz" -C "$provider" docs
          sha256sum "$provider-docs.tar.gz" >>SHA256SUMS
          mv "$provider"/terraform-provider-* .
          rm -r "$provider"

      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: release
          compression-level: 0
          if-no-files-found: error

  test:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        include:
          - { platform: linux_amd64, runner: ubuntu-24.04 }
          - { platform: linux_arm64, runner: ubuntu-24.04-arm }
          - { platform: darwin_amd64, runner: macos-15-intel }
          - { platform: darwin_arm64, runner: macos-15 }
    name: test (${{ matrix.platform }})
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false

      - uses: actions/download-artifact@v4
        with:
          name: release
          path: release

      # The wrappers of both engines need Node.js on the PATH.
      - uses: opentofu/setup-opentofu@v1
        with:
          tofu_version: 1.12.6
          tofu_wrapper: false

      - uses: hashicorp/setup-terraform@v3
        with:
          terraform_version: 1.11.4
          terraform_wrapper: false

      - name: Install an SSH server
        if: runner.os == 'Linux'
        run: sudo apt-get update && sudo apt-get install -y --no-install-recommends openssh-server

      - name: Apply a circuit with the command and the provider
        run: scripts/release/smoke-test.sh release tofu terraform

  # This job has the signing key, so it runs no code from the repository or its dependencies.
  publish:
    if: github.ref_type == 'tag'
    needs: [gate, test]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release

      - name: Sign the provider's checksums
        env:
          GPG_PRIVATE_KEY: ${{ secrets.GPG_PRIVATE_KEY }}
          GPG_PASSPHRASE: ${{ secrets.GPG_PASSPHRASE }}
        run: |
          if [ -z "$GPG_PRIVATE_KEY" ]; then
            echo "::warning::The release is unsigned, because the secret GPG_PRIVATE_KEY is not set. Registries require a signature."
            exit
          fi
          gpg --batch --import <<<"$GPG_PRIVATE_KEY"
          gpg --batch --pinentry-mode loopback --passphrase-fd 0 --detach-sign terraform-provider-*_SHA256SUMS <<<"$GPG_PASSPHRASE"

      - name: Create a draft release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "$GITHUB_REF_NAME" --notes "See CHANGELOG.md." ./*
