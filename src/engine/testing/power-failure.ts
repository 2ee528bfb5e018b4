/**
 * @module Wraps `node:fs` to track which data would survive a power failure. Tests install it as a mock:
 *
 * ```ts
 * vi.mock("node:fs", async (original) => watchFiles(await original()));
 * ```
 */
import type * as NodeFs from "node:fs";

type Files = typeof NodeFs;

/** The contents of the files in a directory, keyed by file name. */
export type Folder = ReadonlyMap<string, Buffer>;

/**
 * The unflushed changes that a simulated power failure loses. `all` loses every change. `contents` loses file data but
 * keeps directory entries. `additions` loses everything except removals, because a file system may reorder changes. A
 * real failure falls between these extremes.
 */
export type LossMode = "all" | "contents" | "additions";

export const lossModes: readonly LossMode[] = ["all", "contents", "additions"];

interface FileTracker {
  readonly files: Files;
  /** The contents of each file at its last flush, keyed by file identity. */
  readonly contents: Map<string, Buffer>;
  /**
   * The entries of each directory at its last flush, keyed by directory identity. Each entry maps a name to a file
   * identity.
   */
  readonly names: Map<string, ReadonlyMap<string, string>>;
  readonly paths: Map<number, string>;
  flushes: number;
  changed: () => void;
}

let activeTracker: FileTracker | undefined;

function getTracker(): FileTracker {
  if (activeTracker === undefined) throw new Error("files are not watched");
  return activeTracker;
}

/** Returns the number of `fdatasync` calls so far. */
export const countFlushes = (): number => getTracker().flushes;

/** Registers a callback that runs whenever the data that would survive a power failure changes. */
export function onChange(call: () => void): void {
  getTracker().changed = call;
}

/** Returns the files in a directory that would survive a power failure now. */
export function listSurvivingFiles(folder: string, loss: LossMode): Folder {
  const { files, contents, names } = getTracker();
  const now = readDirectoryEntries(files, folder);
  const flushed = names.get(identity(files, folder)) ?? new Map<string, string>();
  const left = [...(loss === "contents" ? now : flushed)].filter(
    ([name]) => loss !== "additions" || now.has(name),
  );
  return new Map(left.map(([name, file]) => [name, contents.get(file) ?? Buffer.alloc(0)]));
}

/** Returns a copy of `node:fs` that tracks flushes and renames. */
export function watchFiles(files: Files): Files {
  const tracker: FileTracker = {
    files,
    contents: new Map(),
    names: new Map(),
    paths: new Map(),
    flushes: 0,
    changed: () => undefined,
  };
  activeTracker = tracker;
  const openSync: Files["openSync"] = (path, ...more) => {
    const file = files.openSync(path, ...more);
    tracker.paths.set(file, String(path));
    return file;
  };
  const fdatasync = (file: number, callback: (error: Error | null) => void): void => {
    const flushed = tracker.paths.get(file)!;
    // Data that is written during the flush is not guaranteed to be durable, so capture the contents first.
    const keep = prepareFlush(tracker, flushed);
    tracker.flushes++;
    setImmediate(() => {
      keep();
      callback(null);
    });
  };
  const open: Files["promises"]["open"] = async (path, ...more) => {
    const handle = await files.promises.open(path, ...more);
    // The path may name another file by now, so identify the file through its descriptor.
    handle.sync = async () => prepareFlush(tracker, `/proc/self/fd/${handle.fd}`)();
    return handle;
  };
  const rename: Files["promises"]["rename"] = async (from, to) => {
    await files.promises.rename(from, to);
    tracker.changed();
  };
  const promises = { ...files.promises, open, rename };
  return { ...files, openSync, fdatasync: fdatasync as Files["fdatasync"], promises };
}

/** Captures the current contents of a file or directory, and returns a function that marks them as durable. */
function prepareFlush(tracker: FileTracker, path: string): () => void {
  const { files, contents, names } = tracker;
  const key = identity(files, path);
  if (files.statSync(path).isDirectory()) {
    const list = readDirectoryEntries(files, path);
    return () => {
      names.set(key, list);
      tracker.changed();
    };
  }
  const content = files.readFileSync(path);
  return () => {
    contents.set(key, content);
    tracker.changed();
  };
}

/** Returns a unique identity for a file. It includes the creation time, because inode numbers are reused. */
function identity(files: Files, path: string): string {
  const { ino, birthtimeNs } = files.statSync(path, { bigint: true });
  return `${ino} ${birthtimeNs}`;
}

const readDirectoryEntries = (files: Files, folder: string): ReadonlyMap<string, string> =>
  new Map(files.readdirSync(folder).map((name) => [name, identity(files, `${folder}/${name}`)]));
