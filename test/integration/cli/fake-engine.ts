/** @module Creates a shell script that impersonates OpenTofu in tests. */
import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/**
 * Writes a fake engine script that logs the arguments of each call as one line in the file `calls`.
 * @param directory the directory for the script and its `calls` file
 * @param cases branches of `case "$*" in`, such as `"state pull") exit 1;;`. Unmatched commands succeed silently.
 * @returns the path of the script
 */
export function writeFakeEngine(directory: string, cases: string): string {
  const path = join(directory, "engine");
  writeFileSync(
    path,
    `#!/bin/sh
if [ "$1" = version ]; then echo 'OpenTofu v1.12.6'; exit; fi
echo "$*" >>'${join(directory, "calls")}'
case "$*" in
${cases}
esac
`,
  );
  chmodSync(path, 0o755);
  return path;
}
