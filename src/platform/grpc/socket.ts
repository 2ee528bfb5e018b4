/** @module Creates a private directory for the Unix socket of a provider or plug-in. */
import { join } from "node:path";
import { makeRunDirectory, sampleRunDirectoryPath, temporaryDirectories } from "../files/run-directory.ts";

export interface SocketDirectory {
  readonly path: string;
  /** Removes the directory and its contents. It is safe to call repeatedly and from a signal handler. */
  remove(): void;
}

/**
 * The maximum length of a socket path in bytes, without the final NUL. It is 103 on macOS and 107 on Linux (unix(7)).
 */
const maxSocketPathLength = 103;

const getSocketPath = (directory: string): string => join(directory, "provider.sock");

/**
 * Creates a private directory and returns the path for a socket inside it.
 *
 * @param preferred the preferred parent directory. If it is unusable or too long for a socket path, a temporary
 *   directory is used.
 * @throws the file system's error if the directory cannot be created in any location
 */
export async function createSocketDirectory(preferred?: string): Promise<SocketDirectory> {
  const parents = [...(preferred === undefined ? [] : [preferred]), ...temporaryDirectories()];
  const fits = (parent: string) =>
    Buffer.byteLength(getSocketPath(sampleRunDirectoryPath(parent))) <= maxSocketPathLength;
  const { path, remove } = await makeRunDirectory(parents.filter(fits));
  return { path: getSocketPath(path), remove };
}
