/**
 * @module Runs ShellCheck, and lists the shell files of the repository.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";

export const repositoryRoot = join(import.meta.dirname, "../../..");

/** A finding in ShellCheck's `json1` format. Lines count from 1. */
export interface Finding {
  readonly file: string;
  readonly line: number;
  readonly code: number;
  readonly message: string;
}

/** Returns the files that match Git pathspecs, relative to the repository. Files that are not committed yet are included. */
export const listFiles = (...pathspecs: readonly string[]): readonly string[] =>
  execFileSync("git", ["ls-files", "--cached", "--others", "--exclude-standard", "--", ...pathspecs], {
    cwd: repositoryRoot,
    encoding: "utf8",
  })
    .split("\n")
    .filter((file) => file !== "" && existsSync(join(repositoryRoot, file)));

/**
 * Checks files as POSIX sh.
 *
 * @param files absolute, or relative to the repository
 * @param excluded codes of checks that do not apply, such as `SC2034`
 * @throws Error if ShellCheck is not installed or cannot read a file
 */
export function runShellCheck(
  files: readonly string[],
  excluded: readonly string[] = [],
): readonly Finding[] {
  const options = ["--shell=sh", "--format=json1", ...excluded.map((code) => `--exclude=${code}`)];
  const { error, status, stdout, stderr } = spawnSync("shellcheck", [...options, "--", ...files], {
    cwd: repositoryRoot,
    encoding: "utf8",
    maxBuffer: 2 ** 28,
  });
  if (error !== undefined)
    throw new Error("Failed to run ShellCheck. Install the package shellcheck.", { cause: error });
  if (status !== 0 && status !== 1) throw new Error(`ShellCheck exited with status ${status}: ${stderr}`);
  return JSON.parse(stdout).comments;
}

/**
 * Checks shell code that is not in a file. Each finding refers to its script and to a line of that script's text.
 *
 * @param excluded as for {@link runShellCheck}
 */
export function checkScripts<S extends { readonly text: string }>(
  scripts: readonly S[],
  excluded: readonly string[],
): readonly (Omit<Finding, "file"> & { readonly script: S })[] {
  if (scripts.length === 0) return [];
  const directory = mkdtempSync(join(tmpdir(), "conn3x-shellcheck-"));
  try {
    const files = scripts.map(({ text }, i) => {
      const file = join(directory, String(i));
      // A suppression before the first command would apply to the whole file.
      writeFileSync(file, `:\n${text}\n`);
      return file;
    });
    return runShellCheck(files, excluded).map(({ file, line, code, message }) => ({
      script: scripts[Number(basename(file))]!,
      line: line - 1,
      code,
      message,
    }));
  } finally {
    rmSync(directory, { recursive: true });
  }
}
