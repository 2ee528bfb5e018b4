/**
 * @module Writes the files of one host into its folder. Only directories (mode 0700) and regular files (mode 0600) are
 * created, and no existing link is followed, so nothing that the host sends can reach a path outside the folder.
 */
import { type BigIntStats, closeSync, fstatSync, lstatSync } from "node:fs";
import { dirname, join } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence, systemErrorText } from "../../diagnostics/system-error.ts";
import type { FetchedPath, FetchOmission, FetchReceiver } from "../../host/ssh/index.ts";
import { makeDirectory } from "../../platform/files/make-directory.ts";
import { temporaryPath } from "../../platform/files/replace-file.ts";
import { mkdirSync, openSync, renameSync, rmSync, writeFileSync } from "../../platform/files/write.ts";
import { toLocalName } from "./local-names.ts";

/** A file that was copied. `path` is the path on the host with local names, so it is also the path in the folder. */
export interface CopiedFile {
  readonly path: string;
  /** The size in bytes. */
  readonly size: number;
}

/** An entry that was not copied. `path` is written as in {@link CopiedFile}. */
export interface UncopiedEntry {
  readonly path: string;
  readonly reason: string;
}

const omissionReasons: Readonly<Record<FetchOmission, string>> = {
  link: "symbolic link",
  special: "device, FIFO or socket",
  missing: "no such file or directory",
  denied: "permission denied on the host",
  unreadable: "cannot be read on the host",
  untrusted: "path with a symbolic link that another user controls",
  unsafe: "replaced during the copy, or a hard link that another user could have created",
};

/** The limit for the depth of a path. Every level is checked for links again for each file. */
const maxDepth = 100;

/** A reason not to write an entry that is not an error of the operating system. */
class RefusedEntryError extends Error {}

/** A file that is still being received under a temporary name. */
interface PartialFile {
  readonly path: string;
  readonly temporary: string;
  readonly descriptor: number;
  size: number;
}

const toFileId = ({ dev, ino }: BigIntStats): string => `${dev}:${ino}`;
const inspect = (path: string) => lstatSync(path, { bigint: true, throwIfNoEntry: false });
const toLocalPath = (path: FetchedPath): string => `/${path.map(toLocalName).join("/")}`;

/** Receives the entries of one host. An entry that cannot be written is listed in `failed`, and the others continue. */
export class HostFolder implements FetchReceiver {
  readonly copied: CopiedFile[] = [];
  /** The entries that are never copied, such as symbolic links. */
  readonly ignored: UncopiedEntry[] = [];
  readonly failed: UncopiedEntry[] = [];
  /** The path of the folder. It is created together with its first entry. */
  readonly path: string;
  /** The inodes of the copied files. Names would not reveal a duplicate on a file system that ignores case. */
  readonly #written = new Set<string>();
  #file: PartialFile | undefined;
  #isEmpty = true;

  constructor(path: string) {
    this.path = path;
  }

  directory(path: FetchedPath): void {
    this.#isEmpty = false;
    this.#attempt(toLocalPath(path), () => this.#enter(path));
  }

  beginFile(components: FetchedPath): void {
    this.#isEmpty = false;
    const path = toLocalPath(components);
    this.#attempt(path, () => {
      this.#enter(components.slice(0, -1));
      const target = join(this.path, path);
      const existing = inspect(target);
      if (existing !== undefined && this.#written.has(toFileId(existing)))
        throw new RefusedEntryError("another file of this host has the same local name");
      // The file's own name is not part of the temporary name, because it may already have the maximum length.
      const temporary = temporaryPath(join(dirname(target), "fetch"));
      this.#file = { path, temporary, descriptor: openSync(temporary, "wx", 0o600), size: 0 };
    });
  }

  write(chunk: Buffer): void {
    const file = this.#file;
    if (file === undefined) return;
    file.size += chunk.length;
    this.#attempt(file.path, () => writeFileSync(file.descriptor, chunk));
  }

  endFile(isComplete: boolean): void {
    if (this.#file === undefined) return;
    const { path, temporary, descriptor, size } = this.#file;
    this.#attempt(path, () => {
      if (!isComplete) throw new RefusedEntryError(omissionReasons.unreadable);
      const id = toFileId(fstatSync(descriptor, { bigint: true }));
      // Renaming replaces an existing symbolic or hard link instead of writing through it.
      renameSync(temporary, join(this.path, path));
      this.#file = undefined;
      closeSync(descriptor);
      this.#written.add(id);
      this.copied.push({ path, size });
    });
  }

  omitted(path: FetchedPath, omission: FetchOmission): void {
    // An entry that disappears from a directory, such as a rotated log, is no failure. See also `checkNotEmpty`.
    const isFailure = omission === "denied" || omission === "unreadable" || omission === "unsafe";
    (isFailure ? this.failed : this.ignored).push({
      path: toLocalPath(path),
      reason: omissionReasons[omission],
    });
  }

  /** Records a failure if a complete response contained no file and no directory. */
  checkNotEmpty(pattern: string): void {
    if (!this.#isEmpty) return;
    for (const entry of this.ignored.splice(0)) this.failed.push(entry);
    if (this.failed.length === 0) this.failed.push({ path: pattern, reason: omissionReasons.missing });
  }

  /** Removes the file that is being received, if there is one. An earlier copy of that file stays as it is. */
  discardPartialFile(): void {
    const file = this.#file;
    if (file === undefined) return;
    this.#file = undefined;
    this.#attempt(file.path, () => closeSync(file.descriptor));
    this.#attempt(file.path, () => rmSync(file.temporary, { force: true }));
  }

  #attempt(path: string, operation: () => void): void {
    try {
      operation();
    } catch (error) {
      const reason =
        error instanceof RefusedEntryError
          ? error.message
          : `cannot write the copy: ${systemErrorText(error)}`;
      this.failed.push({ path, reason });
      this.discardPartialFile();
    }
  }

  /** Creates the folder and the directories of a path in it, and checks those that already exist. */
  #enter(path: FetchedPath): void {
    if (path.length > maxDepth) throw new RefusedEntryError(`nested in more than ${maxDepth} directories`);
    let directory = this.path;
    for (const name of ["", ...path.map(toLocalName)]) {
      directory = join(directory, name);
      const existing = inspect(directory);
      if (existing === undefined) mkdirSync(directory, { mode: 0o700 });
      const problem = existing && checkExistingDirectory(existing);
      if (problem !== undefined) throw new RefusedEntryError(`the local path ${directory} ${problem}`);
    }
  }
}

/** Returns the reason why files cannot be written safely below an existing entry, or undefined if they can. */
function checkExistingDirectory(entry: BigIntStats): string | undefined {
  if (entry.isSymbolicLink()) return "is a symbolic link";
  if (!entry.isDirectory()) return "is not a directory";
  // Another user could replace a subdirectory with a link after this check.
  if (Number(entry.uid) !== process.geteuid?.()) return "belongs to another user";
  return (entry.mode & 0o002n) === 0n ? undefined : "is writable by all users";
}

/** Creates the private directory that receives the folders of the hosts. Returns an error if that fails. */
export function createOutputDirectory(out: string): Diagnostic | undefined {
  try {
    makeDirectory(out, 0o700);
    return undefined;
  } catch (error) {
    return errorDiagnostic(
      "output-directory-failed",
      "Failed to create output directory",
      `Could not create ${out}: ${systemErrorSentence(error)}`,
    );
  }
}
