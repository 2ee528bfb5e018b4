/** @module Locates the files that `npm run freeze` has saved of each release. See docs/dev/release.md. */
import { cpSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { checkoutDirectory } from "../support/lab/names.ts";

/** The directory of the configuration that is frozen, and of the results. */
export const compatibilityDirectory = join(checkoutDirectory(), "test/compatibility");

/** The result of `describeInterfaces` in the latest release. It includes the interfaces of all earlier ones. */
export const interfacesFile = join(compatibilityDirectory, "interfaces.json");

/** Returns the directory with the configuration, the state and the archived host of a release. */
export const getReleaseDirectory = (release: string): string =>
  join(compatibilityDirectory, "releases", release);

/** Returns the names of the frozen releases. */
export const listFrozenReleases = (): readonly string[] => readdirSync(getReleaseDirectory(""));

/** Checks whether a release is older than the default restore, whose links the first apply records in the state. */
export const precedesDefaultRestore = (release: string): boolean =>
  ["968b6da04", "889cc9bbc", "f296d3c44", "0.1.0"].includes(release);

/** Checks whether a release is older than the migration scopes of commands, which the first apply records in the state. */
export const precedesMigrationScope = (release: string): boolean =>
  precedesDefaultRestore(release) || release === "0.2.0";

/** Copies a release to a new temporary directory in which Conn3x can run. The caller must remove the directory. */
export function unpackRelease(release: string, sshConfig: string): string {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-release-"));
  cpSync(getReleaseDirectory(release), directory, { recursive: true });
  const state = join(directory, "terraform.tfstate");
  writeFileSync(state, gunzipSync(readFileSync(`${state}.gz`)));
  writeFileSync(join(directory, "ssh_config"), sshConfig);
  return directory;
}

/** Returns the action and the address of each change in the output of `plan -json`, in alphabetical order. */
export const listPlannedChanges = (output: string): readonly string[] =>
  output
    .split("\n")
    .filter((line) => line.includes('"type":"planned_change"'))
    .map((line) => JSON.parse(line).change)
    .map(({ action, resource }) => `${action} ${resource.addr}`)
    .sort();
