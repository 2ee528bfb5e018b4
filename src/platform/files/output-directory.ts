/** @module Writes the output into a staging directory, and moves it into place when it is complete. */
import { randomBytes } from "node:crypto";
import { lstatSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { checkAccess, grantAccess } from "./file-access-boundary.ts";
import { makeDirectory } from "./make-directory.ts";
import { readRegularSync } from "./read-regular.ts";
import { isInside } from "./resolve-path.ts";
import { renameSync, rmSync, writeFileSync } from "./write.ts";

/** A refusal to write the output. The message consists of complete sentences. */
export class OutputDirectoryError extends Error {}

export class OutputDirectory {
  /** A sibling of the destination, so that relative paths lead to the same files from both. */
  readonly staging: string;
  readonly #destination: string;

  /** @throws OutputDirectoryError unless the destination is missing or an empty directory */
  constructor(destination: string) {
    const stats = lstatSync(destination, { throwIfNoEntry: false });
    if (stats && (!stats.isDirectory() || readdirSync(destination).length > 0))
      throw new OutputDirectoryError(
        `${destination} already exists, and Conn3x never overwrites files. Pass a new or empty directory to -out.`,
      );
    this.#destination = destination;
    this.staging = join(
      dirname(destination),
      `.${basename(destination)}.${randomBytes(6).toString("hex")}.tmp`,
    );
    // The permission for the destination extends to its staging directory, which may be outside the working directory too.
    checkAccess(destination, "write");
    grantAccess(this.staging, "write", "directory");
  }

  /**
   * Replaces the contents of the staging directory.
   *
   * @param copies the files and empty directories to copy, each as the path of the original or as its content
   * @param contentMode the mode of the copies that are given as content
   */
  stage(
    texts: ReadonlyMap<string, string>,
    copies: ReadonlyMap<string, string | Buffer>,
    contentMode?: number,
  ): void {
    this.discard();
    const locate = (name: string) => {
      const path = join(this.staging, name);
      if (!isInside(path, this.staging))
        throw new OutputDirectoryError(`The file ${name} would be written outside the output directory.`);
      return path;
    };
    const write = (name: string, content: string | Buffer, mode?: number) => {
      const path = locate(name);
      makeDirectory(dirname(path));
      writeFileSync(path, content, { flag: "wx", ...(mode !== undefined && { mode }) });
    };
    for (const [name, text] of texts) write(name, text);
    for (const [name, original] of copies)
      if (typeof original !== "string") write(name, original, contentMode);
      else if (statSync(original).isDirectory()) makeDirectory(locate(name));
      else write(name, readRegularSync(original), (statSync(original).mode & 0o777) | 0o600);
  }

  /** Moves the staged files into place. The system refuses this if the destination is no longer empty. */
  commit(): void {
    renameSync(this.staging, this.#destination);
  }

  discard(): void {
    rmSync(this.staging, { recursive: true, force: true });
  }
}
