/**
 * Builds OpenTofu from source, caches it outside the repository and prints the path of the binary. The tests use this
 * binary if `tofu` is not installed. OpenTofu's releases are not in any package registry, but its source is available
 * as a Go module. The first run requires Go and takes a few minutes.
 *
 *     node scripts/tofu/build.mjs
 *
 * `CONN3X_CACHE` overrides the default cache directory, `~/.cache/conn3x`.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, renameSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";

const module = import.meta.dirname;
const version = /opentofu\/opentofu v(\S+)/.exec(readFileSync(join(module, "go.mod"), "utf8"))[1];
const program = join(process.env.CONN3X_CACHE || join(homedir(), ".cache/conn3x"), `tofu-${version}/tofu`);

if (!existsSync(program)) build();
process.stdout.write(`${program}\n`);

function build() {
  mkdirSync(dirname(program), { recursive: true });
  process.stderr.write(`Building OpenTofu ${version}. This takes a few minutes.\n`);
  // The temporary name prevents an interrupted build from being mistaken for a finished one.
  const unfinished = `${program}.${process.pid}`;
  const released = "-s -w -X github.com/opentofu/opentofu/version.dev=no";
  const { status, error } = spawnSync(
    "go",
    [
      "build",
      "-mod=readonly",
      "-ldflags",
      released,
      "-o",
      unfinished,
      "github.com/opentofu/opentofu/cmd/tofu",
    ],
    { cwd: module, stdio: ["ignore", 2, 2], env: { ...process.env, CGO_ENABLED: "0" } },
  );
  if (error !== undefined || status !== 0) {
    process.stderr.write(
      error === undefined ? "go build failed\n" : `Failed to start Go: ${error.message}\n`,
    );
    process.exit(1);
  }
  renameSync(unfinished, program);
}
