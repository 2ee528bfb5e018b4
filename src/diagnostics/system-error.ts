/**
 * @module Describes operating system errors for users. Node's own messages are unsuitable because they repeat the path
 * and name the system call.
 * Source: errno(3).
 */
import { getSystemErrorMap } from "node:util";
import { textTooLong } from "./decode-text.ts";
import { describeErrorLocation } from "./internal-error.ts";

const descriptions: Readonly<Record<string, string>> = {
  E2BIG: "the argument list is too long",
  EACCES: "permission denied",
  EAGAIN: "too many processes are running",
  EBUSY: "the device or resource is busy",
  EEXIST: "the file already exists",
  EFBIG: "the file is too large",
  EISDIR: "the path is a directory",
  ELOOP: "too many symbolic links",
  EMFILE: "too many open files",
  ENFILE: "too many open files on this machine",
  ENAMETOOLONG: "the file name is too long",
  ENOENT: "no such file or directory",
  ENOSPC: "no space left on device",
  ENOTDIR: "a component of the path is not a directory",
  ENOTEMPTY: "the directory is not empty",
  EDQUOT: "disk quota exceeded",
  EIO: "input/output error",
  EPERM: "operation not permitted",
  EPIPE: "broken pipe",
  EROFS: "the file system is read-only",
  ERR_STRING_TOO_LONG: textTooLong,
};

/** Troubleshooting advice by error code, for errors whose fix is not obvious from the description. */
const advice: Readonly<Record<string, string>> = {
  EACCES: "Check the permissions of the user that runs Conn3x.",
  EAGAIN: "Stop some processes, or raise the process limit (ulimit -u).",
  EDQUOT: "Free some disk space and try again.",
  EFBIG: "Raise the file size limit (ulimit -f) and try again.",
  EIO: "Check the disk and the system log.",
  EMFILE: "Raise the limit on open files (ulimit -n).",
  ENFILE: "Stop processes that have many files open, or raise fs.file-max.",
  ENOSPC: "Free some disk space and try again.",
  EPERM: "Check the permissions of the user that runs Conn3x.",
  ERR_CHECKOUT_LINK: "Remove the link, or pass its target instead.",
  ERR_CHECKOUT_READ: "Move the file into the checkout.",
  ERR_CHECKOUT_WRITE:
    "Check the path for symbolic links. To write outside that directory, pass the path on the command line. conn3x compile can also write to modules in the same Git repository.",
  ERR_FS_FILE_TOO_LARGE: "Check that the path names the right file.",
  ERR_STRING_TOO_LONG: "Check that the path names the right file.",
  EROFS: "Remount the file system read-write, or choose another directory.",
};

/** Describes a system error as a lower-case phrase, such as `no such file or directory`. */
export function systemErrorText(error: unknown): string {
  const { code, errno, syscall, message, path } = error as Partial<NodeJS.ErrnoException>;
  const known = code === undefined ? undefined : descriptions[code];
  // Network errors keep Node's message, because it includes the network address.
  const isFileError = path !== undefined || syscall === "write" || syscall?.startsWith("f") === true;
  const named = errno === undefined || !isFileError ? undefined : getSystemErrorMap().get(errno)?.[1];
  return known ?? named ?? (syscall !== undefined ? message : undefined) ?? describeErrorLocation(error);
}

/** Returns the suggested next step for a system error as a sentence, or an empty string if there is no advice. */
export function systemErrorAdvice(error: unknown): string {
  return advice[String((error as Partial<NodeJS.ErrnoException>).code)] ?? "";
}

/** Returns the description of a system error with a final period, followed by any advice. */
export function systemErrorSentence(error: unknown): string {
  const text = `${systemErrorText(error)}.`;
  const todo = systemErrorAdvice(error);
  return todo === "" ? text : `${text} ${todo}`;
}

/**
 * Returns the system's own description of an error, such as `no such file or directory` for `ENOENT`. For other errors,
 * only the name and location are returned, because their messages may quote sensitive input.
 */
export function systemReason(error: unknown): string {
  const { errno, syscall, message } = error as Partial<NodeJS.ErrnoException>;
  const known = errno === undefined ? undefined : getSystemErrorMap().get(errno);
  if (known !== undefined) return known[1];
  return syscall !== undefined && message !== undefined ? message : describeErrorLocation(error);
}

/** Checks whether an error means that the system has temporarily run out of file descriptors, processes or memory. */
export function isResourceExhaustion(error: unknown): boolean {
  const { code, info } = error as { readonly code?: unknown; readonly info?: { readonly code?: unknown } };
  return [code, info?.code].some((name) => ["EMFILE", "ENFILE", "EAGAIN", "ENOMEM"].includes(String(name)));
}
