# Proposes updates of the npm packages, which CI then tests. See docs/dependencies.md.
version: 2

updates:
  - package-ecosystem: npm
    directories: [/, /editors/vscode]
    schedule:
      interval: monthly
    # A malicious release is usually withdrawn within days. Security updates are not delayed.
    cooldown:
      default-days: 7
    # The bundles also contain the dependencies of our dependencies.
    allow:
      - dependency-type: all
    # A major version usually needs changes in the code.
    ignore:
      - dependency-name: "*"
        update-types: ["version-update:semver-major"]
      # This is held back on purpose, and would make every grouped update fail.
      - { dependency-name: constructs, update-types: ["version-update:semver-minor"] }
    # Conn3x relies on the internals of the pinned packages, so they get their own pull requests.
    groups:
      temporal:
        patterns: ["@temporalio/*"]
      others:
        patterns: ["*"]
        exclude-patterns: [ssh2, yaml, "@msgpack/msgpack", esbuild, "@esbuild/*", "@temporalio/*"]
