/** @module Finds the programs that `conn3x dev-fleet` starts. */
import { accessSync, constants, existsSync, readdirSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";
import { BackendError, loadWorkerPackage } from "../../../fleet/index.ts";

/** The absolute path of each program. */
export type ServerPrograms = Readonly<Record<"temporal" | "initdb" | "postgres" | "sshKeygen", string>>;

/** The parents and names of the installations that Debian, PostgreSQL's RPM packages and Homebrew keep outside the PATH. */
const postgresInstallations = [
  ["/usr/lib/postgresql", /^\d+$/],
  ["/usr", /^pgsql-\d+$/],
  ["/opt/homebrew/opt", /^postgresql@\d+$/],
  ["/usr/local/opt", /^postgresql@\d+$/],
] as const;

/**
 * Finds all programs, and checks that the worker package is installed.
 * @param bundleDirectory the directory of the CLI's bundles
 * @throws BackendError that lists everything that is missing
 */
export function findServerPrograms(bundleDirectory: string): ServerPrograms {
  const path = (process.env.PATH ?? "").split(delimiter).filter(Boolean);
  const temporal = findDirectory(path, ["temporal"]);
  const postgres = findDirectory([...path, ...listPostgresDirectories()], ["initdb", "postgres"]);
  const openssh = findDirectory(path, ["ssh-keygen"]);
  const missing = [
    temporal === undefined &&
      'temporal, the Temporal CLI: run "brew install temporal" or "conda install -c conda-forge temporalio-cli", or download it from https://docs.temporal.io/cli.',
    postgres === undefined &&
      'initdb and postgres, the PostgreSQL server: run "apt-get install postgresql", "dnf install postgresql-server" or "brew install postgresql".',
    openssh === undefined &&
      'ssh-keygen, from OpenSSH: run "apt-get install openssh-client" or "dnf install openssh".',
    checkWorkerPackage(bundleDirectory),
  ].filter(Boolean);
  if (missing.length > 0)
    throw new BackendError(
      "dev-fleet-missing-programs",
      "Missing programs for a local fleet",
      `Install the following, make sure that the programs are in the PATH, and run this command again:\n\n${missing.map((line) => `- ${line}`).join("\n")}`,
    );
  return {
    temporal: resolve(temporal!, "temporal"),
    initdb: resolve(postgres!, "initdb"),
    postgres: resolve(postgres!, "postgres"),
    sshKeygen: resolve(openssh!, "ssh-keygen"),
  };
}

const findDirectory = (directories: readonly string[], programs: readonly string[]): string | undefined =>
  directories.find((directory) => programs.every((program) => isExecutable(join(directory, program))));

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** Lists the directories with the newest version first. */
const listPostgresDirectories = (): readonly string[] =>
  postgresInstallations.flatMap(([parent, pattern]) =>
    (existsSync(parent) ? readdirSync(parent) : [])
      .filter((name) => pattern.test(name))
      .sort((a, b) => b.localeCompare(a, "en", { numeric: true }))
      .map((name) => join(parent, name, "bin")),
  );

function checkWorkerPackage(bundleDirectory: string): string | undefined {
  try {
    loadWorkerPackage(bundleDirectory);
    return undefined;
  } catch (error) {
    if (error instanceof BackendError) return error.diagnostic.detail;
    throw error;
  }
}
