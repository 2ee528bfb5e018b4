/** @module Runs the `ssh` of a lab host on the test machine, whose own client may be much older. */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished, vi } from "vitest";
import type { LabHost } from "../../support/lab/host.ts";

/** Puts the host's `ssh` first in `PATH` until the end of the test. It runs with the host's loader and libraries. */
export function useClientOf({ rootDirectory }: LabHost): void {
  const triplet = readdirSync(join(rootDirectory, "usr/lib")).find((name) => name.endsWith("-linux-gnu"))!;
  const libraries = join(rootDirectory, "usr/lib", triplet);
  const loader = readdirSync(libraries).find((name) => name.startsWith("ld-linux"))!;
  const directory = mkdtempSync(join(tmpdir(), "conn3x-client-"));
  const command = `'${libraries}/${loader}' --library-path '${libraries}' '${rootDirectory}/usr/bin/ssh'`;
  writeFileSync(join(directory, "ssh"), `#!/bin/sh\nexec ${command} "$@"\n`, { mode: 0o755 });
  vi.stubEnv("PATH", `${directory}:${process.env.PATH}`);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(directory, { recursive: true });
  });
}
