/**
 * @module Opens a file with an exclusive lock that conflicts with the `fcntl` record locks of other programs, such as
 * OpenTofu. Node.js has no `fcntl` function, and a native add-on would not fit into a single-file bundle.
 *
 * - macOS takes a lock in open(2) if `O_EXLOCK` is set. Its flock(2) manual says that such locks and record locks are
 *   compatible, which means that they exclude each other.
 * - On Linux, a short-lived helper inherits the descriptor and takes an open file description lock, as described in
 *   fcntl(2). Such a lock belongs to the open file, so it outlives the helper.
 *
 * On both systems, the kernel releases the lock when this process closes the file or exits.
 */
import { constants, existsSync } from "node:fs";
import type { FileHandle } from "node:fs/promises";
import { open } from "../files/write.ts";
import { busyStatus, type LockHelper, lockHelpers } from "./lock-helpers.ts";
import { mayStartPrograms, startProgram } from "./start.ts";

/** macOS's `O_EXLOCK`, which Node.js passes to open(2) but does not define. */
const exclusiveLockFlag = 0x20;

const findHelper = (): LockHelper | undefined =>
  process.platform === "linux" && mayStartPrograms()
    ? lockHelpers.find(([program]) => existsSync(program))
    : undefined;

/** Checks whether this process has a way to take the lock. A file system can still refuse it. */
export const canLockFiles = (): boolean => process.platform === "darwin" || findHelper() !== undefined;

/**
 * Opens an existing file for reading and writing, and locks it without waiting. Closing the file releases the lock.
 *
 * @returns the open file, `busy` if another process holds a lock, or `unsupported` if the file cannot be locked
 * @throws the file system's error if the file cannot be opened
 */
export async function openLocked(
  path: string,
  helper = findHelper(),
): Promise<FileHandle | "busy" | "unsupported"> {
  if (process.platform === "darwin") return openWithLockFlag(path);
  if (helper === undefined) return "unsupported";
  const file = await open(path, "r+");
  const status = await runHelper(helper, file.fd).catch(() => undefined);
  if (status === 0) return file;
  await file.close();
  return status === busyStatus ? "busy" : "unsupported";
}

async function openWithLockFlag(path: string): Promise<FileHandle | "busy" | "unsupported"> {
  try {
    return await open(path, constants.O_RDWR | constants.O_NONBLOCK | exclusiveLockFlag);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "EAGAIN") return "busy";
    if (code === "ENOTSUP" || code === "EOPNOTSUPP") return "unsupported";
    throw error;
  }
}

/** Runs a helper and returns its exit status. It has its own process group, so that Ctrl-C does not interrupt it. */
const runHelper = ([program, ...args]: LockHelper, descriptor: number): Promise<number | null> =>
  new Promise((resolve, reject) => {
    startProgram(program, args, {
      env: {},
      detached: true,
      stdio: ["ignore", "ignore", "ignore", descriptor],
    })
      .on("error", reject)
      .on("exit", resolve);
  });
