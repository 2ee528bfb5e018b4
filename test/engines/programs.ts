/** @module Finds Ansible, the secret managers and the servers that tests use as independent implementations. */
import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, join } from "node:path";

export type TestProgram =
  | "age"
  | "age-keygen"
  | "ansible"
  | "ansible-inventory"
  | "ansible-playbook"
  | "ansible-vault"
  | "sops"
  | "temporal"
  | "vault"
  | "weed";

/** The directories into which `.ci/run` installs the programs. They are not on the PATH, because some contain a Python. */
const installed = ["ansible-2.22.0", "test-programs", "temporal"].map((name) =>
  join(process.env.CONN3X_CACHE || join(homedir(), ".cache/conn3x"), name, "bin"),
);

/**
 * Returns the absolute path of a program. If the program is not installed, prints a warning and returns undefined, and
 * the caller skips its tests.
 * @throws Error if the program is not installed and `CI=true`
 */
export function findTestProgram(name: TestProgram): string | undefined {
  const directories = [...installed, ...(process.env.PATH ?? "").split(delimiter)];
  const found = directories.map((directory) => join(directory, name)).find((path) => existsSync(path));
  if (found !== undefined) return found;
  if (process.env.CI === "true") throw new Error(`The tests need ${name}, which is not installed.`);
  console.warn(`${name} was not found, so its tests are skipped. .ci/run installs it.`);
  return undefined;
}
