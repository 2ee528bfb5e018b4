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
  | "nvim"
  | "packer"
  | "sops"
  | "temporal"
  | "vault"
  | "weed";

/** The directory into which `.ci/install` installs programs. */
export const programCache = process.env.CONN3X_CACHE || join(homedir(), ".cache/conn3x");

/** These directories are not on the PATH, because some contain a Python. */
const installed = ["ansible-2.22.0", "neovim", "packer", "test-programs", "temporal"].map((name) =>
  join(programCache, name, "bin"),
);

/**
 * Returns the absolute path of a program. If the program is not installed, prints a warning and returns undefined, and
 * the caller skips its tests.
 * @throws Error if the program is not installed and `CI=true`
 */
export function findTestProgram(name: TestProgram): string | undefined {
  const directories = [...installed, ...(process.env.PATH ?? "").split(delimiter)];
  const found = directories.map((directory) => join(directory, name)).find((path) => existsSync(path));
  return found ?? reportMissingProgram(name);
}

/**
 * Warns that the tests of a program are skipped.
 * @throws Error instead if `CI=true`
 */
export function reportMissingProgram(name: string): undefined {
  if (process.env.CI === "true") throw new Error(`The tests need ${name}, which is not installed.`);
  console.warn(`${name} was not found, so its tests are skipped. .ci/install installs it.`);
  return undefined;
}
