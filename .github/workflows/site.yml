# Publishes the documentation of a release on GitHub Pages. See docs/dev/release.md.
name: Site

on:
  release:
    # Unlike "published", this event excludes pre-releases.
    types: [released]
  workflow_dispatch:

permissions:
  contents: read

concurrency: site

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false

      - uses: actions/setup-node@v4
        with:
          node-version: 26

      # The tests build the site with the same version, which .ci/install names.
      - uses: mamba-org/setup-micromamba@v2
        with:
          environment-name: site
          create-args: mdbook=0.5.2

      - name: Build the site
        # Only a login shell activates the environment.
        shell: bash -el {0}
        run: npm run site

      - uses: actions/upload-pages-artifact@v3
        with:
          path: site

  # This job may write to GitHub Pages, so it runs no code from the repository.
  deploy:
    if: github.ref_type == 'tag'
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - id: deploy
        uses: actions/deploy-pages@v4
