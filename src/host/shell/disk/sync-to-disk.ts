/**
 * @module Flushes data on a host to disk. A storage error, such as EIO or ENOSPC, ends the script with status 1. If the host's
 * tools cannot flush a single file or file system, all file systems are flushed with sync(2), which reports no errors.
 */
import { raw, type Script, script } from "../script.ts";
import trySyncLibrary from "./try-sync.sh";

/** Defines the shell function that {@link syncFile} needs. */
export const trySyncFunction: Script = raw(trySyncLibrary);

/**
 * Returns a command that calls fsync(2) on a file. It prefers `dd`, because some versions of `sync` ignore their operands.
 * However, `dd` needs write permission, which an unprivileged user lacks for a read-only file.
 *
 * @param path a shell word for a path that does not start with a hyphen
 */
export const syncFile = (path: Script): Script =>
  script`c3x_try_sync dd if=/dev/null of=${path} conv=notrunc,fsync || c3x_try_sync sync ${path} || sync`;

/** A self-contained script that calls syncfs(2) on the file system of the working directory. */
export const syncFileSystem: Script = script`${trySyncFunction}
c3x_try_sync sync -f . || sync`;
