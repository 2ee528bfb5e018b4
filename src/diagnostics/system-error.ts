/**
 * @module Errors of the operating system in words. Node's own messages repeat the path and name system calls.
 * Source for the meanings: errno(3).
 */
import { getSystemErrorMap } from "node:util";
import { unexpectedLocation } from "./defect.ts";

const words: Readonly<Record<string, string>> = {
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
};

/** What to do, where the meaning does not say it. */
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
  EROFS: "Remount the file system read-write, or choose another directory.",
};

/** The meaning as the end of a sentence: `there is no such file or directory`. */
export function systemErrorText(error: unknown): string {
  const { code, errno, syscall, message, path } = error as Partial<NodeJS.ErrnoException>;
  const known = code === undefined ? undefined : words[code];
  // What is about an address has it in the message.
  const isOfFile = path !== undefined || syscall === "write" || syscall?.startsWith("f") === true;
  const named = errno === undefined || !isOfFile ? undefined : getSystemErrorMap().get(errno)?.[1];
  return known ?? named ?? (syscall !== undefined ? message : undefined) ?? unexpectedLocation(error);
}

/** What to do about it, as a whole sentence; empty where its meaning says that. */
export function systemErrorAdvice(error: unknown): string {
  return advice[String((error as Partial<NodeJS.ErrnoException>).code)] ?? "";
}

/** The meaning with its full stop, and what to do. */
export function systemErrorSentence(error: unknown): string {
  const text = `${systemErrorText(error)}.`;
  const todo = systemErrorAdvice(error);
  return todo === "" ? text : `${text} ${todo}`;
}

/**
 * `no such file or directory` for `ENOENT: no such file or directory, open '/x'`. What the system did not say is not
 * shown: other errors may quote what they were given.
 */
export function systemReason(error: unknown): string {
  const { errno, syscall, message } = error as Partial<NodeJS.ErrnoException>;
  const known = errno === undefined ? undefined : getSystemErrorMap().get(errno);
  if (known !== undefined) return known[1];
  return syscall !== undefined && message !== undefined ? message : unexpectedLocation(error);
}

/** Whether the system lacks something that others may give back: open files, processes, memory. */
export function isShortage(error: unknown): boolean {
  const { code, info } = error as { readonly code?: unknown; readonly info?: { readonly code?: unknown } };
  return [code, info?.code].some((name) => ["EMFILE", "ENFILE", "EAGAIN", "ENOMEM"].includes(String(name)));
}
