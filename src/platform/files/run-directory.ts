/**
 * @module Creates a private temporary directory for a process's sockets and plan files, which contain unencrypted
 * values. The directory is removed when the process exits, or by a later process if this one is killed.
 */
import { lstatSync } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { grantAccess } from "./file-access-boundary.ts";
import { hasProcessExited, type ProcessIdentity, readProcessIdentity } from "./process-identity.ts";
import { mkdtempSync, rmSync, writeFileSync } from "./write.ts";

export interface RunDirectory extends Disposable {
  readonly path: string;
  /** Removes the directory. It is safe to call repeatedly and during process exit. */
  remove(): void;
}

const namePrefix = "conn3x-run-";
/**
 * The name of the JSON file that records which process created the temporary directory. See {@link ProcessIdentity}.
 */
const ownerFile = "owner.json";
/**
 * The age in milliseconds after which a temporary directory is considered abandoned if its `owner.json` is missing or
 * corrupt.
 */
const maxCreationMs = 3_600_000;

/**
 * Returns an example path for a temporary directory in `parent`, so that callers can check its length before creating
 * it.
 */
export const sampleRunDirectoryPath = (parent: string): string => join(parent, `${namePrefix}XXXXXX`);

/**
 * Creates a private temporary directory for this run. It first removes any directories that killed runs left in the
 * same location.
 * @param parents the candidate parent directories, which are tried in order
 * @throws the error from the first candidate if all of them fail
 */
export async function makeRunDirectory(
  parents: readonly string[] = temporaryDirectories(),
): Promise<RunDirectory> {
  const owner = JSON.stringify(await readProcessIdentity(process.pid));
  let failure: unknown;
  for (const parent of new Set(parents)) {
    await removeAbandoned(parent);
    try {
      return createRunDirectoryIn(parent, owner);
    } catch (error) {
      failure ??= error;
    }
  }
  throw failure;
}

/**
 * Returns the configured temporary directory, followed by standard fallbacks (hier(7)) in case it is missing, full or
 * read-only.
 */
export const temporaryDirectories = (): readonly string[] => [resolve(tmpdir()), "/tmp", "/dev/shm"];

function createRunDirectoryIn(parent: string, owner: string): RunDirectory {
  // mkdtemp creates the directory with mode 0700.
  const path = mkdtempSync(join(parent, namePrefix));
  const remove = (): void => rmSync(path, { recursive: true, force: true });
  try {
    writeFileSync(join(path, ownerFile), owner);
    return { path, remove, [Symbol.dispose]: remove };
  } catch (error) {
    remove();
    throw error;
  }
}

async function removeAbandoned(parent: string): Promise<void> {
  const names = await readdir(parent).catch(() => []);
  const directories = names.filter((name) => name.startsWith(namePrefix)).map((name) => join(parent, name));
  for (const directory of directories) {
    try {
      if (!(await isAbandoned(directory))) continue;
      grantAccess(directory, "write", "directory");
      rmSync(directory, { recursive: true, force: true });
    } catch {
      // The directory was removed concurrently or belongs to another user.
    }
  }
}

/**
 * Checks whether a temporary directory was left behind by a Conn3x process that has exited. Other users' directories
 * are never considered abandoned, because their `owner.json` could be forged.
 * @throws a file system error
 */
async function isAbandoned(directory: string): Promise<boolean> {
  const status = lstatSync(directory);
  if (!status.isDirectory() || status.uid !== process.getuid?.()) return false;
  const owner = await readOwner(directory);
  // The process was killed before it wrote the owner file, or the file is corrupt.
  if (owner === undefined) return Date.now() - status.mtimeMs > maxCreationMs;
  return hasProcessExited(owner);
}

async function readOwner(directory: string): Promise<ProcessIdentity | undefined> {
  try {
    const owner: unknown = JSON.parse(await readFile(join(directory, ownerFile), "utf8"));
    return isIdentity(owner) ? owner : undefined;
  } catch {
    return undefined;
  }
}

const isIdentity = (value: unknown): value is ProcessIdentity =>
  typeof value === "object" && value !== null && "pid" in value && typeof value.pid === "number";

/**
 * The maximum length in bytes of the parent directory's path. Socket paths are limited to 104 bytes on macOS (108 on
 * Linux), and `ssh` appends a temporary 17-byte suffix when it creates a control socket.
 */
const maxSocketParentLength = 60;

/**
 * Creates a private temporary directory whose path is short enough for OpenSSH's control sockets.
 * @throws a file system error if the directory cannot be created in any location
 */
export function makeShortRunDirectory(): Promise<RunDirectory> {
  const { XDG_RUNTIME_DIR: ofUser } = process.env;
  const candidates = [...(ofUser ? [ofUser] : []), ...temporaryDirectories()];
  return makeRunDirectory(candidates.filter((path) => Buffer.byteLength(path) <= maxSocketParentLength));
}
