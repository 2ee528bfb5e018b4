/** @module Keeps an unencrypted local state, backups and saved plans out of Git. Source: gitignore(5) and git-check-ignore(1). */
import { basename, dirname, join, resolve } from "node:path";
import { text } from "node:stream/consumers";
import { findWorkingTree } from "../../platform/files/checkout-directories.ts";
import { grantAccess } from "../../platform/files/file-access-boundary.ts";
import { makeDirectory } from "../../platform/files/make-directory.ts";
import { isInside, resolvePath } from "../../platform/files/resolve-path.ts";
import { appendFileSync } from "../../platform/files/write.ts";
import { isExecutionForbidden, startPermittedProgram } from "../../platform/process/start.ts";
import type { Project } from "../engine.ts";
import { resolveBackend } from "../state/backend/resolve-backend.ts";
import type { EncryptionInputs } from "./load-keyring.ts";
import { openKeyring } from "./with-encryption.ts";

/**
 * Makes Git ignore the state with its backups, history and journal, unless the state is remote, encrypted or tracked.
 * @param isShared whether to prefer the `.gitignore` of the current directory to the repository's `info/exclude`
 * @returns the file that was changed. A missing Git or a read-only repository is not an error.
 */
export async function ignoreStateInGit(
  project: EncryptionInputs & Pick<Project, "configuration" | "statePath">,
  isShared = false,
): Promise<string | undefined> {
  try {
    const { name, isRemote } = await resolveBackend(project.configuration, process.env, project.statePath);
    if (isRemote || name === "" || findTree(name) === undefined) return undefined;
    if ((await openKeyring(project, "state"))?.isEncrypting) return undefined;
    return await ignoreInGit(name, "The Conn3x state", { listFiles: listStateFiles, isShared });
  } catch {
    return undefined;
  }
}

interface IgnoreOptions {
  /** Returns the patterns for a path. By default, only the path itself is ignored. */
  readonly listFiles?: (path: string) => readonly string[];
  /** See {@link ignoreStateInGit}. */
  readonly isShared?: boolean;
}

/**
 * Makes Git ignore a file that can contain secrets, unless it is tracked.
 * @param subject names the file in a comment, such as `A saved plan of Conn3x`
 * @returns the file that was changed. A missing Git or a read-only repository is not an error.
 */
export async function ignoreInGit(
  name: string,
  subject: string,
  { listFiles = (path) => [path], isShared = false }: IgnoreOptions = {},
): Promise<string | undefined> {
  try {
    const tree = findTree(name);
    if (tree === undefined) return undefined;
    const directory = resolvePath(dirname(name)).target;
    const path = join(directory, basename(name));
    const paths = listFiles(path);
    // Git also reports a negated pattern as a match, so the user's exception stays.
    const matches = (await runGit(tree, "check-ignore", "-v", "-n", "--", ...paths)).split("\n");
    const isMissing = (_: string, index: number) => matches[index]?.startsWith("::");
    if (!paths.some(isMissing) || (await runGit(tree, "ls-files", `:(literal)${paths[0]}`))) return undefined;
    const base = isShared && isInside(directory, resolve()) && isInside(resolve(), tree) ? resolve() : "";
    const file = base
      ? ".gitignore"
      : resolve(tree, await runGit(tree, "rev-parse", "--git-path", "info/exclude"));
    const escaped = path.slice((base || tree).length).replace(/[\\*?[ ]/g, "\\$&");
    const patterns = listFiles(escaped.replace(/[\r\n]/g, "?")).filter(isMissing);
    grantAccess(dirname(file), "write", "directory");
    makeDirectory(dirname(file));
    appendFileSync(file, `\n# ${subject} can contain secrets.\n${patterns.join("\n")}\n`);
    return file;
  } catch {
    return undefined;
  }
}

/** Returns the working tree that contains a file, or undefined if there is none or Git must not run. */
const findTree = (path: string): string | undefined =>
  isExecutionForbidden() ? undefined : findWorkingTree(resolvePath(dirname(path)).target);

const listStateFiles = (path: string): readonly string[] => [
  ...["", ".backup", ".*.backup", ".history"].map((suffix) => path + suffix),
  join(dirname(path), `.${basename(path)}.*`),
];

/** Returns the output of Git, which is empty after a failure. The repository cannot make Git start a monitor or a fetch. */
async function runGit(cwd: string, ...args: readonly string[]): Promise<string> {
  const options = { cwd, env: { ...process.env, GIT_ALLOW_PROTOCOL: "" }, timeout: 5000 };
  const git = startPermittedProgram("git", ["-c", "core.fsmonitor=", ...args], options);
  return (await text(git.on("error", () => {}).stdout)).replace(/\n$/, "");
}
